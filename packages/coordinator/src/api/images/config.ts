// Reads the options for images, from a file too, and reports all problems at once.
import { parseConfigText, readConfigText } from '../common/config-text.js'
import { ClusterError, messageOf, type Secret } from '@backpack/protocol'
import { problemsOf, readSecret } from '@backpack/system'
import { availableParallelism } from 'node:os'
import { dirname, resolve } from 'node:path'
import * as z from 'zod'
import { parseVariantText, type Variant } from './variant.js'
import { type ImageLimits, imageLimits, type ImageOptions } from '../../core/index.js'

export interface ImageConfig {
  readonly sizes: ReadonlyMap<string, Variant>
  /** Undefined: any variant is allowed. */
  readonly widths: readonly number[] | undefined
  readonly token: Secret | undefined
  readonly unresizable: 'refuse' | 'original'
  readonly presets: readonly Variant[]
  readonly describe: boolean
  readonly limits: ImageLimits
}

const limitNames = Object.keys(imageLimits) as (keyof ImageLimits)[]

const schema = z.strictObject({
  sizes: z.record(z.string().regex(/^[\w-]{1,32}$/), z.string()).optional(),
  widths: z.array(z.int().min(1)).optional(),
  tokenFile: z.string().min(1).optional(),
  unresizable: z.enum(['refuse', 'original']).optional(),
  presets: z.array(z.string()).max(16).optional(),
  describe: z.boolean().optional(),
  limits: z.partialRecord(z.enum(limitNames), z.int().min(1)).optional(),
})

/** Throws INVALID_OPTIONS. */
export async function readImageConfig({ configFile, ...given }: ImageOptions): Promise<ImageConfig> {
  const fromFile = configFile === undefined ? {} : checked(await readSettings(configFile))
  if (fromFile.tokenFile !== undefined)
    fromFile.tokenFile = resolve(dirname(configFile ?? ''), fromFile.tokenFile)
  const defined = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined))
  const options = { ...fromFile, ...checked(defined) }
  const problems: string[] = []
  const variantOf = (place: string, text: string): Variant[] => {
    try {
      return [parseVariantText(text)]
    } catch (error) {
      problems.push(`${place}: ${messageOf(error)}`)
      return []
    }
  }
  const named = Object.entries(options.sizes ?? {})
  const sizes = new Map(
    named.flatMap(([name, text]) =>
      variantOf(`sizes.${name}`, text).map((variant) => [name, variant] as const),
    ),
  )
  const presets = (options.presets ?? []).flatMap((text) => sizes.get(text) ?? variantOf('presets', text))
  const token = await readSecret({ file: options.tokenFile, environment: undefined, noun: 'token' }).catch(
    (error: unknown) => void problems.push(`tokenFile: ${messageOf(error)}`),
  )
  if (problems.length > 0) throw invalidOptions(problems)
  const limits = { ...imageLimits, workers: availableParallelism(), ...options.limits }
  const { unresizable = 'refuse', describe = presets.length > 0, widths = token && [] } = options
  return { sizes, widths, token, unresizable, presets, describe, limits }
}

/** The defaults allow every variant, so a file that was emptied by accident must not select them. */
async function readSettings(file: string): Promise<unknown> {
  const settings = parseConfigText(await readConfigText(file))
  if (settings !== null && settings !== undefined) return settings
  throw invalidOptions([
    `${file} is empty or has only comments: list the allowed widths, or write {} to allow any size`,
  ])
}

function checked(value: unknown): z.output<typeof schema> {
  const { success, data, error } = schema.safeParse(value)
  if (success) return data
  throw invalidOptions(problemsOf(error, 'images'))
}

function invalidOptions(problems: readonly string[]): ClusterError {
  return new ClusterError('INVALID_OPTIONS', `Options for images not accepted: ${problems.join('; ')}`, {
    problems,
  })
}
