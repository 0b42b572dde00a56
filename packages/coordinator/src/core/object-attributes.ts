// What Backpack records about an object besides the user's metadata, and its form in the headers of a needle. Pure.
// docs/design/formats/buckets.md describes the headers.
import { type BucketSettings, matchesPattern } from '@backpack/cluster-model'
import { attributeHeaders, type BlobHeaders, ClusterError, privateAcl } from '@backpack/protocol'
import { hash } from 'node:crypto'

export interface ObjectChecksum {
  /** As S3 names it, such as `CRC32C`. */
  readonly algorithm: string
  readonly type: 'FULL_OBJECT' | 'COMPOSITE'
  /** In Base64, and for a composite checksum followed by `-N`. Empty while a multipart upload is open. */
  readonly value: string
}

export interface ObjectAttributes {
  /** The ETag for S3 and the image server, without quotes: an MD5, `…-N`, or an imported or preserved one. */
  readonly etag?: string | undefined
  /** An imported Last-Modified. */
  readonly modifiedAtMs?: number | undefined
  readonly checksum?: ObjectChecksum | undefined
  readonly tags?: Readonly<Record<string, string>> | undefined
  /** Only isPublicObject() can tell what a stored value means. An upload gives what aclToStore() takes. */
  readonly acl?: string | undefined
}

/** The attributes that are known only when a body has ended. */
export type BodyAttributes = Pick<ObjectAttributes, 'etag' | 'checksum'>

type Found = { -readonly [Name in keyof ObjectAttributes]: ObjectAttributes[Name] }

interface WithAttributes {
  readonly attributes?: ObjectAttributes | undefined
}

/** No commas or quotes, which separate ETags in conditions. */
const etagPattern = /^[\w+/=.:~-]{1,80}$/
/** Up to the year 5138. */
const timePattern = /^\d{1,14}$/
const checksumPattern = /^([A-Z\d]{1,16}) (FULL_OBJECT|COMPOSITE) ([A-Za-z\d+/=]{1,88}(?:-\d{1,5})?)$/
/** With any other value, the header of the ACL is the user's metadata. */
export const aclPattern = /^[0-9a-f]{16}$/

/** Asks for a public object, for a caller that may not know yet that the bucket has ACLs. It is never stored. */
export const publicAcl = 'public-read'

export type AclSettings = Pick<BucketSettings, 'objectAcls' | 'keptPublic'>

/** An unknown object is private. A listing lacks the ACL, so `photo` must come from a lookup or from the history. */
export function isPublicObject(
  { objectAcls, keptPublic }: AclSettings,
  photo: (WithAttributes & { readonly name: string }) | undefined,
): boolean {
  if (objectAcls === undefined || photo === undefined) return false
  const acl = photo.attributes?.acl
  if (acl === objectAcls.id) return true
  return keptPublic !== undefined && acl !== privateAcl && matchesPattern(keptPublic, photo.name)
}

/** The attribute that makes an object public, if `wanted` is `publicAcl` or the bucket's id, and otherwise private. */
export function aclToStore(
  { objectAcls, keptPublic }: BucketSettings,
  wanted: string | undefined,
): string | undefined {
  if (objectAcls === undefined) return undefined
  if (wanted === publicAcl || wanted === objectAcls.id) return objectAcls.id
  return keptPublic === undefined ? undefined : privateAcl
}

/** The attributes of an upload, with the result of aclToStore(). */
export function withStoredAcl(
  bucket: BucketSettings,
  given: ObjectAttributes | undefined,
): ObjectAttributes | undefined {
  const acl = aclToStore(bucket, given?.acl)
  if (acl === given?.acl) return given
  const { etag, modifiedAtMs, checksum, tags } = given ?? {}
  return (acl ?? etag ?? modifiedAtMs ?? checksum ?? tags) === undefined
    ? undefined
    : { etag, modifiedAtMs, checksum, tags, acl }
}

/** With its quotes. */
export function s3EtagOf({ etag, attributes }: WithAttributes & { readonly etag: string }): string {
  return attributes?.etag === undefined ? etag : `"${attributes.etag}"`
}

export function s3ModifiedAtMs(photo: WithAttributes & { readonly modifiedAtMs: number }): number {
  return photo.attributes?.modifiedAtMs ?? photo.modifiedAtMs
}

/** The date in a listing, which shows an attribute exactly, and the time of a version in whole seconds. */
export function s3ListedAtMs(photo: WithAttributes & { readonly modifiedAtMs: number }): number {
  return photo.attributes?.modifiedAtMs ?? Math.floor(photo.modifiedAtMs / 1_000) * 1_000
}

/** The attributes for a copy of an object, with `changes`. The ETag and the date are pinned, because they would follow the new version. */
export function attributesOfCopy(
  photo: WithAttributes & { readonly etag: string; readonly modifiedAtMs: number },
  changes: ObjectAttributes,
): ObjectAttributes {
  const etag = s3EtagOf(photo).slice(1, -1)
  return { ...photo.attributes, etag, modifiedAtMs: s3ModifiedAtMs(photo), ...changes }
}

