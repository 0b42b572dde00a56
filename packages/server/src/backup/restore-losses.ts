// Makes a restored store fail the reads of each name whose newest version is lost. The evidence comes only from the restored generation.
import { showName } from '@backpack/command-line'
import { compareCodePoints, namespaceOf } from '@backpack/protocol'
import { needleKinds, nodeDiskFiles, recordLosses, volumesDirectory } from '@backpack/store/internal'
import { countOf, formatCount } from '@backpack/system'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { type BackupContents, bucketsOf, volumesOf } from './manifest.js'
import { DamagedIndex, readIndexBlocks, readIndexHeader } from './names/index-file.js'
import { loggedNeedles } from './volumes/lost-versions.js'
import type { RestoreDamage } from './volumes/restore-store.js'
import type { IndexFile, LostVersion, SegmentFiles } from './volumes/segment-files.js'

const shownNamesMax = 100

export interface RestoredLosses {
  /** The stored names whose reads fail. */
  readonly names: readonly string[]
  /** False if the catalogue could not tell what a damaged file had. */
  readonly isComplete: boolean
}

/** Call it when all volumes of the store are restored. Its loss markers and repeated deletes are durable when it resolves. */
export async function restoreLosses(
  directory: string,
  { lost, broken }: RestoreDamage,
  { segments, contents }: { readonly segments: SegmentFiles; readonly contents: BackupContents },
): Promise<RestoredLosses> {
  const versions = [...lost]
  let isComplete = true
  for (const { volume, hashes } of broken) {
    const files = volume.list?.indexes ?? contents.indexes ?? []
    if (!(await readCatalogue(segments, { files, hashes }, versions))) isComplete = false
  }
  if (versions.length > 0)
    await recordLosses(
      directory,
      versions.map(({ name, version, kind, expirySeconds }) => ({
        name: Buffer.from(name),
        version: BigInt(`0x${version}`),
        tombstone: kind === 'tombstone',
        expirySeconds,
        dataChecksum: 0,
      })),
    )
  return { names: await readMarkedNames(directory), isComplete }
}

/** The names are `BUCKET/KEY` for an object, and otherwise the stored name. */
export function describeLosses(
  losses: readonly RestoredLosses[],
  contents: BackupContents,
): { lostNames: string[]; tornNames: string[]; problems: string[] } {
  const buckets = bucketsOf(contents).map((bucket) => ({ ...bucket, prefix: namespaceOf(bucket, 'photo') }))
  const addressesOf = (names: readonly string[]) =>
    [...new Set(names)]
      .map((stored) => {
        const bucket = buckets.find(({ prefix }) => stored.startsWith(prefix))
        return bucket === undefined ? stored : `${bucket.name}/${stored.slice(bucket.prefix.length)}`
      })
      .sort(compareCodePoints)
  const lostNames = addressesOf(losses.flatMap(({ names }) => names))
  const tornNames = addressesOf(volumesOf(contents).flatMap(({ torn = [] }) => torn))
  const problems: string[] = []
  const moreCount = lostNames.length - shownNamesMax
  if (lostNames.length > 0)
    problems.push(
      [
        `This generation lacks the newest version of ${countOf(lostNames.length, 'name')}:`,
        ...lostNames.slice(0, shownNamesMax).map((name) => `  ${showName(name)}`),
        ...(moreCount > 0 ? [`  and ${formatCount(moreCount)} more`] : []),
        `Reading such a name gives an error until you restore, overwrite or delete it${contents.isSingleStore ? '' : '. After the start, `backpack status` shows how'}`,
      ].join('\n'),
    )
  if (losses.some(({ isComplete }) => !isComplete))
    problems.push(
      'The catalogue of the damaged files cannot be read, so some lost photos have no name. Their earlier versions may be served, and deleted photos may be back',
    )
  return { lostNames, tornNames, problems }
}

/** Adds the needles of the segments with these hashes to `versions`, or else those of all segments. Returns whether it has found them all. */
async function readCatalogue(
  segments: SegmentFiles,
  { files, hashes }: { files: readonly IndexFile[]; hashes: ReadonlySet<string> | undefined },
  versions: LostVersion[],
): Promise<boolean> {
  const isWanted = (segment: string) => hashes?.has(segment) ?? true
  const unlisted = new Set(hashes)
  let isComplete = true
  for (const file of files) {
    const header = await readIndexHeader(segments, file).catch(ifDamaged)
    if (header === undefined && hashes === undefined) isComplete = false
    if (header === undefined || !header.segments.some(isWanted)) continue
    for (const segment of header.segments) unlisted.delete(segment)
    // Each block is read as if it were the only one, so that a damaged block hides no other.
    let { headerBytes } = file
    for (const block of header.blocks) {
      const query = { header: { ...header, blocks: [block] }, prefix: '', readBytesMax: 0 }
      const read = await readIndexBlocks(segments, { ...file, headerBytes }, query)
        .next()
        .catch(ifDamaged)
      headerBytes += block[1]
      if (read?.done !== false) isComplete = false
      else
        for (const { segment, name, version, kind, expirySeconds, isMarker } of read.value)
          if (isWanted(segment) && (kind !== 'lost' || isMarker))
            versions.push({ name, version, kind: kind === 'blob' ? 'lost' : kind, expirySeconds })
    }
  }
  return isComplete && unlisted.size === 0
}

function ifDamaged(error: unknown): undefined {
  if (!(error instanceof DamagedIndex)) throw error
  return undefined
}

/** Reads the index logs. Opening the store would take memory for all names. */
export async function* restoredNeedles(directory: string): ReturnType<typeof loggedNeedles> {
  const folder = volumesDirectory(directory)
  for (const log of await readdir(folder))
    if (log.endsWith('.index')) yield* loggedNeedles(join(folder, log), nodeDiskFiles)
}

/** The names whose newest needle is a loss marker. */
async function readMarkedNames(directory: string): Promise<string[]> {
  const needles = () => restoredNeedles(directory)
  const marked = new Map<string, bigint>()
  const versionOf = (name: Buffer) => marked.get(name.toString()) ?? 0n
  for await (const { name, kind, version } of needles())
    if (kind === needleKinds.lost && version > versionOf(name)) marked.set(name.toString(), version)
  for await (const { name, kind, version } of marked.size > 0 ? needles() : [])
    if (kind !== needleKinds.lost && version >= versionOf(name)) marked.delete(name.toString())
  return [...marked.keys()]
}
