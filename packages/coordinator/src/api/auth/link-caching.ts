// How long a browser may keep the response to a presigned S3 URL. Pure, except for the time.
import type { LifecycleRule, NamedBucket } from '@backpack/cluster-model'
import { uncached } from '@backpack/protocol'
import { expirationOf, type Photo } from '../../core/index.js'
import type { Signature } from './signature.js'

const secondsMax = 86_400

export interface LinkEnd {
  /** When the link or its key expires. */
  readonly atMs: number
  /** The key of the object, and the rules that may expire it earlier. */
  readonly name: string
  readonly rules: readonly LifecycleRule[]
}

/** Undefined for any other signature than a link's. */
export function endOfLink(
  signature: Signature | undefined,
  bucket: NamedBucket | undefined,
  name: string,
): LinkEnd | undefined {
  const { user = '', endsAtMs } = signature?.claim ?? {}
  if (endsAtMs === undefined) return undefined
  const atMs = Math.min(endsAtMs, bucket?.limitedKeys?.get(user)?.expiresAtMs ?? endsAtMs)
  return { atMs, name, rules: bucket?.lifecycle ?? [] }
}

/** Only a photo whose own header is `private` with a lifetime is kept. */
export function cacheControlOfLink(photo: Photo, end: LinkEnd | undefined): string {
  const own = photo.headers?.['cache-control']
  if (own === undefined || end === undefined) return uncached
  const directives = own.split(',').map((each) => each.trim().toLowerCase())
  if (!directives.includes('private') || directives.some((each) => /^no-(?:store|cache)/.test(each)))
    return uncached
  const ages = directives.flatMap((each) => /^max-age="?(\d+)"?$/.exec(each)?.[1] ?? []).map(Number)
  const byRule = expirationOf(end.rules, { ...photo, name: end.name })
  const endsAtMs = Math.min(end.atMs, photo.expiresAtMs ?? end.atMs, byRule?.atMs ?? end.atMs)
  const leftSeconds = Math.floor((endsAtMs - Date.now()) / 1000)
  const seconds = Math.min(...ages, leftSeconds, secondsMax)
  return ages.length > 0 && seconds > 0 ? `private, max-age=${seconds}` : uncached
}
