// Grants read leases to coordinators. See "Leases and rechecks" in docs/design/protocol.md, and LeaseGrant for the messages.
//
// The store keeps nothing per coordinator, and no write waits here. It numbers the writes to buckets, and remembers their names and the
// time of its latest grant. A coordinator that renews with cursor 40 after two more writes gets their names and cursor 42. If the store
// no longer knows the writes since a cursor, it sends no names, and the coordinator forgets all that this store has confirmed. A writer
// that missed another node asks for `remainingMs`, and does the waiting itself.
import { crc32, type LeaseGrant, leaseGroupCount, readLeaseMs } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import { randomInt } from 'node:crypto'
import type { KeyMap, Publication } from '../engine/key-map/key-map.js'
import { ReplacedNames } from './replaced-names.js'
import { hyphen, type SumsContext, sumsFromMs, VersionSums } from './version-sums.js'

const changesMax = 8_192
const pauseMsMin = 60_000
/** A scan of a large store takes minutes, and compaction or many writes can end every one of them. */
const restFactor = 20

export interface LeaseGrantsContext extends SumsContext {
  readonly clock: { readonly passedMs: number }
  readonly log: DaemonLog
  /** From the opening of a store in which no needle was known to be damaged. */
  readonly sums?: VersionSums | undefined
}

export class LeaseGrants {
  readonly replaced = new ReplacedNames()
  readonly #context: LeaseGrantsContext
  /** The oldest valid cursor. Random, so that a cursor from before a restart is out of range. */
  #first = randomInt(2 ** 48 - 1)
  #next = this.#first
  /** The first cursor of this run. */
  readonly #origin = this.#first
  /** By group of names: the cursor after its last write. */
  readonly #groupCursors = new Float64Array(leaseGroupCount)
  /** A ring of checksums of names. Undefined until there is a grant or a sum. */
  #changes: Uint32Array | undefined
  /** The lowest 48 bits of the versions of those writes. */
  readonly #versions = new Float64Array(changesMax)
  /** On the clock of performance.now(). A lease from before a restart may still be valid. */
  #grantedAtMs = performance.now()
  /** Undefined while they wait for a scan, and with a key map in Redis. */
  #sums: VersionSums | undefined
  /** The count of damaged needles when the sums were begun. A write may not find out which version such a needle had. */
  #damagesNoted = 0
  #scan: Promise<void> | undefined
  #nextScanAtMs = 0

  constructor(context: LeaseGrantsContext) {
    this.#context = context
    this.#sums = context.sums
    if (context.sums !== undefined) this.#changes = new Uint32Array(changesMax)
  }

  /** How long a lease that was granted before now can still be valid. */
  get remainingMs(): number {
    return Math.max(0, Math.ceil(this.#grantedAtMs + readLeaseMs - performance.now()))
  }

  /** Resolves when the scan for the sums has ended. Undefined if none is running. */
  get scan(): Promise<void> | undefined {
    return this.#scan
  }

  grant(after: number | undefined): LeaseGrant {
    this.#grantedAtMs = performance.now()
    return this.report(after)
  }

  /** What a grant would say, without the lease. */
  report(after: number | undefined): LeaseGrant {
    this.#changes ??= new Uint32Array(changesMax)
    this.#refreshSums()
    const ring = this.#changes
    const cursor = this.#next
    const sums = this.#scan === undefined ? this.#sums : undefined
    if (after === undefined || after > cursor || after < this.#origin)
      return { cursor, sums: sums?.all(), scanSteps: this.#scan && this.#sums?.scanSteps }
    if (after < Math.max(this.#first, cursor - changesMax)) {
      const groups = [...this.#groupCursors.keys()].filter(
        (group) => (this.#groupCursors[group] as number) > after,
      )
      return { cursor, groups, sums: sums?.all() }
    }
    const changed = Array.from(
      { length: cursor - after },
      (_, at) => ring[(after + at) % changesMax] as number,
    )
    const versions = changed.map((_, at) => this.#versions[(after + at) % changesMax] as number)
    return { cursor, changed, versions, sums: sums && changed.map((checksum) => sums.of(checksum)) }
  }

  /** The sum of all groups. Undefined where a grant would have no sums. It grants no lease. */
  totalSum(): number | undefined {
    this.#changes ??= new Uint32Array(changesMax)
    this.#refreshSums()
    return this.#scan === undefined ? this.#sums?.total : undefined
  }

  /** For the writer of compaction. A scan could miss a needle that moves, or count it twice. */
  watchMoves(keyMap: KeyMap): Pick<KeyMap, 'publish'> {
    return {
      publish: (publications, position) => {
        this.#sums?.abandonScan()
        return keyMap.publish(publications, position)
      },
    }
  }

  async close(): Promise<void> {
    this.#nextScanAtMs = Number.POSITIVE_INFINITY
    this.#sums?.abandonScan()
    await this.#scan
  }

  #refreshSums(): void {
    const { keyMap, volumes, clock } = this.#context
    if (keyMap.exact || this.#scan !== undefined) return
    // The sums leave out tombstones from before yesterday began (UTC), a time on which all stores agree without talking to each other.
    //
    // Old tombstones must not count, because each node drops them whenever it compacts, and equal nodes would have different sums.
    // Recent ones must count. Suppose A has a tombstone v9 for x, and B has never heard of x. Without the tombstone their sums are equal,
    // so a reader asks only B. A delayed write of x as v5 now arrives: A rejects it, but B stores it, and the reader returns a deleted
    // object. That takes a write that is older than the tombstone and still in flight. Every tombstone counts for at least a day, and
    // no write is delayed for so long.
    const fromMs = sumsFromMs(clock.passedMs)
    if (this.#sums !== undefined && this.#damagesNoted === volumes.damaged.notedCount) {
      if (this.#sums.fromMs === fromMs) return
      if (this.#sums.advanceTo(fromMs)) return this.#resendSums()
    }
    this.#sums = undefined
    if (performance.now() < this.#nextScanAtMs) return
    this.#damagesNoted = volumes.damaged.notedCount
    this.#sums = new VersionSums(fromMs)
    this.#scan = this.#complete(this.#sums)
  }

  /** The next grant of each coordinator has all sums. */
  #resendSums(): void {
    this.#first = ++this.#next
  }

  async #complete(sums: VersionSums): Promise<void> {
    const startedAtMs = performance.now()
    try {
      await sums.scan(this.#context)
      this.#resendSums()
    } catch (err) {
      this.#sums = undefined
      this.#context.log.info({ err }, 'the version sums were not computed, so first reads query this store')
    }
    const nowMs = performance.now()
    const pauseMs = Math.max(pauseMsMin, restFactor * (nowMs - startedAtMs))
    this.#nextScanAtMs = Math.max(this.#nextScanAtMs, nowMs + pauseMs)
    this.#scan = undefined
  }

  /**
   * Records each write after lookups can see it, and before it is acknowledged. If it were recorded earlier, a coordinator could be told
   * of the change, look the name up, and have the old version confirmed with no report to follow. If later, a lease that began after the
   * acknowledgement could omit the write.
   */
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
    for (const publication of publications) {
      if (publication.name[0] !== hyphen) continue
      if (publication.replaced !== undefined) this.replaced.note(publication.name)
      if (this.#changes === undefined) continue
      const checksum = crc32(publication.name)
      this.#versions[this.#next % changesMax] = Number(BigInt.asUintN(48, publication.version))
      this.#changes[this.#next++ % changesMax] = checksum
      this.#groupCursors[checksum % leaseGroupCount] = this.#next
      this.#sums?.note(publication, checksum)
    }
  }
}
