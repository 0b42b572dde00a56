// Decides which stored variants may be served. Earlier releases copied the EXIF thumbnail of the original into a variant, so one with
// EXIF is served only if its stored content type marks it as built from the allow-list. See docs/formats/sizes.md. Pure.
import type { Picture } from './work/jobs.js'

const metadataMark = '; metadata=2'

/** The name of the EXIF block in each container. GIF has none. */
const exifNames: ReadonlyMap<string, string> = new Map([
  ['image/jpeg', 'Exif\0\0'],
  ['image/png', 'eXIf'],
  ['image/webp', 'EXIF'],
  ['image/avif', 'Exif'],
])

/** Compressed pixels can contain the name by chance. Such a variant is regenerated once, with the same bytes. */
export function mayHaveExif({ contentType, data }: Picture): boolean {
  const name = exifNames.get(contentType)
  return name !== undefined && data.includes(name)
}

/** Returns a newly rendered variant in the form in which it is stored. */
export function toStoredVariant(picture: Picture): Picture {
  return mayHaveExif(picture) ? { ...picture, contentType: picture.contentType + metadataMark } : picture
}

/** Returns undefined if the variant must be regenerated. */
export function fromStoredVariant(stored: Picture): Picture | undefined {
  const { contentType, data } = stored
  if (contentType.endsWith(metadataMark))
    return { contentType: contentType.slice(0, -metadataMark.length), data }
  return mayHaveExif(stored) ? undefined : stored
}
