// Encodes a variant again if it is much larger than its original. Resizing adds intermediate colours to a screenshot, and the default
// quality spends bytes on the artefacts of a heavily compressed photo. The result is always made from pixels, so it has no metadata.
import sharp, { type Sharp } from 'sharp'
import type { Format, Variant } from '../variant.js'
import { fromPixels } from '../decode/pixels.js'
import type { Source } from '../decode/source.js'
import { type PicturePlan, timingOf } from './plan-picture.js'
import type { Job, Picture } from '../job.js'

const growthMax = 1.25
/** The headers and tables of a format can outweigh a tiny original. */
const slackBytes = 2_048
/** A variant with a higher quality than this gets it, whatever the size. */
const qualityMax = 80
/** The lowest peak signal-to-noise ratio of a result. */
const lossyDbMin = 34
/** Missing colours show as bands, which are easier to see than noise. */
const paletteDbMin = 38
/** How much worse a single block may be. The mean alone would let a small icon in a screenshot lose its colour. */
const blockLossDbMax = 14
const blockSide = 16
/** Four shades are twice as many as a 1-bit original has, but they measure badly against its smoothed edges. */
const bilevelDbMin = 26
/** A detailed photo is below `lossyDbMin` at the default quality already. In a lossy format, it may lose this much more. */
const lossDbMax = 4
/** The pixels, a decoded attempt, and the buffers of an encoder. */
const memoryBytesPerPixel = 40

export interface Recompression {
  readonly job: Job & { readonly output: Variant }
  readonly source: Source
  readonly plan: PicturePlan
  /** On the clock of performance.now(). */
  readonly startedAtMs: number
  /** Returns a new pipeline that has only the pixels and the timing of the variant. */
  readonly pixels: () => Promise<Sharp>
  /** Adds the metadata that the variant retains. */
  readonly withMetadata: (image: Sharp) => Sharp
}

/** Peak signal-to-noise ratios. */
interface Fidelity {
  readonly meanDb: number
  readonly worstBlockDb: number
}

/** One way to encode, in steps of decreasing quality. */
interface Method {
  readonly format: Format
  readonly isPalette: boolean
  readonly steps: readonly ((image: Sharp) => Sharp | Promise<Sharp>)[]
}

/** Returns the first encoding that is small enough, or else the smallest one that still looks right. That may be `first`. */
export async function recompress(first: Picture, recompression: Recompression): Promise<Picture> {
  const {
    job,
    source: { header },
    plan,
    startedAtMs,
    withMetadata,
  } = recompression
  const enlargement = Math.max(1, (plan.width * plan.height) / (header.width * header.height))
  const bytesMax = job.original.length * enlargement * growthMax + slackBytes
  if (first.data.length <= bytesMax || header.type === 'image/svg+xml') return first
  const pixelCount = plan.width * plan.height * (plan.frames.length || 1)
  if ((job.output.quality ?? 0) > qualityMax || pixelCount * memoryBytesPerPixel > job.limits.memoryBytesMax)
    return first
  // A variant that is too large is better than one that times out.
  const isLate = () => performance.now() - startedAtMs > job.limits.workMs / 4
  const methods = methodsFor(recompression)
  if (methods.length === 0 || isLate()) return first
  const pixels = await recompression.pixels()
  const wanted = await samplesOf(pixels.clone(), plan)
  const fidelityOf = async (data: Buffer) =>
    compare(
      plan.width,
      wanted,
      await samplesOf(sharp(data, { animated: true, limitInputPixels: false }), plan),
    )
  const firstFidelity = await fidelityOf(first.data)
  let best = first
  for (const { format, isPalette, steps } of methods) {
    const looksRight = (fidelity: Fidelity) => {
      if (!isPalette) return fidelity.meanDb >= Math.min(lossyDbMin, firstFidelity.meanDb - lossDbMax)
      if (isBilevel(recompression.source)) return fidelity.meanDb >= bilevelDbMin
      // The first GIF has a palette too.
      const gifDbMin = format === 'gif' ? paletteDbOf(firstFidelity) - lossDbMax : paletteDbMin
      return paletteDbOf(fidelity) >= Math.min(paletteDbMin, gifDbMin)
    }
    for (const step of steps) {
      if (best.data.length <= bytesMax || isLate()) return best
      const data = await withMetadata(await step(pixels.clone())).toBuffer()
      // No further step halves the size.
      if (!isPalette && data.length > 2 * best.data.length) break
      if (!looksRight(await fidelityOf(data))) break
      if (data.length < best.data.length) best = { contentType: `image/${format}`, data }
    }
  }
  return best
}

