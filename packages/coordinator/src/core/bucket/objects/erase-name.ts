// Deletes one name as of an erasure, together with the parts of its multipart uploads.
import { codeOf } from '@backpack/protocol'
import { isLive, type NameLookup } from '../../consistency/find-name.js'
import { type BucketWriteScope, folderOfUpload } from './bucket-scope.js'
import { deleteAsOf } from './delete-object.js'
import { walkNames } from './list-names.js'
import { recordErasure } from './erasure-records.js'

/**
 * Takes the stored name. Returns whether it had a live needle, or undefined if it has a later write, which stays.
 *
 * The name of a part has no key, so each upload gets a record of its own. That comes first: after a kill, the sweep then removes the parts of
 * a deleted object, and the stores erase them.
 */
export async function eraseName(
  scope: BucketWriteScope,
  name: string,
  { version, uploadIds }: { readonly version: string; readonly uploadIds: Iterable<string> },
): Promise<boolean | undefined> {
  const folders = [...new Set(uploadIds)].map((uploadId) => folderOfUpload(scope, uploadId))
  for (const folder of folders) await recordErasure(scope, folder, version)
  const before = await deleteUnlessLater(scope, name, version)
  for (const prefix of folders)
    for await (const part of walkNames(scope, { prefix })) await deleteUnlessLater(scope, part.name, version)
  return before && isLive(before.newest)
}

/** A conflict means that a later write has just arrived, which the second lookup finds. */
function deleteUnlessLater(
  scope: BucketWriteScope,
  name: string,
  version: string,
): Promise<NameLookup | undefined> {
  return deleteAsOf(scope, name, version).catch((error: unknown) => {
    if (codeOf(error) !== 'COORDINATOR_BUSY') throw error
    return deleteAsOf(scope, name, version)
  })
}
