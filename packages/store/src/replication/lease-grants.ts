// Grants read leases to coordinators. Each grant lists the names in buckets that were written since the coordinator's last one.
// Nothing is kept per coordinator, and no write waits here. See docs/design/formats/leases.md.
import { crc32, type LeaseGrant, readLeaseMs } from '@backpack/protocol'
import { randomInt } from 'node:crypto'
import type { KeyMap, Publication } from '../engine/key-map/key-map.js'

const changesMax = 8_192
/** The first byte of every name in a bucket. */
const hyphen = 0x2d

export class LeaseGrants {
  /** Random, so that a cursor from before a restart is out of range. */
  readonly #first = randomInt(2 ** 48 - 1)
  #next = this.#first
  /** A ring of checksums of names. Undefined until the first grant. */
  #changes: Uint32Array | undefined
  /** On the clock of performance.now(). A lease from before a restart may still be valid. */
  #grantedAtMs = performance.now()

  /** How long a lease that was granted before now can still be valid. */
  get remainingMs(): number {
    return Math.max(0, Math.ceil(this.#grantedAtMs + readLeaseMs - performance.now()))
  }

  grant(after: number | undefined): LeaseGrant {
    this.#changes ??= new Uint32Array(changesMax)
    this.#grantedAtMs = performance.now()
    const [ring, cursor] = [this.#changes, this.#next]
    if (after === undefined || after > cursor || after < Math.max(this.#first, cursor - changesMax))
      return { cursor }
    const changed = Array.from(
      { length: cursor - after },
      (_, at) => ring[(after + at) % changesMax] as number,
    )
    return { cursor, changed }
  }

  /** Records each write when lookups can see it, and before it is acknowledged. */
  watch(keyMap: KeyMap): Pick<KeyMap, 'publish'> {
    return {
      publish: (publications, position) => {
        const published = keyMap.publish(publications, position)
        if (published !== undefined) return published.finally(() => this.#note(publications))
        this.#note(publications)
        return undefined
      },
    }
  }

  #note(publications: readonly Publication[]): void {
    if (this.#changes === undefined) return
    for (const { name } of publications)
      if (name[0] === hyphen) this.#changes[this.#next++ % changesMax] = crc32(name)
  }
}
