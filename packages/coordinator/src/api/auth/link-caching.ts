// How long a browser may keep the response to a presigned S3 URL. Pure, except for the time.
import type { NamedBucket } from '@backpack/cluster-model'
import { uncached } from '@backpack/protocol'
import type { Photo } from '../../core/index.js'
import type { Signature } from './signature.js'

const secondsMax = 86_400

/** When the link or its key expires. Undefined for any other signature. */
export function endOfLink(
  signature: Signature | undefined,
  bucket: NamedBucket | undefined,
): number | undefined {
  const { user = '', endsAtMs } = signature?.claim ?? {}
  return endsAtMs && Math.min(endsAtMs, bucket?.limitedKeys?.get(user)?.expiresAtMs ?? endsAtMs)
}

/** Only a photo whose own header is `private` with a lifetime is kept. `endsAtMs` is from endOfLink(). */
export function cacheControlOfLink({ headers, expiresAtMs }: Photo, endsAtMs: number | undefined): string {
  const own = headers?.['cache-control']
  if (own === undefined || endsAtMs === undefined) return uncached
  const directives = own.split(',').map((each) => each.trim().toLowerCase())
  if (!directives.includes('private') || directives.some((each) => /^no-(?:store|cache)/.test(each)))
    return uncached
  const ages = directives.flatMap((each) => /^max-age="?(\d+)"?$/.exec(each)?.[1] ?? []).map(Number)
  const leftSeconds = Math.floor((Math.min(endsAtMs, expiresAtMs ?? endsAtMs) - Date.now()) / 1000)
  const seconds = Math.min(...ages, leftSeconds, secondsMax)
  return ages.length > 0 && seconds > 0 ? `private, max-age=${seconds}` : uncached
}
