// Turns the parameters of a query into a variant, in one form for all queries with the same result, and builds the key under which
// it is stored. Pure.
import { ClusterError } from '@backpack/protocol'
import { nearestName } from '@backpack/system'
import { createHash } from 'node:crypto'
import {
  implementedNames,
  type ParameterName,
  type QueryPairs,
  type Rect,
  readParameters,
  type Values,
} from './parameters.js'

export type Fit = Exclude<Values['fit'], 'facearea' | undefined>
export type Format = Exclude<Values['fm'], 'auto' | 'pjpg' | undefined>

export interface Variant {
  /** In pixels of the picture, whatever `dpr` was. */
  readonly width: number | undefined
  readonly height: number | undefined
  readonly fit: Fit
  /** Undefined: the default for the format. */
  readonly quality: number | undefined
  /** Undefined: JPEG, PNG or GIF, whichever suits the original. */
  readonly format: Format | undefined
  /** Whether a browser that accepts WebP or AVIF gets that instead. */
  readonly negotiates: boolean
  /** Only for JPEG. */
  readonly isProgressive?: boolean | undefined
  /** Undefined if there are none. */
  readonly edits?: Edits | undefined
}

/**
 * Everything else that a variant asks for, in the order in which it is applied. What has no effect is undefined. The key covers
 * all fields, and an allow-list admits none, so a new field needs no change there.
 */
export interface Edits {
  readonly rect?: Rect | undefined
  readonly flip?: 'h' | 'v' | 'hv' | undefined
  /** Counter-clockwise. The frame grows if it pivots; otherwise the image is enlarged to cover it. */
  readonly rotation?: { readonly degrees: number; readonly pivots: boolean } | undefined
  /** Dimensions that depend on those of the original. */
  readonly widthFraction?: number | undefined
  readonly heightFraction?: number | undefined
  readonly aspectRatio?: number | undefined
  readonly widthMax?: number | undefined
  readonly heightMax?: number | undefined
  /** What a crop keeps: the surroundings of a point, in fractions of the frame, or what a strategy of libvips finds. */
  readonly focus?: Focus | undefined
  /** Colours are `#rrggbbaa`. */
  readonly padding?: string | undefined
  readonly background?: string | undefined
  readonly blur?: number | undefined
}

type Focus = { readonly x: number; readonly y: number; readonly zoom: number } | 'entropy' | 'attention'

export interface Sides {
  readonly width: number | undefined
  readonly height: number | undefined
}

export interface ParsedQuery {
  /** Undefined if the query requests the original. */
  readonly variant: Variant | undefined
  /** Whether it asks for no dimension, edit, quality or format, as `fit=crop` or `auto=compress` alone. */
  readonly isUnspecific: boolean
  /** What is not implemented, so that the picture differs from that of imgix. */
  readonly unsupported: readonly string[]
  /** The parameters that lack the `fit` or `crop` that they need, at imgix too. */
  readonly inactive: readonly string[]
}

export const sideMax = 8_192
/** The maximum for WebP. That of AVIF is barely higher. */
export const modernSideMax = 16_383
/** Changing this number regenerates all variants. */
const recipe = 1
/** Stores accept keys of 64 characters. */
const editsHashLength = 24

/** Throws SIZE_INVALID. */
export function parseQuery(query: QueryPairs): ParsedQuery {
  const { values, unsupported } = readParameters(query)
  const inactive = inactiveIn(values)
  // Without a dimension, these two ask for nothing.
  const isOriginal =
    Object.keys(values).every((name) => name === 'fit' || name === 'dpr') && unsupported.length === 0
  for (const name of inactive) delete values[name]
  const { fm, q } = values
  const isAuto = fm === 'auto' || values.auto?.includes('format') === true
  const format = fm === 'auto' ? undefined : fm === 'pjpg' ? 'jpeg' : fm
  const { width, height, fit, widthFraction, heightFraction, aspectRatio, widthMax, heightMax } =
    sizeOf(values)
  const { flip, rotation } = turnOf(values)
  const isBox = width !== undefined && height !== undefined
  const isOpen = (widthFraction ?? heightFraction ?? aspectRatio ?? widthMax ?? heightMax) !== undefined
  // The key depends on the order of these fields.
  const all: Edits = {
    rect: values.rect?.join() === '0,0,full,full' ? undefined : values.rect,
    flip,
    rotation,
    widthFraction,
    heightFraction,
    aspectRatio,
    widthMax,
    heightMax,
    focus: focusOf(values, { canCrop: crops(fit) && (isBox || isOpen) }),
    padding: fit === 'fill' || fit === 'fillmax' ? visible(values['fill-color']) : undefined,
    background: visible(values.bg),
    blur: Math.round(values.blur ?? 0) || undefined,
  }
  const edits = Object.values(all).some((value) => value !== undefined) ? all : undefined
  const quality = q === undefined ? undefined : Math.max(1, Math.round(q))
  const negotiates = isAuto || format === undefined
  const variant = {
    width,
    height,
    fit,
    quality,
    format,
    negotiates,
    edits,
    ...(fm === 'pjpg' && { isProgressive: true }),
  }
  const isUnspecific = (width ?? height ?? quality ?? format ?? edits) === undefined && !isAuto
  return { variant: isOriginal ? undefined : variant, isUnspecific, unsupported, inactive }
}

