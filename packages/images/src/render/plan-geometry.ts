// Works out the dimensions of a variant, and the steps for one with edits. Pure.
import { ClusterError } from '@backpack/protocol'
import {
  boundedSides,
  crops,
  type Edits,
  enlarges,
  type Mark,
  pads,
  type Rect,
  sideMax,
  type Variant,
} from '../variant.js'
import type { Header } from '../job.js'

export interface Box {
  readonly width: number
  readonly height: number
}

export interface Region extends Box {
  readonly left: number
  readonly top: number
}

export interface Geometry extends Box {
  /** As sharp calls it. */
  readonly fit: 'fill' | 'cover' | 'contain'
  /** Undefined if a single resize makes the variant. */
  readonly editing: Editing | undefined
}

export interface Editing {
  /** The part of the original that is decoded. Undefined: all of it, which lets a JPEG decoder skip most of its work. */
  readonly region: Region | undefined
  /** To which it is resized before the steps. */
  readonly decoded: Box
  /** Applied to each frame. */
  readonly steps: readonly Step[]
  /** The pixels of the largest intermediate frame. */
  readonly pixels: number
}

export type Step =
  /** `x` and `y` are the distance of the centre of the box from that of the image. */
  | { readonly kind: 'cut'; readonly box: Box; readonly x: number; readonly y: number }
  | { readonly kind: 'search'; readonly box: Box; readonly strategy: 'entropy' | 'attention' }
  | { readonly kind: 'resize'; readonly box: Box }
  | { readonly kind: 'flip'; readonly axes: 'h' | 'v' | 'hv' }
  /** Counter-clockwise. The image grows to hold the corners. */
  | { readonly kind: 'rotate'; readonly degrees: number }
  /** `with` is a colour, or `edge` to repeat the outermost pixels. */
  | { readonly kind: 'pad'; readonly box: Box; readonly with: string }
  | { readonly kind: 'background'; readonly colour: string }
  | { readonly kind: 'blur'; readonly sigma: number }
  | { readonly kind: 'sharpen'; readonly amount: number }
  /** `content` is the part in the centre of the image that is not padding. */
  | { readonly kind: 'mark'; readonly mark: Mark; readonly content: Box }

/** The part of the original that `rect` selects, and what a rotation makes of it. */
interface Frame extends Box {
  readonly source: Region
  /** By which the source is enlarged to cover the frame. */
  readonly zoom: number
  /** Around the rotated source, before the zoom. */
  readonly bounds: Box
}

/** Up to this size, shrinking the whole original while it is decoded is cheaper than decoding a part at full size. */
const shrunkPixelsMax = 16_000_000
/** The cost of a blur grows with its radius, so a wider one is applied to a smaller copy. */
const sigmaMax = 4
/** Keeps the transparent surroundings of a rotated image out of the corners of its frame. */
const marginPixels = 3

/** `pixelsMax` bounds the intermediate images, and a result whose size the variant leaves open. Throws SIZE_INVALID. */
export function planGeometry(header: Header, variant: Variant, pixelsMax: number): Geometry {
  const { edits = {} } = variant
  const frame = frameOf(header, edits)
  // A vector image is sharp at any size.
  const isVector = header.type === 'image/svg+xml'
  const scaleMax = enlarges(variant.fit) || isVector ? Number.POSITIVE_INFINITY : 1
  const { fit, ...box } = limitedBox(frame, variant, { scaleMax, pixelsMax })
  if (variant.edits === undefined && variant.fit !== 'fillmax' && variant.fit !== 'clamp')
    return { ...box, fit, editing: undefined }
  const content =
    fit === 'contain'
      ? scaled(frame, Math.min(scaleMax, box.width / frame.width, box.height / frame.height))
      : box
  const window = windowOf(frame, fit === 'cover' ? box : frame, edits)
  const view = { header, isVector, frame, window, content, edits, pixelsMax }
  const { region, decoded, steps, pixels } =
    edits.rotation === undefined && typeof edits.focus !== 'string' ? planWindow(view) : planWholeFrame(view)
  const padding = variant.fit === 'clamp' ? 'edge' : (edits.padding ?? '#ffffff00')
  const all: Step[] = [...steps, { kind: 'resize', box: content }]
  if (fit === 'contain') all.push({ kind: 'pad', box, with: padding })
  if (edits.background !== undefined) all.push({ kind: 'background', colour: edits.background })
  if (edits.blur !== undefined) all.push(...blurSteps(box, edits.blur))
  if (edits.sharpening !== undefined) all.push({ kind: 'sharpen', amount: edits.sharpening })
  // It comes last, so that no other step can crop, cover or blur it.
  if (edits.markName !== undefined) all.push(markStep(variant, content))
  return { ...box, fit, editing: { region, decoded, steps: all, pixels } }
}

