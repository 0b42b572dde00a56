// Decides whether the parts of an upload are garbage. It is tempting to remove parts whenever no object is found that uses them. But
// the object may be in a shard that is empty, restored from a backup, or missing from the configuration, and would come back without
// its data.
//
// So only needles that are present count as evidence. For example, a marker says that the upload was completed as version 5, and the
// name now has version 8, which does not use it. Without such evidence the upload is an orphan, which only an operator's command
// removes. See docs/design/protocol.md#when-data-may-be-deleted.
import { detailOf, msOfVersion } from '@backpack/protocol'
import { requireCaughtUp, requireComplete } from '../../consistency/completeness.js'
import { type BucketWriteScope, folderOfUpload, storedNameOf } from '../objects/bucket-scope.js'
import { requireEveryNode, requireEveryShard } from '../../consistency/query-shards.js'
import type { UploadAddress } from '../objects/bucket.js'
import { findName, isLive, isLost, type LiveNeedle, type Needle } from '../../consistency/find-name.js'
import { walkNames } from '../objects/list-names.js'
import { listPrefix, readPartList } from '../objects/part-list.js'
import { pointerIn } from '../objects/photo-of.js'
import { abortedMarker, begunMarker, completedPrefix, markerPrefix, readMarker } from './upload-markers.js'
import { recordNameOf } from './upload-records.js'

/** An upload, and what this coordinator has seen happen to it. That is evidence too, for uploads that have no markers. */
export interface KnownUpload {
  readonly uploadId: string
  readonly name?: string | undefined
  readonly isAborted?: boolean | undefined
  /** The version of its photo, which was seen replaced or deleted. */
  readonly replaced?: string | undefined
  /** The version that an undelete gave its list before it failed to restore the photo. */
  readonly listVersion?: string | undefined
  /** An erasure deadline cannot wait for a node or for the clock. Only the verdict 'replaced' is reliable then. */
  readonly isUrgent?: boolean | undefined
}

export type Verdict = { readonly name: string | undefined } & (
  | { readonly kind: 'open' }
  /** `ids` are the needles of the folder that stay. `hasUploadMarker`: a marker has the version of the photo. */
  | {
      readonly kind: 'used'
      readonly ids: Set<string>
      readonly photo: LiveNeedle
      readonly hasUploadMarker: boolean
    }
  /** A photo uses it, but its part list is missing. Or a needle that would decide is lost. */
  | { readonly kind: 'damaged' }
  /** Its photo of this version was replaced or deleted, or has expired. */
  | { readonly kind: 'replaced'; readonly version: string }
  /** It was aborted or has expired, and can never have been completed. */
  | { readonly kind: 'abandoned' }
  /** No photo is found that uses it, and nothing proves that there is none. */
  | { readonly kind: 'orphan' }
  /** Like an orphan, but requests for it may still be in flight. */
  | { readonly kind: 'recent' }
)

/** The part lists and markers of a folder: their versions by id. */
type Folder = ReadonlyMap<string, string>

interface Evidence {
  readonly upload: KnownUpload & UploadAddress
  readonly folder: Folder
  readonly record: Needle | undefined
}

/** Throws NODES_AWAY while a node of the bucket is unreachable, and like requireComplete(). */
export async function judgeUpload(scope: BucketWriteScope, known: KnownUpload): Promise<Verdict> {
  if (known.isUrgent === true) return findVerdict(scope, known)
  await requireComplete(scope, 'part cleanup')
  const verdict = await findVerdict(scope, known)
  // A clock may have jumped meanwhile, or a node may have been replaced.
  await requireComplete(scope, 'part cleanup')
  return verdict
}

/** One lost marker or list must not stop the cleanup of the other uploads. */
function findVerdict(scope: BucketWriteScope, known: KnownUpload): Promise<Verdict> {
  return weighEvidence(scope, known).catch((error: unknown) => {
    if (detailOf(error, 'damaged') !== true) throw error
    return { name: known.name, kind: 'damaged' }
  })
}

async function weighEvidence(scope: BucketWriteScope, known: KnownUpload): Promise<Verdict> {
  const { uploadId } = known
  const { partUploadMs, partsGraceMs } = scope.context.limits
  const folder = await readFolder(scope, known)
  const [anyId] = folder.keys()
  const name = known.name ?? (anyId && (await readMarker(scope, uploadId, anyId))?.name)
  const isOld = Date.now() > msOfVersion(uploadId) + partUploadMs + partsGraceMs
  if (name === undefined) return { name, kind: isOld ? 'orphan' : 'recent' }
  const upload = { ...known, name }
  const record = await findSurely(scope, recordNameOf(scope, upload), known)
  if (isLive(record)) return { name, kind: 'open' }
  const evidence = { upload, folder, record }
  const newest = await findSurely(scope, storedNameOf(scope, name), known)
  if (isLive(newest) && pointerIn(newest.blob)?.uploadId === uploadId) return usedBy(scope, evidence, newest)
  // The lost version may have used these parts, or the owner may return to the one that did. Only a due erasure goes on.
  if (isLost(newest) && known.isUrgent !== true) return { name, kind: 'damaged' }
  const version = newest && (await replacedVersion(scope, evidence, newest))
  if (version !== undefined) return { name, kind: 'replaced', version }
  if (await isAbandoned(scope, evidence)) return { name, kind: 'abandoned' }
  return { name, kind: isOld ? 'orphan' : 'recent' }
}

