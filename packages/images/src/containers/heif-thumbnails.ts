// Finds the thumbnails of a HEIC file that can stand in for its primary image. Pure, and never throws.
import { type Box, primaryProperties, propertiesOf, thumbnailItems } from './iso-boxes.js'

/** The ids of those with the same orientation and colour description. None if the primary image is cropped, which a thumbnail may not be. */
export function matchingThumbnails(file: Buffer): number[] {
  const primary = primaryProperties(file)
  if (primary.some(({ type }) => type === 'clap')) return []
  return thumbnailItems(file).filter(
    (item) => appearanceOf(propertiesOf(file, [item])) === appearanceOf(primary),
  )
}

function appearanceOf(properties: readonly Box[]): string {
  const turns = properties
    .filter(({ type, body }) => type === 'imir' || (type === 'irot' && body[0] !== 0))
    .map(({ type, body }) => `${type} ${body[0]}`)
  const colours = properties.flatMap(({ type, body }) => (type === 'colr' ? body.toString('latin1') : []))
  // The rest of `nclx` describes YCbCr, which libheif converts for each image separately.
  const space = colours.find((text) => !text.startsWith('nclx')) ?? colours[0]?.slice(0, 8)
  return JSON.stringify([turns, space])
}