function frameOf(header: Header, { rect, rotation }: Edits): Frame {
  const source = regionOf(header, rect ?? [0, 0, 'full', 'full'])
  const { width, height } = source
  const radians = ((rotation?.degrees ?? 0) * Math.PI) / 180
  const cos = Math.abs(Math.cos(radians))
  const sin = Math.abs(Math.sin(radians))
  const bounds = scaled({ width: width * cos + height * sin, height: width * sin + height * cos }, 1)
  if (rotation?.pivots === true) return { ...bounds, source, zoom: 1, bounds }
  return { width, height, source, zoom: cos + sin * Math.max(width / height, height / width), bounds }
}

/** What reaches beyond the image is cut off. */
function regionOf(header: Header, [x, y, w, h]: Rect): Region {
  const spanOf = (offset: Rect[0], side: Rect[2], whole: number) => {
    const pixelsOf = (length: number) => (length < 1 ? Math.round(length * whole) : length)
    const length = side === 'full' ? whole : clamp(pixelsOf(side), 1, whole)
    const spare = whole - length
    const start = offset === 'end' ? spare : offset === 'center' ? Math.floor(spare / 2) : pixelsOf(offset)
    if (start < whole) return [start, Math.min(length, whole - start)] as const
    throw new ClusterError(
      'SIZE_INVALID',
      `rect is outside the image, which has ${header.width} x ${header.height} pixels`,
    )
  }
  const [[left, width], [top, height]] = [spanOf(x, w, header.width), spanOf(y, h, header.height)]
  return { left, top, width, height }
}

type FittedBox = Box & Pick<Geometry, 'fit'>

function limitedBox(
  frame: Box,
  variant: Variant,
  { scaleMax, pixelsMax }: { scaleMax: number; pixelsMax: number },
): FittedBox {
  const { edits = {} } = variant
  const { widthFraction, heightFraction, aspectRatio } = edits
  const { widthMax = Number.POSITIVE_INFINITY, heightMax = Number.POSITIVE_INFINITY } = edits
  const width = variant.width ?? (widthFraction && widthFraction * frame.width)
  const height = variant.height ?? (heightFraction && heightFraction * frame.height)
  const hasSide = (width ?? height) !== undefined
  const sides = boundedSides(hasSide || aspectRatio === undefined ? { width, height } : frame, aspectRatio)
  let box = fittedBox(frame, { ...variant, ...sides }, scaleMax)
  if (box.width > widthMax || box.height > heightMax) {
    box =
      hasSide && crops(variant.fit)
        ? { width: Math.min(box.width, widthMax), height: Math.min(box.height, heightMax), fit: 'cover' }
        : { ...box, ...scaled(box, Math.min(widthMax / box.width, heightMax / box.height)) }
  }
  // Such a variant asks for the largest image that there is, so it is reduced instead of refused.
  const isOpen =
    !hasSide ||
    sides.width === sideMax ||
    sides.height === sideMax ||
    (scaleMax === 1 && variant.fit === 'max' && (width === undefined || height === undefined))
  const scale = Math.sqrt(pixelsMax / (box.width * box.height))
  return isOpen && scale < 1 ? { ...box, ...scaled(box, scale, Math.floor) } : box
}

function fittedBox(frame: Box, { width, height, fit }: Variant, scaleMax: number): FittedBox {
  if (width === undefined && height === undefined) return { ...scaled(frame, 1), fit: 'fill' }
  if (width === undefined || height === undefined || fit === 'max' || fit === 'clip') {
    const across = (width ?? Number.POSITIVE_INFINITY) / frame.width
    const down = (height ?? Number.POSITIVE_INFINITY) / frame.height
    if (fit === 'fillmax') return { ...scaled(frame, Math.min(across, down)), fit: 'contain' }
    return { ...scaled(frame, Math.min(scaleMax, across, down)), fit: 'fill' }
  }
  if (!crops(fit)) return { width, height, fit: pads(fit) ? 'contain' : 'fill' }
  const needed = Math.max(width / frame.width, height / frame.height)
  return { ...scaled({ width, height }, Math.min(1, scaleMax / needed)), fit: 'cover' }
}

/** The part of the frame that is shown: it has the proportions of `shape`, and is as nearly centred on the focus as it can be. */
function windowOf(frame: Box, shape: Box, { focus }: Edits): Region {
  const { x, y, zoom } = typeof focus === 'object' ? focus : { x: 0.5, y: 0.5, zoom: 1 }
  const scale = Math.min(frame.width / shape.width, frame.height / shape.height) / zoom
  const { width, height } = scaled(shape, scale)
  return {
    left: clamp(Math.round(x * frame.width - width / 2), 0, frame.width - width),
    top: clamp(Math.round(y * frame.height - height / 2), 0, frame.height - height),
    width,
    height,
  }
}

