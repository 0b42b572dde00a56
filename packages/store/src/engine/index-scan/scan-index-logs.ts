// Scans the index logs of all volumes while uploads and compaction continue.
import type { KeyMap } from '../key-map/key-map.js'
import type { IndexCursor } from '../volume/index-format.js'
import type { Volume } from '../volume/volume.js'
import type { VolumeSet } from '../volume/volume-set.js'
import { type IndexedNeedles, indexedNeedles } from './current-needles.js'

export interface LogScanContext {
  readonly volumes: VolumeSet
  readonly keyMap: KeyMap
}

export interface LogScan {
  /** Gets every record once. Returns whether its name is to be looked up in the key map, for `onLookUp`. */
  readonly visit: (cursor: IndexCursor) => boolean
  readonly onLookUp?: (needles: IndexedNeedles) => void
  /** Throws if the rest is not needed any more. */
  readonly throwIfStopped: () => void
}

interface Progress {
  /** How many records the log had when its scan began. */
  readonly recordCount: number
  /** The offset of the last record that was visited. */
  offsetBytes: number
}

/**
 * Visits every needle that is in the store from the beginning to the end of the scan, possibly in several locations. Other requests
 * wait for a few milliseconds at most.
 *
 * Suppose that volume 2 has been scanned, and compaction then moves a needle from volume 7 to it, and removes volume 7 before its
 * turn. So if a volume has disappeared, the scan continues with the records that were appended to the others meanwhile.
 */
export async function scanIndexLogs(context: LogScanContext, scan: LogScan): Promise<void> {
  const { volumes } = context
  const scanned = new Map<Volume, Progress>()
  let waiting: Set<Volume>
  do {
    waiting = new Set(volumes.all())
    for (const volume of volumes.living()) {
      scan.throwIfStopped()
      waiting.delete(volume)
      const { recordCount } = volume.index
      const before = scanned.get(volume)
      if (before?.recordCount === recordCount) continue
      const progress = { recordCount, offsetBytes: before?.offsetBytes ?? -1 }
      scanned.set(volume, progress)
      await scanVolume(context, scan, volume, progress)
    }
  } while (waiting.size > 0)
}

async function scanVolume(
  { volumes, keyMap }: LogScanContext,
  { visit, onLookUp, throwIfStopped }: LogScan,
  volume: Volume,
  progress: Progress,
): Promise<void> {
  const visitNew = (cursor: IndexCursor) => {
    if (cursor.offsetBytes <= progress.offsetBytes) return false
    progress.offsetBytes = cursor.offsetBytes
    return visit(cursor)
  }
  try {
    const context = { keyMap, damaged: volumes.damaged, throwIfStopped }
    for await (const needles of indexedNeedles(context, volume, visitNew)) onLookUp?.(needles)
  } catch (error) {
    // The file of the log may have been closed during the scan.
    throwIfStopped()
    throw error
  }
}
