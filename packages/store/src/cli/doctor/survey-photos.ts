// How many photos a store has, and when the newest one was stored. It reads only the index logs that changed last, because all of
// them can have many gigabytes.
import { nodeDiskFiles } from '../../engine/disk/disk-files.js'
import { IndexCursor } from '../../engine/volume/index-format.js'
import { IndexLogReader } from '../../engine/volume/index-log-reader.js'
import type { FileOfStore, Place } from './survey-directory.js'

/** A store has four writers, and each fills a volume of its own. */
const logsRead = 4

export interface PhotoSurvey {
  /**
   * Includes those that were deleted or overwritten. If there are more logs than are read, the rest is estimated from the sizes of the
   * others.
   */
  readonly photos: number
  /** Undefined if there are none. */
  readonly newestAtMs: number | undefined
}

export async function surveyPhotos({ indexLogs }: Pick<Place, 'indexLogs'>): Promise<PhotoSurvey> {
  const newestFirst = [...indexLogs].sort((one, other) => other.changedAtMs - one.changedAtMs)
  const read = newestFirst.slice(0, logsRead)
  let records = 0
  let newestAtMs = 0
  for (const log of read) {
    await forEachRecord(log, (cursor) => {
      if (cursor.damage) return
      records++
      newestAtMs = Math.max(newestAtMs, cursor.versionMs)
    })
  }
  const scale = records === 0 ? 0 : bytesOf(indexLogs) / bytesOf(read)
  return { photos: Math.ceil(records * scale), newestAtMs: records === 0 ? undefined : newestAtMs }
}

async function forEachRecord({ path }: FileOfStore, visit: (cursor: IndexCursor) => void): Promise<void> {
  const file = await nodeDiskFiles.open(path, 'r').catch(() => undefined)
  if (file === undefined) return
  try {
    const reader = await IndexLogReader.open(file)
    const cursor = new IndexCursor()
    for (let chunk = await reader.next(); chunk !== undefined; chunk = await reader.next()) {
      cursor.visitAll(chunk, visit)
    }
  } finally {
    await file.close()
  }
}

function bytesOf(files: readonly FileOfStore[]): number {
  return files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
}
