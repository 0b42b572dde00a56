// Works out what is wrong with a cluster. The command, the HTTP response, the metrics and the page all show this. Pure.
import { isOneProcess, type RepairState } from '@backpack/cluster-model'
import { type Alarm, raise, sortAlarms } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'
import { withLocalRemedy } from './local-remedies.js'
import { copiesOf, type ShardCopies, sumOfMissing } from './missing-copies.js'
import { alarmsOfModel } from './model-alarms.js'
import { alarmsOfNode } from './node-alarms.js'
import { alarmsOfQueue } from './queue-alarms.js'

export interface ClusterCondition {
  /** The worst first. */
  readonly alarms: readonly Alarm[]
  /** The photos with too few copies. Undefined if that is unknown. */
  readonly underReplicated: number | undefined
  /** By shard id. */
  readonly copies: ReadonlyMap<string, ShardCopies>
  /** Repairs in progress, by shard id. */
  readonly repairs: ReadonlyMap<string, ShownRepair>
}

/** The progress of a shard's repair. */
export interface ShownRepair {
  readonly phase: 'comparing' | 'copying'
  /** Copies and deletes, and how many there will probably be. */
  readonly done: number
  readonly total: number
  readonly restMs?: number | undefined
}

export function judgeCluster(facts: ClusterFacts): ClusterCondition {
  const { servers, shards } = facts.model
  const copies = new Map([...shards.values()].map((shard) => [shard.id, copiesOf(shard, facts)]))
  const shardOf = new Map([...shards.values()].flatMap(({ id, nodes }) => nodes.map((node) => [node.id, id])))
  const ofNodes = [...servers.values()].flatMap((node) => {
    const id = shardOf.get(node.id)
    const ofShard = id === undefined ? undefined : copies.get(id)
    return alarmsOfNode(node, ofShard && { id: id as string, copies: ofShard }, facts)
  })
  const unreachable = [...shards.values()].filter(({ nodes }) => {
    return nodes.length > 0 && nodes.every(({ id }) => !facts.node(id).isUp)
  })
  const alarms = sortAlarms([
    ...unreachable.map(({ id }) => raise('SHARD_AWAY', `No node of shard ${id} answers`, { shard: id })),
    ...ofNodes,
    ...alarmsOfRepairs(facts),
    ...alarmsOfQueue(facts),
    ...alarmsOfModel(facts),
  ])
  return {
    alarms: isOneProcess(facts.model) ? alarms.map((alarm) => withLocalRemedy(alarm, facts.model)) : alarms,
    underReplicated: sumOfMissing(copies.values()),
    copies,
    repairs: new Map([...facts.repairs].flatMap(([id, state]) => showRepair(id, state))),
  }
}

function showRepair(id: string, { phase, done, total, restMs }: RepairState): [string, ShownRepair][] {
  return phase === 'done' ? [] : [[id, { phase, done, total, restMs }]]
}

/** While a node is down, a repair cannot be complete, and the node has an alarm of its own. */
function alarmsOfRepairs({ model, repairs, node }: ClusterFacts): Alarm[] {
  return [...model.shards.values()].flatMap(({ id, nodes }) => {
    const { last, phase } = repairs.get(id) ?? {}
    if (phase !== 'done' || last === undefined || last.problems.length === 0) return []
    if (!nodes.every((each) => node(each.id).isUp)) return []
    const message = `The last repair of shard ${id} left something to do: ${last.problems.join('; ')}`
    return [raise('REPAIR_INCOMPLETE', message, { shard: id, sinceMs: last.endedAtMs })]
  })
}
