// The arguments of `bucket variants`, which the console sends too.
import type { BucketSettings, ClusterSnapshot } from '@backpack/cluster-model'
import { sideMax } from '@backpack/images'
import * as z from 'zod'
import { listableCrops, readRatio } from '../api/common/image-parameters.js'
import { parseVariantText } from '../api/images/parse-variant.js'
import { examineSecret } from './examine-secret.js'
import { invalidSetting } from './invalid-setting.js'
import { variantArgument } from './variant-argument.js'
import { prefixesArgument } from './public-prefixes.js'

/** Comma-separated, and the option can be repeated. */
function listOf<Entry>(entry: z.ZodType<Entry, string>) {
  const split = (given: unknown) =>
    [given ?? []]
      .flat()
      .flatMap((each: unknown) =>
        typeof each === 'string' || typeof each === 'number' ? String(each).split(/, ?/) : [each],
      )
  return z.preprocess(split, z.array(entry))
}

function wholeNumbersUpTo(max: number) {
  const message = `must be whole numbers from 1 to ${max}, separated by commas`
  return listOf(
    z.string().regex(/^\d+$/, message).transform(Number).pipe(z.int().min(1, message).max(max, message)),
  )
}

const ratio = z.string().refine((text) => {
  try {
    return readRatio(text, 'ratios') > 0
  } catch {
    return false
  }
}, 'must be aspect ratios such as 16:9, separated by commas')

const markMessage = 'must be a name under marks in the image configuration, such as logo'

export const variantsSchema = z.object({
  variants: z.array(variantArgument).default([]),
  widths: wholeNumbersUpTo(sideMax),
  qualities: wholeNumbersUpTo(100),
  ratios: listOf(ratio),
  crops: listOf(
    z
      .string()
      .pipe(z.enum(listableCrops, `must be some of ${listableCrops.join(', ')}, separated by commas`)),
  ),
  posters: z.boolean('must be true or false').optional(),
  prefix: prefixesArgument,
  /** False removes the watermark, and undefined keeps it. */
  mark: z.union([z.string().regex(/^[\w-]{1,32}$/, markMessage), z.literal(false)], markMessage).optional(),
  signedOnly: z.boolean(),
  off: z.boolean(),
})

type VariantsArguments = z.output<typeof variantsSchema>

/** Throws INVALID_OPTIONS. */
export function variantsSettings(
  args: VariantsArguments,
): Pick<BucketSettings, 'publicVariants' | 'requiredMark'> {
  const { variants, widths, qualities, ratios, crops, posters, prefix, mark, signedOnly, off } = args
  const isListing = variants.length + widths.length > 0
  if ([isListing, signedOnly, off].filter(Boolean).length !== 1)
    throw invalidSetting('variants: list some or give --widths; otherwise use either --signed-only or --off')
  if (widths.length === 0 && qualities.length + ratios.length > 0)
    throw invalidSetting('widths: is required, because qualities and ratios apply only to the listed widths')
  if (ratios.length === 0 && crops.length > 0)
    throw invalidSetting('ratios: is required, because crops apply only to the listed ratios')
  if (!isListing && posters === true)
    throw invalidSetting('posters: applies only to listed variants and widths')
  if (!isListing && prefix.length > 0)
    throw invalidSetting('prefix: applies only to listed variants and widths')
  if (!isListing && typeof mark === 'string')
    throw invalidSetting('mark: applies only to listed variants and widths')
  return {
    publicVariants: off
      ? undefined
      : {
          variants,
          widths,
          qualities,
          ratios,
          prefixes: prefix,
          ...(crops.length > 0 && { crops }),
          ...(posters === true && { posters }),
        },
    // Somebody who only adds a width must not publish the photos without their mark.
    ...((off || mark !== undefined) && { requiredMark: mark === false ? undefined : mark }),
  }
}

/** The watermarks that the edit begins to use. A required one takes the place of those in listed variants such as `w=400&mark=logo`. */
export function marksNamedIn(
  { variants, mark }: VariantsArguments,
  present: BucketSettings | undefined,
): string[] {
  if (typeof mark === 'string') return [mark]
  if (mark === undefined && present?.requiredMark !== undefined) return []
  const listed = variants.map((text) => text.includes('=') && parseVariantText(text).edits?.markName)
  return [...new Set(listed)].filter((name) => typeof name === 'string')
}

/** The snapshot is that from before the edit. Queries the stores. */
export async function variantsWarnings(
  { setup, servers, buckets }: ClusterSnapshot,
  name: string,
  { variants, mark, off }: VariantsArguments,
): Promise<string[]> {
  const secret = await examineSecret({ setup, servers }, undefined)
  const warnings: string[] = []
  if (!off && secret.state !== 'ok')
    warnings.push('A store has no cluster secret, so anybody who can reach its port can read the originals')
  for (const text of variants.filter(isFullSize))
    warnings.push(`${text} has no width or height, so it publishes the photos at their full size`)
  const names = variants.filter((text) => !text.includes('='))
  if (names.length > 0)
    warnings.push(
      `A name has no effect unless the image configuration lists it under sizes: ${names.join(', ')}`,
    )
  if (typeof mark === 'string' && mark !== buckets.get(name)?.requiredMark)
    warnings.push('Caches and CDNs keep the earlier variants until you purge them')
  return warnings
}

function isFullSize(text: string): boolean {
  if (!text.includes('=')) return false
  const { width, height, edits, isFacts } = parseVariantText(text)
  if (isFacts === true) return false
  return (
    (width ??
      height ??
      edits?.widthMax ??
      edits?.heightMax ??
      edits?.widthFraction ??
      edits?.heightFraction ??
      edits?.rect) === undefined
  )
}
