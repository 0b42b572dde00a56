// Remembers when names were last written to another shard, in a fixed amount of memory. See docs/design/protocol.md#writes-to-different-shards.
//
// As in a Bloom filter, each name has two slots, which it shares with other names. So a time can be too late, but is never too early.
import { crc32 } from '@backpack/protocol'

const slotBits = 18

export class FencedNames {
  /** Allocated on first use, because a bucket with one shard fences no name. */
  #slots: Float64Array | undefined
  #allAtMs: number

  /** What an earlier run has fenced is unknown, so all names count as fenced now. */
  constructor(nowMs: number) {
    this.#allAtMs = nowMs
  }

  add(name: string, nowMs: number): void {
    this.#slots ??= new Float64Array(2 ** slotBits)
    for (const slot of slotsOf(name)) this.#slots[slot] = nowMs
  }

  addAll(nowMs: number): void {
    this.#allAtMs = nowMs
  }

  hasSince(name: string, sinceMs: number): boolean {
    const slots = this.#slots
    if (this.#allAtMs >= sinceMs) return true
    return slots !== undefined && slotsOf(name).every((slot) => (slots[slot] as number) >= sinceMs)
  }
}

function slotsOf(name: string): number[] {
  const checksum = crc32(Buffer.from(name))
  return [checksum % 2 ** slotBits, checksum >>> (32 - slotBits)]
}
