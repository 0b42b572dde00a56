// Since when a state of a backup has had the bytes of a deleted or overwritten photo. An erasure period counts from that time.
import { msOfVersion } from '@backpack/protocol'
import { type BackupContents, indexesOf } from '../manifest.js'
import { isObject, isPart } from './compare-states.js'
import type { NameIndex } from './name-index.js'

/** At most the time of the state itself, because any of its objects may be deleted just after it. Reads the whole catalogue. */
export function findOldestDeletion(index: NameIndex, state: BackupContents): Promise<number> {
  return index.repairing(async () => {
    let oldestMs = Date.parse(state.createdAt)
    const files = indexesOf(await index.complete(state, state.indexes ?? []))
    for await (const { name, needles } of index.names(files, '')) {
      if (!isObject(name) && !isPart(name)) continue
      for (const [at, { kind, version, checksum, expirySeconds }] of needles.entries()) {
        const next = needles[at - 1]
        if (kind !== 'blob') continue
        if (expirySeconds > 0) oldestMs = Math.min(oldestMs, expirySeconds * 1000)
        // A second copy has the same bytes, and so has a version with other tags.
        const isSame =
          next?.kind === 'blob' &&
          next.checksum === checksum &&
          msOfVersion(next.version) === msOfVersion(version)
        if (next !== undefined && !isSame) oldestMs = Math.min(oldestMs, msOfVersion(next.version))
      }
    }
    return oldestMs
  })
}
