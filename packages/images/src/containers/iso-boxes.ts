// Reads the boxes of AVIF and HEIC files (ISO/IEC 14496-12 and 23008-12). Pure. Damage ends a list early and never throws.

export interface Box {
  readonly type: string
  /** A view of the input, without the size and the type. */
  readonly body: Buffer
  /** The offset of the box within its parent's body. */
  readonly start: number
}

const boxesMax = 4_096
/** The bytes that precede the children of a box. */
const preambleBytes: ReadonlyMap<string, number> = new Map([
  ['meta', 4],
  ['iref', 4],
  ['stsd', 8],
  ['av01', 78],
])
const nothing = Buffer.alloc(0)

/** A box that claims more bytes than there are gets the rest. */
export function boxesIn(bytes: Buffer): Box[] {
  const boxes: Box[] = []
  for (let start = 0; start + 8 <= bytes.length && boxes.length < boxesMax;) {
    const shortSize = bytes.readUInt32BE(start)
    const headerBytes = shortSize === 1 ? 16 : 8
    const size = shortSize === 1 ? uintAt(bytes, start + 8, 8) : shortSize || bytes.length - start
    if (size < headerBytes) break
    const type = bytes.toString('latin1', start + 4, start + 8)
    boxes.push({ type, body: bytes.subarray(start + headerBytes, start + size), start })
    start += size
  }
  return boxes
}

/** Follows the first box of each type, and returns the body of the last, or of a container its children. Empty if there is none. */
export function findBox(bytes: Buffer, ...path: string[]): Buffer {
  return path.reduce(
    (parent, type) =>
      boxesIn(parent)
        .find((box) => box.type === type)
        ?.body.subarray(preambleBytes.get(type) ?? 0) ?? nothing,
    bytes,
  )
}

/** A big-endian number of up to 8 bytes. Zero if it is out of bounds. */
export function uintAt(bytes: Buffer, offset: number, sizeBytes: number): number {
  if (offset + sizeBytes > bytes.length) return 0
  return bytes.subarray(offset, offset + sizeBytes).reduce((sum, byte) => sum * 256 + byte, 0)
}

/** Reads so many bits, and zeros beyond the end. */
export type ReadBits = (count: number) => number

export function bitReader(data: Buffer): ReadBits {
  let at = 0
  return (count) => {
    let value = 0
    for (const end = at + count; at < end; at++)
      value = 2 * value + (((data[at >> 3] ?? 0) >> (7 - (at & 7))) & 1)
    return value
  }
}

/** The properties of the primary image, followed by those of its first tile if it is a grid. */
export function primaryProperties(file: Buffer): Box[] {
  return propertiesOf(file, primaryItems(findBox(file, 'meta')))
}

export function propertiesOf(file: Buffer, items: readonly number[]): Box[] {
  const meta = findBox(file, 'meta')
  const properties = boxesIn(findBox(meta, 'iprp', 'ipco'))
  const ipma = findBox(meta, 'iprp', 'ipma')
  return items.flatMap((item) =>
    propertyNumbers(ipma, item).flatMap((number) => properties[number - 1] ?? []),
  )
}

/** The first extent of the primary image's coded data, or of its first tile's. */
export function primaryData(file: Buffer): Buffer {
  const meta = findBox(file, 'meta')
  const item = primaryItems(meta).at(-1)
  const iloc = findBox(meta, 'iloc')
  const [version = 0, , , , sizes = 0, moreSizes = 0] = iloc
  const idBytes = version < 2 ? 2 : 4
  const offsetBytes = sizes >> 4
  const lengthBytes = sizes & 15
  const indexBytes = version === 0 ? 0 : moreSizes & 15
  let at = 6 + idBytes
  const next = (sizeBytes: number) => {
    at += sizeBytes
    return uintAt(iloc, at - sizeBytes, sizeBytes)
  }
  while (at < iloc.length) {
    const id = next(idBytes)
    const isInline = version > 0 && (next(2) & 15) === 1
    at += 2
    const base = next(moreSizes >> 4)
    const extents = next(2)
    if (id === item) {
      at += indexBytes
      const data = (isInline ? findBox(meta, 'idat') : file).subarray(base + next(offsetBytes))
      return data.subarray(0, next(lengthBytes) || data.length)
    }
    at += extents * (indexBytes + offsetBytes + lengthBytes)
  }
  return nothing
}

/** The ids of the thumbnails of the primary image. */
export function thumbnailItems(file: Buffer): number[] {
  const meta = findBox(file, 'meta')
  const [primary] = primaryItems(meta)
  return referencesOf(meta, 'thmb').flatMap(({ from, to }) => (to === primary ? from : []))
}

/** `to` is the first item that each refers to. */
export function referencesOf(meta: Buffer, kind: string): { readonly from: number; readonly to: number }[] {
  const idBytes = boxesIn(meta).find(({ type }) => type === 'iref')?.body[0] === 0 ? 2 : 4
  return boxesIn(findBox(meta, 'iref'))
    .filter(({ type }) => type === kind)
    .map(({ body }) => ({ from: uintAt(body, 0, idBytes), to: uintAt(body, idBytes + 2, idBytes) }))
}

export function primaryItems(meta: Buffer): number[] {
  const pitm = findBox(meta, 'pitm')
  if (pitm.length === 0) return []
  const primary = uintAt(pitm, 4, pitm[0] === 0 ? 2 : 4)
  const tiles = referencesOf(meta, 'dimg').find(({ from }) => from === primary)
  return tiles === undefined ? [primary] : [primary, tiles.to]
}

/** Counted from 1. */
function propertyNumbers(ipma: Buffer, item: number): number[] {
  for (const { id, entries } of associationsIn(ipma)) if (id === item) return entries().map(propertyNumberIn)
  return []
}

/** Each item of an `ipma` box, with a view of each entry in its list of properties. */
export function* associationsIn(
  ipma: Buffer,
): Generator<{ id: number; idField: Buffer; entries: () => Buffer[] }> {
  const idBytes = ipma[0] === 0 ? 2 : 4
  const entryBytes = uintAt(ipma, 3, 1) & 1 ? 2 : 1
  for (let at = 8; at < ipma.length;) {
    const length = uintAt(ipma, at + idBytes, 1)
    const first = at + idBytes + 1
    const entryAt = (index: number) =>
      ipma.subarray(first + index * entryBytes, first + (index + 1) * entryBytes)
    yield {
      id: uintAt(ipma, at, idBytes),
      idField: ipma.subarray(at, at + idBytes),
      entries: () => Array.from({ length }, (_, index) => entryAt(index)),
    }
    at = first + length * entryBytes
  }
}

/** Counted from 1, and 0 for none. The top bit of an entry marks the property as essential. */
export function propertyNumberIn(entry: Buffer): number {
  return uintAt(entry, 0, entry.length) & (entry.length === 2 ? 0x7fff : 0x7f)
}
