// How much a generation may add to the variant caches of a bucket's stores, so that it evicts nothing.
import { nameOfStore, type Shard } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import { formatBytes, formatCount } from '@backpack/system'
import type { Core } from '../../../core/index.js'

export interface Amount {
  readonly bytes: number
  readonly count: number
}

export interface Shortage {
  /** The fraction of the wanted amount that fits. */
  readonly fitting: number
  readonly message: string
}

/** Visitors and uploads fill the caches too. The stores keep a margin for what they add in this time. */
const figuresMsMax = 5_000
/** A store counts the details of a variant and two or three copies of its name, and at least 4 KiB. */
const charge = { detailsBytes: 1_024, bytesMin: 4_096 }
const none: Amount = { bytes: 0, count: 0 }

export function chargedBytesOf(name: string, variantBytes: number): number {
  return Math.max(charge.bytesMin, variantBytes + 3 * Buffer.byteLength(name) + charge.detailsBytes)
}

/** Judges by the last figures of the stores that are up. Throws NODES_AWAY if one has not reported its room. */
export function findShortage(
  core: Core,
  shard: Shard,
  wanted: Amount,
  planned = wanted,
): Shortage | undefined {
  const caches = shard.nodes
    .filter((node) => core.status.isUp(node))
    .map(({ id }) => {
      const name = nameOfStore(core.snapshot(), 'store', id)
      const figures = core.status.nodeFigures(id)?.variants
      if (figures !== undefined) return { ...figures, name }
      throw new ClusterError(
        'NODES_AWAY',
        `The room in the variant cache of ${name} is unknown: it does not respond`,
      )
    })
  // A copy without a cache does not matter while another one has a cache.
  const enabled = caches.filter(({ bytesMax }) => bytesMax > 0)
  const shortages = (enabled.length > 0 ? enabled : caches).flatMap(
    ({ name, room, bytesMax, diskBytes, count }) => {
      const usedBytes = Math.max(diskBytes, bytesMax - room.sizeBytes)
      const enlarge = `estart the server with \`--sizes-bytes-max ${sizeArgument(usedBytes + planned.bytes)}\``
      const limits = [
        [
          room.diskBytes / wanted.bytes,
          `${formatBytes(room.diskBytes)}, because its disk is nearly full. Free or add ${formatBytes(planned.bytes - room.diskBytes)} there`,
        ],
        [
          room.sizeBytes / wanted.bytes,
          `${formatBytes(room.sizeBytes)} within its limit of ${formatBytes(bytesMax)}. R${enlarge}`,
        ],
        [
          (room.count ?? Infinity) / wanted.count,
          `${formatCount(room.count ?? 0)} variants within its memory, beside its ${formatCount(count)}. Add memory, or r${enlarge}, which lifts that limit`,
        ],
      ] as const
      return limits.flatMap(([fitting, text]) =>
        fitting < 1 ? { fitting, message: `The variant cache of ${name} has room for only ${text}.` } : [],
      )
    },
  )
  return shortages.sort((one, other) => one.fitting - other.fitting)[0]
}

/** With a quarter to spare. */
function sizeArgument(bytes: number): string {
  const mebibytes = Math.ceil((1.25 * bytes) / 1024 ** 2)
  return mebibytes < 2_048 ? `${mebibytes}mb` : `${Math.ceil(mebibytes / 1_024)}gb`
}

export class CacheFull extends Error {}

/** Subtracts the writes of a generation from the room that the stores have last reported. */
export class CacheRoom {
  readonly #core: Core
  /** By shard, since the start: the writes that have begun, that have ended, and that the figures include. */
  readonly #begun = new Map<string, Amount>()
  readonly #ended = new Map<string, Amount>()
  #reported = new Map<string, Amount>()
  #polledAtMs = Number.NEGATIVE_INFINITY
  #polling: Promise<void> | undefined

  constructor(core: Core) {
    this.#core = core
  }

  /** Calls `write` if a variant of this size fits. `restBytes` is what the generation will still need. Throws CacheFull and NODES_AWAY. */
  async use<Result>(
    shard: Shard,
    { bytes, restBytes }: { bytes: number; restBytes: number },
    write: () => Promise<Result>,
  ): Promise<Result> {
    const add = (totals: Map<string, Amount>): Amount => {
      const before = totals.get(shard.id) ?? none
      return { bytes: before.bytes + bytes, count: before.count + 1 }
    }
    const judge = () => {
      const [begun, reported = none] = [add(this.#begun), this.#reported.get(shard.id)]
      const wanted = { bytes: begun.bytes - reported.bytes, count: begun.count - reported.count }
      return findShortage(this.#core, shard, wanted, { ...wanted, bytes: wanted.bytes + restBytes })
    }
    if (performance.now() - this.#polledAtMs > figuresMsMax || judge() !== undefined) await this.#poll()
    const shortage = judge()
    if (shortage !== undefined) throw new CacheFull(shortage.message)
    this.#begun.set(shard.id, add(this.#begun))
    try {
      return await write()
    } finally {
      this.#ended.set(shard.id, add(this.#ended))
    }
  }

  #poll(): Promise<void> {
    const ended = new Map(this.#ended)
    return (this.#polling ??= this.#core.status.pollNodes().then(() => {
      this.#reported = ended
      this.#polledAtMs = performance.now()
      this.#polling = undefined
    }))
  }
}
