import { nodeDiskFiles } from '../disk/disk-files.js'
import { type IndexCursor, isErased } from '../volume/index-format.js'
import type { LostNeedle } from '../volume/loss-markers.js'
import { LossRecorder } from './loss-recorder.js'
import { recoverVolumes, volumesDirectory } from './open-directory.js'

const silentLog = { info() {}, warn() {}, error() {} }

/**
 * Tells a directory that no store has open which needles it should have. Returns the newest of each name for which it has nothing as new.
 * Their markers and tombstones are durable by then. Throws VOLUME_UNREADABLE and the errors of the disk.
 */
export async function recordLosses(path: string, needles: Iterable<LostNeedle>): Promise<LostNeedle[]> {
  const lost = new Map<string, LostNeedle>()
  for (const needle of needles) {
    const key = needle.name.toString('latin1')
    const other = lost.get(key)
    if (other === undefined || isNewer(needle, other)) lost.set(key, needle)
  }
  if (lost.size === 0) return []
  const ruleOut = (cursor: IndexCursor) => {
    const key = cursor.bytes.toString('latin1', cursor.nameStart, cursor.nameEnd)
    const needle = lost.get(key)
    if (needle !== undefined && !isErased(cursor) && !isNewer(needle, cursor.record())) lost.delete(key)
  }
  const context = { files: nodeDiskFiles, path, directory: volumesDirectory(path), log: silentLog }
  const { volumes } = await recoverVolumes(path, { ...context, writable: false })
  const recorder = new LossRecorder({ ...context, writable: true })
  try {
    for (const { id, index } of volumes) await index.forEach(ruleOut, id)
    await recorder.write(lost.values(), volumes[0]?.file.superblock.storeId ?? 0)
    return [...lost.values()]
  } finally {
    for (const each of [recorder, ...volumes]) await each.close()
  }
}

function isNewer(one: LostNeedle, other: LostNeedle): boolean {
  return one.version === other.version ? one.tombstone && !other.tombstone : one.version > other.version
}