/** The MD5 of the parts' MD5s, and their number. Undefined if a part was stored before its bucket had MD5 ETags. */
export function multipartEtagOf(parts: readonly WithAttributes[]): string | undefined {
  const md5s = parts.map(({ attributes }) => attributes?.etag ?? '')
  if (!md5s.every((md5) => /^[0-9a-f]{32}$/.test(md5))) return undefined
  return `${hash('md5', Buffer.from(md5s.join(''), 'hex'))}-${parts.length}`
}

/** Whether an object can have this ETag, which has no quotes. */
export function isStorableEtag(etag: string): boolean {
  return etagPattern.test(etag)
}

/**
 * Values that describe the bytes begin with their CRC-32, `crc`. So they are void in an old object that a client has stored with other
 * bytes, as ordinary metadata. Throws HEADERS_INVALID.
 */
export function headersOfAttributes(
  { etag, modifiedAtMs, checksum, tags, acl }: ObjectAttributes,
  crc: string,
): BlobHeaders {
  const headers: Record<string, string> = {}
  const add = (name: string, value: string, pattern: RegExp) => {
    if (!pattern.test(value))
      throw new ClusterError('HEADERS_INVALID', `${JSON.stringify(value)} is not a valid value of ${name}`)
    headers[name] = `${crc} ${value}`
  }
  if (etag !== undefined) add(attributeHeaders.etag, etag, etagPattern)
  if (modifiedAtMs !== undefined) add(attributeHeaders.modifiedAtMs, String(modifiedAtMs), timePattern)
  if (checksum !== undefined && checksum.value !== '')
    add(
      attributeHeaders.checksum,
      `${checksum.algorithm} ${checksum.type} ${checksum.value}`,
      checksumPattern,
    )
  if (tags !== undefined && Object.keys(tags).length > 0) {
    const json = JSON.stringify(tags).replaceAll('\x7f', '\\u007f')
    headers[attributeHeaders.tags] = Buffer.from(json).toString('latin1')
  }
  if (acl !== undefined) headers[attributeHeaders.acl] = acl
  return headers
}

/** Ignores malformed values, and those of bytes with another CRC-32. Undefined if no attribute is left. */
export function attributesIn(headers: BlobHeaders | undefined, crc: string): ObjectAttributes | undefined {
  if (headers === undefined) return undefined
  let found: Found | undefined = listedAttributes(
    headers[attributeHeaders.etag],
    headers[attributeHeaders.modifiedAtMs],
    crc,
  )
  const checksum = checksumPattern.exec(valueFor(crc, headers[attributeHeaders.checksum]))
  if (checksum !== null) {
    const [, algorithm = '', type, value = ''] = checksum
    ;(found ??= {}).checksum = { algorithm, type: type as ObjectChecksum['type'], value }
  }
  const tags = parseTags(headers[attributeHeaders.tags])
  if (tags !== undefined) (found ??= {}).tags = tags
  const acl = headers[attributeHeaders.acl]
  if (acl !== undefined && aclPattern.test(acl)) (found ??= {}).acl = acl
  return found
}

/** Like attributesIn(), from the values of the two headers that listings show. */
export function listedAttributes(
  etagText: string | undefined,
  timeText: string | undefined,
  crc: string,
): ObjectAttributes | undefined {
  const etag = valueFor(crc, etagText)
  const time = valueFor(crc, timeText)
  let found: Found | undefined = etagPattern.test(etag) ? { etag } : undefined
  if (time !== '' && timePattern.test(time)) (found ??= {}).modifiedAtMs = Number(time)
  return found
}

/** Empty unless the value is about bytes with this CRC-32. */
function valueFor(crc: string, text = ''): string {
  return text[crc.length] === ' ' && text.startsWith(crc) ? text.slice(crc.length + 1) : ''
}

/** Where both have an attribute, `later` wins. */
export function mergeAttributes(
  earlier: ObjectAttributes | undefined,
  later: ObjectAttributes | undefined,
): ObjectAttributes | undefined {
  if (earlier === undefined || later === undefined) return earlier ?? later
  return {
    etag: later.etag ?? earlier.etag,
    modifiedAtMs: later.modifiedAtMs ?? earlier.modifiedAtMs,
    checksum: later.checksum ?? earlier.checksum,
    tags: later.tags ?? earlier.tags,
    acl: later.acl ?? earlier.acl,
  }
}

function parseTags(text: string | undefined): ObjectAttributes['tags'] {
  if (text?.startsWith('{"') !== true) return undefined
  try {
    const tags = JSON.parse(Buffer.from(text, 'latin1').toString()) as Record<string, string>
    return Object.values(tags).every((value) => typeof value === 'string') ? tags : undefined
  } catch {
    return undefined
  }
}
