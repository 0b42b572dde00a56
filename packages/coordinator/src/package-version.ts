import { versionOf } from '@backpack/system'

/** 'unknown' if this package was bundled into another one. */
export function packageVersion(): string {
  return versionOf('@backpack/coordinator', import.meta.url)
}
