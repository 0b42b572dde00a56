// The name index as the index process sees it.
import { join } from 'node:path'
import { nodeDiskFiles } from '../engine/disk/disk-files.js'
import { OperationQueue } from '../engine/disk/operation-queue.js'
import type { IndexRecord } from '../engine/volume/index-format.js'
import { volumeFileName } from '../engine/volume/volume-file.js'
import type { IndexKind } from '../indexes/index-kind.js'
import { ExpirySweeper } from './expiry-sweeper.js'
import { inNeighbours, readAttributes, readCachedAttributes } from './listed-attributes.js'
import { namesFormat } from './name-entry.js'
import type { PageQuery } from './name-page.js'
import { NameTable } from './name-table.js'
import { type PageFormat, textOfPage } from './page-text.js'

/** The indexes share their threads, and a disk that hangs keeps one for each read. */
const readsAtOnce = 4
const readsPerStep = 32
/** On a slow disk, the needles of one block are read in several steps, so that the worker keeps responding. */
const readingMsMax = 5_000
/** New needles are read without the thread pool, which would cost more than the reads. This bounds the harm if they are not cached after all. */
const blockingMsMax = 50

export interface Listing {
  readonly query: PageQuery
  readonly format: PageFormat
}

/** A page is text. Buffers are outside V8's heap, and would cause at least twice as many major collections. */
export const nameKind: IndexKind<Listing, string> = {
  format: namesFormat,
  isEssential: true,
  async open({ Level, path, logBytes, volumesPath }) {
    const table = await NameTable.open(Level, path, logBytes)
    const sweeper = new ExpirySweeper(table)
    const reads = new OperationQueue({ slots: () => readsAtOnce })
    return {
      checkpoints: table.checkpoints,
      sweeper,
      apply: (piece, volumeId, mark) =>
        table.apply(piece, volumeId, mark, (records) =>
          readSomeAttributes(join(volumesPath, volumeFileName(volumeId)), records, reads),
        ),
      forget: (piece, volumeId) => table.forgetHidden(piece, volumeId),
      query: async ({ query, format }, { isShort }) =>
        textOfPage(await sweeper.readPage(query, { maySweep: !isShort }), query.prefix, format),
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
