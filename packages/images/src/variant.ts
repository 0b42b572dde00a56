// Describes a variant: the dimensions, edits and format of a picture that is generated from an original. Pure.

/**
 * How an image meets a box of `width` x `height`: it fits inside (`max`, `clip`), is cropped (`min`, `crop`), is padded (`fill`,
 * `fillmax`, `clamp`) or is stretched (`scale`). enlarges() tells the modes of each kind apart.
 */
export type Fit = 'max' | 'min' | 'clip' | 'crop' | 'fill' | 'fillmax' | 'clamp' | 'scale'
export type Format = 'jpeg' | 'png' | 'webp' | 'avif' | 'gif'

/** Pixels, or a fraction of the image if it is less than 1. */
export type Length = number
export type Rect = readonly [
  left: Length | 'center' | 'end',
  top: Length | 'center' | 'end',
  width: Length | 'full',
  height: Length | 'full',
]

export interface Variant {
  /** In pixels. Undefined: it follows from the other side, or from the original. */
  readonly width: number | undefined
  readonly height: number | undefined
  readonly fit: Fit
  /** Undefined: the default for the format. */
  readonly quality: number | undefined
  /** Undefined: JPEG, PNG or GIF, whichever suits the original. */
  readonly format: Format | undefined
  /** Whether `format` is only a preference. It is then replaced if the picture is too long for it. */
  readonly negotiates: boolean
  /** Only for JPEG. */
  readonly isProgressive?: boolean | undefined
  /** Whether a JPEG has its colours at full resolution. */
  readonly hasFullChroma?: boolean | undefined
  /** Undefined if there are none. */
  readonly edits?: Edits | undefined
  /** The result is no picture, but the ImageFacts of the original as JSON. The other fields have no effect. */
  readonly isFacts?: boolean | undefined
  /** The watermark that `edits.markName` refers to. The caller looks it up. */
  readonly mark?: Mark | undefined
}

export const markPositions = [
  'top-left',
  'top',
  'top-right',
  'left',
  'center',
  'right',
  'bottom-left',
  'bottom',
  'bottom-right',
] as const

export interface Mark {
  /** The bytes of an image file. */
  readonly image: Buffer
  readonly position: (typeof markPositions)[number]
  /** It is scaled to fit within this fraction of the width and of the height of the picture. */
  readonly size: number
  readonly opacity: number
  /** Whether it is repeated over the whole picture. `position` then has no effect. */
  readonly tile: boolean
  /** Changes with each of the other fields. */
  readonly digest: string
}

/**
 * Everything else that a variant asks for, in the order in which it is applied. What has no effect is undefined.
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
  /** The crop keeps faces, and `focus` applies only if there are none. With `padding`, it shows that multiple of the main face. */
  readonly faces?: { readonly padding?: number } | undefined
  /** Colours are `#rrggbbaa`. */
  readonly padding?: string | undefined
  readonly background?: string | undefined
  readonly blur?: number | undefined
  /** From 1 to 100. */
  readonly sharpening?: number | undefined
  readonly markName?: string | undefined
  /** Only the first frame of an animation. */
  readonly isStill?: true | undefined
}

export type Focus =
  { readonly x: number; readonly y: number; readonly zoom: number } | 'entropy' | 'attention'

export interface Sides {
  readonly width: number | undefined
  readonly height: number | undefined
}

export const sideMax = 8_192
/** The maximum for WebP. That of AVIF is barely higher. */
export const modernSideMax = 16_383

/** Returns the variant that is reduced in proportion if a side would be longer than this. */
export function withinSide(variant: Variant, side: number): Variant {
  const { edits } = variant
  const widthMax = Math.min(edits?.widthMax ?? side, side)
  const heightMax = Math.min(edits?.heightMax ?? side, side)
  return { ...variant, edits: { ...edits, widthMax, heightMax } }
}

/** Returns the variant without its watermark, which has no effect on what must be decoded. */
export function withoutMark({ mark: _, ...variant }: Variant): Variant {
  return variant.edits === undefined
    ? variant
    : { ...variant, edits: { ...variant.edits, markName: undefined } }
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
