// The names of blobs: their rules, and their form in request targets. A name is opaque UTF-8. On the wire, everything but unreserved
// characters and `/` is escaped. A photo's address is `<shard>:<name>`, split at the first colon.
//
// Stores keep what belongs to a bucket in a namespace: `-/b/photos..3f9a1c0b7e2d/cat.jpg`. Clients of coordinators, gateways and the edge cannot
// request a name that begins with `-/`, so the only way to such a photo is through the access list of its bucket.
import { ClusterError } from '../errors.js'

/** With room for a name of 1,024 bytes, its namespace and the id of an upload. */
export const storedNameBytesMax = 1_152
/** Names of these characters stay as they are, and most names are such. encodeURIComponent() takes much longer to find that out. */
const unchanged = /^[\w./-]*$/
/** The letter in the name. */
const letters = { photo: 'b', upload: 'u', part: 'p', erasure: 'e' } as const
const namespacePattern = /^-\/[bupe]\/([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])\/(?!$)/
const bucketPattern = /^(?!.*(?:\.\.|\.-|-\.))(?!\d+(?:\.\d+){3}$)[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/
/** A namespace has at most 63 characters. */
const namespaceStemMax = 49
/** No bucket name has two dots in a row, so this never equals a namespace that is the bare name of its bucket. */
const generatedPattern = /^([a-z0-9][a-z0-9.-]{2,48})\.\.[0-9a-f]{12}$/
const nameBytesMax = 1024
const controlCharacter = /[\u0000-\u001f\u007f]/

export interface BlobAddress {
  readonly shardId: string
  readonly name: string
}

/**
 * Applies the rules of a store: 1 to 1,024 bytes of well-formed UTF-8 without control characters, and no reserved name.
 * Throws NAME_INVALID, NAME_RESERVED or NAME_TOO_LONG.
 */
export function checkName(name: string): void {
  if (controlCharacter.test(name)) {
    throw new ClusterError('NAME_INVALID', 'A name must not contain control characters')
  }
  if (name === 'stats' || name.startsWith('-/')) {
    throw new ClusterError('NAME_RESERVED', 'The names "stats" and "-/…" are reserved')
  }
  checkNameInBucket(name)
}

/** In a bucket every character is allowed, and no name is reserved. Throws NAME_INVALID or NAME_TOO_LONG. */
export function checkNameInBucket(name: string): void {
  if (name === '') throw new ClusterError('NAME_INVALID', 'A name must have at least one byte')
  if (!name.isWellFormed()) throw new ClusterError('NAME_INVALID', 'A name must be well-formed Unicode')
  if (name.length > nameBytesMax || Buffer.byteLength(name) > nameBytesMax) {
    throw new ClusterError('NAME_TOO_LONG', `A name may have at most ${nameBytesMax} bytes`)
  }
}

/** The name in a request target: everything after its slash, including the query. Throws like checkName(). */
export function nameOfTarget(target: string): string {
  const name = decodeTarget(target)
  checkName(name)
  return name
}

/** Like nameOfTarget(), between daemons: the name may be in the namespace of a bucket. */
export function storedNameOfTarget(target: string): string {
  const name = decodeTarget(target)
  const isInBucket = namespaceInName(name) !== undefined && name.isWellFormed()
  if (!isInBucket || Buffer.byteLength(name) > storedNameBytesMax) checkName(name)
  return name
}

/**
 * The address in a request target. Throws ADDRESS_INVALID if it does not begin with a shard and a colon, else like
 * checkName().
 */
export function addressOfTarget(target: string): BlobAddress {
  const address = decodeTarget(target)
  const colon = address.indexOf(':')
  if (colon < 1) throw new ClusterError('ADDRESS_INVALID', 'The address of a photo is /<shard>:<name>')
  const name = address.slice(colon + 1)
  checkName(name)
  return { shardId: address.slice(0, colon), name }
}

/** Everything after the slash, percent-decoded once. Throws NAME_INVALID. */
export function decodeTarget(target: string): string {
  if (!target.startsWith('/')) {
    throw new ClusterError('NAME_INVALID', 'The request target must begin with a slash')
  }
  const text = target.slice(1)
  if (!text.includes('%')) return text
  try {
    return decodeURIComponent(text)
  } catch (cause) {
    throw new ClusterError('NAME_INVALID', 'The name is not valid percent-encoded UTF-8', { cause })
  }
}

/** `/` and the percent-encoded name. This is the target to request from a store node. */
export function pathOfName(name: string): string {
  if (unchanged.test(name)) return `/${name}`
  return `/${encodeURIComponent(name).replaceAll('%2F', '/')}`
}

/** The name in a request target, decoded once. Undefined when its percent-encoding is not valid UTF-8. */
export function nameOfPath(path: string): string | undefined {
  try {
    return decodeURIComponent(path.slice(1))
  } catch {
    return undefined
  }
}

export const bucketNameRule =
  '3 to 63 lowercase letters, digits, dots and hyphens, as in a host name that is not an IP address'

/** The rules are those of S3. */
export function isBucketName(name: string): boolean {
  return bucketPattern.test(name)
}

export type NamespaceKind = keyof typeof letters

/** The names of the photos of all buckets begin with this. */
export const photoNamespacesPrefix = `-/${letters.photo}/`

/** A namespace that no earlier bucket had. It begins with the name, so that an operator recognises it. */
export function newNamespace(bucketName: string): string {
  // The first 12 digits of a UUID are random.
  return `${bucketName.slice(0, namespaceStemMax)}..${crypto.randomUUID().replace('-', '').slice(0, 12)}`
}

export function isNamespace(text: string): boolean {
  return isBucketName(text) || generatedPattern.test(text)
}

/** Whether a bucket with this name could have been given the namespace. */
export function isNamespaceFor(bucketName: string, namespace: string): boolean {
  return (
    namespace === bucketName ||
    generatedPattern.exec(namespace)?.[1] === bucketName.slice(0, namespaceStemMax)
  )
}

/** The name prefix of a bucket's photos, of its multipart uploads, of their parts, or of its erasure records. */
export function namespaceOf(bucket: { readonly namespace: string }, kind: NamespaceKind): string {
  return `-/${letters[kind]}/${bucket.namespace}/`
}

/** Undefined if the name is in no namespace. */
export function namespaceInName(storedName: string): string | undefined {
  return storedName.startsWith('-/') ? namespacePattern.exec(storedName)?.[1] : undefined
}

/** Like namespaceInName(), for the target of a request to a store. */
export function namespaceInPath(path: string): string | undefined {
  return path.startsWith('/-/') ? namespaceInName(path.slice(1)) : undefined
}

/** The order of UTF-8 bytes. `<` would put an emoji before U+FFFF. */
export function compareCodePoints(one: string, other: string): number {
  let at = 0
  while (at < one.length && one.charCodeAt(at) === other.charCodeAt(at)) at++
  return (one.codePointAt(at) ?? -1) - (other.codePointAt(at) ?? -1)
}
