// One file of the name index of a backup: the needles of some segments, in the order of their names. It is a header and blocks, each
// compressed separately, so that a reader fetches only the blocks of its prefix. docs/design/formats/backup.md is the specification.
import { compareCodePoints } from '@backpack/protocol'
import { buffer } from 'node:stream/consumers'
import { gunzipSync, gzipSync } from 'node:zlib'
import * as z from 'zod'
import { refuse } from '../problems.js'
import type { IndexFile, SegmentFiles } from '../volumes/segment-files.js'
import type { SegmentNeedle } from '../volumes/source-volume.js'

const format = 1
const blockNeedles = 256
const scatteredReadsMax = 48

const headerSchema = z.object({
  format: z.number(),
  needles: z.number(),
  segments: z.array(z.string()),
  /** The first name and the size of each. */
  blocks: z.array(z.tuple([z.string(), z.int().min(1)])),
})

export type IndexHeader = z.output<typeof headerSchema>

export interface IndexedNeedle extends SegmentNeedle {
  /** The hash of its segment. */
  readonly segment: string
  /** The hash of the file of the catalogue that it was read from. */
  readonly file?: string
}

type Row = [string, string, SegmentNeedle['kind'], number, number, number, number, string, string, number, 1?]

/** The file has been marked as damaged, so the next NameIndex.cover() replaces it. */
export class DamagedIndex extends Error {}

/** `segments` may include some without needles. */
export function encodeIndexFile(
  segments: readonly string[],
  needles: IndexedNeedle[],
  { listsDeletions = false } = {},
): { bytes: Buffer } & Pick<IndexFile, 'headerBytes' | 'deletionsBytes'> {
  const numbers = new Map(segments.map((sha256, at) => [sha256, at]))
  const rowOf = (needle: IndexedNeedle): Row => {
    const { name, version, kind, offsetBytes, sizeBytes, checksum, contentType, metadata, expirySeconds } =
      needle
    const segment = numbers.get(needle.segment) as number
    const row: Row = [
      name,
      version,
      kind,
      segment,
      offsetBytes,
      sizeBytes,
      checksum,
      contentType,
      metadata,
      expirySeconds,
    ]
    if (needle.isMarker) row.push(1)
    return row
  }
  needles.sort((one, other) => compareCodePoints(one.name, other.name))
  const header: IndexHeader = { format, needles: needles.length, segments: [...segments], blocks: [] }
  const blocks: Buffer[] = []
  for (let at = 0; at < needles.length; at += blockNeedles) {
    const block = compress(needles.slice(at, at + blockNeedles).map(rowOf))
    header.blocks.push([(needles[at] as IndexedNeedle).name, block.length])
    blocks.push(block)
  }
  const headerBlock = compress(header)
  const deletions = needles.flatMap(({ name, version, kind }) =>
    listsDeletions && kind === 'tombstone' ? [[name, version]] : [],
  )
  const end = deletions.length === 0 ? [] : [compress(deletions)]
  const bytes = Buffer.concat([headerBlock, ...blocks, ...end])
  return { bytes, headerBytes: headerBlock.length, deletionsBytes: end[0]?.length }
}

/** The name and version of each tombstone, if the file lists them. Throws DamagedIndex. */
export async function readDeletions(segments: SegmentFiles, file: IndexFile): Promise<[string, string][]> {
  const { sizeBytes, deletionsBytes } = file
  if (deletionsBytes === undefined) return []
  const bytes = await readBytes(segments, file, sizeBytes - deletionsBytes, deletionsBytes)
  return decompress(segments, file, bytes) as [string, string][]
}

/** Throws DamagedIndex. */
export async function readIndexHeader(segments: SegmentFiles, file: IndexFile): Promise<IndexHeader> {
  const json = decompress(segments, file, await readBytes(segments, file, 0, file.headerBytes))
  if (((json as Partial<IndexHeader> | null)?.format ?? 0) > format)
    refuse(`${segments.nameOf(file.sha256)} has a later format`, 'Install a newer release.')
  return headerSchema.safeParse(json).data ?? noteDamage(segments, file)
}

