// Decodes the preview that a camera embeds in its raw file.
import { ClusterError } from '@backpack/protocol'
import { openWithLibvips } from './libvips.js'
import { pixelsAsTiff } from '../containers/pixels-as-tiff.js'
import { type RawPreview, rawPreviewOf } from '../containers/raw-preview.js'
import type { Limits } from '../limits.js'
import { openJxl } from './jxl.js'
import type { Decoder, Source } from './source.js'

export function rawDecoder(type: string): Decoder {
  return async (original, limits) => {
    const preview = rawPreviewOf(original)
    if (preview === undefined)
      throw new ClusterError(
        'IMAGE_UNSUPPORTED',
        `This is a camera's raw file (${type}) with no preview larger than a thumbnail: export it as JPEG`,
      )
    const source = await openPreview(preview, limits)
    const metadata = { ...source.metadata, ...(preview.exif && { exif: preview.exif }) }
    return { ...source, header: { ...source.header, type }, metadata }
  }
}

async function openPreview({ image, jxl }: RawPreview, limits: Limits): Promise<Source> {
  if (jxl === undefined) return openWithLibvips(image, limits)
  const source = await openJxl(image, limits)
  const { width, height, orientation } = jxl
  const upright = orientation > 4 ? { width: height, height: width } : { width, height }
  return {
    header: { ...source.header, ...upright, hasAlpha: false },
    metadata: source.metadata,
    async decode(request) {
      const decoded = await source.decode({ animated: false, scale: 1 })
      const { data, info } = await decoded
        .toColourspace('srgb')
        .removeAlpha()
        .raw()
        .toBuffer({ resolveWithObject: true })
      const tiff = pixelsAsTiff({ ...jxl, channels: 3 }, (y) => data.subarray(3 * info.width * y))
      return (await openWithLibvips(tiff, limits)).decode(request)
    },
  }
}
