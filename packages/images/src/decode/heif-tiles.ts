// Decodes a HEIC grid tile by tile, and reduces each tile at once, so that the image never exists at its full size.
import type { HeifImage, HeifPixels, HeifTiling } from './libheif.js'

const channels = 3
/** Across and down. A ThumbHash has at most 7 frequencies in each direction. */
const sampledTilesMax = 8

export interface Reduction {
  /** Squares of this many pixels on a side are averaged. It divides both sides of a tile. */
  readonly factor: number
  /** Decodes only some tiles, evenly spread and including the corners, and repeats them in place of the others. */
  readonly isSampled: boolean
}

/** The factor nearest below `wanted` that suits the tiles, or else the first from `least` upwards. Undefined if there is none. */
export function factorFor({ width, height }: HeifTiling, wanted: number, least: number): number | undefined {
  const factors = Array.from({ length: Math.min(width, height) }, (_, index) => index + 1).filter(
    (factor) => factor >= least && width % factor === 0 && height % factor === 0,
  )
  return factors.findLast((factor) => factor <= wanted) ?? factors[0]
}

/** For an image without transparency. */
export function decodeTiles(
  image: HeifImage,
  tiling: HeifTiling,
  { factor, isSampled }: Reduction,
): HeifPixels {
  const across = spansOf({
    count: tiling.columns,
    side: tiling.width,
    offset: tiling.left,
    whole: image.width,
  })
  const down = spansOf({ count: tiling.rows, side: tiling.height, offset: tiling.top, whole: image.height })
  const columns = across.map((span) => cellsOf(span, factor))
  const rows = down.map((span) => cellsOf(span, factor))
  const width = columns.flat().length
  const height = rows.flat().length
  let samples: Uint8Array | Uint16Array | undefined
  let bits = 8
  for (const [row, rowsShown] of sourcesOf(rows, isSampled)) {
    for (const [column, columnsShown] of sourcesOf(columns, isSampled)) {
      image.decodeTile(column, row, (tile) => {
        if (tile.width !== tiling.width || tile.height !== tiling.height)
          throw new Error('its tiles differ in size')
        if (samples === undefined) bits = tile.bits
        samples ??= new (bits > 8 ? Uint16Array : Uint8Array)(width * height * channels)
        for (const { start: top, cells: ys } of rowsShown)
          for (const { start: left, cells: xs } of columnsShown)
            average(tile, { xs, ys }, samples.subarray((top * width + left) * channels), width * channels)
      })
    }
  }
  const bytes = new Uint8Array(samples?.buffer ?? new ArrayBuffer(0))
  return {
    width,
    height,
    bits,
    isPremultiplied: false,
    rowAt: (y) => bytes.subarray((y * bytes.length) / height),
  }
}

/** From and to, in the pixels of a tile. */
type Span = readonly [start: number, end: number]

/** The part of each tile that lies within the image, in one direction. */
function spansOf({
  count,
  side,
  offset,
  whole,
}: Record<'count' | 'side' | 'offset' | 'whole', number>): Span[] {
  return Array.from({ length: count }, (_, index) => [
    Math.max(0, offset - index * side),
    Math.min(side, whole + offset - index * side),
  ])
}

/** A rest of less than half a cell joins its neighbour, so that the picture keeps its proportions as nearly as it can. */
function cellsOf([start, end]: Span, factor: number): Span[] {
  const count = Math.max(0, Math.round((end - start) / factor))
  const edge = (index: number) => start + Math.round((index * (end - start)) / count)
  return Array.from({ length: count }, (_, index) => [edge(index), edge(index + 1)])
}

/** In one direction: the tiles to decode, each with the places in the result that it fills. */
function sourcesOf(tiles: readonly Span[][], isSampled: boolean) {
  const step = isSampled ? Math.max(1, (tiles.length - 1) / (sampledTilesMax - 1)) : 1
  const sources = new Map<number, { readonly start: number; readonly cells: readonly Span[] }[]>()
  let start = 0
  for (const [index, cells] of tiles.entries()) {
    const source = Math.round(Math.round(index / step) * step)
    // Beyond the image, a tile has only padding.
    const own = tiles[source] ?? []
    const shown =
      source === index || own.length === 0 ? cells : cells.map((_, at) => own[at % own.length] as Span)
    sources.set(source, [...(sources.get(source) ?? []), { start, cells: shown }])
    start += cells.length
  }
  return sources
}

function average(
  tile: HeifPixels,
  { xs, ys }: Record<'xs' | 'ys', readonly Span[]>,
  output: Uint8Array | Uint16Array,
  rowLength: number,
): void {
  const sums = new Uint32Array(tile.width * channels)
  for (const [index, [top, bottom]] of ys.entries()) {
    sums.fill(0)
    for (let y = top; y < bottom; y++) {
      const bytes = tile.rowAt(y)
      const row = tile.bits > 8 ? new Uint16Array(bytes.buffer, bytes.byteOffset, sums.length) : bytes
      for (let at = 0; at < sums.length; at++) sums[at] = (sums[at] as number) + (row[at] as number)
    }
    let to = index * rowLength
    for (const span of xs) {
      const left = span[0] * channels
      const right = span[1] * channels
      const count = (span[1] - span[0]) * (bottom - top)
      for (let channel = 0; channel < channels; channel++) {
        let sum = 0
        for (let at = left + channel; at < right; at += channels) sum += sums[at] as number
        output[to++] = sum / count + 0.5
      }
    }
  }
}