/** For a variant in a configuration, where a mistyped parameter must not go unnoticed: `w=200&h=200&fit=crop`. Throws SIZE_INVALID. */
export function parseVariantText(text: string): Variant {
  const query = new URLSearchParams(text)
  const unknown = [...query.keys()].find((name) => !implementedNames.includes(name))
  const { variant, unsupported = [] } = unknown === undefined ? parseQuery(query) : {}
  if (unsupported.length > 0) throw new ClusterError('SIZE_INVALID', `${unsupported[0]} is not supported`)
  if (variant !== undefined) return variant
  const nearest = text.includes('=') ? nearestName(unknown ?? '', implementedNames) : undefined
  const advice = nearest === undefined ? '' : `; did you mean the parameter ${nearest}?`
  throw new ClusterError('SIZE_INVALID', `must be a query string such as w=200&h=200&fit=crop${advice}`)
}

/** Returns the variant that is reduced in proportion if a side would be longer than this. */
export function withinSide(variant: Variant, side: number): Variant {
  const { edits } = variant
  const [widthMax, heightMax] = [smaller(edits?.widthMax, side), smaller(edits?.heightMax, side)]
  return { ...variant, edits: { ...edits, widthMax, heightMax } }
}

export function enlarges(fit: Fit): boolean {
  return fit !== 'max' && fit !== 'min' && fit !== 'fillmax'
}

export function crops(fit: Fit): boolean {
  return fit === 'crop' || fit === 'min'
}

export function pads(fit: Fit): boolean {
  return fit === 'fill' || fit === 'fillmax' || fit === 'clamp'
}

/** Equal for variants that produce the same bytes. */
export function keyOf(variant: Variant): string {
  const { width = 0, height = 0, fit, quality = 0, format, negotiates, edits } = variant
  // An animation stays animated unless the format is requested explicitly, and AVIF output cannot be animated.
  const isProgressive = format === 'jpeg' && variant.isProgressive === true
  const ending = format === 'avif' && negotiates ? 'best' : isProgressive ? 'pjpg' : (format ?? 'plain')
  const hash = edits && createHash('sha256').update(JSON.stringify(edits)).digest('hex')
  const suffix = hash === undefined ? '' : `-${hash.slice(0, editsHashLength)}`
  return `${recipe}-${width}x${height}-${fit}-${quality}${suffix}.${ending}`
}

/** Whether an Accept header names this format. Browsers that cannot display it send `image/*`, too. */
export function accepts(accept: string | undefined, format: Format): boolean {
  return (accept ?? '').split(',').some((entry) => {
    const [type, ...parameters] = entry.split(';').map((part) => part.trim().toLowerCase())
    return type === `image/${format}` && !parameters.some((part) => /^q=0(?:\.0*)?$/.test(part))
  })
}

/** Returns whole pixels: the largest box of the aspect ratio within the given sides, reduced in proportion to `sideMax`. */
export function boundedSides(sides: Sides, aspectRatio: number | undefined): Sides {
  let { width, height } = sides
  if (aspectRatio !== undefined && (width ?? height) !== undefined) {
    width = Math.min(width ?? Number.POSITIVE_INFINITY, (height ?? Number.POSITIVE_INFINITY) * aspectRatio)
    height = width / aspectRatio
  }
  const scale = Math.min(1, sideMax / Math.max(width ?? 0, height ?? 0))
  const pixelsOf = (side: number | undefined) => side && Math.max(1, Math.round(side * scale))
  return { width: pixelsOf(width), height: pixelsOf(height) }
}

