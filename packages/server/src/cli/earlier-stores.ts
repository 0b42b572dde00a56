// `backpack` of 1.2.0 and 1.3.0 calls these functions in any coordinator that it finds, without checking its version.
import { versionOf } from '@backpack/system'
import { differentVersions } from './package-errors.js'

/** @internal */
export function loadCommand(): never {
  throw differentVersions('older', versionOf('@backpack/coordinator', import.meta.url))
}

export const loadSharedWork = loadCommand
