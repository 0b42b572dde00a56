import { randomInt } from 'node:crypto'

/** Returns a version for a blob that no store has given one. */
export function versionOfTime(ms: number): bigint {
  return (BigInt(ms) << 16n) | BigInt(randomInt(65_536))
}
