import pMap from 'p-map'
import { judgeUpload } from '../../bucket/multipart/judge-upload.js'
import { type BucketWriteScope, folderOfUpload } from '../../bucket/objects/bucket-scope.js'
import { walkNames } from '../../bucket/objects/list-names.js'
import { findChangedUploads } from './find-changed-uploads.js'

/** The newest uploads are judged. */
const uploadsMax = 1_000
const judgedAtOnce = 4
const searchMsMax = 30_000
/** Parts are normally removed after one grace period. */
const gracePeriods = 3

/**
 * The size of the parts that wait for their removal, because their upload was aborted or their object is gone. It asks the stores, so it
 * also finds what another process has released. Throws like readHistory() and judgeUpload().
 */
export async function sumReleasedParts(scope: BucketWriteScope): Promise<number> {
  const signal = AbortSignal.timeout(searchMsMax)
  const sinceMs = Math.floor(Date.now() - gracePeriods * scope.context.limits.partsGraceMs)
  const uploadIds = new Set<string>()
  await findChangedUploads(scope, { sinceMs, signal }, (uploadId) => uploadIds.add(uploadId))
  let bytes = 0
  const add = async (uploadId: string) => {
    // Nothing is removed on this verdict, so it need not wait for a node that is down.
    const { kind } = await judgeUpload(scope, { uploadId, isUrgent: true })
    if (kind !== 'replaced' && kind !== 'abandoned') return
    for await (const { blob } of walkNames(scope, { prefix: folderOfUpload(scope, uploadId) }))
      bytes += blob?.sizeBytes ?? 0
  }
  await pMap([...uploadIds].sort().slice(-uploadsMax), add, { concurrency: judgedAtOnce, signal })
  return bytes
}
