// Refuses what only MinIO can do, and names the alternative. docs/applications/minio.md lists the differences. Pure.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import { ApiError } from '../common/api-error.js'
import type { ApiRequest } from '../common/messages.js'
import type { Target } from '../common/target.js'

const ownPaths: readonly (readonly [path: RegExp, advice: string])[] = [
  [
    /^\/minio\/admin\//,
    'Backpack has no admin API for `mc admin`. Create keys with the command `key create`, grant access with `bucket allow`, and see the state with `status`',
  ],
  [
    /^\/minio\/(?:v2\/metrics|metrics\/v3|prometheus\/metrics)(?:\/|$)/,
    'Backpack has its Prometheus metrics at /-/metrics',
  ],
]

const ownHeaders = [
  [
    'x-amz-meta-snowball-auto-extract',
    'PUT',
    'Backpack does not unpack archives. Upload each file, or unpack the archive and use the command `import`',
  ],
  ['x-minio-extract', 'GET', 'Backpack does not read inside ZIP archives. Store each file with PutObject'],
] as const

/** Throws NotImplemented. With a bucket called `minio`, these paths name its objects. */
export function refuseMinioPath({ buckets }: ClusterSnapshot, { bucket, path }: Target): void {
  if (bucket !== 'minio' || buckets.has(bucket)) return
  for (const [pattern, advice] of ownPaths)
    if (pattern.test(path)) throw new ApiError('NotImplemented', advice)
}

/** Throws NotImplemented. */
export function refuseMinioHeader({ method, headers }: ApiRequest): void {
  for (const [name, usedWith, advice] of ownHeaders)
    if (method === usedWith && headers.get(name) === 'true')
      throw new ApiError('NotImplemented', advice, { Header: name })
}
