// Lists and removes orphans: uploads whose parts no photo is found to use, but for which there is no evidence that they are garbage.
import { msOfVersion } from '@backpack/protocol'
import { requireComplete } from '../../consistency/completeness.js'
import { type BucketWriteScope, folderOfUpload } from '../objects/bucket-scope.js'
import { judgeUpload } from './judge-upload.js'
import { walkNames } from '../objects/list-names.js'
import { listPrefix } from '../objects/part-list.js'
import { removeParts, uploadIdsOf } from './remove-parts.js'

export interface OrphanedUpload {
  readonly uploadId: string
  /** The name of the photo. Undefined if nothing in the folder has it. */
  readonly name: string | undefined
  readonly startedAtMs: number
  readonly parts: number
  readonly sizeBytes: number
}

/** Oldest first. Throws like judgeUpload(). */
export async function* findOrphans(
  scope: BucketWriteScope,
  signal?: AbortSignal,
): AsyncGenerator<OrphanedUpload> {
  await requireComplete(scope, 'part cleanup')
  for await (const uploadId of uploadIdsOf(scope)) {
    signal?.throwIfAborted()
    const { kind, name } = await judgeUpload(scope, { uploadId })
    if (kind !== 'orphan') continue
    const prefix = folderOfUpload(scope, uploadId)
    let parts = 0
    let sizeBytes = 0
    for await (const line of walkNames(scope, { prefix })) {
      if (line.name.startsWith(prefix + listPrefix)) continue
      parts++
      sizeBytes += line.blob?.sizeBytes ?? 0
    }
    yield { uploadId, name, startedAtMs: msOfVersion(uploadId), parts, sizeBytes }
  }
}

/** Returns false if it is no orphan any more. Throws like removeParts(). */
export async function removeOrphan(scope: BucketWriteScope, uploadId: string): Promise<boolean> {
  const { kind } = await removeParts(scope, { uploadId }, (verdict) => verdict.kind === 'orphan')
  return kind === 'orphan'
}
