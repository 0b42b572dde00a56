// The table of image parameters, which are those of imgix: their names, their values, and those that are not implemented. Pure.
import type { Length, Rect } from '@backpack/images'
import { ClusterError } from '@backpack/protocol'
import colourNames from 'color-name'

const fits = ['max', 'min', 'clip', 'crop', 'fill', 'fillmax', 'clamp', 'scale', 'facearea'] as const
const formats = ['jpeg', 'pjpg', 'png', 'webp', 'avif', 'gif', 'auto', 'json'] as const
const crops = [
  'top',
  'bottom',
  'left',
  'right',
  'center',
  'middle',
  'focalpoint',
  'entropy',
  'edges',
  'faces',
] as const

/** The values of `crop` that an allow-list can name. Each gives one picture. */
export const listableCrops = ['faces', 'top', 'bottom', 'left', 'right', 'entropy', 'edges'] as const

/** Can be iterated repeatedly. */
export type QueryPairs = Iterable<readonly [name: string, value: string]>

interface Parameter<Value> {
  /** Throws SIZE_INVALID. */
  readonly read: (text: string, name: string) => Value
  readonly aliases?: readonly string[]
  /** Values that imgix has and Backpack does not. */
  readonly unsupported?: readonly string[]
  /** With any other value, the parameter counts as not implemented. */
  readonly supported?: RegExp
  /** Whether the value is a list, which can also be given by repeating the parameter. */
  readonly isList?: boolean
}

const parameters = {
  w: { read: readLength, aliases: ['width'] },
  h: { read: readLength, aliases: ['height'] },
  dpr: { read: reducedNumber(0, 5) },
  ar: { read: readRatio },
  'max-w': { read: reducedNumber(1, 1e6), aliases: ['max-width'] },
  'max-h': { read: reducedNumber(1, 1e6), aliases: ['max-height'] },
  // `facearea` can be followed by the mode for an image without faces.
  fit: { read: (text, name) => oneOf(fits)(text.replace(/^facearea,\w+$/, 'facearea'), name) },
  crop: { read: (text, name) => text.split(',').map((word) => oneOf(crops)(word, name)), isList: true },
  'fp-x': { read: numberIn(0, 1) },
  'fp-y': { read: numberIn(0, 1) },
  'fp-z': { read: numberIn(1, 100) },
  facepad: { read: numberIn(1, 10) },
  rect: { read: readRect },
  flip: { read: oneOf(['h', 'v', 'hv', 'vh']) },
  rot: { read: numberIn(-360, 360) },
  'rot-type': { read: oneOf(['straighten', 'pivot']), aliases: ['rottype', 'rott'] },
  blur: { read: reducedNumber(0, 2_000) },
  sharp: { read: reducedNumber(0, 100) },
  bg: { read: readColour },
  fill: { read: oneOf(['solid']), unsupported: ['blur', 'gen', 'generative', 'gradient'] },
  'fill-color': { read: readColour, aliases: ['fillcolor'] },
  // At imgix it is the URL or the path of a file.
  mark: { read: (text) => text, supported: /^[\w-]{1,32}$/ },
  fm: {
    read: readFormat,
    aliases: ['format'],
    unsupported: ['blurhash', 'jp2', 'jxr', 'mp4', 'spritesheet', 'webm'],
  },
  chromasub: { read: oneOf(['420', '422', '444']) },
  frame: { read: (text) => text, supported: /^1$/ },
  q: { read: numberIn(0, 100), aliases: ['quality'] },
  auto: { read: (text) => text.split(','), isList: true, unsupported: ['enhance', 'redeye', 'true'] },
} satisfies Record<string, Parameter<unknown>>

export type ParameterName = keyof typeof parameters
export type Values = { [Name in ParameterName]?: ReturnType<(typeof parameters)[Name]['read']> }

const table = Object.entries<Parameter<unknown>>(parameters)
export const parameterNames = Object.keys(parameters) as readonly ParameterName[]
/** The names of the implemented parameters, with their aliases. */
export const implementedNames: readonly string[] = table.flatMap(([name, { aliases = [] }]) => [
  name,
  ...aliases,
])
const implemented: ReadonlySet<string> = new Set(implementedNames)
const entries = table.map(([name, parameter]) => ({
  name,
  parameter,
  names: [name, ...(parameter.aliases ?? [])],
}))

