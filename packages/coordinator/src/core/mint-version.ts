// Makes the versions of what a coordinator writes. It sends the same version to every node that it tries. A request may
// wait in a socket's buffer and reach a node after the coordinator has moved on to the next one. It then writes the same
// needle again, or one that is older than what came after it, but never a newer one.
import { formatVersion } from '@backpack/protocol'
import { randomInt } from 'node:crypto'

const tailBits = 16n
const tails = 2 ** 16

/**
 * Sixteen hex digits: milliseconds since 1970 in the upper 48 bits, a random number in the lower 16. Later than `present`,
 * the version that a node has of the same name.
 */
export function mintVersion(present?: string): string {
  const presentMs = present === undefined ? -1n : BigInt(`0x${present}`) >> tailBits
  const nowMs = BigInt(Date.now())
  const ms = nowMs > presentMs ? nowMs : presentMs + 1n
  return formatVersion((ms << tailBits) | BigInt(randomInt(tails)))
}
