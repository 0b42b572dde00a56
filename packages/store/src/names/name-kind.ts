// The name index as the index process sees it.
import { join } from 'node:path'
import { nodeDiskFiles } from '../engine/disk/disk-files.js'
import { OperationQueue } from '../engine/disk/operation-queue.js'
import { versionMs } from '../engine/volume/blob-version.js'
import type { IndexRecord } from '../engine/volume/index-format.js'
import { volumeFileName } from '../engine/volume/volume-file.js'
import type { IndexKind } from '../indexes/index-kind.js'
import { ExpirySweeper } from './expiry-sweeper.js'
import { inNeighbours, readAttributes, readCachedAttributes } from './listed-attributes.js'
import { namesFormat } from './name-entry.js'
import type { PageQuery } from './name-page.js'
import { NameTable, type ReadAttributes } from './name-table.js'
import { type PageFormat, textOfPage } from './page-text.js'
import type { VolumeRange } from './pending-ranges.js'

/** The indexes share their threads, and a disk that hangs keeps one for each read. */
const readsAtOnce = 4
const readsPerStep = 32
/** After this time, the other attributes of a write stay pending, so that listings need not wait for a slow disk. */
const readingMsMax = 5_000
/** New needles are read without the thread pool, which would cost more than the reads. This bounds the harm if they are not cached after all. */
const blockingMsMax = 50
/** A needle is probably in the page cache if it is this young, or was written while the index was open. */
const youngMs = 60_000
/** An index reads so many other needles after it has opened. Further attributes stay pending. */
const coldNeedlesMax = 200

/** A listing, or a step of fillAttributes(). */
export type NameQuery =
  { readonly query: PageQuery; readonly format: PageFormat } | { readonly read: ReadAttributes | undefined }

export interface FillResult {
  readonly pending: VolumeRange | undefined
}

/** A page is text. Buffers are outside V8's heap, and would cause at least twice as many major collections. */
export const nameKind: IndexKind<NameQuery, string | FillResult> = {
  format: namesFormat,
  isEssential: true,
  async open({ Level, path, logBytes, volumesPath, volumes }) {
    const table = await NameTable.open(Level, path, logBytes)
    const sweeper = new ExpirySweeper(table)
    const reads = new OperationQueue({ slots: () => readsAtOnce })
    const endsAtOpen = new Map(volumes.map(({ id, endBytes }) => [id, endBytes]))
    let coldNeedles = 0
    const readIfCheap = async (volumeId: number, records: readonly IndexRecord[]) => {
      const endBytes = endsAtOpen.get(volumeId) ?? 0
      const nowMs = Date.now()
      const cold = records.filter(
        ({ offsetBytes, version }) =>
          offsetBytes < endBytes && Math.abs(nowMs - versionMs(version)) > youngMs,
      )
      coldNeedles += cold.length
      if (cold.length > 0 && coldNeedles > coldNeedlesMax) return []
      return readSomeAttributes(join(volumesPath, volumeFileName(volumeId)), records, reads)
    }
    return {
      checkpoints: table.checkpoints,
      sweeper,
      get attributes() {
        return table.pending.figures
      },
      async apply(piece, volumeId, mark) {
        await table.apply(piece, volumeId, mark, (records) => readIfCheap(volumeId, records))
        return true
      },
      forget: (piece, volumeId) => table.forgetHidden(piece, volumeId),
      async query(request, { isShort, inTurn }) {
        if ('query' in request) {
          const { query, format } = request
          return textOfPage(await sweeper.readPage(query, { maySweep: !isShort }), query.prefix, format)
        }
        const { read } = request
        if (read !== undefined) await inTurn(() => table.addAttributes(read))
        return { pending: table.pending.first }
      },
    }
  },
}

async function readSomeAttributes(
  volumePath: string,
  records: readonly IndexRecord[],
  reads: OperationQueue,
): Promise<string[]> {
  const untilMs = performance.now() + readingMsMax
  const file = await nodeDiskFiles.open(volumePath, 'r')
  const runs = inNeighbours(records)
  const found: string[] = []
  try {
    const blockingUntilMs = performance.now() + blockingMsMax
    while (runs[0] !== undefined && performance.now() < blockingUntilMs) {
      const attributes = readCachedAttributes(file, runs[0])
      if (attributes === undefined) break
      found.push(...attributes)
      runs.shift()
    }
    do {
      const some = runs.splice(0, readsPerStep).map((run) => reads.run(() => readAttributes(file, run)))
      for (const attributes of await Promise.all(some)) found.push(...attributes)
    } while (runs.length > 0 && performance.now() < untilMs)
    return found
  } finally {
    await file.close()
  }
}
