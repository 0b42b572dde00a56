// Lets the variants of a photo share one decode. If other variants are waiting, the photo is decoded at a size that serves them all,
// and those pixels are kept. A format that is slow to decode is kept in any case, for the next width that a page may request.
import type { OutputInfo } from 'sharp'
import { fromPixels, oversampling } from '../decode/pixels.js'
import type { DecodeRequest, PixelKeeper, Source } from '../decode/source.js'
import type { Header, Job } from '../job.js'
import { type Box, type Geometry, planGeometry } from './plan-geometry.js'

/** A smaller image is decoded quickly enough. */
const sharedPixelsMin = 1_000_000
const slowTypes: ReadonlySet<string> = new Set(['image/avif', 'image/jxl', 'video/mp4', 'video/quicktime'])
/** The widest variant that most pages use. */
const likelyWidth = 1_920

/** What a variant needs of the whole image. */
interface Need {
  readonly scale: number
  /** The size to which the variant resizes the whole image. Undefined if it crops, pads or stretches it. */
  readonly box: Box | undefined
}

interface Pixels {
  readonly data: Buffer
  readonly info: OutputInfo
}

/** Returns a Source whose decode() uses and fills the keeper. `own` is the geometry of the job's variant. */
export function sharePixels(source: Source, job: Job, own: Geometry, keeper: PixelKeeper): Source {
  const { header } = source
  const need = needOf(header, own)
  const others = upcomingNeeds(header, job).filter(
    (other) => pixelsOf(scaled(header, other.scale * oversampling)) <= keeper.pixelsMax,
  )
  const mayShare = header.type !== 'image/svg+xml' && pixelsOf(header) >= sharedPixelsMin

  async function decode(request: DecodeRequest) {
    if (source.keepsPixels === true && mayShare) {
      const scale = Math.max(need.scale, ...others.map((other) => other.scale))
      const image = await source.decode({ ...request, sharing: { keeper, scale } })
      keeper.reportDecoded()
      return image
    }
    const pixels = mayShare && !request.animated ? await sharedPixels(request) : undefined
    keeper.reportDecoded()
    return pixels === undefined ? source.decode(request) : fromPixels(pixels.data, pixels.info)
  }

  async function sharedPixels({ refusesPreview }: DecodeRequest): Promise<Pixels | undefined> {
    const kept = keeper.find<Pixels>(({ info }) => serves(info, need, header))
    if (kept !== undefined) return kept
    const box = others.length === 0 ? undefined : boxFor([need, ...others], header)
    if (box === undefined || pixelsOf(box) > keeper.pixelsMax) return undefined
    const image = await source.decode({ animated: false, scale: scaleOf(box, header), refusesPreview })
    const pixels = await image
      .resize({ ...box, fit: 'fill' })
      .toColourspace('srgb')
      .raw()
      .toBuffer({ resolveWithObject: true })
    keeper.keep(pixels, pixels.data.length)
    return pixels
  }

  return { ...source, decode }
}

function upcomingNeeds(header: Header, { photo, limits }: Job): Need[] {
  const likely = scaled(header, likelyWidth / header.width)
  const needs = slowTypes.has(header.type) ? [{ scale: scaleOf(likely, header), box: likely }] : []
  return (photo?.upcoming ?? []).reduce<Need[]>((all, variant) => {
    try {
      return [...all, needOf(header, planGeometry(header, variant, limits.madePixelsMax))]
    } catch {
      // That variant fails in its own turn.
      return all
    }
  }, needs)
}

function needOf(header: Header, { width, height, fit, editing }: Geometry): Need {
  const box = editing?.decoded ?? { width, height }
  const isWhole = editing === undefined ? fit === 'fill' : editing.region === undefined
  // Each side may have been rounded by half a pixel.
  const isStretched =
    Math.abs(box.width * header.height - box.height * header.width) > (header.width + header.height) / 2
  return { scale: scaleOf(box, editing?.region ?? header), box: isWhole && !isStretched ? box : undefined }
}

/** The size of the largest variant if that serves the others too, as 1,920 pixels serve 1,280. Otherwise a larger one. */
function boxFor(needs: readonly Need[], header: Header): Box {
  const { box, scale } = needs.reduce((largest, each) => (each.scale > largest.scale ? each : largest))
  const isEnough = box !== undefined && scale < 1 && needs.every((each) => serves(box, each, header))
  return isEnough ? box : scaled(header, scale * oversampling)
}

/** Whether a variant that is made of these pixels is as sharp as one that is made of the original. */
function serves({ width, height }: Box, { scale, box }: Need, header: Header): boolean {
  if (box?.width === width && box.height === height) return true
  const least = scaled(header, scale * oversampling)
  // The sides of both were rounded.
  const isLarge = (side: number, wanted: number, whole: number) =>
    side >= (wanted < whole ? wanted * 0.995 : whole)
  return isLarge(width, least.width, header.width) && isLarge(height, least.height, header.height)
}

/** Never enlarges. */
function scaled({ width, height }: Box, scale: number): Box {
  const sideOf = (side: number) => Math.max(1, Math.round(side * Math.min(1, scale)))
  return { width: sideOf(width), height: sideOf(height) }
}

function scaleOf(box: Box, whole: Box): number {
  return Math.max(box.width / whole.width, box.height / whole.height)
}

function pixelsOf({ width, height }: Box): number {
  return width * height
}
