// Decodes the formats that sharp reads by itself.
import { ClusterError } from '@backpack/protocol'
import readExif from 'exif-reader'
import sharp, { type Metadata, type Sharp } from 'sharp'
import { adobeRgb, type ColourSpace, hdrSpaceOfProfile, unlessSrgb } from '../colour/colour-space.js'
import { heifColourSpace } from '../colour/heif-colour.js'
import { pngColourSpace } from '../colour/png-colour.js'
import { toSrgb } from './to-srgb.js'
import { isPremultiplied, withTurnedAlpha } from '../containers/avif-alpha.js'
import { firstFrameOfPng } from '../containers/declared-frames.js'
import { pixelsAsTiff } from '../containers/pixels-as-tiff.js'
import { firstFrameOfAvif, withoutTracks } from '../containers/avif-sequence.js'
import { withoutBrokenMetadata } from '../containers/broken-metadata.js'
import { isSrgbProfile } from './is-srgb-profile.js'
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
/** A WebP cannot be decoded in strips, so a larger one is reduced by its decoder. */
const wholeWebpPixelsMax = 16_000_000

export async function openWithLibvips(original: Buffer, limits: Limits): Promise<Source> {
  const still = firstFrameOfAvif(original)
  const jpeg = completeJpeg(original)
  const gif = completeGif(original)
  if (gif !== undefined) refuseIfMostlyMissing('GIF', gif.missingShare)
  const whole = withoutBrokenMetadata(still ?? jpeg ?? gif?.data ?? firstFrameOfPng(original) ?? original)
  const isHeif = whole.toString('latin1', 4, 8) === 'ftyp'
  const file = (isHeif ? withTurnedAlpha(whole) : undefined) ?? whole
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
      refuseUnknownRange(metadata)
      const { animated, range } = request
      const isFloat = metadata.space === 'scrgb'
      const stated = animated ? undefined : colourSpaceOf(file, metadata)
      const turnsFrames = animated && (metadata.orientation ?? 1) > 1
      const { icc } = metadata
      const isSrgb = icc !== undefined && metadata.space === 'srgb' && (await isSrgbProfile(icc))
      const usesProfile = stated === undefined && metadata.hasProfile && !isSrgb
      // sharp applies an input's profile before it resizes, which takes five times as long as resizing.
      const convertsLast = usesProfile && request.scale < 1 && isPlainRgb(metadata)
      let image = sharp(file, {
        animated,
        ...range,
        autoOrient: !turnsFrames,
        // Browsers display many photos that cause decoder warnings.
        failOn: (jpeg ?? gif) ? 'none' : 'truncated',
        ignoreIcc: stated !== undefined || isSrgb || isLab || convertsLast || isFloat,
        limitInputChannels: channelsMax,
        limitInputPixels: limits.originalPixelsMax,
      })
      // libwebp reduces by averaging, which turns fine patterns into stripes. Even for a large WebP, libvips does the last halving.
      const isLargeWebp = metadata.format === 'webp' && header.width * header.height > wholeWebpPixelsMax
      const isAveraged = isLargeWebp && !animated && stated === undefined && request.scale < 0.5
      if (metadata.format === 'webp' && !isAveraged) image.resize({ fastShrinkOnLoad: false })
      if (isFloat && icc !== undefined) {
        const tiff = await asIntegers(reduce(image, header, request), icc, header)
        return (await openWithLibvips(tiff, limits)).decode({ ...request, scale: 1 })
      }
      if (gif?.gaps !== undefined) return fillGaps(image, gif.gaps)
      if (turnsFrames) return orientFrames(image, metadata, request)
      if (isLab) return image.pipelineColourspace('srgb')
      // Without this, sharp also leaves 16-bit images that have a profile in Display P3.
      if (convertsLast || (usesProfile && metadata.space === 'rgb16'))
        image.withIccProfile('srgb', { attach: false })
      if (isAveraged) {
        const [width, height] = [header.width, header.height].map((side) =>
          Math.ceil(2 * request.scale * side),
        )
        const { data, info } = await image
          .resize({ width, height, fit: 'fill' })
          .raw()
          .toBuffer({ resolveWithObject: true })
        return fromPixels(data, info)
      }
      if (extra !== undefined) image = await dropExtraChannels(image, extra)
      if (isHeif && hasAlpha && isPremultiplied(file)) image = await unpremultiply(image)
      const space = unlessSrgb(stated)
      if (space !== undefined) return toSrgb(image, space, header, request)
      if (usesProfile && metadata.space === 'grey16' && extra === undefined)
        return applyGreyProfile(reduce(image, header, request))
      return image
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

/** libvips takes all other samples for numbers from 0 to 255. */
function refuseUnknownRange({ depth, space }: Metadata): void {
  if (
    depth === 'uchar' ||
    depth === 'ushort' ||
    space.startsWith('lab') ||
    (space === 'scrgb' && /float|double/.test(depth))
  )
    return
  throw new ClusterError(
    'IMAGE_UNSUPPORTED',
    'This TIFF has signed samples, integers of 32 bits, or floats that are not RGB: export it with 8 or 16 bits',
    { quotesNothing: true },
  )
}

/** Returns a TIFF of 16 bits, because libvips cannot apply a profile to floats. Light beyond white is clipped. */
async function asIntegers(image: Sharp, icc: Buffer, { hasAlpha }: Header): Promise<Buffer> {
  const { data, info } = await image
    .toColourspace('scrgb')
    .raw({ depth: 'float' })
    .toBuffer({ resolveWithObject: true })
  const floats = new Float32Array(data.buffer, data.byteOffset, data.length / 4)
  const channels = hasAlpha ? 4 : 3
  const row = new Uint16Array(info.width * channels)
  return pixelsAsTiff({ ...info, channels, bits: 16, icc }, (y) => {
    for (let at = 0; at < row.length; at++) {
      const value =
        floats[(y * info.width + Math.floor(at / channels)) * info.channels + (at % channels)] ?? 0
      row[at] = Math.min(1, Math.max(0, value)) * 65_535 + 0.5
    }
    return new Uint8Array(row.buffer)
  })
}

async function unpremultiply(image: Sharp): Promise<Sharp> {
  const { data, info } = await image.raw().toBuffer({ resolveWithObject: true })
  const raw = { width: info.width, height: info.height, channels: info.channels, premultiplied: true }
  return sharp(data, { raw, limitInputPixels: false })
}

function refuseIfMostlyMissing(name: string, missingShare: number): void {
  if (missingShare <= missingShareMax) return
  throw new ClusterError(
    'IMAGE_UNSUPPORTED',
    `This ${name} file is truncated: about ${Math.round(100 * missingShare)} % of the picture is missing. Upload it again`,
  )
}

/** Undefined if libvips gets the colours right. */
function colourSpaceOf(file: Buffer, { format, icc, exif }: Metadata): ColourSpace | undefined {
  if (format === 'jpeg' && icc === undefined && exif !== undefined && statesAdobeRgb(exif)) return adobeRgb
  if (format === 'png') return pngColourSpace(file, icc)
  return format === 'heif' ? heifColourSpace(file) : hdrSpaceOfProfile(icc)
}

/** Cameras embed no profile for it, but follow DCF 2.0. */
function statesAdobeRgb(exif: Buffer): boolean {
  try {
    const { Photo: photo, Iop: interoperability } = exif.includes('R03') ? readExif(exif) : {}
    return photo?.ColorSpace === 0xffff && interoperability?.InteroperabilityIndex === 'R03'
  } catch {
    return false
  }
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
