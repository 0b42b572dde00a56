// Spares most nights of a large backup the comparison of all names. An object can only have vanished if its needle is in a file of the
// catalogue that the new state has dropped, and a loss can only be large if many needles have changed.
import pMap from 'p-map'
import { type BackupContents, volumesOf } from '../manifest.js'
import { type ComparedStates, compareFiles, isObject, isPart, lostToOriginIn } from './compare-states.js'
import { type IndexedNeedle, readDeletions, readIndexBlocks, readIndexHeader } from './index-file.js'
import type { NameIndex } from './name-index.js'
import type { IndexFile, SegmentFiles, VolumeBackup } from '../volumes/segment-files.js'
import { listIdOf, segmentsIn } from '../volumes/segment-list.js'

/** Half of a large loss, which leaves room for the error of the estimated number of objects. */
const uncountedRatioMax = 0.1
const absentMax = 1_000_000
const concurrency = 8
const readBytesMax = 4 * 1024 * 1024

export interface Estimate {
  /** An overwritten object counts twice until the next comparison. */
  readonly objects: number
  /** The changes since the last comparison. */
  readonly uncounted: number
}

/** Undefined unless it is certain that nothing has vanished, and that there is no large loss. Throws DamagedIndex. */
export async function ruleOutLosses(
  { index, segments }: { readonly index: NameIndex; readonly segments: SegmentFiles },
  { earlier, later, mayBeDeleted }: ComparedStates & { readonly earlier: BackupContents },
): Promise<Estimate | undefined> {
  if (earlier.split === undefined || earlier.objects === undefined) return undefined
  const { ofEarlier, ofLater, changed } = compareFiles(earlier, later)
  const onlyErased = await filesOfOnlyErased(segments, { earlier, later })
  const compared = changed.filter(({ sha256 }) => !onlyErased.has(sha256))
  const lostToOrigin = lostToOriginIn(later)
  let { objects } = earlier
  let { uncounted } = earlier.split
  /** The versions that the changed files have lost, in the order of the names. */
  const absent = new Map<string, string>()
  for await (const { name, needles } of index.names(compared, '')) {
    if (!isObject(name) && !isPart(name)) continue
    const dropped = needles.filter(({ file }) => ofEarlier.has(file))
    const added = needles.filter(({ file }) => ofLater.has(file))
    if (added[0]?.isMarker && identityOf(added[0]) !== (dropped[0] && identityOf(dropped[0])))
      return undefined
    const known = new Set(dropped.map(identityOf))
    for (const needle of isObject(name) ? added : []) {
      if (known.has(identityOf(needle))) continue
      uncounted++
      objects += { blob: 1, tombstone: -1, lost: 0 }[needle.kind]
    }
    const [old] = dropped
    if (old?.kind === 'blob' && (added[0]?.version ?? '') < old.version) {
      const hasExpired = old.expirySeconds !== 0 && old.expirySeconds <= Date.now() / 1000
      if (hasExpired || mayBeDeleted(old)) uncounted++
      else absent.set(name, old.version)
    }
    if (old !== undefined && lostToOrigin(old, added[0])) return undefined
    if (uncounted > uncountedRatioMax * earlier.objects || absent.size > absentMax) return undefined
  }
  const others = newestFirst(later).filter(({ sha256 }) => ofEarlier.has(sha256) || onlyErased.has(sha256))
  await dropSuperseded(segments, absent, others)
  return absent.size === 0 ? { objects: Math.max(0, objects), uncounted } : undefined
}

/**
 * The files of the catalogue, in both states, of the volumes that have changed but still have the same versions. A day's erasures change
 * most volumes of a large site, and comparing their names could show no loss.
 */
async function filesOfOnlyErased(
  segments: SegmentFiles,
  { earlier, later }: Pick<ComparedStates, 'earlier' | 'later'>,
): Promise<Set<string>> {
  const checksumsOf = async (volume: VolumeBackup) =>
    (await segmentsIn(segments, volume))?.map(({ needlesChecksum }) => needlesChecksum).join()
  const before = new Map(volumesOf(earlier).map((volume) => [volume.superblock, volume]))
  const files = new Set<string>()
  for (const volume of volumesOf(later)) {
    const old = before.get(volume.superblock)
    if (
      old?.list === undefined ||
      volume.list?.sizeBytes !== old.list.sizeBytes ||
      listIdOf(volume) === listIdOf(old)
    )
      continue
    const checksums = await checksumsOf(old)
    if (checksums === undefined || checksums !== (await checksumsOf(volume))) continue
    for (const { sha256 } of [...old.list.indexes, ...volume.list.indexes]) files.add(sha256)
  }
  return files
}

/** Removes from `absent` what the files have a version of that is at least as new. Compaction drops mostly what was deleted. */
async function dropSuperseded(
  segments: SegmentFiles,
  absent: Map<string, string>,
  files: readonly IndexFile[],
): Promise<void> {
  const see = (name: string, version: string) => {
    if (version >= (absent.get(name) ?? version)) absent.delete(name)
  }
  const search = (work: (file: IndexFile) => Promise<void>) =>
    pMap(files, (file) => (absent.size === 0 ? undefined : work(file)), { concurrency })
  await search(async (file) => {
    for (const [name, version] of await readDeletions(segments, file)) see(name, version)
  })
  let names = [...absent.keys()]
  await search(async (file) => {
    const header = await readIndexHeader(segments, file)
    if (names.length > 2 * absent.size) names = [...absent.keys()]
    for await (const block of readIndexBlocks(segments, file, { header, prefix: '', names, readBytesMax }))
      for (const { name, version, isMarker } of block) if (!isMarker) see(name, version)
  })
}

/** The files of the catalogue. The stores take turns, so that a recent overwrite is found early in whichever shard it is. */
function newestFirst({ shards }: BackupContents): IndexFile[] {
  return shards
    .flatMap(({ stores }) => stores)
    .flatMap(({ volumes }) => volumes.map(({ list }, at) => ({ list, age: volumes.length - at })))
    .sort((one, other) => one.age - other.age)
    .flatMap(({ list }) => list?.indexes.toReversed() ?? [])
}

function identityOf({ version, kind }: IndexedNeedle): string {
  return version + kind
}
