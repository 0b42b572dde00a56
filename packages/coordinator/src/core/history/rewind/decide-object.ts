// Decides what a rewind does with one object. Pure.
import { msOfVersion, sortedTags } from '@backpack/protocol'
import { isDeepStrictEqual } from 'node:util'
import { s3EtagOf, s3ListedAtMs } from '../../object-attributes.js'
import type { Photo } from '../../bucket/objects/bucket.js'
import type { RewindOptions, RewindOutcome } from '../../bucket/objects/rewind-types.js'
import type { Change } from './rewind-source.js'

export interface RewindRules extends Pick<RewindOptions, 'deleteNewer' | 'includeUncertain'> {
  /** Taken from the version clock when the rewind began. */
  readonly startVersion: string
  /** Whether this time is too far ahead for a write of the present. It then comes from a wrong clock. */
  readonly isAhead?: ((timeMs: number) => boolean) | undefined
}

/** Undefined if the name had no object then, and has none now. */
export function decideObject(change: Change, rules: RewindRules): RewindOutcome | undefined {
  // The tombstone keeps its old version, so it loses to every concurrent write.
  if (change.lostDeletion !== undefined && change.earlier === 'absent') return 'deleted'
  const outcome = outcomeAtRest(change, rules)
  // The history is read page by page, so a late page shows writes that arrived long after the start. The condition of the rewind's own
  // write cannot protect them, because it accepts the version on that page.
  const { version, writtenAtMs } = change.current
  const isAfterStart = version > rules.startVersion || writtenAtMs > msOfVersion(rules.startVersion)
  // A clock that was ahead has dated it. That is reason enough to repair it, but does not show that it is newer.
  const isMisdated = rules.isAhead?.(writtenAtMs) === true && outcome !== 'deleted'
  const stays = (isAfterStart && !isMisdated) || change.isProtected === true
  return stays && (isWrite(outcome) || outcome === 'unknown') ? 'skipped' : outcome
}

export function isWrite(outcome: RewindOutcome | undefined): outcome is 'restored' | 'reverted' | 'deleted' {
  return outcome === 'restored' || outcome === 'reverted' || outcome === 'deleted'
}

function outcomeAtRest(
  { current, earlier, isCertain }: Change,
  { deleteNewer, includeUncertain }: RewindRules,
): RewindOutcome | undefined {
  if (!isCertain && (includeUncertain !== true || typeof earlier === 'string')) return 'unknown'
  if (earlier === 'lost') return 'unavailable'
  if (earlier === 'absent') {
    if (current.isDeletion) return undefined
    return deleteNewer === true ? 'deleted' : 'newer'
  }
  if (current.isDeletion || current.isDamaged === true) return 'restored'
  if (current.photo === undefined || !isSame(current.photo, earlier.photo)) return 'reverted'
  // A rewind that was killed may have reached only one node, and queued no copy for the others.
  return current.lacksCopy && isRewoundTo(current.photo, earlier.photo) ? 'reverted' : 'unchanged'
}

/** Whether `photo` is what a rewind writes to bring `earlier` back. */
export function isRewoundTo(photo: Photo, earlier: Photo): boolean {
  return photo.attributes?.modifiedAtMs === s3ListedAtMs(earlier) && isSame(photo, earlier)
}

function isSame(one: Photo, other: Photo): boolean {
  return one.attributes?.acl === other.attributes?.acl && hasSameContent(one, other)
}

/**
 * Compares all but the date and the ACL. Size and CRC-32 are easy to forge, so the ETag for S3 must match too: it is an MD5, or it was kept from the
 * very same bytes.
 */
export function hasSameContent(one: Photo, other: Photo): boolean {
  return (
    one.sizeBytes === other.sizeBytes &&
    one.checksum === other.checksum &&
    s3EtagOf(one) === s3EtagOf(other) &&
    one.contentType === other.contentType &&
    one.expiresAtMs === other.expiresAtMs &&
    isDeepStrictEqual({ ...one.headers }, { ...other.headers }) &&
    isDeepStrictEqual(one.attributes?.checksum, other.attributes?.checksum) &&
    isDeepStrictEqual(sortedTags(one.attributes?.tags), sortedTags(other.attributes?.tags))
  )
}