async function readFolder(scope: BucketWriteScope, { uploadId, isUrgent }: KnownUpload): Promise<Folder> {
  const prefix = folderOfUpload(scope, uploadId)
  const folder = new Map<string, string>()
  const needs = isUrgent === true ? 'every shard' : 'every node'
  for await (const { name, blob } of walkNames(scope, { prefix: prefix + listPrefix, needs }))
    if (blob !== undefined) folder.set(name.slice(prefix.length), blob.version)
  return folder
}

function listsIn(folder: Folder): { readonly id: string; readonly version: string }[] {
  return [...folder].flatMap(([id, version]) => (id.startsWith(markerPrefix) ? [] : { id, version }))
}

/** The parts of every list stay: a second completion with other parts may have succeeded too. */
async function usedBy(
  scope: BucketWriteScope,
  { upload: { name, uploadId }, folder }: Evidence,
  photo: LiveNeedle,
): Promise<Verdict> {
  const marker = completedPrefix + photo.version
  const lists = listsIn(folder).map(({ id }) => id)
  if (!lists.includes(listPrefix + pointerIn(photo.blob)?.listId)) return { name, kind: 'damaged' }
  const laterMarkers = [...folder.keys()].filter((id) => id.startsWith(completedPrefix) && id > marker)
  const ids = new Set([marker, ...laterMarkers, ...lists])
  for (const list of lists) {
    const { parts } = await readPartList(scope, { uploadId, listId: list.slice(listPrefix.length) })
    for (const { id } of parts) ids.add(id)
  }
  return { name, kind: 'used', ids, photo, hasUploadMarker: folder.has(marker) }
}

/** The last version of the upload's photo, if `newest` proves that it is gone. */
async function replacedVersion(
  scope: BucketWriteScope,
  { upload: { uploadId, replaced, listVersion = '', isUrgent }, folder }: Evidence,
  newest: Needle,
): Promise<string | undefined> {
  const marked = [...folder.keys()].filter((id) => id.startsWith(completedPrefix))
  const versions = [replaced ?? [], marked.map((id) => id.slice(completedPrefix.length))].flat()
  const version = versions.sort().at(-1)
  if (version === undefined || newest.version < version) return undefined
  // Completions and undeletes write the list before the photo. After a later list, the photo may have a version that nobody has recorded.
  const isLater = (list: string) => list > listVersion && msOfVersion(list) > msOfVersion(version)
  if (listsIn(folder).some((list) => isLater(list.version))) return undefined
  // Tagging raises a version within its millisecond. The store may only believe that such a needle has expired, or it has changed shards.
  if (
    newest.version > version &&
    ((isLive(newest) && !isLost(newest)) || msOfVersion(newest.version) > msOfVersion(version))
  )
    return version
  // An expired needle keeps its version. The clock of its store alone proves nothing.
  if (isUrgent === true && !scope.context.clock.agrees) return undefined
  const marker = await readMarker(scope, uploadId, completedPrefix + version)
  return !isLive(newest) && (marker?.expiresAtMs ?? Number.POSITIVE_INFINITY) < Date.now()
    ? version
    : undefined
}

/**
 * Whether the upload has ended without ever being completed. A closed record alone does not prove that, because a completion may be
 * running.
 *
 * A completion first removes the marker `begun`, and then checks that the record is live. This check goes the other way: it has found
 * the record closed, and then looks for the marker. If the marker is still there, any completion has yet to check the record, and will
 * find it closed.
 */
async function isAbandoned(scope: BucketWriteScope, { upload, folder, record }: Evidence): Promise<boolean> {
  // An old completion may have left the marker, but it has written a list.
  if (record === undefined || listsIn(folder).length > 0) return false
  const begun = await findSurely(scope, folderOfUpload(scope, upload.uploadId) + begunMarker, upload)
  // An old upload has no marker. An intent to complete it would have left a tombstone beside its record.
  if (begun === undefined) return upload.isAborted === true
  if (!isLive(begun) || begun.shard.id !== record.shard.id) return false
  if (upload.isAborted === true || folder.has(abortedMarker)) return true
  const { recordVersion, expiresAtMs } = (await readMarker(scope, upload.uploadId, begunMarker)) ?? {}
  // A record that has kept its version has expired. A later one is the tombstone of an abort or a completion.
  if (record.version !== recordVersion || expiresAtMs === undefined) return false
  return Date.now() > expiresAtMs + scope.context.limits.partsGraceMs
}

async function findSurely(
  scope: BucketWriteScope,
  name: string,
  { isUrgent }: KnownUpload,
): Promise<Needle | undefined> {
  const lookup = await findName(scope, name)
  if (isUrgent === true) {
    requireEveryShard(lookup)
    await requireCaughtUp(
      scope,
      lookup.responses.map(({ node }) => node),
    )
  } else requireEveryNode(lookup)
  return lookup.newest
}
