// Turns the parameters of a query into a variant, in one form for all queries with the same result. Pure.
import {
  boundedSides,
  crops,
  type Edits,
  enlarges,
  type Fit,
  type Focus,
  pads,
  sideMax,
  type Sides,
  type Variant,
} from '@backpack/images'
import { ClusterError } from '@backpack/protocol'
import { nearestName } from '@backpack/system'
import {
  implementedNames,
  type ParameterName,
  type QueryPairs,
  readParameters,
  type Values,
} from '../common/image-parameters.js'

export interface ParsedQuery {
  /** Undefined if the query requests the original. */
  readonly variant: Variant | undefined
  /** Whether it asks for no dimension, edit, quality or format, as `fit=crop` or `auto=compress` alone. */
  readonly isUnspecific: boolean
  /** What is not implemented, so that the picture differs from that of imgix. */
  readonly unsupported: readonly string[]
  /** The parameters that lack the `fit` or `crop` that they need, at imgix too, and those beside `fm=json`. */
  readonly inactive: readonly string[]
}

/** Every query with `fm=json` has this one variant, so no client can have a photo measured more than once. */
export const factsVariant: Variant = {
  width: undefined,
  height: undefined,
  fit: 'max',
  quality: undefined,
  format: undefined,
  negotiates: false,
  isFacts: true,
}

/** Throws SIZE_INVALID. */
export function parseQuery(query: QueryPairs): ParsedQuery {
  const { values, unsupported } = readParameters(query)
  const { fm, q } = values
  if (fm === 'json') {
    const others = Object.keys(values).filter((name) => name !== 'fm')
    return { variant: factsVariant, isUnspecific: false, unsupported, inactive: others }
  }
  const inactive = inactiveIn(values)
  // Without a dimension, these ask for nothing.
  const isOriginal =
    values.fit !== 'facearea' &&
    Object.keys(values).every((name) => ['fit', 'dpr', 'chromasub'].includes(name)) &&
    unsupported.length === 0
  for (const name of inactive) delete values[name]
  const isAuto = fm === 'auto' || values.auto?.includes('format') === true
  const format = fm === 'auto' ? undefined : fm === 'pjpg' ? 'jpeg' : fm
  const { width, height, fit, widthFraction, heightFraction, aspectRatio, widthMax, heightMax } =
    sizeOf(values)
  const { flip, rotation } = turnOf(values)
  const isBox = width !== undefined && height !== undefined
  const isOpen = (widthFraction ?? heightFraction ?? aspectRatio ?? widthMax ?? heightMax) !== undefined
  const canCrop = crops(fit) && (isBox || isOpen)
  // The key depends on the order of these fields. It covers all of them, and an allow-list admits only its crops, so a new field needs no
  // change in either.
  const all: Edits = {
    rect: values.rect?.join() === '0,0,full,full' ? undefined : values.rect,
    flip,
    rotation,
    widthFraction,
    heightFraction,
    aspectRatio,
    widthMax,
    heightMax,
    focus: focusOf(values, { canCrop }),
    faces: facesOf(values, { canCrop }),
    padding: fit === 'fill' || fit === 'fillmax' ? visible(values['fill-color']) : undefined,
    background: visible(values.bg),
    blur: Math.round(values.blur ?? 0) || undefined,
    sharpening: Math.round(values.sharp ?? 0) || undefined,
    markName: values.mark,
    isStill: values.frame === undefined ? undefined : true,
  }
  const edits = Object.values(all).some((value) => value !== undefined) ? all : undefined
  const quality = q === undefined ? undefined : Math.max(1, Math.round(q))
  // The default is that of libvips.
  const hasFullChroma = values.chromasub === undefined ? (quality ?? 0) >= 90 : values.chromasub !== '420'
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
    ...(hasFullChroma && { hasFullChroma }),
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
    facepad: values.fit === 'facearea',
    'fill-color': fit === 'fill' || fit === 'fillmax',
    chromasub: values.chromasub === '420' || values.fm === 'jpeg' || values.fm === 'pjpg',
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
  const widthFraction = fractionOf(w)
  const heightFraction = fractionOf(h)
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
  if (point.x !== 0.5 || point.y !== 0.5) return point
  if (crop.includes('entropy')) return 'entropy'
  return crop.includes('edges') ? 'attention' : undefined
}

function facesOf({ fit, crop, facepad = 2 }: Values, { canCrop }: { canCrop: boolean }): Edits['faces'] {
  if (fit === 'facearea') return { padding: Math.round(facepad * 10) / 10 }
  return canCrop && crop?.includes('faces') === true ? {} : undefined
}

function visible(colour: string | undefined): string | undefined {
  return colour?.endsWith('00') === true ? undefined : colour
}

function smaller(one: number | undefined, other: number | undefined): number | undefined {
  return one === undefined || other === undefined ? (one ?? other) : Math.min(one, other)
}
