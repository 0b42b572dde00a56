// Files with the structure of each maker's raw format, around given previews.
import { words } from './altered-pictures.js'

/** A Buffer is appended to the file, and a directory too. The entry has its offset. */
export interface Directory {
  readonly [tag: number]: number | string | Buffer | readonly Directory[]
}

export function tiffOf(first: Directory, signature = 'II*\0'): Buffer {
  const parts: Buffer[] = []
  let length = 0
  const append = (part: Buffer) => {
    parts.push(part)
    return (length += part.length) - part.length
  }
  const numbers = (bytes: number, ...values: number[]) =>
    Buffer.concat(
      values.map((value) => {
        const big = words(value).subarray(4 - bytes)
        return signature.startsWith('II') ? big.reverse() : big
      }),
    )
  const entryOf = (value: Directory[number]): [type: number, count: number, value: number] => {
    if (typeof value === 'number') return [4, 1, value]
    if (typeof value === 'string') return [2, value.length + 1, append(Buffer.from(`${value}\0`))]
    if (Buffer.isBuffer(value)) return [4, 1, append(value)]
    const offsets = value.map(write)
    return [4, offsets.length, offsets.length === 1 ? offsets[0]! : append(numbers(4, ...offsets))]
  }
  const write = (directory: Directory): number => {
    const entries = Object.entries(directory).flatMap(([tag, value]) => {
      const [type, ...rest] = entryOf(value as Directory[number])
      return [numbers(2, Number(tag), type), numbers(4, ...rest)]
    })
    return append(Buffer.concat([numbers(2, entries.length / 2), ...entries, numbers(4, 0)]))
  }
  const header = Buffer.alloc(16)
  append(header)
  header.write(`${signature.slice(0, 4)}\0\0\0\0${signature.slice(4)}`, 'latin1')
  header.set(numbers(4, write(first)), 4)
  return Buffer.concat(parts)
}

/** By media type. `sensor` is a JPEG that is larger than the preview. Only RAF leaves the orientation to its preview. */
export function rawFiles(
  { thumbnail, preview, sensor }: Record<'thumbnail' | 'preview' | 'sensor', Buffer>,
  orientation: number,
): Record<string, Buffer> {
  const lossless = Buffer.from(sensor)
  lossless[lossless.indexOf(Buffer.of(0xff, 0xc0)) + 1] = 0xc3
  const first = { 254: 1, 262: 6, 273: thumbnail, 274: orientation }
  const mosaic = { 256: 6_000, 262: 32_803, 273: lossless }
  const inNotes = { 274: orientation, 513: thumbnail, 37_500: preview }
  const box = (type: string, ...body: Buffer[]) =>
    Buffer.concat([words(8 + Buffer.concat(body).length), Buffer.from(type), ...body])
  return {
    'image/x-adobe-dng': tiffOf({
      ...first,
      330: [
        { 256: 6_000, 262: 34_892, 273: sensor },
        { 254: 1, 262: 6, 273: preview },
      ],
      50_706: 1,
    }),
    'image/x-canon-cr2': tiffOf({ 273: preview, 274: orientation, 330: [{ 273: lossless }] }, 'II*\0CR\x02'),
    'image/x-nikon-nef': tiffOf(
      { ...first, 271: 'NIKON CORPORATION', 330: [{ 513: preview }, mosaic] },
      'MM\0*',
    ),
    'image/x-sony-arw': tiffOf({ 271: 'SONY ', 274: orientation, 330: [mosaic], 513: preview }),
    'image/x-olympus-orf': tiffOf(inNotes, 'IIRO'),
    'image/x-panasonic-rw2': tiffOf({ 46: preview, 274: orientation }, 'IIU\0'),
    'image/x-canon-cr3': Buffer.concat([
      box('ftyp', Buffer.from('crx \0\0\0\x01crx isom')),
      box('moov', box('CMT1', tiffOf({ 274: orientation })), box('THMB', thumbnail)),
      box('mdat', preview),
    ]),
    'image/x-fujifilm-raf': Buffer.concat([Buffer.from('FUJIFILMCCD-RAW 0201'.padEnd(148, '\0')), preview]),
  }
}
