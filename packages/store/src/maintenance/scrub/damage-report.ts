// Tracks the names of the needles that are known to be damaged and still needed. The list of damaged needles has only their locations.
import { currentNeedles } from '../../engine/index-scan/current-needles.js'
import { StoreError } from '../../errors.js'
import type { KeyMap } from '../../engine/key-map/key-map.js'
import { DamagedNeedles } from '../../engine/volume/damaged-needles.js'
import { isSamePlace, type Place } from '../../engine/volume/needle-location.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'

export const damagedNamesMax = 100

export interface DamagedBlobs {
  readonly count: number
  /** At most 100 of them. Those of deleted blobs count too: without its tombstone, a blob could reappear. */
  readonly names: readonly string[]
}

interface Known {
  readonly place: Place
  /** Undefined if nobody needs the needle any more. */
  name: Buffer | undefined
}

export class DamageReport {
  readonly #keyMap: KeyMap
  readonly #volumes: VolumeSet
  #known = new Map<string, Known>()
  #last: DamagedBlobs = { count: 0, names: [] }
  #making: Promise<DamagedBlobs> | undefined
  #closed = false

  constructor({ keyMap, volumes }: { keyMap: KeyMap; volumes: VolumeSet }) {
    this.#keyMap = keyMap
    this.#volumes = volumes
  }

  /** While the key map is unreachable, and after close(), this returns what it returned before. */
  latest(): Promise<DamagedBlobs> {
    if (this.#closed || !this.#keyMap.ready()) return Promise.resolve(this.#last)
    this.#making ??= this.#make().finally(() => {
      this.#making = undefined
    })
    return this.#making
  }

  async close(): Promise<void> {
    this.#closed = true
    await this.#making
  }

  async #make(): Promise<DamagedBlobs> {
    try {
      await this.#learn()
      this.#last = await this.#count()
    } catch {
      // The key map became unreachable, an index log cannot be read, or the store is closed. The next call tries again.
    }
    return this.#last
  }

  /** Reads the index logs of the volumes that have new damage. */
  async #learn(): Promise<void> {
    const known = new Map<string, Known>()
    const unknown = new Map<number, Set<number>>()
    for (const place of this.#volumes.damaged.places()) {
      const { volumeId, offsetBytes } = place
      const before = this.#known.get(keyOf(place))
      known.set(keyOf(place), before ?? { place, name: undefined })
      if (before !== undefined) continue
      const offsets = unknown.get(volumeId) ?? new Set()
      unknown.set(volumeId, offsets.add(offsetBytes))
    }
    const throwIfStopped = () => {
      if (this.#closed) throw new StoreError('STORE_CLOSED', 'The store is closed')
    }
    // A damaged log must not keep the photos of other volumes from their repair. The scrub reports it.
    const context = {
      keyMap: this.#keyMap,
      damaged: new DamagedNeedles(),
      throwIfStopped,
      acceptsDamagedLog: true,
    }
    for (const [volumeId, offsets] of unknown) {
      const volume = this.#volumes.get(volumeId)
      if (volume === undefined) continue
      const found = currentNeedles(context, volume, ({ offsetBytes }) => offsets.has(offsetBytes))
      for await (const { cursor, places } of found) {
        for (const at of places) {
          cursor.at = at
          const one = known.get(keyOf(cursor))
          if (one !== undefined)
            one.name = Buffer.from(cursor.bytes.subarray(cursor.nameStart, cursor.nameEnd))
        }
      }
    }
    this.#known = known
  }

  /** Leaves out what was replaced since it was learned. */
  async #count(): Promise<DamagedBlobs> {
    const listed = [...this.#known.values()].filter(({ name }) => name !== undefined)
    const entries = await Promise.all(listed.map(async ({ name }) => this.#keyMap.find(name as Buffer)))
    const needed = listed.filter((one, at) => {
      if (isSamePlace(one.place, entries[at])) return true
      one.name = undefined
      return false
    })
    const names = needed.slice(0, damagedNamesMax).map(({ name }) => (name as Buffer).toString('utf8'))
    return { count: needed.length, names }
  }
}

function keyOf({ volumeId, offsetBytes }: Place): string {
  return `${volumeId}:${offsetBytes}`
}
