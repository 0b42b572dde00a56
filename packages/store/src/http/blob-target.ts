// Makes the name of a blob from a request target. The name is everything after the first slash, including the query,
// percent-decoded once.
import { batchTarget, namespaceInPath, storedNameBytesMax } from '@backpack/protocol'
import { StoreError } from '../errors.js'
import { nameBytesMax } from '../engine/volume/blob-name.js'

/** Whether the daemon handles this target itself. */
export function isReservedTarget(target: string): boolean {
  if (target.startsWith('/-/')) return namespaceInPath(target) === undefined
  return target === '/stats' || target.startsWith('/stats?')
}

/** A name follows, as in every other target of a blob. */
export const undeleteTarget = '/-/undelete/'

/** Whether the request reads or changes blobs, alone or in batches. */
export function isAboutBlobs(target: string): boolean {
  return !isReservedTarget(target) || target.startsWith(undeleteTarget) || target.startsWith(batchTarget)
}

export function isAboutHistory(target: string): boolean {
  return /^\/-\/history(?:[/?]|$)/.test(target)
}

/** Throws NAME_TOO_LONG. Throws NAME_INVALID if the target is not a path or is not valid percent-encoded UTF-8. */
export function decodeTarget(target: string): string {
  if (!target.startsWith('/'))
    throw new StoreError('NAME_INVALID', 'The request target must begin with a slash')
  if (target.length > storedNameBytesMax * 3 + 1) {
    throw new StoreError('NAME_TOO_LONG', `A name may have at most ${nameBytesMax} bytes`)
  }
  try {
    return decodeURIComponent(target.slice(1))
  } catch (cause) {
    throw new StoreError('NAME_INVALID', 'The name is not valid percent-encoded UTF-8', { cause })
  }
}
