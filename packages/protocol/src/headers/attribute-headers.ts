// The headers in which an object of a bucket keeps its attributes. They have names that every store persists and copies like the
// user's metadata. Outside of buckets they have no meaning. docs/design/formats/buckets.md describes their values.

export const attributeHeaders = {
  etag: 'x-amz-meta-backpack-etag',
  modifiedAtMs: 'x-amz-meta-backpack-modified',
  checksum: 'x-amz-meta-backpack-checksum',
  tags: 'x-amz-meta-backpack-tags',
} as const

const names: ReadonlySet<string> = new Set(Object.values(attributeHeaders))

/** `name` is in lower case. */
export function isAttributeHeader(name: string): boolean {
  return names.has(name)
}
