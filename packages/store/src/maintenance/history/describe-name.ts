// Turns the needles of a name into a line of the history. It reads their headers, which alone show metadata, erasure and damage.
import { writtenAtMs } from '@backpack/protocol'
import type { NameHistory, StoredVersion } from '@backpack/store-client'
import type { BlobFinder } from '../../engine/blob/blob-finder.js'
import { type BlobInfo, infoOfNeedle } from '../../engine/blob/blob-info.js'
import { openReplaced } from '../../engine/blob/open-replaced.js'
import { formatVersion, versionMs } from '../../engine/volume/blob-version.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import { hasExpired } from '../../engine/volume/blob-metadata.js'
import { type KnownNeedle, timeOf } from '../../changes/known-needle.js'
import type { ChangedName } from '../../changes/name-records.js'
import { erasuresOf } from '../erase/erasure-records.js'
import { formatHint } from './location-hint.js'

export interface DescribeContext {
  readonly volumes: VolumeSet
  readonly finder: Pick<BlobFinder, 'hot' | 'isUnknown' | 'present'>
  readonly sinceMs: number
  /** When the scan began. */
  readonly scannedAtMs: number
  /** Versions that were replaced until this time cannot be read. */
  readonly emptiedAtMs: number
}

/** Undefined if the name has not changed after all. 'moved': compaction has removed a volume since the scan. */
export async function describeName(
  { volumes, finder, sinceMs, scannedAtMs, emptiedAtMs }: DescribeContext,
  { name, needles: records, gapBefore }: ChangedName,
): Promise<NameHistory | 'moved' | undefined> {
  const versions: StoredVersion[] = []
  for (let at = 0, end = 0; at < records.length; at = end) {
    const record = records[at] as KnownNeedle
    while (records[end]?.version === record.version) end++
    const version = formatVersion(record.version)
    const blobs = records
      .slice(at, end)
      .filter(({ tombstone, expirySeconds }) => !tombstone && !hasExpired(expirySeconds))
    // A tombstone with the version of a blob has removed an orphan copy. Only the coordinator can tell which of them counts.
    if (blobs[0] !== record) versions.push({ version, writtenAtMs: timeOf(record), deleted: true })
    if (blobs.length === 0) continue
    const info = await readInfo({ volumes, finder }, Buffer.from(name), blobs)
    if (info === 'moved') return info
    const replacedAtMs = replacedAtMsOf(record, versions)
    const atMs = writtenAtMs(versionMs(record.version), info?.headers)
    // Before a gap, the successor is unknown, and may have followed at once.
    const earliestEndMs =
      gapBefore !== undefined && records[at - 1]?.version === gapBefore ? atMs : replacedAtMs
    const isRestorable = info !== undefined && (earliestEndMs === undefined || earliestEndMs > emptiedAtMs)
    const blob = isRestorable ? blobOf(info, replacedAtMs ?? scannedAtMs) : undefined
    versions.push({ version, writtenAtMs: atMs, blob })
    if (atMs > sinceMs) continue
    if (versions.length === 1) return undefined
    break
  }
  const gap = gapBefore === undefined ? undefined : formatVersion(gapBefore)
  const erased = (await erasuresOf(finder, name)).at(-1)
  return {
    name,
    versions,
    gapBefore: gap,
    erasedBefore: erased === undefined ? undefined : formatVersion(erased),
  }
}

/** Takes the locations of one version. Undefined if none has an intact header. */
export async function readInfo(
  { volumes, finder }: Pick<DescribeContext, 'volumes' | 'finder'>,
  name: Buffer,
  records: readonly KnownNeedle[],
): Promise<BlobInfo | 'moved' | undefined> {
  // A volume that compaction has emptied is about to be removed.
  const isRetired = ({ volumeId }: { volumeId: number }) =>
    Number(volumes.get(volumeId)?.file.retired ?? true)
  let outcome: 'moved' | undefined
  for (const record of records.toSorted((one, other) => isRetired(one) - isRetired(other))) {
    const { volumeId, offsetBytes, lengthBytes, tombstone, version } = record
    const wanted = { volumeId, offsetBytes, lengthBytes, tombstone, version, name }
    const opened = await openReplaced(volumes, wanted, { withData: false, read: finder.hot?.readSmall })
    if (opened === 'moved') outcome = opened
    if (typeof opened === 'string') continue
    opened.release()
    return infoOfNeedle('', opened.found.needle, opened.found.entry)
  }
  return outcome
}

/**
 * `later` has the newest first. An unreadable successor in the same millisecond may have changed the tags at any time, so the
 * version lasts as long as that one. Undefined if that is until now.
 */
function replacedAtMsOf({ version }: KnownNeedle, later: readonly StoredVersion[]): number | undefined {
  return later.findLast(
    ({ deleted, blob, writtenAtMs }) =>
      deleted === true || blob !== undefined || writtenAtMs !== versionMs(version),
  )?.writtenAtMs
}

function blobOf(info: BlobInfo, currentUntilMs: number): StoredVersion['blob'] {
  const { etag, sizeBytes, contentType, headers, expiresAtMs, location } = info
  return { etag, sizeBytes, contentType, headers, expiresAtMs, hint: formatHint(location, currentUntilMs) }
}
