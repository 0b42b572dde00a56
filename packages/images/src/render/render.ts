// Renders a variant of an original, or extracts its ImageFacts. Only the child processes import this file, and with it sharp.
import { storedVariantBytesMax } from '@backpack/protocol'
import type { Sharp } from 'sharp'
import { rgbaToThumbHash } from 'thumbhash'
import type { Variant } from '../variant.js'
import { declaredFrames } from '../containers/declared-frames.js'
import { captureIn } from './capture.js'
import { copyrightIn } from './copyright.js'
import { openSource } from '../decode/open-source.js'
import { fromPixels } from '../decode/pixels.js'
import type { DecodeRequest, PixelKeeper, Source } from '../decode/source.js'
import { editFrames } from './edit-frames.js'
import { focusOnFaces } from './focus-on-faces.js'
import { recompress } from './recompress.js'
import type { Job, JobOutput } from '../job.js'
import { checkEnlargement, type PicturePlan, planPicture, timingOf } from './plan-picture.js'
import { sharePixels } from './share-pixels.js'

/** The largest input for a thumbhash. */
const thumbhashVariant: Variant = {
  width: 100,
  height: 100,
  fit: 'max',
  quality: undefined,
  format: 'png',
  negotiates: false,
}
const transparent = { r: 255, g: 255, b: 255, alpha: 0 }

/** Throws IMAGE_TOO_LARGE, IMAGE_UNSUPPORTED, SIZE_REFUSED and the errors of sharp. */
export async function render(
  job: Job,
  extendTime: (factor: number) => void,
  keeper?: PixelKeeper,
): Promise<JobOutput> {
  const { original, output, limits, limitsEnlargement, refusesPreview } = job
  if (typeof output === 'object' && output.isFacts === true) {
    const facts = await render({ original, output: 'facts', limits, photo: job.photo }, extendTime, keeper)
    return {
      contentType: 'application/json',
      data: Buffer.from(JSON.stringify(facts)),
      isPoster: 'duration' in facts,
    }
  }
  const startedAtMs = performance.now()
  await using source = await openSource(original, limits)
  const { header, metadata, timeFactor = 1 } = source
  if (output === 'header') return header
  const { duration } = header
  if (output === 'capture' && duration !== undefined)
    return { ...header, hasPosition: undefined } as JobOutput
  if (output === 'capture') return { ...header, ...captureIn(original, metadata) }
  let plan = planPicture(header, output === 'facts' ? thumbhashVariant : output, limits, metadata.delay)
  if (timeFactor > 1) extendTime(timeFactor)
  if (output !== 'facts' && output.edits?.faces !== undefined)
    plan = planPicture(header, await focusOnFaces(source, output, plan, job, keeper), limits, metadata.delay)
  if (limitsEnlargement === true) checkEnlargement(header, plan, limits)
  const { width, height, editing } = plan
  const shared = keeper === undefined ? source : sharePixels(source, job, plan, keeper)
  const image = await (editing === undefined
    ? resize(shared, plan, { isPlaceholder: output === 'facts', refusesPreview })
    : editFrames(shared, editing, plan, limits))
  if (output === 'facts') {
    const pixels = await image.toColourspace('srgb').ensureAlpha().raw().toBuffer()
    const thumbhash = Buffer.from(rgbaToThumbHash(width, height, pixels)).toString('base64')
    return {
      width: header.width,
      height: header.height,
      type: header.type,
      thumbhash,
      ...(duration !== undefined && { duration }),
    }
  }
  if (plan.format === 'jpeg') image.flatten({ background: 'white' })
  // The timing holds for GIF output too.
  if (plan.animated) image.webp(timingOf(plan, metadata))
  // Without a notice, sharp writes no metadata at all. It writes none into a GIF in any case.
  const notice = plan.format === 'gif' ? undefined : copyrightIn(metadata)
  const pixels = () => pixelsOnly(image, plan, metadata)
  const withMetadata = (bare: Sharp) => (notice === undefined ? bare : withCopyright(bare, notice))
  const finished = notice === undefined ? image : withMetadata(await pixels())
  const data = await encode(finished, plan, output).toBuffer()
  const picture = await recompress(
    { contentType: `image/${plan.format}`, data },
    { job: { original, output, limits }, source, plan, startedAtMs, pixels, withMetadata },
  )
  if (duration !== undefined) return { ...picture, isPoster: true }
  const kept = plan.frames.length || 1
  const framesMax = Math.floor((0.8 * kept * storedVariantBytesMax) / picture.data.length)
  if (picture.data.length > storedVariantBytesMax && framesMax > 1)
    return await render({ ...job, limits: { ...limits, framesMax } }, extendTime)
  const all =
    header.isAnimated === true ? '*' : Math.max(header.frames, declaredFrames(original, header.type))
  return kept === all ? picture : { ...picture, frames: `${kept}/${all}` }
}

async function resize(
  source: Source,
  { width, height, fit, format, animated }: PicturePlan,
  purpose: Pick<DecodeRequest, 'isPlaceholder' | 'refusesPreview'>,
): Promise<Sharp> {
  const scale = Math.max(width / source.header.width, height / source.header.height)
  const image = await source.decode({ animated, scale, ...purpose })
  return image.resize({ width, height, fit, background: format === 'jpeg' ? 'white' : transparent })
}

/**
 * Returns an image that has only the pixels and the timing of `image`. withExif() edits the EXIF block of its input and leaves the
 * thumbnail in it, so the encoder must never see the original.
 */
async function pixelsOnly(image: Sharp, plan: PicturePlan, metadata: Source['metadata']): Promise<Sharp> {
  const { data, info } = await image.raw().toBuffer({ resolveWithObject: true })
  const pixels = fromPixels(data, info, info.height / plan.height)
  return plan.animated ? pixels.webp(timingOf(plan, metadata)) : pixels
}

function withCopyright(image: Sharp, notice: string): Sharp {
  image.withExif({ IFD0: { Copyright: notice } })
  // EXIF is written in ASCII.
  if (/^[ -~]*$/.test(notice)) return image
  const text = notice.replace(/[&<>]/g, (mark) => `&#${mark.charCodeAt(0)};`)
  return image.withXmp(
    '<x:xmpmeta xmlns:x="adobe:ns:meta/"><rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#">' +
      '<rdf:Description rdf:about="" xmlns:dc="http://purl.org/dc/elements/1.1/">' +
      `<dc:rights><rdf:Alt><rdf:li xml:lang="x-default">${text}</rdf:li></rdf:Alt></dc:rights>` +
      '</rdf:Description></rdf:RDF></x:xmpmeta>',
  )
}

function encode(
  image: Sharp,
  { format }: PicturePlan,
  { quality, isProgressive = false, hasFullChroma = false }: Variant,
): Sharp {
  switch (format) {
    case 'jpeg':
      return image.jpeg({
        quality: quality ?? 80,
        progressive: isProgressive,
        chromaSubsampling: hasFullChroma ? '4:4:4' : '4:2:0',
      })
    case 'webp':
      return image.webp({ quality: quality ?? 78, effort: 2 })
    case 'avif':
      // AVIF needs a lower value for the same visual quality.
      return image.avif({ quality: Math.ceil((quality ?? 78) * 0.7), effort: 2 })
    case 'gif':
      return image.gif({ effort: 3 })
    case 'png':
      return image.png()
  }
}
