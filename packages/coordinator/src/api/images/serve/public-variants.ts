// Decides which variant a reader may get. For strangers, the lists of a bucket replace those of the image configuration. Pure.
import { noPublicVariants, type PublicVariants } from '@backpack/cluster-model'
import type { Variant } from '@backpack/images'
import { ClusterError, codeOf, detailOf } from '@backpack/protocol'
import type { ImageConfig } from '../config.js'
import { parseVariantText } from '../parse-variant.js'
import { keyOf } from '../variant-key.js'
import type { Reading } from './check-reader.js'
import { isListed, listedSubstitute, type Permitted } from './allow-list.js'
import { allowedVariant } from './requested-variant.js'

/** Undefined for the original, which takes an ObjectReading. Throws ACCESS_DENIED and SIZE_REFUSED. */
export function permittedVariant(
  config: ImageConfig,
  { right, publicVariants }: Pick<Reading, 'right' | 'publicVariants'>,
  { sent, variant }: { readonly sent: string; readonly variant: Variant | undefined },
): Permitted | undefined {
  if (variant === undefined) {
    if (right === 'object') return undefined
    throw new ClusterError('ACCESS_DENIED', 'The original is private: request a variant')
  }
  if (right === 'signed variant' || (publicVariants && isPublicVariant(config, publicVariants, variant)))
    return { variant }
  if (right === 'object') return allowedVariant(config, sent, variant)
  const list = publicVariants ?? noPublicVariants
  return listedSubstitute(list, variant, { unlisted: config.unlisted, refuse: () => refuseNotPublic(list) })
}

/** Whether the owner has not chosen this variant, by a list or a name, and no signature covers the request. */
export function isAnonymousChoice(config: ImageConfig, reading: Reading, variant: Variant): boolean {
  const { right, publicVariants } = reading
  const isChosen =
    config.widths !== undefined ||
    [...config.sizes.values(), ...config.presets].some((listed) => covers(listed, variant)) ||
    (publicVariants !== undefined && isPublicVariant(config, publicVariants, variant))
  return right === 'object' && !isChosen && !reading.isSignedByKey()
}

function isPublicVariant({ sizes }: ImageConfig, allowed: PublicVariants, variant: Variant): boolean {
  return (
    isListed(allowed, variant) ||
    allowed.variants.some((text) => {
      const listed = text.includes('=') ? parseIfValid(text) : sizes.get(text)
      return listed !== undefined && covers(listed, variant)
    })
  )
}

function refuseNotPublic({ variants, widths, qualities, ratios, crops = [] }: PublicVariants): never {
  const lists = Object.entries({ w: widths, q: qualities, ar: ratios, crop: crops }).flatMap(
    ([name, values]) => (values.length === 0 ? [] : `${name}=${values.join('|')}`),
  )
  const named = variants.map((text) => (text.includes('=') ? text : `size=${text}`))
  const allowed = [...named, ...(widths.length === 0 ? [] : [lists.join(' with ')])].join(', ')
  throw new ClusterError('SIZE_REFUSED', `Without a valid signature, you can request only ${allowed}`)
}

/** A bucket must opt in, because its owner may not know that it has videos. Throws IMAGE_UNSUPPORTED. */
export function checkPoster({ right, publicVariants }: Reading): void {
  if (right !== 'public variants' || publicVariants?.posters === true) return
  throw new ClusterError(
    'IMAGE_UNSUPPORTED',
    'This is a video, and the bucket does not publish posters: sign the URL, or allow posters in its public variants',
    { quotesNothing: true },
  )
}

/** The message of a decoder can quote the original, so a reader who may not see that gets none. */
export function withoutDecoderMessage(error: unknown): unknown {
  const code = codeOf(error)
  // The refusal of an SVG names a feature from a fixed list.
  if (
    code === 'IMAGE_UNSUPPORTED' &&
    (detailOf(error, 'svgEncoding') ?? detailOf(error, 'quotesNothing')) === undefined
  )
    return new ClusterError(code, 'This file cannot be converted, and its original is private')
  return error
}

/** An entry without a format allows every format, as a width does. */
function covers(listed: Variant, variant: Variant): boolean {
  const { format, negotiates, isProgressive, hasFullChroma } = listed
  if (format === undefined) return keyOf(listed) === keyOf({ ...variant, format, negotiates, hasFullChroma })
  // The key does not show `auto=format`, which would add WebP and AVIF.
  const isSame = keyOf(listed) === keyOf({ ...variant, isProgressive, hasFullChroma })
  return isSame && (negotiates || !variant.negotiates)
}

/** A later version may have written an entry that this one cannot read. It allows nothing. */
function parseIfValid(text: string): Variant | undefined {
  try {
    return parseVariantText(text)
  } catch (error) {
    if (codeOf(error) === 'SIZE_INVALID') return undefined
    throw error
  }
}
