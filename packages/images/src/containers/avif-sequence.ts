// Turns an animated AVIF, which libvips does not load, into a still one. Pure.
import { type Box, boxesIn, findBox, uintAt } from './iso-boxes.js'

interface Frame {
  readonly data: Buffer
  readonly properties: readonly Buffer[]
}

const keptProperties = new Set(['av1C', 'colr', 'clli', 'clap', 'irot', 'imir'])
const propertiesMax = 16
const alphaType = 'urn:mpeg:mpegB:cicp:systems:auxiliary:alpha\0'

/** Returns a file with only the first frame of the tracks. Undefined if `file` is no AVIF sequence. */
export function firstFrameOfAvif(file: Buffer): Buffer | undefined {
  if (file.toString('latin1', 4, 8) !== 'ftyp') return undefined
  const brands = findBox(file, 'ftyp').toString('latin1', 0, 256)
  // Like a browser, prefer the still image if the major brand announces one.
  if (brands.startsWith('avif') || !brands.includes('avis')) return undefined
  const tracks = boxesIn(findBox(file, 'moov')).filter(
    ({ type, body }) => type === 'trak' && findBox(sampleTable(body), 'stsd', 'av01').length > 0,
  )
  const colour = tracks.find(({ body }) => findBox(body, 'tref', 'auxl').length === 0)
  if (colour === undefined) return undefined
  const alpha = tracks.find(isAlphaTrack)
  const frames = [firstFrame(file, colour)]
  if (alpha !== undefined) frames.push(firstFrame(file, alpha, box('auxC', u32(0), alphaType)))
  const isPremultiplied = findBox(colour.body, 'tref', 'prem').length > 0
  // The header has the same length whatever offset it states.
  const header = stillHeader(frames, isPremultiplied, stillHeader(frames, isPremultiplied, 0).length + 8)
  return Buffer.concat([header, box('mdat', ...frames.map(({ data }) => data))])
}

/** Returns a sequence as its still image, which libvips loads. That may be any frame or absent, but it carries EXIF and XMP. */
export function withoutTracks(file: Buffer): Buffer {
  const copy = Buffer.from(file)
  copy.write('avif', 8, 'latin1')
  for (const { type, start } of boxesIn(file)) if (type === 'moov') copy.write('free', start + 4, 'latin1')
  return copy
}

function sampleTable(track: Buffer): Buffer {
  return findBox(track, 'mdia', 'minf', 'stbl')
}

function isAlphaTrack({ body }: Box): boolean {
  const kind = findBox(sampleTable(body), 'stsd', 'av01', 'auxi')
  return findBox(body, 'tref', 'auxl').length > 0 && (kind.length === 0 || kind.includes(alphaType))
}

function firstFrame(file: Buffer, track: Box, ...more: Buffer[]): Frame {
  const table = sampleTable(track.body)
  const offset = uintAt(findBox(table, 'stco'), 8, 4) || uintAt(findBox(table, 'co64'), 8, 8)
  const sizes = findBox(table, 'stsz')
  const sizeBytes = uintAt(sizes, 4, 4) || uintAt(sizes, 12, 4)
  const entry = boxesIn(findBox(table, 'stsd')).find(({ type }) => type === 'av01')?.body ?? Buffer.alloc(0)
  const kept = boxesIn(findBox(table, 'stsd', 'av01')).filter(({ type }) => keptProperties.has(type))
  return {
    data: file.subarray(offset, offset + sizeBytes),
    properties: [
      box('ispe', u32(0), u32(uintAt(entry, 24, 2)), u32(uintAt(entry, 26, 2))),
      ...more,
      ...kept.slice(0, propertiesMax).map(({ type, body }) => box(type, body)),
    ],
  }
}

/** Item 1 has the colours, and item 2 the alpha channel. */
function stillHeader(frames: readonly Frame[], isPremultiplied: boolean, dataOffset: number): Buffer {
  const [locations, infos, associations]: [Buffer[], Buffer[], Buffer[]] = [[], [], []]
  let offset = dataOffset
  let number = 0
  for (const [index, { data, properties }] of frames.entries()) {
    const id = u16(index + 1)
    locations.push(id, u16(0), u16(1), u32(offset), u32(data.length))
    infos.push(box('infe', u32(2 << 24), id, u16(0), 'av01\0'))
    associations.push(id, Buffer.from([properties.length, ...properties.map(() => ++number)]))
    offset += data.length
  }
  const references = [
    box('auxl', u16(2), u16(1), u16(1)),
    ...(isPremultiplied ? [box('prem', u16(1), u16(1), u16(2))] : []),
  ]
  const meta = [
    box('hdlr', Buffer.alloc(8), 'pict', Buffer.alloc(13)),
    box('pitm', u32(0), u16(1)),
    box('iloc', u32(0), u16(0x4400), u16(frames.length), ...locations),
    box('iinf', u32(0), u16(frames.length), ...infos),
    ...(frames.length > 1 ? [box('iref', u32(0), ...references)] : []),
    box(
      'iprp',
      box('ipco', ...frames.flatMap(({ properties }) => properties)),
      box('ipma', u32(0), u32(frames.length), ...associations),
    ),
  ]
  return Buffer.concat([box('ftyp', 'avif', u32(0), 'avifmif1miaf'), box('meta', u32(0), ...meta)])
}

export function box(type: string, ...parts: (Buffer | string)[]): Buffer {
  const bytes = Buffer.concat([u32(0), ...[type, ...parts].map((part) => Buffer.from(part))])
  bytes.writeUInt32BE(bytes.length)
  return bytes
}

function u16(value: number): Buffer {
  return u32(value).subarray(2)
}

function u32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}
