// Decides which tombstones the nodes of a shard may drop, and how they are compared while only some have done so. When a comparison
// of all nodes leaves no difference, they all know every deletion before it. They are told a time that is some days earlier, because
// a node may be restored from last week's backup.
import type { ServerNode } from '@backpack/cluster-model'
import { messageOf } from '@backpack/protocol'
import type { NodeClient } from '@backpack/store-client'
import { queryTombstoneTime, type TombstoneTime } from '../tombstone-time.js'

export interface ShardTombstones {
  /** Some nodes may have dropped tombstones with versions before this time, in ms since 1970. 0: none has. */
  readonly droppedBeforeMs: number
  /** Nodes that may have photos that were deleted so long ago that others have dropped the tombstone. */
  readonly outdated: ReadonlySet<string>
  /** By node: the run in which it was judged. */
  readonly runs: ReadonlyMap<string, string>
  /** The slowest clock of the nodes. A clock that runs ahead must not shorten the retention period. */
  readonly clockMs: number
  /** Why no further tombstones may be dropped, whatever a comparison finds. */
  readonly obstacle: string | undefined
  /** By node: what it cannot read any more. */
  readonly damage: ReadonlyMap<string, TombstoneTime['damaged']>
}

export interface RequestOptions {
  readonly nodes: Pick<NodeClient, 'getJson'>
  readonly keepTombstonesMs: number
  readonly signal: AbortSignal
}

/** Never rejects because of a node. */
export async function queryTombstones(
  shardNodes: readonly ServerNode[],
  { nodes, keepTombstonesMs, signal }: RequestOptions,
): Promise<ShardTombstones> {
  const times = new Map<string, TombstoneTime>()
  const obstacles: string[] = []
  const query = async (node: ServerNode) => {
    try {
      const time = await queryTombstoneTime(nodes, node, signal)
      times.set(node.id, time)
      if (time.standalone)
        obstacles.push(`store ${node.id} was started as standalone, but its shard has other stores`)
    } catch (error) {
      obstacles.push(`store ${node.id} is unreachable: ${messageOf(error)}`)
    }
  }
  await Promise.all(shardNodes.map(query))
  const known = [...times.values()]
  const droppedBeforeMs = Math.max(0, ...known.map(({ safeBeforeMs }) => safeBeforeMs))
  // A node's time plus the retention period is about when it was last found equal to the others. If that was on 1 March, and the others
  // have dropped the tombstones before 5 March, it may have a photo that was deleted on 3 March, and nothing records that deletion.
  const isOutdated = ({ safeBeforeMs }: TombstoneTime) => safeBeforeMs + keepTombstonesMs < droppedBeforeMs
  return {
    droppedBeforeMs,
    runs: new Map([...times].map(([id, { run }]) => [id, run])),
    outdated: new Set([...times].flatMap(([id, time]) => (isOutdated(time) ? [id] : []))),
    clockMs: Math.min(Date.now(), ...known.map(({ passedMs }) => passedMs)),
    obstacle: obstacles[0],
    damage: new Map([...times].map(([id, { damaged }]) => [id, damaged])),
  }
}

/** Returns why a node did not accept the time. */
export async function sendTombstoneTime(
  shardNodes: readonly ServerNode[],
  safeBeforeMs: number,
  { nodes, signal }: { nodes: Pick<NodeClient, 'post'>; signal: AbortSignal },
): Promise<string | undefined> {
  const errors: string[] = []
  const notify = async (node: ServerNode) => {
    try {
      await nodes.post(node, `/-/tombstones?safeBefore=${safeBeforeMs}`, signal)
    } catch (error) {
      errors.push(messageOf(error))
    }
  }
  await Promise.all(shardNodes.map(notify))
  return errors[0]
}