/** The parameters of imgix that change the picture and are not implemented. Each can be followed by a suffix, as in `txt-size`. */
const unsupportedNames = wordsOf(`
  background bg blend blendcolor border bri colorquant corner duotone face faceindex fill fp gam htn hue invert
  license-plate lp mark mask maskbg min mono monochrome nr nrs object-removal orient pad palette px sat sepia shad
  transparency trim txt upscale usm usmrad vib`)
/** Likewise, but URLs have these names for other purposes too, so they count only beside another image parameter. */
const ambiguousNames = wordsOf('b con exp f fps high interval inv loop lossless m or page reverse skip')
/** Each with the values that ask for what Backpack does anyway. */
const harmlessNames: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    ch: [],
    cs: ['srgb', 'tinysrgb', 'strip'],
    dpi: [],
    iptc: ['block'],
    'jpg-progressive': ['0', 'false'],
    'jpeg-progressive': ['0', 'false'],
    'rasterize-bypass': ['0', 'false'],
    'svg-sanitize': ['1', 'true'],
  }),
)
/** Only the beginnings of names. */
const prefixes = wordsOf('background corner face fp license-plate lp min object-removal')

export interface ReadParameters {
  readonly values: Values
  /** What changes the picture at imgix and is not implemented: `px`, `fill=blur`. Safe to put into a header. */
  readonly unsupported: readonly string[]
}

/** An empty value counts as absent, and the first of several values applies. Throws SIZE_INVALID. */
export function readParameters(query: QueryPairs): ReadParameters {
  const given = withFitAlias([...query].filter(([, text]) => text !== ''))
  const givenNames = new Set(given.map(([name]) => name))
  const values: Record<string, unknown> = {}
  const unsupported = new Set<string>()
  for (const { name, parameter, names } of entries) {
    const texts: string[] = []
    for (const each of names)
      if (givenNames.has(each)) for (const [other, text] of given) if (other === each) texts.push(text)
    if (texts.length === 0) continue
    const { read, unsupported: lacking = [], isList = false } = parameter
    const words = isList ? texts.flatMap((text) => text.split(/[, ]+/)).filter(Boolean) : texts.slice(0, 1)
    for (const word of words) if (lacking.includes(word)) unsupported.add(`${name}=${word}`)
    const rest = words.filter((word) => !lacking.includes(word))
    if (parameter.supported?.test(rest.join(',')) === false) unsupported.add(name)
    else if (rest.length > 0) values[name] = read(rest.join(','), name)
  }
  if (given.some(([name]) => isImageParameter(name))) {
    for (const [name, text] of given) {
      const isNeutral = (text === '0' || text === 'false') && !['txt', 'orient', 'or'].includes(name)
      if (!isNeutral && (isUnsupported(name) || ambiguousNames.has(name))) unsupported.add(name)
    }
  }
  return { values, unsupported: [...unsupported] }
}

/** At imgix `f` means `fit`. URLs use that name for other purposes too, so it counts only beside another image parameter. */
function withFitAlias(given: (readonly [string, string])[]): (readonly [string, string])[] {
  const alias = given.find(([name, text]) => name === 'f' && fits.some((fit) => fit === text))
  if (alias === undefined || !given.some(([name]) => isImageParameter(name))) return given
  return [...given.filter((pair) => pair !== alias), ['fit', alias[1]]]
}

/** Whether it is a parameter of imgix that is not implemented, but that leaves the picture as it looks. Safe to put into a header. */
export function isHarmless([name, text]: readonly [string, string]): boolean {
  return harmlessNames.has(name) && text !== '' && !harmlessNames.get(name)?.includes(text.toLowerCase())
}

/** Whether a parameter requests a variant, even if it is not implemented. S3 has none of these names. */
export function isImageParameter(name: string): boolean {
  return name === 'size' || implemented.has(name) || isUnsupported(name)
}

/** Whether readParameters() may take notice of a parameter. */
export function affectsVariant(name: string): boolean {
  return isImageParameter(name) || ambiguousNames.has(name)
}

/** Includes implemented names in the wrong case, and with the suffix that announces a value in Base64. */
function isUnsupported(name: string): boolean {
  // The parameters of a signature are by far the most common others.
  if (implemented.has(name) || name.startsWith('X-Amz-') || !/^[a-z][a-z\d-]{0,39}$/i.test(name)) return false
  const plain = name.toLowerCase().replace(/64$/, '')
  if (implemented.has(plain)) return true
  if (unsupportedNames.has(plain)) return !prefixes.has(plain)
  return [...plain.matchAll(/-/g)].some(({ index }) => unsupportedNames.has(plain.slice(0, index)))
}

