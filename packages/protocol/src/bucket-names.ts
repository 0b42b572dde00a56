// The names under which stores keep what belongs to a bucket: `-/b/photos/cat.jpg`. Clients of coordinators, gateways and the edge cannot
// request a name that begins with `-/`, so the only way to such a photo is through the access list of its bucket.

/** The letter in the name. */
const letters = { photo: 'b', upload: 'u', part: 'p' } as const

/** With room for a name of 1,024 bytes, its namespace and the id of an upload. */
export const storedNameBytesMax = 1_152

const namespacePattern = /^-\/[bup]\/([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])\/(?!$)/
const bucketPattern = /^(?!.*(?:\.\.|\.-|-\.))(?!\d+(?:\.\d+){3}$)[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/

export const bucketNameRule =
  '3 to 63 small letters, digits, dots and hyphens, as in a host name that is no IP address'

/** The rules are those of S3. */
export function isBucketName(name: string): boolean {
  return bucketPattern.test(name)
}

/** The name prefix of a bucket's photos, of its multipart uploads, or of their parts. */
export function namespaceOf(bucket: string, kind: keyof typeof letters): string {
  return `-/${letters[kind]}/${bucket}/`
}

/** Undefined if the name is in no namespace. */
export function bucketOfName(storedName: string): string | undefined {
  return storedName.startsWith('-/') ? namespacePattern.exec(storedName)?.[1] : undefined
}

/** Like bucketOfName(), for the target of a request to a store. */
export function bucketOfPath(path: string): string | undefined {
  return path.startsWith('/-/') ? bucketOfName(path.slice(1)) : undefined
}
