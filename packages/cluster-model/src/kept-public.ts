// A public bucket that has turned object ACLs on, and has kept its objects public. See docs/design/formats/buckets.md. Pure.
import { anonymousAccessOf, matchesPattern } from './anonymous-access.js'
import type { BucketSettings, NamedBucket } from './cluster-snapshot.js'

/** Whether the bucket still has the origin that it had when it was public. The files of a later origin have never been public. */
export function hasKeptOrigin({
  origin,
  keptOriginMs,
}: Pick<BucketSettings, 'origin' | 'keptOriginMs'>): boolean {
  return origin !== undefined && origin.versionMs === keptOriginMs
}

/** The command, without its program, that turns the object ACLs of this bucket on and makes no public object private. */
export function objectAclsWords(bucket: NamedBucket): string {
  return bucket.access === 'open' || anonymousAccessOf(bucket).objects.length > 0
    ? `bucket object-acls ${bucket.name} --keep-public`
    : `bucket object-acls ${bucket.name}`
}

/** The fewest patterns that match the keys which both lists match. */
export function commonPatterns(some: readonly string[], others: readonly string[]): string[] {
  // A pattern has its `*` only at the end, so it lies within another one if that matches its text.
  const common = [
    ...new Set([
      ...some.filter((each) => matchesPattern(others, each)),
      ...others.filter((each) => matchesPattern(some, each)),
    ]),
  ]
  return common
    .filter((each) => !common.some((other) => other !== each && matchesPattern([other], each)))
    .sort()
}
