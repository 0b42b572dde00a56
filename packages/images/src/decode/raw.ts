// Decodes the preview that a camera embeds in its raw file.
import { ClusterError } from '@backpack/protocol'
import { openWithLibvips } from './libvips.js'
import { rawPreviewOf } from '../containers/raw-preview.js'
import type { Decoder } from './source.js'

export function rawDecoder(type: string): Decoder {
  return async (original, limits) => {
    const preview = rawPreviewOf(original)
    if (preview === undefined)
      throw new ClusterError(
        'IMAGE_UNSUPPORTED',
        `This is a camera's raw file (${type}) with no preview larger than a thumbnail: export it as JPEG`,
      )
    const source = await openWithLibvips(preview.image, limits)
    const metadata = { ...source.metadata, ...(preview.exif && { exif: preview.exif }) }
    return { ...source, header: { ...source.header, type }, metadata }
  }
}