interface View {
  readonly header: Header
  readonly isVector: boolean
  readonly frame: Frame
  readonly window: Region
  /** The size at which the window is shown. */
  readonly content: Box
  readonly edits: Edits
  readonly pixelsMax: number
}

/** Without a rotation or a search, the window is a known part of the original, and nothing else is needed. */
function planWindow(view: View): Editing {
  const { frame, window, content, edits } = view
  const { flip = '' } = edits
  const left = flip.includes('h') ? frame.width - window.left - window.width : window.left
  const top = flip.includes('v') ? frame.height - window.top - window.height : window.top
  const region = { ...window, left: frame.source.left + left, top: frame.source.top + top }
  return planDecoding(view, region, content)
}

/** Makes the whole frame at the scale of the result, or smaller if that would take too many pixels, and cuts out the window. */
function planWholeFrame(view: View): Editing {
  const { isVector, frame, window, content, edits, pixelsMax } = view
  const { rotation, focus } = edits
  const { source, bounds, zoom } = frame
  const sourceScale = Math.min(
    zoom * Math.max(content.width / window.width, content.height / window.height),
    isVector ? Number.POSITIVE_INFINITY : 1,
    Math.sqrt(pixelsMax / (bounds.width * bounds.height)),
  )
  const scale = sourceScale / zoom
  const size = scaled(source, sourceScale)
  const decoding = planDecoding(view, source, size)
  const steps = [...decoding.steps]
  if (rotation !== undefined) {
    const box = { width: size.width + 2 * marginPixels, height: size.height + 2 * marginPixels }
    if (!rotation.pivots) steps.push({ kind: 'pad', box, with: 'edge' })
    steps.push({ kind: 'rotate', degrees: rotation.degrees })
  }
  if (typeof focus === 'string') {
    steps.push({ kind: 'cut', box: scaled(frame, scale), x: 0, y: 0 })
    steps.push({ kind: 'search', box: scaled(window, scale), strategy: focus })
  } else steps.push(cutOf(frame, window, { across: scale, down: scale }))
  const pixels = Math.max(decoding.pixels, bounds.width * bounds.height * sourceScale ** 2)
  return { ...decoding, steps, pixels }
}

/** Yields `region` of the original, flipped, at about `size`. */
function planDecoding({ header, isVector, edits, pixelsMax }: View, region: Region, size: Box): Editing {
  const flip: Step[] = edits.flip === undefined ? [] : [{ kind: 'flip', axes: edits.flip }]
  const across = size.width / region.width
  const down = size.height / region.height
  const wholePixels = header.width * across * header.height * down
  const pixels = size.width * size.height
  if (region.width === header.width && region.height === header.height)
    return { region: undefined, decoded: size, steps: flip, pixels }
  const shrinks = Math.max(across, down) <= 0.5 && wholePixels <= shrunkPixelsMax && header.frames === 1
  if (!shrinks && !isVector) return { region, decoded: size, steps: flip, pixels }
  // A vector image is drawn whole.
  const limit = Math.min(1, Math.sqrt(pixelsMax / wholePixels))
  const scales = { across: across * limit, down: down * limit }
  const decoded = scaled({ width: header.width * across, height: header.height * down }, limit)
  const steps: Step[] = [cutOf(header, region, scales), { kind: 'resize', box: size }, ...flip]
  return { region: undefined, decoded, steps, pixels: Math.max(pixels, decoded.width * decoded.height) }
}

function cutOf(whole: Box, part: Region, { across, down }: { across: number; down: number }): Step {
  return {
    kind: 'cut',
    box: scaled({ width: part.width * across, height: part.height * down }, 1),
    x: (part.left + (part.width - whole.width) / 2) * across,
    y: (part.top + (part.height - whole.height) / 2) * down,
  }
}

function blurSteps(box: Box, blur: number): Step[] {
  // Anything narrower would leave the image unchanged.
  const sigma = Math.max(0.5, blur / 10)
  if (sigma <= sigmaMax) return [{ kind: 'blur', sigma }]
  return [
    { kind: 'resize', box: scaled(box, sigmaMax / sigma) },
    { kind: 'blur', sigma: sigmaMax },
    { kind: 'resize', box },
  ]
}

function markStep({ mark, edits: { rotation } = {} }: Variant, content: Box): Step {
  if (mark === undefined) throw new TypeError('The watermark was not looked up')
  const hasEmptyCorners = rotation?.pivots === true && rotation.degrees % 90 !== 0
  return { kind: 'mark', mark: hasEmptyCorners ? { ...mark, position: 'center' } : mark, content }
}

function scaled({ width, height }: Box, scale: number, round = Math.round): Box {
  return { width: Math.max(1, round(width * scale)), height: Math.max(1, round(height * scale)) }
}

export function clamp(value: number, min: number, max: number): number {
  return Math.max(min, Math.min(value, max))
}
