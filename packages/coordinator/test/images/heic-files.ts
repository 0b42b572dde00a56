// HEIC files as phones write them: a grid of tiles, and perhaps a thumbnail. The coded pictures come from given files.
import { primaryData, primaryProperties } from '../../src/api/images/work/containers/iso-boxes.js'
import { words } from './altered-pictures.js'

export interface HeicGrid {
  readonly width: number
  readonly height: number
  /** Files with one coded picture each, of equal size. They are repeated to fill the grid. */
  readonly tiles: readonly Buffer[]
  /** Such as turned(90). */
  readonly properties?: readonly Buffer[]
  readonly thumbnail?: { readonly file: Buffer; readonly properties?: readonly Buffer[] }
}

export const turned = (degrees: number) => box('irot', Buffer.of(degrees / 90))
export const mirrored = (axis: 0 | 1) => box('imir', Buffer.of(axis))
export const cropped = (width: number, height: number) => box('clap', words(width, 1, height, 1, 0, 1, 0, 1))
export const profile = (icc: Buffer) => box('colr', Buffer.from('prof'), icc)
/** With the code points of ITU-T H.273. */
export const colours = (primaries: number, transfer: number, matrix = 6, isFullRange = true) =>
  box('colr', Buffer.from('nclx'), shorts(primaries, transfer, matrix), Buffer.of(isFullRange ? 0x80 : 0))

export function heicGrid({ width, height, tiles, properties = [], thumbnail }: HeicGrid): Buffer {
  const coded = tiles.map(codedPicture)
  const [{ ispe }] = coded as [ReturnType<typeof codedPicture>]
  const [columns, rows] = [Math.ceil(width / ispe.readUInt32BE(4)), Math.ceil(height / ispe.readUInt32BE(8))]
  const grid = {
    type: 'grid',
    data: Buffer.concat([Buffer.of(0, 1, rows - 1, columns - 1), words(width, height)]),
    properties: [box('ispe', words(0, width, height)), ...properties],
  }
  const cells = Array.from({ length: rows * columns }, (_, at) => coded[at % coded.length]!)
  const small = thumbnail && codedPicture(thumbnail.file)
  const items = [
    grid,
    ...cells,
    ...(small ? [{ ...small, properties: [...small.properties, ...(thumbnail.properties ?? [])] }] : []),
  ]
  const ipco = [...new Set(items.flatMap((item) => item.properties))]
  const head = (dataAt: number) => {
    let at = dataAt
    const locations = items.flatMap(({ data }, index) => [
      shorts(index + 1, 0, 1),
      words((at += data.length) - data.length, data.length),
    ])
    const entries = items.map(({ type }, index) => {
      const isHidden = index > 0 && index <= cells.length
      return box('infe', Buffer.of(2, 0, 0, Number(isHidden)), shorts(index + 1, 0), Buffer.from(`${type}\0`))
    })
    const associations = items.flatMap((item, index) => [
      shorts(index + 1),
      Buffer.of(item.properties.length, ...item.properties.map((each) => ipco.indexOf(each) + 0x81)),
    ])
    return Buffer.concat([
      box('ftyp', Buffer.from('heic\0\0\0\0mif1heic')),
      box(
        'meta',
        words(0),
        box('hdlr', words(0, 0), Buffer.from('pict'), Buffer.alloc(13)),
        box('pitm', words(0), shorts(1)),
        box('iloc', words(0), Buffer.of(0x44, 0), shorts(items.length), ...locations),
        box('iinf', words(0), shorts(items.length), ...entries),
        box(
          'iref',
          words(0),
          box('dimg', shorts(1, cells.length, ...cells.map((_, index) => index + 2))),
          ...(small ? [box('thmb', shorts(items.length, 1, 1))] : []),
        ),
        box('iprp', box('ipco', ...ipco), box('ipma', words(0, items.length), ...associations)),
      ),
    ])
  }
  return Buffer.concat([head(head(0).length + 8), box('mdat', ...items.map(({ data }) => data))])
}

function codedPicture(file: Buffer) {
  const own = primaryProperties(file).filter(({ type }) => ['hvcC', 'ispe', 'pixi'].includes(type))
  return {
    type: 'hvc1',
    data: primaryData(file),
    properties: own.map(({ type, body }) => box(type, body)),
    ispe: own.find(({ type }) => type === 'ispe')!.body,
  }
}

function box(type: string, ...parts: Buffer[]): Buffer {
  const body = Buffer.concat(parts)
  return Buffer.concat([words(8 + body.length), Buffer.from(type), body])
}

function shorts(...values: number[]): Buffer {
  return Buffer.concat(values.map((value) => words(value).subarray(2)))
}
