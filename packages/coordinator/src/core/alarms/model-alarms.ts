// What is wrong with the model, and with the daemons that it names. Pure.
import { warnOfSharedHosts } from '@backpack/cluster-model'
import { formatBytes } from '@backpack/command-line'
import { type Alarm, raise } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'

/** With less than this fraction of their capacity, the shards are nearly full. */
const freeRatioMin = 0.05
const kinds = ['store', 'replicator', 'coordinator'] as const

export function alarmsOfModel(facts: ClusterFacts): Alarm[] {
  const { isTreeAway, model } = facts
  return [
    ...(isTreeAway ? [raise('ZOOKEEPER_AWAY', 'ZooKeeper does not answer')] : []),
    ...model.problems.map((problem) => raise('MODEL_PROBLEM', problem)),
    ...alarmsOfRoom(facts),
    ...alarmsOfReplicators(facts),
    ...alarmsOfMachines(facts),
    ...alarmsOfVersions(facts),
  ]
}

/** Of the capacity that the model gives the shards, not of their disks. */
function alarmsOfRoom({ model }: ClusterFacts): Alarm[] {
  const writable = [...model.shards.values()].filter(({ readOnly }) => !readOnly)
  if (writable.length === 0) return [raise('NO_WRITABLE_SHARD', 'No shard takes uploads')]
  let roomBytes = 0
  let allBytes = 0
  for (const { capacityBytes, currentBytes } of writable) {
    // A problem of the model, which is reported anyway.
    if (capacityBytes === undefined) return []
    allBytes += capacityBytes
    roomBytes += Math.max(0, capacityBytes - currentBytes)
  }
  if (roomBytes >= freeRatioMin * allBytes) return []
  const message = `The shards that take uploads have room for ${formatBytes(roomBytes)} more`
  return [raise('ROOM_LOW', message)]
}

function alarmsOfReplicators({ model: { shards, daemons } }: ClusterFacts): Alarm[] {
  const hasCopies = [...shards.values()].some(({ nodes }) => nodes.length > 1)
  const isRunning = daemons.some(({ kind }) => kind === 'replicator')
  return !hasCopies || isRunning ? [] : [raise('NO_REPLICATOR', 'No replicator is running')]
}

/** A cluster on one machine is a trial: nothing can be done about it there. */
function alarmsOfMachines({ model: { servers, shards } }: ClusterFacts): Alarm[] {
  const hosts = new Set([...servers.values()].map(({ host }) => host.toLowerCase()))
  if (hosts.size < 2) return []
  return [...shards.values()].flatMap(({ id, nodes }) => {
    // The disks of a one-process server share a machine on purpose.
    const [, ...further] = nodes.filter(({ localDirectory }) => localDirectory !== undefined)
    const ids = nodes.filter((node) => !further.includes(node)).map((node) => node.id)
    return warnOfSharedHosts(id, ids, servers).map((message) =>
      raise('COPIES_TOGETHER', message, { shard: id }),
    )
  })
}

/** Each kind of daemon has versions of its own. */
function alarmsOfVersions({ model: { servers, daemons }, node }: ClusterFacts): Alarm[] {
  const versions = new Map(kinds.map((kind) => [kind, new Set<string>()]))
  for (const { kind, packageVersion } of daemons) versions.get(kind)?.add(packageVersion)
  for (const id of servers.keys()) {
    const { figures } = node(id)
    if (figures !== undefined) versions.get('store')?.add(figures.packageVersion ?? 'an earlier one')
  }
  const mixed = [...versions].flatMap(([kind, found]) => {
    return found.size < 2 ? [] : [`${kind}s: ${[...found].toSorted().join(', ')}`]
  })
  return mixed.length === 0
    ? []
    : [raise('VERSIONS_MIXED', `Daemons of several versions are running (${mixed.join('; ')})`)]
}
