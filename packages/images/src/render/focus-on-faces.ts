// Turns `edits.faces` into a focal point. The faces are found in a picture of a fixed size, so all widths of a photo get the same crop.
import type { PixelKeeper, Source } from '../decode/source.js'
import type { Job } from '../job.js'
import type { Focus, Variant } from '../variant.js'
import { detectFaces, detectorSide, type Face } from './detect-faces.js'
import { editFrames } from './edit-frames.js'
import { type Box, clamp, type Editing } from './plan-geometry.js'
import { planPicture } from './plan-picture.js'

const knownMax = 100
/** The hair, the ears and the chin lie within this multiple of a face. */
const headRatio = 1.8

/** By photo, version and frame, the oldest first. */
const known = new Map<string, readonly Face[]>()

/** `shape` is the size of the variant. */
export async function focusOnFaces(
  source: Source,
  variant: Variant,
  shape: Box,
  { limits, photo }: Job,
  keeper?: PixelKeeper,
): Promise<Variant> {
  const { rect, flip, rotation, faces: wanted, focus } = variant.edits ?? {}
  const edits = { rect, flip, rotation, isStill: true } as const
  const plan = planPicture(
    source.header,
    { ...variant, width: detectorSide, height: detectorSide, fit: 'clip', edits },
    limits,
  )
  const id = JSON.stringify([photo?.id, photo?.version, edits])
  // A HEIC is slow to decode, and keeps its pixels for the variant.
  const sharing = keeper && {
    keeper,
    scale: Math.max(shape.width / source.header.width, shape.height / source.header.height),
  }
  const whole: Source = {
    ...source,
    decode: (request) => source.decode({ ...request, sharing, prefersPreview: true }),
  }
  const faces =
    known.get(id) ?? (await detectFaces(await editFrames(whole, plan.editing as Editing, plan, limits), plan))
  if (photo?.version !== undefined) known.set(id, faces)
  if (known.size > knownMax) known.delete(known.keys().next().value as string)
  // Without a face, a head is most likely to be near the top.
  const guess = { x: 0.5, y: plan.height > plan.width ? 0 : 1 / 3, zoom: 1 }
  const ratio = shape.width / shape.height / (plan.width / plan.height)
  const window = { width: Math.min(1, ratio), height: Math.min(1, 1 / ratio) }
  return {
    ...variant,
    edits: { ...variant.edits, focus: focusOf(faces, window, wanted?.padding) ?? focus ?? guess },
  }
}

/** `window` is the largest crop, in fractions of the picture. It is centred on all faces, as far as the main head stays in it. */
function focusOf(faces: readonly Face[], window: Box, padding: number | undefined): Focus | undefined {
  const [main] = faces
  if (main === undefined) return undefined
  if (padding !== undefined) {
    const zoom = Math.min(window.width / main.width, window.height / main.height) / padding
    return { x: main.x, y: main.y - (main.height * Math.min(padding - 1, 1)) / 8, zoom: Math.max(1, zoom) }
  }
  const centreOf = (axis: 'x' | 'y', side: keyof Box) => {
    const places = faces.map((face) => face[axis])
    const slack = Math.max(0, (window[side] - main[side] * headRatio) / 2)
    return clamp((Math.min(...places) + Math.max(...places)) / 2, main[axis] - slack, main[axis] + slack)
  }
  // The hair needs more room than the chin.
  const lift = clamp((window.height - main.height) / 4, 0, main.height / 8)
  return { x: centreOf('x', 'width'), y: centreOf('y', 'height') - lift, zoom: 1 }
}