function methodsFor({
  job: { output: variant },
  source: { header, metadata },
  plan,
}: Recompression): Method[] {
  const colours = isBilevel({ metadata })
    ? [{ colours: 16 }, { colours: 4 }]
    : [{ quality: 100 }, { quality: 80 }, { quality: 50 }, { colours: 16 }]
  const palettes = colours.map(
    (options) => (image: Sharp) =>
      image.png({ palette: true, dither: 0, effort: 4, compressionLevel: 9, ...options }),
  )
  const lossless = async (quantised: Sharp) => {
    const { data, info } = await sharp(await quantised.toBuffer(), { limitInputPixels: false })
      .raw()
      .toBuffer({ resolveWithObject: true })
    return fromPixels(data, info, info.height / plan.height).webp({
      lossless: true,
      effort: 2,
      ...(plan.animated && timingOf(plan, metadata)),
    })
  }
  const png: Method = { format: 'png', isPalette: true, steps: palettes }
  const webp: Method = {
    format: 'webp',
    isPalette: true,
    steps: palettes.map((step) => (image) => lossless(step(image))),
  }
  const lossy = (encode: (image: Sharp, quality: number) => Sharp): Method => ({
    format: plan.format,
    isPalette: false,
    steps: [70, 55, 40, 25]
      .filter((quality) => quality <= (variant.quality ?? qualityMax))
      .map((quality) => (image) => encode(image, quality)),
  })
  // A palette never suits what a camera wrote.
  const ifGraphic = (method: Method) =>
    /^image\/(?:png|gif|webp|tiff|bmp|.*icon)$/.test(header.type) ? [method] : []
  switch (plan.format) {
    case 'png':
      return ifGraphic(png)
    case 'jpeg':
      return [
        ...(variant.format === undefined ? ifGraphic(png) : []),
        lossy((image, quality) =>
          image.jpeg({
            quality,
            chromaSubsampling: variant.hasFullChroma === true ? '4:4:4' : '4:2:0',
            trellisQuantisation: true,
            optimiseScans: true,
          }),
        ),
      ]
    case 'webp':
      return [...ifGraphic(webp), lossy((image, quality) => image.webp({ quality, effort: 4 }))]
    case 'avif':
      // Only a browser that also accepts WebP is sent a negotiated AVIF.
      return [
        ...(variant.negotiates ? ifGraphic(webp) : []),
        lossy((image, quality) => image.avif({ quality: Math.ceil(quality * 0.7), effort: 2 })),
      ]
    case 'gif':
      return [
        [{ interFrameMaxError: 4 }, { interFrameMaxError: 8 }],
        [{ colours: 16 }, { colours: 4 }],
      ].map((settings) => ({
        format: 'gif',
        isPalette: true,
        steps: settings.map((options) => (image) => image.gif({ effort: 3, dither: 0, ...options })),
      }))
  }
}

/** Encoders merge equal frames, so only the first and the last frame of an animation can be compared. */
async function samplesOf(image: Sharp, { width, height }: PicturePlan): Promise<Buffer[]> {
  const data = await image.toColourspace('srgb').ensureAlpha().raw().toBuffer()
  const frameBytes = width * height * 4
  return data.length > frameBytes ? [data.subarray(0, frameBytes), data.subarray(-frameBytes)] : [data]
}

/** The colour of a pixel counts as far as it is opaque. */
function compare(width: number, wantedFrames: readonly Buffer[], foundFrames: readonly Buffer[]): Fidelity {
  let sum = 0
  let count = 0
  let worst = 0
  for (const [index, wanted] of wantedFrames.entries()) {
    const found = foundFrames[Math.min(index, foundFrames.length - 1)] as Buffer
    const blocks = new Float64Array(Math.ceil(width / blockSide))
    for (let at = 0, y = 0; at < wanted.length; y++) {
      if (y % blockSide === 0) blocks.fill(0)
      for (let x = 0; x < width; x++, at += 4) {
        const error = squaredError(wanted, found, at)
        const block = Math.floor(x / blockSide)
        blocks[block] = (blocks[block] as number) + error
        worst = Math.max(worst, blocks[block])
        sum += error
      }
    }
    count += wanted.length / 4
  }
  const decibels = (meanError: number) => 10 * Math.log10((3 * 255 ** 2) / meanError)
  return { meanDb: decibels(sum / count), worstBlockDb: decibels(worst / blockSide ** 2) }
}

function squaredError(wanted: Buffer, found: Buffer, at: number): number {
  const wantedAlpha = wanted[at + 3] as number
  const foundAlpha = found[at + 3] as number
  let error = (wantedAlpha - foundAlpha) ** 2
  for (let channel = at; channel < at + 3; channel++)
    error +=
      (((wanted[channel] as number) * wantedAlpha - (found[channel] as number) * foundAlpha) / 255) ** 2
  return error
}

function paletteDbOf({ meanDb, worstBlockDb }: Fidelity): number {
  return Math.min(meanDb, worstBlockDb + blockLossDbMax)
}

function isBilevel({ metadata }: Pick<Source, 'metadata'>): boolean {
  return metadata.bitsPerSample === 1
}
