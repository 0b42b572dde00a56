// The headers in which an object of a bucket keeps its attributes. They have names that every store persists and copies like the
// user's metadata. Outside of buckets they have no meaning. docs/design/formats/buckets.md describes their values.

export const attributeHeaders = {
  etag: 'x-amz-meta-backpack-etag',
  modifiedAtMs: 'x-amz-meta-backpack-modified',
  checksum: 'x-amz-meta-backpack-checksum',
  tags: 'x-amz-meta-backpack-tags',
  taggedAtMs: 'x-amz-meta-backpack-tagged',
  acl: 'x-amz-meta-backpack-acl',
} as const

/**
 * The ACL of a private object in a bucket with `keptPublic`. It is the same in all buckets, so it also counts after the ACLs were off.
 * It is arbitrary like their ids, because an old object may have any value of its application under this name.
 */
export const privateAcl = '7d41c9e2b0f6a853'

const names: ReadonlySet<string> = new Set(Object.values(attributeHeaders))

/** `name` is in lower case. */
export function isAttributeHeader(name: string): boolean {
  return names.has(name)
}

/**
 * Tagging keeps the millisecond of the object's version, so this header records when it happened. The value begins with that
 * millisecond, which makes it void in a copy with another version.
 */
export function taggedHeader(versionMs: number, taggedAtMs: number): Record<string, string> {
  return { [attributeHeaders.taggedAtMs]: `${versionMs} ${taggedAtMs}` }
}

/** When a needle was written, in ms since 1970: the time of its version, unless it changed the tags of an object later. */
export function writtenAtMs(
  versionMs: number,
  headers: Readonly<Record<string, string>> | undefined,
): number {
  const [, ofVersion, taggedAtMs] =
    /^(\d{1,14}) (\d{1,14})$/.exec(headers?.[attributeHeaders.taggedAtMs] ?? '') ?? []
  return Number(ofVersion) === versionMs ? Math.max(versionMs, Number(taggedAtMs)) : versionMs
}

/**
 * Whether a needle with these headers may be the one that makes its object private: it is a rewrite, and has no public ACL. This also
 * holds for new tags of a private object, which coordinators do not send to a full disk.
 */
export function mayBeWithdrawal(headers: Readonly<Record<string, string>> | undefined): boolean {
  return (
    headers?.[attributeHeaders.taggedAtMs] !== undefined &&
    (headers[attributeHeaders.acl] ?? privateAcl) === privateAcl
  )
}
