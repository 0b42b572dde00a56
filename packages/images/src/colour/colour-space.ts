// Colour spaces that a file describes without an ICC profile: by the code points of ITU-T H.273, or by a gamma and chromaticities. Pure.

/** The CIE x and y of red, green, blue and white. */
export type Primaries = readonly number[]

/** A number is the exponent of a power function. */
export type Transfer = 'srgb' | 'smpte240' | 'smpte428' | 'pq' | 'hlg' | number

export interface ColourSpace {
  readonly primaries: Primaries
  readonly transfer: Transfer
  /** The brightest light in an HDR image, if the file states it. */
  readonly peakNits?: number | undefined
  /** The decoder leaves black at 16 and white at 235 of 255. */
  readonly isLimitedRange?: boolean | undefined
}

const d65 = [0.3127, 0.329]
const illuminantC = [0.31, 0.316]
const p3 = [0.68, 0.32, 0.265, 0.69, 0.15, 0.06]
const smpte170 = [0.63, 0.34, 0.31, 0.595, 0.155, 0.07, ...d65]
export const bt709: Primaries = [0.64, 0.33, 0.3, 0.6, 0.15, 0.06, ...d65]
export const bt2020: Primaries = [0.708, 0.292, 0.17, 0.797, 0.131, 0.046, ...d65]
export const srgb: ColourSpace = { primaries: bt709, transfer: 'srgb' }
export const adobeRgb: ColourSpace = {
  primaries: [0.64, 0.33, 0.21, 0.71, 0.15, 0.06, ...d65],
  transfer: 563 / 256,
}

/** H.273, table 2. */
const primariesByCode: Readonly<Record<number, Primaries>> = {
  4: [0.67, 0.33, 0.21, 0.71, 0.14, 0.08, ...illuminantC],
  5: [0.64, 0.33, 0.29, 0.6, 0.15, 0.06, ...d65],
  6: smpte170,
  7: smpte170,
  8: [0.681, 0.319, 0.243, 0.692, 0.145, 0.049, ...illuminantC],
  9: bt2020,
  10: [1, 0, 0, 1, 0, 0, 1 / 3, 1 / 3],
  11: [...p3, 0.314, 0.351],
  12: [...p3, ...d65],
  22: [0.63, 0.34, 0.295, 0.605, 0.155, 0.077, ...d65],
}

/** H.273, table 3. Browsers display the camera curves of BT.601, BT.709 and BT.2020 as sRGB. */
const transfersByCode: Readonly<Record<number, Transfer>> = {
  4: 2.2,
  5: 2.8,
  7: 'smpte240',
  8: 1,
  16: 'pq',
  17: 'smpte428',
  18: 'hlg',
}

/** An unspecified or unknown code means sRGB. */
export function fromCodePoints(codes: { primaries: number; transfer: number }): ColourSpace {
  return {
    primaries: primariesByCode[codes.primaries] ?? bt709,
    transfer: transfersByCode[codes.transfer] ?? 'srgb',
  }
}

export function hasSrgbPrimaries(primaries: Primaries): boolean {
  return bt709.every((value, index) => Math.abs(value - (primaries[index] ?? 0)) < 0.002)
}

/** Undefined if there is nothing to convert. */
export function unlessSrgb(space: ColourSpace | undefined): ColourSpace | undefined {
  return space?.transfer === 'srgb' && hasSrgbPrimaries(space.primaries) && !space.isLimitedRange
    ? undefined
    : space
}

/** ICC curves cannot describe HDR, so such a profile names its colour space in a `cicp` tag (ICC.1:2022). */
export function hdrSpaceOfProfile(profile: Buffer | undefined): ColourSpace | undefined {
  if (profile === undefined || profile.length < 132) return undefined
  const tableEnd = Math.min(profile.length, 132 + 12 * profile.readUInt32BE(128))
  for (let at = 132; at + 12 <= tableEnd; at += 12) {
    if (profile.toString('latin1', at, at + 4) !== 'cicp') continue
    const [primaries = 0, transfer = 0] = profile.subarray(profile.readUInt32BE(at + 4) + 8)
    const space = fromCodePoints({ primaries, transfer })
    return space.transfer === 'pq' || space.transfer === 'hlg' ? space : undefined
  }
  return undefined
}

type Vector = readonly [number, number, number]
/** Three rows. */
export type Matrix = readonly [Vector, Vector, Vector]

const bradford: Matrix = [
  [0.8951, 0.2664, -0.1614],
  [-0.7502, 1.7135, 0.0367],
  [0.0389, -0.0685, 1.0296],
]

/** Converts linear light, and maps white to white. Not finite if the primaries span no colour space. */
export function conversionMatrix({ from, to }: { from: Primaries; to: Primaries }): Matrix {
  return multiply(invert(toCones(to)), toCones(from))
}

/**
 * From RGB to Bradford's cone responses, relative to those of white. The eye adapts to the white of a scene, so colour spaces with
 * different whites are compared in these terms. (1, 1, 1) yields (1, 1, 1) for any primaries: the warm white of ProPhoto RGB thus
 * becomes the white of sRGB, and not a pale yellow.
 */
function toCones(primaries: Primaries): Matrix {
  const xyz = (index: number): Vector => {
    const [x = 0, y = 0] = primaries.slice(2 * index)
    return [x, y, 1 - x - y]
  }
  const cones = multiply(bradford, transpose(triple(xyz)))
  const white = triple((row) => dot(bradford[row], xyz(3)))
  const inverse = invert(cones)
  return triple((row) => triple((column) => (cones[row][column] * dot(inverse[column], white)) / white[row]))
}

function triple<T>(make: (index: 0 | 1 | 2) => T): readonly [T, T, T] {
  return [make(0), make(1), make(2)]
}

function dot(a: Vector, b: Vector): number {
  return a[0] * b[0] + a[1] * b[1] + a[2] * b[2]
}

function cross(a: Vector, b: Vector): Vector {
  return [a[1] * b[2] - a[2] * b[1], a[2] * b[0] - a[0] * b[2], a[0] * b[1] - a[1] * b[0]]
}

function transpose(matrix: Matrix): Matrix {
  return triple((row) => triple((column) => matrix[column][row]))
}

function multiply(a: Matrix, b: Matrix): Matrix {
  const columns = transpose(b)
  return triple((row) => triple((column) => dot(a[row], columns[column])))
}

function invert([a, b, c]: Matrix): Matrix {
  const columns = [cross(b, c), cross(c, a), cross(a, b)] as const
  return triple((row) => triple((column) => columns[column][row] / dot(a, columns[0])))
}