export interface BlockQuery {
  readonly header: IndexHeader
  /** The blocks may also have other names. */
  readonly prefix: string
  /** If given, blocks that have none of these names may be left out. The names are in order. */
  readonly names?: readonly string[] | undefined
  /** How much one request reads, unless a block is larger. */
  readonly readBytesMax: number
}

interface BlockRead {
  readonly offsetBytes: number
  endBytes: number
  /** The sizes of its blocks. */
  readonly sizes: number[]
}

/** Yields the needles of each block. Throws DamagedIndex. */
export async function* readIndexBlocks(
  segments: SegmentFiles,
  file: IndexFile,
  query: BlockQuery,
): AsyncGenerator<IndexedNeedle[], void, undefined> {
  for (const { offsetBytes, endBytes, sizes } of planReads(file, query)) {
    let held = await readBytes(segments, file, offsetBytes, endBytes - offsetBytes)
    for (const sizeBytes of sizes) {
      const rows = decompress(segments, file, held.subarray(0, sizeBytes)) as Row[]
      held = held.subarray(sizeBytes)
      yield rows.map((row) => needleOf(row, query.header, file.sha256))
    }
  }
}

/** Neighbouring blocks share a request. */
function planReads(file: IndexFile, { header, prefix, names, readBytesMax }: BlockQuery): BlockRead[] {
  const reads: BlockRead[] = []
  let endBytes = file.headerBytes
  for (const [at, [first, sizeBytes]] of header.blocks.entries()) {
    const offsetBytes = endBytes
    endBytes += sizeBytes
    // The needles of one name can span blocks, so a block may end with the first name of the next one.
    const next = header.blocks[at + 1]?.[0]
    const wanted = names === undefined ? prefix : firstFrom(names, first)
    if (wanted === undefined || (compareCodePoints(first, prefix) > 0 && !first.startsWith(prefix))) break
    if (next !== undefined && compareCodePoints(next, wanted) < 0) continue
    const last = reads.at(-1)
    if (last?.endBytes === offsetBytes && endBytes - last.offsetBytes <= readBytesMax) {
      last.sizes.push(sizeBytes)
      last.endBytes = endBytes
    } else reads.push({ offsetBytes, endBytes, sizes: [sizeBytes] })
  }
  // One request for a whole file costs less than many requests for parts of it.
  const isScattered = names !== undefined && reads.length > scatteredReadsMax
  return isScattered ? planReads(file, { header, prefix, readBytesMax }) : reads
}

/** The first of the sorted names that is not before `from`. */
function firstFrom(names: readonly string[], from: string): string | undefined {
  let low = 0
  let high = names.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (compareCodePoints(names[middle] as string, from) < 0) low = middle + 1
    else high = middle
  }
  return names[low]
}

function needleOf(row: Row, { segments }: IndexHeader, file: string): IndexedNeedle {
  const [
    name,
    version,
    kind,
    number,
    offsetBytes,
    sizeBytes,
    checksum,
    contentType,
    metadata,
    expirySeconds,
    marker,
  ] = row
  const segment = segments[number] as string
  return {
    name,
    version,
    kind,
    isMarker: marker === 1,
    segment,
    file,
    offsetBytes,
    sizeBytes,
    checksum,
    contentType,
    metadata,
    expirySeconds,
  }
}

async function readBytes(segments: SegmentFiles, file: IndexFile, offsetBytes: number, lengthBytes: number) {
  try {
    return await buffer(segments.readSlice(file, offsetBytes, lengthBytes))
  } catch (error) {
    if (!segments.files.isUnreadable(error)) throw error
    return noteDamage(segments, file)
  }
}

function compress(json: unknown): Buffer {
  return gzipSync(JSON.stringify(json), { level: 1 })
}

/** gzip has a checksum. */
function decompress(segments: SegmentFiles, file: IndexFile, bytes: Buffer): unknown {
  try {
    return JSON.parse(gunzipSync(bytes).toString('utf8'))
  } catch {
    return noteDamage(segments, file)
  }
}

function noteDamage(segments: SegmentFiles, { sha256 }: IndexFile): never {
  segments.noteDamage(sha256)
  throw new DamagedIndex(`${segments.nameOf(sha256)} is damaged`)
}
