// Spares most nights of a split backup the comparison of all names. An object can only have vanished if its needle is in a file of the
// catalogue that the new state has dropped, and a loss can only be large if many needles have changed.
import pMap from 'p-map'
import { type BackupContents, indexesOf } from '../manifest.js'
import { type ComparedStates, isObject, isPart, lostToOriginIn } from './compare-states.js'
import { type IndexedNeedle, readDeletions, readIndexBlocks, readIndexHeader } from './index-file.js'
import type { NameIndex } from './name-index.js'
import type { IndexFile, SegmentFiles } from '../volumes/segment-files.js'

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
  const [before, after] = [indexesOf(earlier), indexesOf(later)]
  const [ofEarlier, ofLater] = [hashesOf(before), hashesOf(after)]
  const changed = [...before, ...after].filter(({ sha256 }) => ofEarlier.has(sha256) !== ofLater.has(sha256))
  const lostToOrigin = lostToOriginIn(later)
  let { objects } = earlier
  let { uncounted } = earlier.split
  /** The versions that the changed files have lost, by name. */
  const absent = new Map<string, string>()
  for await (const { name, needles } of index.names(changed, '')) {
    if (!isObject(name) && !isPart(name)) continue
    const dropped = needles.filter(({ file }) => ofEarlier.has(file))
    const added = needles.filter(({ file }) => ofLater.has(file))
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
  await dropSuperseded(segments, absent, after.filter(({ sha256 }) => ofEarlier.has(sha256)).reverse())
  return absent.size === 0 ? { objects: Math.max(0, objects), uncounted } : undefined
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
  await search(async (file) => {
    const header = await readIndexHeader(segments, file)
    for (const prefix of absent.size < header.blocks.length / 4 ? [...absent.keys()] : [''])
      for await (const block of readIndexBlocks(segments, file, { header, prefix, readBytesMax }))
        for (const { name, version } of block) see(name, version)
  })
}

function hashesOf(files: readonly IndexFile[]): Set<string | undefined> {
  return new Set(files.map(({ sha256 }) => sha256))
}

function identityOf({ version, kind }: IndexedNeedle): string {
  return version + kind
}