function fitOf({ fit = 'max' }: Values): Fit {
  return fit === 'facearea' ? 'crop' : fit
}

function inactiveIn(values: Values): ParameterName[] {
  const fit = fitOf(values)
  const hasFocalPoint = crops(fit) && values.crop?.includes('focalpoint') === true
  const isActive = {
    ar: crops(fit) || pads(fit),
    crop: crops(fit),
    'fp-x': hasFocalPoint,
    'fp-y': hasFocalPoint,
    'fp-z': hasFocalPoint,
    'fill-color': fit === 'fill' || fit === 'fillmax',
  } satisfies Partial<Record<ParameterName, boolean>>
  const names = Object.keys(isActive) as (keyof typeof isActive)[]
  return names.filter((name) => values[name] !== undefined && !isActive[name])
}

/** Resolves all that does not depend on the original, so that `w=400&ar=2:1` and `w=400&h=200` are one variant. */
function sizeOf(values: Values): Sides & Pick<Variant, 'fit'> & Edits {
  const { w, h, ar } = values
  const dpr = values.dpr || 1
  const pixelsOf = (length: number | undefined) =>
    length !== undefined && length >= 1 ? length * dpr : undefined
  const fractionOf = (length: number | undefined) =>
    length !== undefined && length < 1 ? length * dpr : undefined
  const [widthFraction, heightFraction] = [fractionOf(w), fractionOf(h)]
  const hasFraction = (widthFraction ?? heightFraction) !== undefined
  const hasSide = (w ?? h) !== undefined
  const aspectRatio = hasFraction || !hasSide ? ar : undefined
  const requested = { width: pixelsOf(w), height: pixelsOf(h) }
  const { width, height } = boundedSides(requested, aspectRatio === undefined ? ar : undefined)
  const [widthMax, heightMax] = [values['max-w'], values['max-h']].map(
    (side) => side && Math.min(sideMax, Math.max(1, Math.round(side * dpr))),
  )
  let fit = fitOf(values)
  const isBox = ar !== undefined || (w !== undefined && h !== undefined)
  const cropsToMax = hasSide && crops(fit) && (widthMax ?? heightMax) !== undefined
  // With only one dimension there is nothing to crop or pad, so these variants are identical.
  if (!isBox && !cropsToMax && !(hasSide && fit === 'fillmax')) fit = enlarges(fit) ? 'clip' : 'max'
  if (!hasSide && !isBox && (widthMax ?? heightMax) !== undefined) fit = 'max'
  if (fit === 'max' && !hasFraction)
    return { width: smaller(width, widthMax), height: smaller(height, heightMax), fit }
  return { width, height, fit, widthFraction, heightFraction, aspectRatio, widthMax, heightMax }
}

function turnOf({ flip, rot = 0, 'rot-type': type }: Values): Pick<Edits, 'flip' | 'rotation'> {
  const degrees = ((Math.round(rot * 100) + 36_000) % 36_000) / 100
  // Half a turn is the same as both flips.
  const axes = (['h', 'v'] as const).filter((axis) => (flip?.includes(axis) === true) !== (degrees === 180))
  return {
    flip: axes.length === 2 ? 'hv' : axes[0],
    rotation: degrees % 180 === 0 ? undefined : { degrees, pivots: type === 'pivot' },
  }
}

function focusOf(values: Values, { canCrop }: { canCrop: boolean }): Focus | undefined {
  const { crop = [], 'fp-x': x = 0.5, 'fp-y': y = 0.5, 'fp-z': zoom = 1 } = values
  if (zoom > 1) return { x, y, zoom }
  if (!canCrop) return undefined
  const point = crop.includes('focalpoint')
    ? { x, y, zoom }
    : {
        x: crop.includes('left') ? 0 : crop.includes('right') ? 1 : 0.5,
        y: crop.includes('top') ? 0 : crop.includes('bottom') ? 1 : 0.5,
        zoom,
      }
  // Faces are not detected, so what the query names for an image without faces comes first.
  if (point.x !== 0.5 || point.y !== 0.5) return point
  if (crop.includes('entropy')) return 'entropy'
  return crop.includes('faces') || crop.includes('edges') || values.fit === 'facearea'
    ? 'attention'
    : undefined
}

function visible(colour: string | undefined): string | undefined {
  return colour?.endsWith('00') === true ? undefined : colour
}

function smaller(one: number | undefined, other: number | undefined): number | undefined {
  return one === undefined || other === undefined ? (one ?? other) : Math.min(one, other)
}
