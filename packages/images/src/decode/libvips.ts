// Decodes the formats that sharp reads by itself.
import { ClusterError } from '@backpack/protocol'
import sharp, { type Metadata, type Sharp } from 'sharp'
import { type ColourSpace, hdrSpaceOfProfile, unlessSrgb } from '../colour/colour-space.js'
import { heifColourSpace } from '../colour/heif-colour.js'
import { pngColourSpace } from '../colour/png-colour.js'
import { toSrgb } from './to-srgb.js'
import { firstFrameOfAvif, withoutTracks } from '../containers/avif-sequence.js'
import { withoutBrokenMetadata } from '../containers/broken-metadata.js'
import { orientFrames } from './orient-frames.js'
import { fromPixels, reduce } from './pixels.js'
import { type CompletedGif, completeGif } from '../containers/truncated-gif.js'
import { completeJpeg, missingShareOfJpeg } from '../containers/truncated-jpeg.js'
import type { Source } from './source.js'
import { dropExtraChannels, isPackedLab, misreadChannelsOf } from './tiff-channels.js'
import type { Header } from '../job.js'
import type { Limits } from '../limits.js'

// A system-wide libvips may have many more loaders, some of which start other programs.
const loaders = ['Jpeg', 'Png', 'Nsgif', 'Webp', 'Heif', 'Svg', 'Tiff']
sharp.block({ operation: ['VipsForeignLoad'] })
sharp.unblock({ operation: loaders.map((name) => `VipsForeignLoad${name}Buffer`) })
sharp.cache(false)
sharp.concurrency(1)

/** A file that ends early is displayed as far as it goes, unless more than this share of the picture is missing. */
const missingShareMax = 0.5
/** A TIFF has a channel for each saved selection. The default of sharp is 5. */
const channelsMax = 16

export async function openWithLibvips(original: Buffer, limits: Limits): Promise<Source> {
  const still = firstFrameOfAvif(original)
  const jpeg = completeJpeg(original)
  const gif = completeGif(original)
  if (gif !== undefined) refuseIfMostlyMissing('GIF', gif.missingShare)
  const file = withoutBrokenMetadata(still ?? jpeg ?? gif?.data ?? original)
  const metadata = await metadataOf(file)
  const extra = misreadChannelsOf(file, metadata)
  const isLab = isPackedLab(metadata)
  const hasAlpha = extra === undefined ? metadata.hasAlpha && !isLab : extra.alphaAt !== undefined
  const header = { ...headerOf(metadata), hasAlpha, ...(gif && { frames: gif.frames }) }
  return {
    header,
    metadata:
      still === undefined ? metadata : await metadataOf(withoutTracks(original)).catch(() => metadata),
    async decode(request) {
      if (jpeg !== undefined) refuseIfMostlyMissing('JPEG', await missingShareOfJpeg(jpeg, metadata))
      const { animated } = request
      const stated = animated ? undefined : colourSpaceOf(file, metadata)
      const turnsFrames = animated && (metadata.orientation ?? 1) > 1
      const usesProfile = stated === undefined && metadata.hasProfile
      // sharp applies an input's profile before it resizes, which takes five times as long as resizing.
      const convertsLast = usesProfile && request.scale < 1 && isPlainRgb(metadata)
      const image = sharp(file, {
        animated,
        autoOrient: !turnsFrames,
        // Browsers display many photos that cause decoder warnings.
        failOn: (jpeg ?? gif) ? 'none' : 'truncated',
        ignoreIcc: stated !== undefined || isLab || convertsLast,
        limitInputChannels: channelsMax,
        limitInputPixels: limits.originalPixelsMax,
      })
      if (gif?.gaps !== undefined) return fillGaps(image, gif.gaps)
      if (turnsFrames) return orientFrames(image, metadata, request)
      if (isLab) return image.pipelineColourspace('srgb')
      // Without this, sharp also leaves 16-bit images that have a profile in Display P3.
      if (convertsLast || (usesProfile && metadata.space === 'rgb16'))
        image.withIccProfile('srgb', { attach: false })
      const picture = extra === undefined ? image : await dropExtraChannels(image, extra)
      const space = unlessSrgb(stated)
      if (space !== undefined) return toSrgb(picture, space, header, request)
      if (usesProfile && metadata.space === 'grey16' && extra === undefined)
        return applyGreyProfile(reduce(image, header, request))
      return picture
    },
  }
}

function metadataOf(file: Buffer): Promise<Metadata> {
  return sharp(file, { limitInputPixels: false, limitInputChannels: channelsMax, failOn: 'none' }).metadata()
}

/** One opaque frame with 8 bits. Its pixels are mixed with no other colour before the end of the pipeline. */
function isPlainRgb({ space, channels, pages = 1 }: Metadata): boolean {
  return space === 'srgb' && channels === 3 && pages === 1
}

function refuseIfMostlyMissing(name: string, missingShare: number): void {
  if (missingShare <= missingShareMax) return
  throw new ClusterError(
    'IMAGE_UNSUPPORTED',
    `This ${name} file is truncated: about ${Math.round(100 * missingShare)} % of the picture is missing. Upload it again`,
  )
}

/** Undefined if libvips gets the colours right. */
function colourSpaceOf(file: Buffer, { format, icc }: Metadata): ColourSpace | undefined {
  if (format === 'png') return pngColourSpace(file, icc)
  return format === 'heif' ? heifColourSpace(file) : hdrSpaceOfProfile(icc)
}

/** Repeats the row above each missing one, as browsers do. */
async function fillGaps(image: Sharp, { start, end }: NonNullable<CompletedGif['gaps']>): Promise<Sharp> {
  const { data, info } = await image.raw().toBuffer({ resolveWithObject: true })
  const rowBytes = info.width * info.channels
  for (let row = start; row < Math.min(end, info.height); row += 2)
    data.copyWithin(row * rowBytes, (row - 1) * rowBytes, row * rowBytes)
  return fromPixels(data, info)
}

/** sharp skips the profile of a 16-bit grey input, but applies it to an output that is still grey. */
async function applyGreyProfile(image: Sharp): Promise<Sharp> {
  const { data, info } = await image
    .toColourspace('grey16')
    .withIccProfile('srgb', { attach: false })
    .raw({ depth: 'ushort' })
    .toBuffer({ resolveWithObject: true })
  return fromPixels(new Uint16Array(data.buffer, data.byteOffset, data.length / 2), info)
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
