// Decodes the primary image of a HEIC file. The prebuilt libvips has no HEVC decoder, but it reads the header and the metadata.
import { ClusterError } from '@backpack/protocol'
import sharp, { type Metadata } from 'sharp'
import { heifColourSpace } from '../colour/heif-colour.js'
import { withoutBrokenMetadata } from '../containers/broken-metadata.js'
import { matchingThumbnails } from '../containers/heif-thumbnails.js'
import { hasScaledFullChroma } from '../containers/hevc-parameters.js'
import { primaryProperties } from '../containers/iso-boxes.js'
import { pixelsAsTiff } from '../containers/pixels-as-tiff.js'
import { decodeTiles, factorFor } from './heif-tiles.js'
import { type HeifImage, type HeifPixels, withHeifImage } from './libheif.js'
import { openWithLibvips } from './libvips.js'
import { isInstalled } from './optional-library.js'
import type { DecodeRequest, Source } from './source.js'
import { toSrgb } from './to-srgb.js'
import type { Limits } from '../limits.js'

/** A larger grid is decoded tile by tile. */
const wholePixelsMax = 20_000_000
/** A fast core decodes this many in 5 s. A larger image gets more time in proportion. */
const pixelsPerTimeLimit = 40_000_000
/** A thumbnail is compressed hard, and looks soft unless it is reduced by this factor. */
const thumbnailReduction = 2
/** The share of the memory limit for the reduced pixels of a grid. */
const reducedMemoryShare = 0.7

export async function openHeic(file: Buffer, limits: Limits): Promise<Source> {
  const original = withoutBrokenMetadata(file)
  const metadata = await primaryMetadataOf(original)
  const libvipsCan = sharp.format.heif.input.fileSuffix?.includes('.heic') === true && !metadata.pagePrimary
  if (metadata.compression === 'av1' || (libvipsCan && !isInstalled('libheif-js')))
    return openWithLibvips(original, limits)
  // The size is upright. In this format only boxes rotate the image, and the orientation in EXIF merely repeats them.
  const { width, height, hasAlpha, icc } = metadata
  return {
    header: { type: 'image/heic', width, height, frames: 1, hasAlpha },
    metadata,
    timeFactor: (width * height) / pixelsPerTimeLimit,
    keepsPixels: true,
    async decode(request) {
      if (hasScaledFullChroma(original))
        throw new ClusterError(
          'IMAGE_UNSUPPORTED',
          'This HEIC has 4:4:4 chroma and scaling lists, which the decoder would give false colours: export it as JPEG',
          { quotesNothing: true },
        )
      const space = heifColourSpace(original)
      const channels = hasAlpha ? 4 : 3
      // Only a conversion gains from more than 8 bits.
      const isDeep = space !== undefined && metadata.depth === 'ushort'
      const decoding = { original, hasAlpha, isDeep, limits }
      const copy = (pixels: HeifPixels, scaleMax: number) => ({
        scaleMax,
        size: { width: pixels.width, height: pixels.height },
        premultiplied: pixels.isPremultiplied,
        data: isDeep
          ? samplesOf(pixels, channels)
          : pixelsAsTiff(
              { ...pixels, bits: 8, channels, icc: space === undefined ? icc : undefined },
              pixels.rowAt,
            ),
      })
      // The decode is most of the cost, so its result is kept for the next widths, which may be up to 1,920 pixels.
      const keeper = request.sharing?.keeper
      const kept = keeper?.find<ReturnType<typeof copy>>(({ scaleMax }) => request.scale <= scaleMax)
      const mayPreview = kept === undefined || request.prefersPreview === true
      const preview = mayPreview ? withThumbnail(decoding, request, (pixels) => copy(pixels, 0)) : undefined
      const decoded = preview ?? kept ?? withPixels(decoding, request, copy)
      if (decoded !== kept && decoded.scaleMax > 0) keeper?.keep(decoded, decoded.data.byteLength)
      const { size, data, premultiplied } = decoded
      const rest = { ...request, scale: (request.scale * width) / size.width }
      if (space === undefined) return (await openWithLibvips(data as Buffer, limits)).decode(rest)
      const raw = isDeep ? ({ raw: { ...size, channels, premultiplied } } as const) : {}
      return toSrgb(sharp(data, { ...raw, limitInputPixels: false }), space, size, rest)
    },
  }
}

interface Decoding {
  readonly original: Buffer
  readonly hasAlpha: boolean
  readonly isDeep: boolean
  readonly limits: Limits
}

