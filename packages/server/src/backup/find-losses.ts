// Indexes the new state of a backup, and finds what the earlier states have that it lacks.
import { namespaceInName } from '@backpack/protocol'
import type { Source } from './backup-source.js'
import { type Generation, generationOf } from './generations.js'
import { isLargeLoss } from './keep-policy.js'
import { type BackupContents, indexesOf, segmentsOf } from './manifest.js'
import { compareChanges, compareStates } from './names/compare-states.js'
import type { IndexedNeedle } from './names/index-file.js'
import type { NameIndex } from './names/name-index.js'
import { ruleOutLosses } from './names/rule-out-losses.js'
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
  for (const file of verify ? indexesOf(previous) : known)
    if (!segments.has(file) || (verify && !(await segments.read(file)))) segments.noteDamage(file.sha256)
  return index.repairing(async () => {
    const earlier = previous && (await index.complete(previous, known))
    const later = await index.complete(copied, [])
    const dropped = filesWithDroppedTombstones(context.source, earlier)
    const mayBeDeleted = (needle: IndexedNeedle) =>
      dropped.has(needle.segment) || dropped.has(needle.file) || isInRemovedBucket(needle, context.source)
    const comparesAll = earlier === undefined || verify || earlier.markedObjects !== undefined
    const isSmall = later.split?.isSmall === true
    const estimate =
      comparesAll || isSmall ? undefined : await ruleOutLosses(context, { earlier, later, mayBeDeleted })
    if (estimate !== undefined && later.split !== undefined) {
      const { objects, uncounted } = estimate
      return { contents: { ...later, objects, split: { ...later.split, uncounted } }, retired: earlier }
    }
    const ofChanges =
      !comparesAll && isSmall ? await compareChanges(context, { earlier, later, mayBeDeleted }) : undefined
    const { before, after, lost, marked, vanished, firstExpirySeconds } =
      ofChanges ?? (await compareStates(context, { earlier, later, mayBeDeleted }))
    const loss = isLargeLoss(lost, before) && !force ? { objects: lost, atMs: Date.now() } : undefined
    return {
      contents: { ...later, objects: after, markedObjects: marked || undefined, firstExpirySeconds },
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
      earlier: { ...held, shards: [], indexes: await index.filesOfVanished(held) },
      later: await index.complete(latest, latest.indexes ?? []),
      // A bucket that was removed later only looked empty.
      mayBeDeleted: () => false,
    })
    return generationOf({ ...held, vanished })
  })
}

/**
 * The segments, or in a split state the files of the catalogue, of the shards that may have dropped the tombstone of a deletion since the previous backup. That explains an absence only
 * while the shard still has a store which that backup has copied. Otherwise the object may have gone with its disk.
 */
function filesWithDroppedTombstones(
  source: Source,
  previous: BackupContents | undefined,
): Set<string | undefined> {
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
  return new Set([...segmentsOf({ shards }), ...indexesOf({ shards })].map(({ sha256 }) => sha256))
}

function isInRemovedBucket({ name }: IndexedNeedle, { removedNamespaces }: Source): boolean {
  return removedNamespaces?.has(namespaceInName(name) ?? '') === true
}
