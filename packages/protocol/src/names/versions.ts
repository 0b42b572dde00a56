// A version is sixteen hex digits; the ETag of a blob is its version and the CRC-32 of its data: `"<version>-<checksum>"`.
import { randomInt } from 'node:crypto'

export const versionPattern = /^[0-9a-f]{16}$/
const etagPattern = /^"([0-9a-f]{16})-([0-9a-f]{8})"$/

/** Returns sixteen hex digits. They sort like the numbers. */
export function formatVersion(version: bigint): string {
  return version.toString(16).padStart(16, '0')
}

export interface BlobTag {
  readonly version: string
  /** Eight hex digits. */
  readonly checksum: string
}

/** Returns undefined if the text is not an ETag of a store. */
export function parseEtag(etag: string | undefined): BlobTag | undefined {
  const [, version, checksum] = etagPattern.exec(etag ?? '') ?? []
  return version === undefined || checksum === undefined ? undefined : { version, checksum }
}

/** The time in a version, in ms since 1970. */
export function msOfVersion(version: string): number {
  return Number.parseInt(version.slice(0, 12), 16)
}

/** A tombstone with this version wins over everything that is older than `version`, and loses to that. */
export function versionBefore(version: string): string {
  return formatVersion(BigInt(`0x${version}`) - 1n)
}

/** Returns a version for a blob that no store has given one. */
export function versionOfTime(ms: number): bigint {
  return (BigInt(ms) << 16n) | BigInt(randomInt(65_536))
}