/** Undefined unless the file has a thumbnail that suffices. */
function withThumbnail<Result>(
  decoding: Decoding,
  request: DecodeRequest,
  use: (pixels: HeifPixels) => Result,
): Result | undefined {
  const { original, hasAlpha } = decoding
  const thumbnails = hasAlpha || request.refusesPreview === true ? [] : matchingThumbnails(original)
  if (thumbnails.length === 0) return undefined
  try {
    return withHeifImage(original, decoding, (primary) =>
      thumbnails
        .map((id) => primary.thumbnail(id))
        .find((thumbnail) => suffices(thumbnail, primary, request))
        ?.decode(use),
    )
  } catch {
    // A damaged thumbnail is no reason to reject an image.
    return undefined
  }
}

/**
 * Decodes the least that the request needs: reduced tiles, or the whole image. `scaleMax` is the largest scale of a variant that can be
 * made of the pixels, and 0 if they are not worth keeping.
 */
function withPixels<Result>(
  decoding: Decoding,
  request: DecodeRequest,
  use: (pixels: HeifPixels, scaleMax: number) => Result,
): Result {
  const { original, hasAlpha, isDeep, limits } = decoding
  return withHeifImage(original, decoding, (primary) => {
    const { width, height } = primary
    // The pixels exist twice.
    const memoryBytes = 2 * (hasAlpha ? 4 : 3) * width * height
    // libheif does not crop tiles.
    const isPlain = !hasAlpha && !primaryProperties(original).some(({ type }) => type === 'clap')
    const tiling = isPlain && width * height > wholePixelsMax ? primary.tiling() : undefined
    if (tiling !== undefined && tiling.columns * tiling.rows > 1) {
      const least = Math.sqrt((memoryBytes * (isDeep ? 2 : 1)) / (limits.memoryBytesMax * reducedMemoryShare))
      // Averaging is a poor filter, so the last halving is left to libvips.
      const isSampled = request.isPlaceholder === true
      const { keeper, scale = request.scale } = (isSampled ? undefined : request.sharing) ?? {}
      const keptFactor = keeper && factorFor(tiling, 0, Math.sqrt((width * height) / keeper.pixelsMax))
      const factor = factorFor(tiling, Math.min(1 / (2 * scale), keptFactor ?? Infinity), least)
      if (factor !== undefined) {
        const scaleMax = isSampled ? 0 : factor === 1 ? Infinity : Math.max(scale, 1 / (2 * factor))
        return use(decodeTiles(primary, tiling, { factor, isSampled }), scaleMax)
      }
    }
    // The memory watch would find that out only after many seconds of decoding.
    if (memoryBytes > limits.memoryBytesMax)
      throw new ClusterError(
        'IMAGE_TOO_LARGE',
        `A HEIC of ${width} x ${height} pixels needs more than ${limits.memoryBytesMax} bytes of memory`,
      )
    return primary.decode((pixels) => use(pixels, Infinity))
  })
}

/** Whether it is large enough, and has the proportions of the image to within a pixel. */
function suffices({ width, height }: HeifImage, primary: HeifImage, request: DecodeRequest): boolean {
  // A placeholder is blurred anyway, and a soft variant is better than one that takes many seconds.
  const mayBeSoft = request.isPlaceholder === true || primary.width * primary.height > pixelsPerTimeLimit
  const scale = request.scale * (mayBeSoft ? 1 : thumbnailReduction)
  const ownScale = Math.max(width, height) / Math.max(primary.width, primary.height)
  return (
    Math.min(width + 1 - primary.width * scale, height + 1 - primary.height * scale) > 0 &&
    Math.abs(width - primary.width * ownScale) + Math.abs(height - primary.height * ownScale) <= 1.5
  )
}

async function primaryMetadataOf(original: Buffer): Promise<Metadata> {
  const read = (page: number) => sharp(original, { page, limitInputPixels: false, failOn: 'none' }).metadata()
  const first = await read(0)
  return first.pagePrimary ? read(first.pagePrimary) : first
}

/** Scales the samples to 16 bits. */
function samplesOf({ width, height, bits, rowAt }: HeifPixels, channels: number): Uint16Array {
  const rowLength = width * channels
  const samples = new Uint16Array(rowLength * height)
  const bytes = new Uint8Array(samples.buffer)
  for (let y = 0; y < height; y++) bytes.set(rowAt(y).subarray(0, 2 * rowLength), 2 * rowLength * y)
  const factor = 65_535 / (2 ** bits - 1)
  for (let at = 0; at < samples.length; at++) samples[at] = (samples[at] as number) * factor + 0.5
  return samples
}
