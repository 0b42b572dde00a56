// Names and addresses as clients give them. A photo's address is `<shard>:<name>`, split at the first colon.
import { bucketOfName, storedNameBytesMax } from './bucket-names.js'
import { ClusterError } from './errors.js'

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
    throw new ClusterError('NAME_INVALID', 'A name must hold no control characters')
  }
  if (name === 'stats' || name.startsWith('-/')) {
    throw new ClusterError('NAME_RESERVED', 'The names "stats" and "-/…" are the stores\' own')
  }
  checkNameInBucket(name)
}

/** In a bucket every character is allowed, and no name is reserved. Throws NAME_INVALID or NAME_TOO_LONG. */
export function checkNameInBucket(name: string): void {
  if (name === '') throw new ClusterError('NAME_INVALID', 'A name must have at least one byte')
  if (!name.isWellFormed()) throw new ClusterError('NAME_INVALID', 'A name must be well-formed Unicode')
  if (name.length > nameBytesMax || Buffer.byteLength(name) > nameBytesMax) {
    throw new ClusterError('NAME_TOO_LONG', `A name may have ${nameBytesMax} bytes`)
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
  const isInBucket = bucketOfName(name) !== undefined && name.isWellFormed()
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
