// Publishes how full the shards are. One coordinator, the leader, writes to `/shard-size-<id>` how much the fullest node of
// a shard holds. The figures come from the nodes, so that nothing has to be counted or corrected here.
import {
  type ClusterTree,
  type ClusterWatch,
  type Shard,
  changeNode,
  shardSizeCodec,
  treePaths,
} from '@backpack/cluster-model'
import type { Leadership } from '../leadership.js'
import type { NodeFigures } from './measurements.js'
import { roomsOf } from '../../disks/share-room.js'
import type { DaemonLog } from '@backpack/system'

/**
 * While a size changes all the time, it is published when it differs by this fraction. Each edit stays in ZooKeeper's log permanently.
 */
const noticeableRatio = 0.01
/** A capacity that follows the disks is published when the room that it leaves differs by this fraction. */
const noticeableRoomRatio = 0.05

export interface SizesContext {
  readonly tree: ClusterTree
  readonly watch: ClusterWatch
  readonly leadership: Leadership
  readonly log: DaemonLog
}

export class ShardSizes {
  readonly #context: SizesContext
  /** The sizes of the last round. */
  #last: ReadonlyMap<string, number> = new Map()

  constructor(context: SizesContext) {
    this.#context = context
  }

  /**
   * If this coordinator is the leader, publishes the sizes that have changed noticeably, or no longer change. A shard keeps its size
   * if none of its nodes responded.
   */
  async publish(responded: ReadonlyMap<string, NodeFigures>, signal: AbortSignal): Promise<void> {
    const { watch, leadership, log } = this.#context
    if (!leadership.isLeader) return
    const last = this.#last
    const present = new Map<string, number>()
    this.#last = present
    const rooms = roomsOf(
      [...watch.snapshot.shards.values()],
      (id) => responded.get(id),
      ({ followsDisks }) => followsDisks === true,
    )
    for (const shard of watch.snapshot.shards.values()) {
      const known = shard.nodes.flatMap(({ id }) => responded.get(id)?.usedBytes ?? [])
      if (known.length === 0 || signal.aborted) continue
      const currentBytes = Math.max(...known)
      present.set(shard.id, currentBytes)
      const isNoticeable = Math.abs(currentBytes - shard.currentBytes) >= noticeableRatio * shard.currentBytes
      const capacityBytes = changedCapacityOf(shard, currentBytes, rooms.get(shard.id))
      if (!isNoticeable && last.get(shard.id) !== currentBytes && capacityBytes === undefined) continue
      try {
        await this.#publishOne(shard, { currentBytes, capacityBytes })
      } catch (error) {
        // Another edit came first, or the tree is unreachable. The next round tries again.
        log.warn({ err: error, shard: shard.id }, 'the size of a shard was not published')
      }
    }
  }

  async #publishOne(
    shard: Shard,
    { currentBytes, capacityBytes }: { currentBytes: number; capacityBytes: number | undefined },
  ): Promise<void> {
    if (shard.currentBytes === currentBytes && capacityBytes === undefined) return
    await changeNode(this.#context.tree, treePaths.shardSize(shard.id), shardSizeCodec, (size) => {
      // Whoever adds a shard writes its capacity. Without that there is nothing to update.
      if (size === undefined) return undefined
      const capacity = size.follows_disks === true ? (capacityBytes ?? size.capacity) : size.capacity
      if (size.current === currentBytes && size.capacity === capacity) return undefined
      return { ...size, capacity, current: currentBytes }
    })
  }
}

/** Undefined if the capacity is fixed, or close enough to what the disks can hold. */
function changedCapacityOf(
  shard: Shard,
  usedBytes: number,
  roomBytes: number | undefined,
): number | undefined {
  if (roomBytes === undefined) return undefined
  const capacityBytes = Math.max(1, Math.floor(roomBytes + usedBytes))
  return Math.abs(capacityBytes - (shard.capacityBytes ?? 0)) > noticeableRoomRatio * roomBytes
    ? capacityBytes
    : undefined
}
