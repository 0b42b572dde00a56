import { versionOf } from '@backpack/system'

/** 'unknown' if this package was bundled into another one. */
export function packageVersion(): string {
  return versionOf('@backpack/coordinator', import.meta.url)
}

/** The version that a daemon reports, for display. 1.0.0 and 1.1.0 both report 0.0.0. */
export function describeVersion(reported: string): string {
  return reported === '0.0.0' ? '1.0.0 or 1.1.0' : reported
}
