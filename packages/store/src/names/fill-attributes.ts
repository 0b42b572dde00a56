// Reads the attributes that the name index has left pending, in the order of the volumes and in the disk's share for maintenance. The
// index saves the position with them, so the work resumes after a restart.
import { noteProgress, sleep, ThreadSlices } from '@backpack/system'
import { encodeRecord, type IndexRecord, isErased, recordsOf } from '../engine/volume/index-format.js'
import type { Volume } from '../engine/volume/volume.js'
import type { IndexContext } from '../indexes/derived-index.js'
import { inNeighbours, mayHaveAttributes, readAttributes } from './listed-attributes.js'
import type { ReadAttributes } from './name-table.js'
import type { VolumeRange } from './pending-ranges.js'

/** About four seeks. */
const turnMs = 40
/** What has been read goes to the index after this many needles, or after this time. */
const perWrite = { needles: 2_000, ms: 5_000 }

export interface FillContext extends Pick<IndexContext, 'volumes' | 'disk' | 'space'> {
  /** Gives attributes to the index, and returns the first range that is still pending. */
  readonly save: (read?: ReadAttributes) => Promise<VolumeRange | undefined>
  readonly signal: AbortSignal
}

/** Returns false if it must be called again later. Throws the errors of `save` and the disk, and the reason of the signal. */
export async function fillAttributes(context: FillContext): Promise<boolean> {
  const { volumes, space, save, signal } = context
  for (let range = await save(); range !== undefined;) {
    const { volumeId, toBytes } = range
    let { fromBytes } = range
    // The needles of a removed volume have been indexed at their new locations.
    const volume = volumes.get(volumeId)
    if (volume !== undefined)
      for await (const batch of batchesIn(volume, range, context))
        while (batch.length > 0) {
          if (space.availableBytes <= 0) throw new Error('The disk is full up to its reserve')
          const attributes = await readSome(volume, batch, context)
          if (attributes === undefined) return false
          const records = batch.splice(0, attributes.length)
          const last = records.at(-1) as IndexRecord
          const read = { volumeId, fromBytes, toBytes: last.offsetBytes + last.lengthBytes }
          const bytes = Buffer.concat(records.map((record) => encodeRecord(record, 2)))
          range = await save({ range: read, records: bytes, attributes })
          fromBytes = read.toBytes
          noteProgress(signal)
          // A program that has nothing else to do exits here.
          await sleep(1, { signal, ref: false })
        }
    signal.throwIfAborted()
    if (fromBytes < toBytes)
      range = await save({
        range: { volumeId, fromBytes, toBytes },
        records: Buffer.alloc(0),
        attributes: [],
      })
  }
  return true
}

async function* batchesIn(
  { index }: Volume,
  { fromBytes, toBytes }: VolumeRange,
  { disk }: FillContext,
): AsyncGenerator<IndexRecord[], void, undefined> {
  const batch: IndexRecord[] = []
  const slices = new ThreadSlices()
  for await (const piece of index.pieces(
    (from, to) => to > fromBytes && from < toBytes,
    disk.time.maintenance,
  )) {
    if (slices.isOver) await slices.next()
    for (const record of recordsOf(
      piece,
      ({ offsetBytes }) => offsetBytes >= fromBytes && offsetBytes < toBytes,
    )) {
      if (isErased(record) || !mayHaveAttributes(record)) continue
      if (batch.push(record) === perWrite.needles) yield batch.splice(0)
    }
  }
  yield batch
}

/** Returns the attributes of one or more of the first records, or undefined if the volume is being removed. */
async function readSome(
  { file }: Volume,
  records: readonly IndexRecord[],
  { disk, signal }: FillContext,
): Promise<string[] | undefined> {
  const runs = inNeighbours(records).reverse()
  const found: string[] = []
  const takeTurn = async () => {
    if (!file.acquire()) return false
    const untilMs = performance.now() + turnMs
    try {
      do found.push(...(await readAttributes(file.file, runs.pop() as IndexRecord[])))
      while (runs.length > 0 && performance.now() < untilMs)
      return true
    } finally {
      file.release()
    }
  }
  const writeAtMs = performance.now() + perWrite.ms
  do {
    signal.throwIfAborted()
    if (!(await disk.time.maintenance.run(takeTurn, signal))) return undefined
  } while (runs.length > 0 && performance.now() < writeAtMs)
  return found
}
