// Decides which API of the combined port a request is for. Pure.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import { variantParameters } from '../images/index.js'
import { getObject } from '../s3/operations/get-object.js'
import { routeOf } from '../s3/handle-s3-request.js'
import { ApiError } from '../common/api-error.js'
import { bucketOfHost, parseTarget, type Target } from '../common/target.js'
import { isHealthCheck } from '../auth/admin-key.js'
import { isForeignHost } from '../auth/foreign-host.js'

export interface RequestLine {
  readonly method: string
  readonly target: string
  readonly host: string | undefined
}

/** A `Target` stands for a resized image. */
export type Api = 's3' | 'status' | Target

export function apiOf(snapshot: ClusterSnapshot, { method, target, host }: RequestLine): Api {
  // No bucket can have the name `-`, but a key can begin with it.
  if (target.startsWith('/-/') && bucketOfHost(snapshot, host) === undefined) return 'status'
  if ((method !== 'GET' && method !== 'HEAD') || !target.includes('?')) return 's3'
  try {
    const parsed = parseTarget(target, bucketOfHost(snapshot, host))
    const isResized = parsed.parameters.some(([name]) => variantParameters.has(name) || name === 'size')
    // Only the S3 API can report that there is no such version.
    const isCurrent = ['', 'null'].includes(parsed.query.get('versionId') ?? '')
    return isResized &&
      isCurrent &&
      snapshot.buckets.has(parsed.bucket) &&
      routeOf(method, parsed)[0] === getObject
      ? parsed
      : 's3'
  } catch (error) {
    if (error instanceof ApiError) return 's3'
    throw error
  }
}

/** Whether the server has administrators, who alone may see its status. */
export function isProtected({ requiresKeys, adminAccess }: ClusterSnapshot): boolean {
  return requiresKeys || adminAccess !== 'open'
}

/** Whether the request has a foreign Host, and is for something that needs no key. */
export function isRebindable(snapshot: ClusterSnapshot, { target, host }: RequestLine): boolean {
  if (!isForeignHost(host) || isHealthCheck(target)) return false
  if (!isProtected(snapshot)) return true
  try {
    const [path = ''] = target.split('?', 1)
    return snapshot.buckets.get(parseTarget(path, bucketOfHost(snapshot, host)).bucket)?.access === 'open'
  } catch (error) {
    if (error instanceof ApiError) return false
    throw error
  }
}
