// Decides which metadata a target should have for a blob, and whether it has it. Pure.
import { type BlobHeaders, headersToStore } from '@backpack/protocol'
import { isDeepStrictEqual } from 'node:util'
import {
  lacksMetadata,
  type ObjectAttributes,
  type ObjectMetadata,
  type PhotoMetadata,
} from './photo-metadata.js'
import type { SourceItem } from './sources/source.js'
import type { AdaptedMetadata, BlobTarget, TargetBlob } from './targets/target.js'

/** These types carry no information about a photo, so the target's type may be more accurate. */
const vagueType = /^[^/]*$|\/(?:\*|octet-stream|x-www-form-urlencoded)/i

export interface Comparison {
  readonly target: Pick<BlobTarget, 'adapt'>
  /** Metadata for every blob. It takes precedence over that of the source. */
  readonly overrides: PhotoMetadata
  /** A store or bucket reports all metadata, so what it lacks was removed. A plain file cannot have any. */
  readonly isFromService: boolean
}

/** The metadata for a blob that the target does not have. */
export function metadataFor(item: SourceItem, { target, overrides }: Comparison): AdaptedMetadata {
  const metadata = {
    contentType: item.contentType,
    headers: { ...item.headers, ...overrides.headers },
    expiry: overrides.expiry ?? expiryOf(item),
  }
  return target.adapt?.({ ...metadata, attributes: item.attributes }) ?? metadata
}

/**
 * For a target that has the same bytes. Undefined if its metadata is right. Otherwise returns what differs, and the metadata with which
 * to store the blob again. Throws HEADERS_INVALID.
 */
export function compareMetadata(
  item: SourceItem,
  present: TargetBlob,
  comparison: Comparison,
): { readonly differs: string; readonly metadata: AdaptedMetadata } | undefined {
  const { isFromService } = comparison
  const wanted = metadataFor(item, comparison)
  // The date of a file changes when it is copied, which is no reason to store it again.
  const date = isFromService ? wanted.attributes?.modifiedAtMs : undefined
  const isRedated = date !== undefined && date !== present.attributes?.modifiedAtMs
  // If the source has not changed, other headers and an expiry come from the options of an earlier run.
  const isReplaced = isFromService && (date === undefined || isRedated)
  const wantedHeaders = headersToStore(wanted.headers) ?? {}
  const isStale = (name: string) =>
    isFromService && !(name in wantedHeaders) && (isRedated || name.startsWith('x-amz-meta-'))
  const presentHeaders = Object.entries(present.headers ?? {})
  const isExpiryRemoved = isReplaced && wanted.expiry === undefined && present.expiresAtMs !== undefined
  const isVague = vagueType.test(wanted.contentType ?? '')
  const checks = {
    'content type': isFromService && !isVague && wanted.contentType !== present.contentType,
    headers:
      presentHeaders.some(([name]) => isStale(name)) ||
      lacksMetadata(present, { headers: withoutGenerated(wantedHeaders, present, date), expiry: undefined }),
    expiry: isExpiryRemoved || lacksMetadata(present, { headers: {}, expiry: wanted.expiry }),
    tags: differsIn('tags', wanted, present),
    ACL: differsIn('isPublic', wanted, present),
    ETag: differsIn('etag', wanted, present),
    'modification time': isRedated,
  }
  const differs = Object.entries(checks).flatMap(([what, isDifferent]) => (isDifferent ? what : []))
  if (differs.length === 0) return undefined
  const retained = Object.fromEntries(presentHeaders.filter(([name]) => !isStale(name)))
  const wouldExtendExpiry =
    present.expiresAtMs !== undefined && wanted.expiry !== undefined && 'afterMs' in wanted.expiry
  const keepsExpiry = wouldExtendExpiry || (wanted.expiry === undefined && !isExpiryRemoved)
  const given = Object.entries(wanted.attributes ?? {}).filter(([, value]) => value !== undefined)
  const metadata = {
    contentType: (isVague ? present.contentType : undefined) ?? wanted.contentType,
    headers: { ...retained, ...wanted.headers },
    expiry: keepsExpiry ? expiryOf(present) : wanted.expiry,
    attributes: wanted.attributes && { ...present.attributes, ...Object.fromEntries(given) },
    note: wanted.note,
  }
  return { differs: differs.join(', '), metadata }
}

/** Undefined unless storing `wanted` is known to change who can read the name. */
export function describeAclChange(
  wanted: ObjectMetadata,
  present: TargetBlob | undefined,
): string | undefined {
  if (present?.attributes?.isPublic === undefined || !differsIn('isPublic', wanted, present)) return undefined
  return `its ACL has changed, so it is ${present.attributes.isPublic ? 'private' : 'public'} now`
}

/** Some services generate `Expires` for each response. A stored one cannot change without the date. */
function withoutGenerated(headers: BlobHeaders, present: TargetBlob, date: number | undefined): BlobHeaders {
  const expires = present.headers?.['expires']
  return date === undefined || expires === undefined ? headers : { ...headers, expires }
}

/** What the source does not know cannot differ. */
function differsIn(name: keyof ObjectAttributes, wanted: ObjectMetadata, present: TargetBlob): boolean {
  const [value, stored = {}] = [wanted.attributes?.[name], present.attributes?.[name]]
  if (value === undefined) return false
  return typeof value === 'object'
    ? !isDeepStrictEqual({ ...value }, { ...(stored as object) })
    : value !== stored
}

function expiryOf({ expiresAtMs }: Pick<SourceItem, 'expiresAtMs'>): PhotoMetadata['expiry'] {
  return expiresAtMs === undefined ? undefined : { atMs: expiresAtMs }
}
