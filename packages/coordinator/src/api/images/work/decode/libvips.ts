// Decodes the formats that sharp reads by itself.
import { ClusterError } from '@backpack/protocol'
import sharp, { type Metadata } from 'sharp'
import type { Header, Source } from './source.js'
import type { ImageLimits } from '../../../../core/index.js'

// A system-wide libvips may have many more loaders, some of which start other programs.
const loaders = ['Jpeg', 'Png', 'Nsgif', 'Webp', 'Heif', 'Svg', 'Tiff']
sharp.block({ operation: ['VipsForeignLoad'] })
sharp.unblock({ operation: loaders.map((name) => `VipsForeignLoad${name}Buffer`) })
sharp.cache(false)
sharp.concurrency(1)

export async function openWithLibvips(original: Buffer, limits: ImageLimits): Promise<Source> {
  const metadata = await sharp(original, { limitInputPixels: false, failOn: 'none' }).metadata()
  return {
    header: headerOf(metadata),
    metadata,
    async decode({ animated }) {
      // Browsers display many photos that cause decoder warnings.
      const image = sharp(original, {
        animated,
        autoOrient: true,
        failOn: 'truncated',
        limitInputPixels: limits.originalPixelsMax,
      })
      // Without this, sharp leaves 16-bit images that have a profile in Display P3.
      if (metadata.hasProfile && metadata.space === 'rgb16') image.withIccProfile('srgb', { attach: false })
      return image
    },
  }
}

function headerOf(metadata: Metadata): Header {
  const { format, compression, autoOrient, pages = 1, hasAlpha } = metadata
  if (compression === 'hevc' && sharp.format.heif.input.fileSuffix?.includes('.heic') !== true)
    throw new ClusterError('IMAGE_UNSUPPORTED', 'This is HEIC, which the installed sharp cannot read')
  // The pages of other formats are not frames.
  const frames = format === 'gif' || format === 'webp' ? pages : 1
  return { type: typeOf(metadata), ...autoOrient, frames, hasAlpha }
}

function typeOf({ format, compression }: Metadata): string {
  if (format === 'heif') return compression === 'av1' ? 'image/avif' : 'image/heic'
  return format === 'svg' ? 'image/svg+xml' : `image/${format}`
}
