// The scope of every call to a bucket, and the names that its objects and parts have in the stores.
import { refuseLeadingSlash } from '@backpack/cluster-model'
import type { Requester } from '@backpack/http-server'
import { checkNameInBucket, type NamespaceKind, namespaceOf } from '@backpack/protocol'
import type { ConsistencyContext, ConsistencyScope } from '../../consistency/consistency-context.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import type { CoreContext } from '../../core-context.js'
import type { ReadContext } from '../../read/read-replicas.js'
import type { UploadContext } from '../../upload/upload-request.js'

export type BucketReadContext = ConsistencyContext &
  ReadContext &
  Pick<CoreContext, 'partLists' | 'queue' | 'origins'>

export type BucketWriteContext = BucketReadContext &
  UploadContext &
  Pick<CoreContext, 'releaseParts' | 'events' | 'quotas' | 'served'>

export interface BucketScope extends ConsistencyScope {
  readonly context: BucketReadContext
  /** Set for a check of the stores, which must not depend on the origin. */
  readonly ignoresOrigin?: boolean
  /** Set for a reader without a key. An object that lacks the ACL `public-read` then counts as missing. */
  readonly isPublicOnly?: boolean | undefined
}

/** For calls that change the bucket. */
export interface BucketWriteScope extends BucketScope {
  readonly context: BucketWriteContext
  readonly requester?: Requester | undefined
}

/** Counts a deleted or overwritten object for the key of the request. Commands and jobs have none. */
export function countDeletion({ context, requester, bucketName }: BucketWriteScope): void {
  const namespace = context.watch.snapshot.buckets.get(bucketName)?.namespace
  if (requester?.keyOf !== undefined && namespace !== undefined)
    context.served.keys.countDeletion(namespace, requester.keyOf())
}

/** The prefix of the bucket's names of this kind in the stores. Throws like bucketOf(). */
export function prefixOf(scope: BucketScope, kind: NamespaceKind): string {
  return namespaceOf(bucketOf(scope), kind)
}

/** The name of a photo in the stores. Throws NAME_INVALID and NAME_TOO_LONG, and like bucketOf(). */
export function storedNameOf(scope: BucketScope, name: string): string {
  checkNameInBucket(name)
  // No request could reach such an object. A move, or a coordinator that has missed the setting, must not store one.
  if (name.startsWith('/')) refuseLeadingSlash(bucketOf(scope), name)
  return prefixOf(scope, 'photo') + name
}

/** The prefix of the names of the parts and lists of an upload. */
export function folderOfUpload(scope: BucketScope, uploadId: string): string {
  return `${prefixOf(scope, 'part')}${uploadId}/`
}
