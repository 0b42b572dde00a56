// Indexes the new state of a backup, and finds what the earlier states have that it lacks.
import { namespaceInName } from '@backpack/protocol'
import type { Source } from './backup-source.js'
import { type Generation, generationOf } from './generations.js'
import { isLargeLoss } from './keep-policy.js'
import { type BackupContents, segmentsOf } from './manifest.js'
import { compareStates } from './names/compare-states.js'
import type { IndexedNeedle } from './names/index-file.js'
import type { NameIndex } from './names/name-index.js'
import type { SegmentFiles } from './volumes/segment-files.js'
import { readOwnHistory, readTombstoneTime } from './store-facts.js'

export interface LossContext {
  readonly segments: SegmentFiles
  readonly index: NameIndex
  readonly source: Source
  readonly previous: BackupContents | undefined
  readonly verify: boolean
  readonly force: boolean
}

/** `retired` is the previous state as a generation. */
export async function indexAndCompare(
  context: LossContext,
  copied: BackupContents,
): Promise<{ contents: BackupContents; retired: BackupContents | undefined }> {
  const { segments, index, previous, verify, force } = context
  const known = previous?.indexes ?? []
  for (const file of known)
    if (!segments.has(file) || (verify && !(await segments.read(file)))) segments.noteDamage(file.sha256)
  const hashes = (state: BackupContents | undefined) => String(segmentsOf(state).map(({ sha256 }) => sha256))
  if (previous?.indexes && known.every((file) => segments.has(file)) && hashes(previous) === hashes(copied))
    return { contents: { ...copied, indexes: known, objects: previous.objects }, retired: previous }
  const dropped = segmentsWithDroppedTombstones(context)
  const mayBeDeleted = (needle: IndexedNeedle) =>
    dropped.has(needle.segment) || isInRemovedBucket(needle, context.source)
  return index.repairing(async () => {
    const earlier = previous && { ...previous, indexes: await index.cover(previous, known) }
    const later = {
      ...copied,
      indexes: await index.cover(copied, earlier?.indexes ?? known, { merges: true }),
    }
    const { before, after, lost, vanished } = await compareStates(context, { earlier, later, mayBeDeleted })
    const loss = isLargeLoss(lost, before) && !force ? { objects: lost, atMs: Date.now() } : undefined
    return {
      contents: { ...later, objects: after },
      retired: earlier && { ...earlier, objects: before, loss, vanished },
    }
  })
}

/** Returns the generation without the vanished objects that the latest state has again, or that were deleted since. */
export function withoutReturned(
  context: LossContext,
  held: BackupContents,
  latest: BackupContents,
): Promise<Generation> {
  const { index } = context
  return index.repairing(async () => {
    const { vanished } = await compareStates(context, {
      earlier: { ...held, indexes: [...(await index.filesOfVanished(held))] },
      later: { ...latest, indexes: await index.cover(latest, latest.indexes ?? []) },
      // A bucket that was removed later only looked empty.
      mayBeDeleted: () => false,
    })
    return generationOf({ ...held, vanished })
  })
}

/**
 * The segments of the shards that may have dropped the tombstone of a deletion since the previous backup. That explains an absence only
 * while the shard still has a store which that backup has copied. Otherwise the object may have gone with its disk.
 */
function segmentsWithDroppedTombstones({ source, previous }: LossContext): Set<string> {
  // A standalone store drops tombstones without being told a time.
  const droppedUntilMs = (path: string) =>
    source.isSingleStore ? (readOwnHistory(path)?.keptSinceMs ?? Infinity) : readTombstoneTime(path)
  const shards = (previous?.shards ?? []).filter(({ id, stores }) =>
    source.shards
      .find((shard) => shard.id === id)
      ?.nodes.some(
        ({ uuid, place, unavailable }) =>
          unavailable === undefined &&
          stores.some((store) => store.uuid === uuid) &&
          droppedUntilMs(place) >= Date.parse(previous?.createdAt ?? ''),
      ),
  )
  return new Set(segmentsOf({ shards }).map(({ sha256 }) => sha256))
}

function isInRemovedBucket({ name }: IndexedNeedle, { removedNamespaces }: Source): boolean {
  return removedNamespaces?.has(namespaceInName(name) ?? '') === true
}
