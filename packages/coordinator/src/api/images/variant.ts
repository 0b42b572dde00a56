// Parses the variant that a query requests, using the parameters of imgix, and builds the key under which it is stored. Pure.
import { ClusterError } from '@backpack/protocol'
import { nearestName } from '@backpack/system'

const fits = ['max', 'min', 'clip', 'crop', 'fill', 'scale'] as const
const formats = ['jpeg', 'png', 'webp', 'avif', 'gif'] as const

export type Fit = (typeof fits)[number]
export type Format = (typeof formats)[number]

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
}

type Query = Pick<ReadonlyMap<string, string>, 'get'>

const synonyms = { w: 'width', h: 'height', q: 'quality', fm: 'format' } as const
/** The parameters that define a variant. All others are ignored. */
export const variantParameters: ReadonlySet<string> = new Set([
  ...Object.entries(synonyms).flat(),
  'fit',
  'dpr',
  'auto',
])

export const sideMax = 8_192
const dprMax = 5
/** Changing this number regenerates all variants. */
const recipe = 1

/** Undefined if the query requests the original. Throws SIZE_INVALID. */
export function parseVariant(query: Query): Variant | undefined {
  const textOf = (name: keyof typeof synonyms) => query.get(name) || query.get(synonyms[name]) || undefined
  const dpr = numberOf('dpr', query.get('dpr') || undefined, [0.1, dprMax]) ?? 1
  const sideOf = (name: 'w' | 'h') => {
    const side = numberOf(name, textOf(name), [1, Math.floor(sideMax / dpr)])
    return side && Math.max(1, Math.round(side * dpr))
  }
  const [width, height] = [sideOf('w'), sideOf('h')]
  const quality = numberOf('q', textOf('q'), [1, 100])
  const named = textOf('fm')
    ?.toLowerCase()
    .replace(/^p?jpg$/, 'jpeg')
  const isAuto = named === 'auto' || query.get('auto')?.split(',').includes('format') === true
  const format = named === undefined || named === 'auto' ? undefined : oneOf('fm', named, formats)
  const fit = oneOf('fit', query.get('fit') || 'max', fits)
  if ((width ?? height ?? quality ?? format) === undefined && !isAuto) return undefined
  return {
    width,
    height,
    // With only one dimension there is nothing to crop or pad, so these variants are identical.
    fit: width !== undefined && height !== undefined ? fit : enlarges(fit) ? 'clip' : 'max',
    quality: quality && Math.round(quality),
    format,
    negotiates: isAuto || format === undefined,
  }
}

/** For a variant in a configuration, where a mistyped parameter must not go unnoticed: `w=200&h=200&fit=crop`. Throws SIZE_INVALID. */
export function parseVariantText(text: string): Variant {
  const query = new Map(new URLSearchParams(text))
  const unknown = [...query.keys()].find((name) => !variantParameters.has(name))
  const variant = unknown === undefined ? parseVariant(query) : undefined
  if (variant !== undefined) return variant
  const nearest = text.includes('=') ? nearestName(unknown ?? '', [...variantParameters]) : undefined
  const advice = nearest === undefined ? '' : `; did you mean the parameter ${nearest}?`
  throw new ClusterError('SIZE_INVALID', `must be a query string such as w=200&h=200&fit=crop${advice}`)
}

export function enlarges(fit: Fit): boolean {
  return fit !== 'max' && fit !== 'min'
}

/** Equal for variants that produce the same bytes. */
export function keyOf({ width = 0, height = 0, fit, quality = 0, format, negotiates }: Variant): string {
  // An animation stays animated unless the format is requested explicitly, and AVIF output cannot be animated.
  const ending = format === 'avif' && negotiates ? 'best' : (format ?? 'plain')
  return `${recipe}-${width}x${height}-${fit}-${quality}.${ending}`
}

/** Whether an Accept header names this format. Browsers that cannot display it send `image/*`, too. */
export function accepts(accept: string | undefined, format: Format): boolean {
  return (accept ?? '').split(',').some((entry) => {
    const [type, ...parameters] = entry.split(';').map((part) => part.trim().toLowerCase())
    return type === `image/${format}` && !parameters.some((part) => /^q=0(?:\.0*)?$/.test(part))
  })
}

function numberOf(
  name: string,
  text: string | undefined,
  [min, max]: readonly [number, number],
): number | undefined {
  if (text === undefined) return undefined
  if (/^\d+(?:\.\d+)?$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text)
  throw new ClusterError('SIZE_INVALID', `${name} must be a number from ${min} to ${max}`)
}

function oneOf<Word extends string>(name: string, text: string, words: readonly Word[]): Word {
  const word = words.find((each) => each === text)
  if (word !== undefined) return word
  throw new ClusterError('SIZE_INVALID', `${name} must be one of ${words.join(', ')}`)
}
