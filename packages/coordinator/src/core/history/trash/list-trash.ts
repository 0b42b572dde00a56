// Lists the deleted and overwritten versions of a bucket that can be restored.
import type { BucketWriteScope } from '../../bucket/objects/bucket-scope.js'
import type { TrashEntry, TrashListing, TrashOptions } from '../../bucket/objects/bucket.js'
import type { ObjectHistory } from '../versions/history.js'
import { readHistory } from '../versions/read-history.js'

/** For each node. */
const newNamesMax = 128

/** See Bucket.listTrash(). */
export async function listTrash(
  scope: BucketWriteScope,
  { prefix, after, sinceMs = 0, untilMs, signal }: TrashOptions = {},
): Promise<TrashListing> {
  const options = { prefix, after, sinceMs, untilMs, signal }
  // If one node has only the old version and another only the new one, neither has anything in its trash until they are repaired. Only
  // the new names show that overwrite, so they are read too if they are few.
  const whole = sinceMs === 0 ? undefined : await readHistory(scope, { ...options, firstLimit: newNamesMax })
  const history =
    whole?.isShort === true ? whole : await readHistory(scope, { ...options, isTrashOnly: true })
  return {
    get completeSinceMs() {
      return history.completeSinceMs
    },
    async *[Symbol.asyncIterator]() {
      for await (const object of history)
        yield* trashOf(object, Date.now()).filter(
          ({ replacedAtMs }) => replacedAtMs <= (untilMs ?? replacedAtMs),
        )
    },
  }
}

/** The newest first. Pure. */
export function trashOf({ name, versions }: ObjectHistory, nowMs: number): TrashEntry[] {
  const entries: TrashEntry[] = []
  for (const [at, { version, photo, copies, precedesGap }] of versions.entries()) {
    const next = versions[at - 1]
    if (photo === undefined || next === undefined || precedesGap) continue
    // Tagging writes the same bytes again, within the millisecond of their version.
    const isRetagged = !next.isDeletion && next.version.startsWith(version.slice(0, 12))
    if (isRetagged && (next.photo ?? photo).checksum === photo.checksum) continue
    const keepMs = Math.max(...copies.map(({ keepDeletedMs }) => keepDeletedMs ?? 0))
    const isOver = keepMs > 0 && next.writtenAtMs + keepMs <= nowMs
    // Such a version is still on disk only because its volume has not been compacted yet, unless the clock has jumped.
    if (isOver && copies.every(({ dueUntilMs = nowMs }) => next.writtenAtMs <= dueUntilMs)) continue
    const restorableUntilMs = keepMs === 0 || isOver ? undefined : next.writtenAtMs + keepMs
    const { sizeBytes, modifiedAtMs } = photo
    const replacement = { replacedAtMs: next.writtenAtMs, deleted: next.isDeletion, restorableUntilMs }
    entries.push({ name, version, sizeBytes, modifiedAtMs, ...replacement })
  }
  return entries
}
