// The markers in the content type of a stored variant, which decide whether it may be served. See docs/design/formats/variants.md.
import { isOutdated, judgedBytes, type Picture, type Variant } from '@backpack/images'
import type { StoredVariant } from '@backpack/store-client'
import { buffer } from 'node:stream/consumers'
import type { Core, Original } from '../../core/index.js'
import { keyOf } from './variant-key.js'

export type StoredPicture = Picture & Pick<StoredVariant, 'checksum'>

const currentForm = /^([^;]+)(?:; frames=([^;]+))?(; poster)?; recipe=3$/

/** The name of the EXIF block in each container. GIF has none. */
const exifNames: ReadonlyMap<string, string> = new Map([
  ['image/jpeg', 'Exif\0\0'],
  ['image/png', 'eXIf'],
  ['image/webp', 'EXIF'],
  ['image/avif', 'Exif'],
])

export function toStoredVariant({ contentType, data, frames, isPoster }: Picture): StoredVariant {
  const marks = `${frames === undefined ? '' : `; frames=${frames}`}${isPoster === true ? '; poster' : ''}`
  return { contentType: `${contentType}${marks}; recipe=3`, data }
}

/** Undefined if an earlier version has stored it. */
export function fromStoredVariant({
  contentType: stored,
  data,
  checksum,
}: StoredVariant): StoredPicture | undefined {
  const [, contentType, frames, poster] = currentForm.exec(stored) ?? []
  return contentType === undefined
    ? undefined
    : { contentType, data, checksum, frames, isPoster: poster !== undefined }
}

/**
 * Undefined if no reachable node has the variant in a form that may be served. One of an earlier version is judged by the beginning of its
 * original. If it is right, it is stored again in the current form, so that happens once.
 */
export async function findStored(
  core: Core,
  original: Original,
  variant: Variant,
): Promise<StoredPicture | undefined> {
  const key = keyOf(variant)
  let earlier = original.prefetched?.key === key ? original.prefetched.variant?.stored : undefined
  const current =
    (earlier && fromStoredVariant(earlier)) ??
    (await core.variants.read(original, key, (stored) => {
      earlier = stored
      return fromStoredVariant(stored)
    }))
  if (current !== undefined || earlier === undefined || lacksEarlierMark(earlier, original)) return current
  const picture = { ...earlier, contentType: earlier.contentType.replace(/;.*/, '') }
  const start = await original.open({ start: 0, end: Math.min(original.photo.sizeBytes, judgedBytes) - 1 })
  if (start === undefined || (await isOutdated(picture, variant, await buffer(start)))) return undefined
  await core.variants.store(original, key, toStoredVariant(picture))
  return picture
}

/** Version 1.1.0 copied the EXIF thumbnail of the original into a variant. Later versions marked those that were built from the allow-list. */
function lacksEarlierMark(stored: StoredVariant, original: Original): boolean {
  if (needsDecoderMark(original)) return !stored.contentType.endsWith('; decoder=2; metadata=2')
  return (
    !stored.contentType.endsWith('; metadata=2') && (mayHaveExif(stored) || mayHaveWrongVariants(original))
  )
}

/** Compressed pixels can contain the name by chance. Such a variant is regenerated once, with the same bytes. */
export function mayHaveExif({ contentType, data }: Picture): boolean {
  const name = exifNames.get(contentType)
  return name !== undefined && data.includes(name)
}

/** Whether version 1.1.0 may have rendered it wrongly: the colours of AVIF, the preview of a raw file, the text of an SVG. */
function mayHaveWrongVariants({ photo }: Original): boolean {
  return /\b(?:avif|svg|tiff?|dng|nef|arw|cr2|pef|srw)(?:$|[+;\n])/i.test(
    `${photo.contentType}\n${photo.name}`,
  )
}

/** The same for version 1.3.0: a HEIC was soft if it came from its thumbnail, and a TIFF with a saved selection could be blank. */
function needsDecoderMark({ photo }: Original): boolean {
  return /\b(?:hei[cf]|hif|tiff?)(?:$|[;\n])/i.test(`${photo.contentType}\n${photo.name}`)
}
