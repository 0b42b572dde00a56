// The rules for names. For the store, names are opaque bytes. They are never paths on disk.
import { namespaceInName, storedNameBytesMax } from '@backpack/protocol'
import { StoreError } from '../../errors.js'

export const nameBytesMax = 1024

const controlCharacter = /[\u0000-\u001f\u007f]/

/**
 * Returns the UTF-8 bytes of a valid name. It must have 1 to 1,024 bytes, be well-formed and have no control characters. Throws
 * NAME_INVALID or NAME_TOO_LONG. A name in the namespace of a bucket may have any character, and is longer by that namespace.
 */
export function encodeName(name: string): Buffer {
  if (name === '') throw new StoreError('NAME_INVALID', 'A name must have at least one byte')
  if (!name.isWellFormed()) throw new StoreError('NAME_INVALID', 'A name must be well-formed Unicode')
  const isInBucket = namespaceInName(name) !== undefined
  if (!isInBucket && controlCharacter.test(name))
    throw new StoreError('NAME_INVALID', 'A name must not contain control characters')
  const bytes = Buffer.from(name, 'utf8')
  if (bytes.length > (isInBucket ? storedNameBytesMax : nameBytesMax)) {
    throw new StoreError(
      'NAME_TOO_LONG',
      `A name may have at most ${nameBytesMax} bytes, this one has ${bytes.length}`,
    )
  }
  return bytes
}

/** Whether the HTTP API reserves this name: `stats` and everything below `-/` that belongs to no bucket. */
export function isReservedName(name: string): boolean {
  return name === 'stats' || (name.startsWith('-/') && namespaceInName(name) === undefined)
}

/** Like encodeName(), for a name under which a blob will be written. Also throws NAME_RESERVED. */
export function encodeNewName(name: string): Buffer {
  if (isReservedName(name)) {
    throw new StoreError(
      'NAME_RESERVED',
      `The name ${JSON.stringify(name)} is reserved: "stats" and "-/…" are used by the store itself`,
    )
  }
  return encodeName(name)
}
