// The inverse transforms of HEVC (ITU-T H.265, 8.6.4.2) with SIMD. Each gives exactly the samples that the standard demands. Pure.
//
// A transform multiplies a square of coefficients by a matrix, first down and then across, and adds the result to the predicted samples.
// One instruction multiplies two terms of four sums, so the right factor of each product is stored with its rows interleaved in pairs.
import {
  type Code,
  doWhile,
  get,
  i8x16,
  i16x8,
  i32,
  i32x4,
  set,
  v128,
  type WasmFunction,
  when,
} from './wasm-module.js'

/** The magnitudes of 90.5 cos(n π / 64), as the standard rounds them. The first is for the constant row. */
const cosines = [
  64, 90, 90, 90, 89, 88, 87, 85, 83, 82, 80, 78, 75, 73, 70, 67, 64, 61, 57, 54, 50, 46, 43, 38, 36, 31, 25,
  22, 18, 13, 9, 4,
]
const sineMatrix = [
  [29, 55, 74, 84],
  [74, 74, 0, -74],
  [84, -29, -74, 55],
  [55, -84, 74, -29],
]
/** The sine transform of 4 samples, and then the cosine transforms. */
export const transformSizes = [4, 4, 8, 16, 32] as const
/** A square of the largest size, of 16-bit numbers. */
const squareBytes = 2 * 32 * 32
/** The matrices, and two squares for intermediate results. */
export const workspaceBytes = (transformSizes.length + 2) * squareBytes

/** What the workspace must begin with. */
export function transformMatrices(): Int16Array {
  const numbers = new Int16Array((transformSizes.length * squareBytes) / 2)
  for (const [index, size] of transformSizes.entries())
    for (let row = 0; row < size; row++)
      for (let column = 0; column < size; column++)
        numbers[(index * squareBytes) / 2 + (row & ~1) * size + 2 * column + (row & 1)] =
          index === 0 ? (sineMatrix[row]?.[column] ?? 0) : cosine((32 / size) * row * (2 * column + 1))
  return numbers
}

function cosine(angle: number): number {
  const folded = Math.min(angle % 128, 128 - (angle % 128))
  return folded < 32 ? (cosines[folded] ?? 0) : -(cosines[64 - folded] ?? 0)
}

/**
 * The transform with this index in `transformSizes`. Its parameters are the address of the samples, that of the coefficients, and the
 * distance between rows in samples. If `isDeep`, a sample has two bytes, and a fourth parameter is the number of its bits.
 */
export function inverseTransform(index: number, isDeep: boolean, workspace: number): WasmFunction {
  const size = transformSizes[index] ?? 0
  const matrix = workspace + index * squareBytes
  const paired = workspace + transformSizes.length * squareBytes
  const halfway = paired + squareBytes
  const [rowBytes, pairBytes] = [2 * size, 4 * size]
  // Variables. `rowsEnd` and `columnsEnd` are the offsets of the pairs from which all coefficients are zero.
  const [samples, coefficients, stride, bits, row, pair, left, rowsEnd, columnsEnd] = [
    0, 1, 2, 3, 4, 5, 6, 7, 8,
  ]
  const [value, seen, rounding, sampleMax, firstSum] = [9, 10, 11, 12, 13]
  /** Repeats code for each group of four columns. */
  const groups = (code: (group: number, sum: number) => Code) =>
    Array.from({ length: size / 4 }, (_, group) => code(group, firstSum + group))
  const advance = (variable: number, step: Code) => set(variable, i32.add(get(variable), step))
  const loop = (variable: number, step: number, limit: Code, ...body: Code[]) => [
    set(variable, i32.of(0)),
    doWhile([body, advance(variable, i32.of(step))], i32.isBelow(get(variable), limit)),
  ]
  /** One row of a product, not yet shifted. The pairs of its left factor start at the address in `left`, and lie `step` apart. */
  const multiply = (step: number, right: number, pairsEnd: number) => [
    groups((_, sum) => set(sum, get(rounding))),
    loop(
      pair,
      pairBytes,
      get(pairsEnd),
      set(value, v128.load32Splat(0, get(left))),
      advance(left, i32.of(step)),
      groups((group, sum) =>
        set(sum, i32x4.add(get(sum), i32x4.dot(get(value), v128.load(right + 16 * group, get(pair))))),
      ),
    ),
  ]

  const pairRows = [
    loop(
      pair,
      pairBytes,
      i32.of(size * rowBytes),
      set(left, i32.add(get(coefficients), get(pair))),
      set(seen, i32x4.splat(i32.of(0))),
      groups((group, sum) => [
        set(
          value,
          i16x8.interleave(
            v128.load64Zero(8 * group, get(left)),
            v128.load64Zero(rowBytes + 8 * group, get(left)),
          ),
        ),
        v128.store(paired + 16 * group, get(pair), get(value)),
        set(seen, v128.or(get(seen), get(value))),
        set(sum, v128.or(get(sum), get(value))),
      ]),
      when(v128.anyTrue(get(seen)), set(rowsEnd, i32.add(get(pair), i32.of(pairBytes)))),
    ),
    groups((group, sum) =>
      when(v128.anyTrue(get(sum)), set(columnsEnd, i32.of(2 * (group + 1) * pairBytes))),
    ),
  ]

  const down = [
    set(rounding, i32x4.splat(i32.of(64))),
    loop(
      row,
      1,
      i32.of(size),
      set(left, i32.add(i32.of(matrix), i32.mul(get(row), i32.of(4)))),
      multiply(pairBytes, paired, rowsEnd),
      groups((group, sum) => [
        set(value, i32x4.shrSigned(get(sum), i32.of(7))),
        v128.store64(
          halfway + 8 * group,
          i32.mul(get(row), i32.of(rowBytes)),
          i16x8.narrowSigned(get(value), get(value)),
        ),
      ]),
    ),
  ]

  const shift = isDeep ? i32.sub(i32.of(20), get(bits)) : i32.of(12)
  const addToSamples = (group: number, sum: number) => {
    const predicted = isDeep
      ? v128.load64Zero(8 * group, get(samples))
      : i16x8.extendLowUnsigned(v128.load32Zero(4 * group, get(samples)))
    const total = set(value, i32x4.add(i32x4.extendLowUnsigned(predicted), i32x4.shrSigned(get(sum), shift)))
    if (isDeep) {
      const clipped = i16x8.minUnsigned(i16x8.narrowUnsigned(get(value), get(value)), get(sampleMax))
      return [total, v128.store64(8 * group, get(samples), clipped)]
    }
    return [
      total,
      set(value, i16x8.narrowSigned(get(value), get(value))),
      v128.store32(4 * group, get(samples), i8x16.narrowUnsigned(get(value), get(value))),
    ]
  }
  const across = [
    set(rounding, i32x4.splat(i32.shl(i32.of(1), i32.sub(shift, i32.of(1))))),
    set(sampleMax, i16x8.splat(i32.sub(i32.shl(i32.of(1), get(bits)), i32.of(1)))),
    loop(
      row,
      rowBytes,
      i32.of(size * rowBytes),
      set(left, i32.add(i32.of(halfway), get(row))),
      multiply(4, matrix, columnsEnd),
      groups(addToSamples),
      advance(samples, i32.mul(get(stride), i32.of(isDeep ? 2 : 1))),
    ),
  ]

  const parameters = isDeep ? 4 : 3
  return { parameters, integers: value - parameters, vectors: 4 + size / 4, body: [pairRows, down, across] }
}
