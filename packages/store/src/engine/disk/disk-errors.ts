// Turns the operating system's write errors into errors of the store.
import { isDiskFull } from '@backpack/system'
import { StoreError } from '../../errors.js'

export function writeError(cause: unknown, message: string): StoreError {
  if (cause instanceof StoreError) return cause
  if (isDiskFull(cause))
    return new StoreError('DISK_FULL', 'The disk is full; blobs already stored are still served', { cause })
  return new StoreError('WRITE_FAILED', message, { cause })
}