export const expectedRatio = 'a ratio such as 16:9, from 1:1000 to 1000:1'

/** `16:9`, or the quotient. Throws SIZE_INVALID. */
export function readRatio(text: string, name: string): number {
  const [width = '', height = '1', ...rest] = text.split(':')
  const ratio = decimalOf(width) / decimalOf(height)
  if (rest.length === 0 && !text.includes('-') && ratio >= 0.001 && ratio <= 1_000) return ratio
  throw invalid(name, expectedRatio)
}

function readLength(text: string, name: string): Length {
  const length = decimalOf(text)
  if (length > 0) return Math.min(length, 1e9)
  throw invalid(name, 'a number of pixels, or a fraction between 0 and 1')
}

function readRect(text: string, name: string): Rect {
  const words = text.split(',').map((word) => word.trim())
  const refuse = (): never => {
    throw invalid(name, 'x,y,width,height in pixels or fractions, such as 0,100,400,300')
  }
  const lengthOf = (word = '') => {
    const length = decimalOf(word)
    if (length >= 1) return Math.round(Math.min(length, 1e9))
    return length >= 0 ? length : refuse()
  }
  const offsetOf = (word: string | undefined, [start, center, end]: readonly string[]) => {
    if (word === start) return 0
    if (word === center) return 'center'
    return word === end ? 'end' : lengthOf(word)
  }
  const sideOf = (word = '') => (/^(?:full|1\.0+)$/.test(word) ? 'full' : lengthOf(word) || refuse())
  if (words.length !== 4) refuse()
  return [
    offsetOf(words[0], ['left', 'center', 'right']),
    offsetOf(words[1], ['top', 'middle', 'bottom']),
    sideOf(words[2]),
    sideOf(words[3]),
  ]
}

/** Returns `#rrggbbaa`. In the text, the opacity comes first. */
function readColour(text: string, name: string): string {
  const word = text.toLowerCase().replace(/^#/, '')
  if (word === 'transparent') return '#00000000'
  if (Object.hasOwn(colourNames, word))
    return `#${Buffer.from(colourNames[word as keyof typeof colourNames]).toString('hex')}ff`
  if (!/^(?:[\da-f]{3,4}|[\da-f]{6}|[\da-f]{8})$/.test(word))
    throw invalid(name, 'a CSS colour name, or RGB, ARGB, RRGGBB or AARRGGBB in hexadecimal')
  const digits = (word.length < 6 ? word.replace(/./g, '$&$&') : word).padStart(8, 'f')
  return `#${digits.slice(2)}${digits.slice(0, 2)}`
}

function readFormat(text: string, name: string): (typeof formats)[number] {
  const word = text
    .toLowerCase()
    .replace(/^jpg$/, 'jpeg')
    .replace(/^png(?:8|24|32)$/, 'png')
  return oneOf(formats)(word, name)
}

function numberIn(min: number, max: number): Parameter<number>['read'] {
  return (text, name) => {
    const number = decimalOf(text)
    if (number >= min && number <= max) return number
    throw invalid(name, `a number from ${min} to ${max}`)
  }
}

/** A number above `max` is reduced to it. */
function reducedNumber(min: number, max: number): Parameter<number>['read'] {
  return (text, name) => {
    const number = decimalOf(text)
    if (number >= min) return Math.min(number, max)
    throw invalid(name, `a number, ${min} or more`)
  }
}

function oneOf<const Word extends string>(words: readonly Word[]): Parameter<Word>['read'] {
  return (text, name) => {
    const word = words.find((each) => each === text)
    if (word !== undefined) return word
    throw invalid(name, `one of ${words.join(', ')}`)
  }
}

/** NaN for anything else, such as `0x10` and `1e3`. */
function decimalOf(text: string): number {
  return /^-?(?:\d+(?:\.\d+)?|\.\d+)$/.test(text) ? Number(text) : Number.NaN
}

function invalid(name: string, expected: string): ClusterError {
  return new ClusterError('SIZE_INVALID', `${name} must be ${expected}`)
}

function wordsOf(text: string): ReadonlySet<string> {
  return new Set(text.trim().split(/\s+/))
}
