// What is wrong with the machines of a cluster that runs `backpack start` on each. Pure.
import { describeShortfall, labelOfOptionKey, machinesOf, shortfallOf } from '@backpack/cluster-model'
import { type RaisedAlarm, raise } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'

export function alarmsOfMembers(facts: ClusterFacts): RaisedAlarm[] {
  return [
    ...alarmsOfZooKeepers(facts),
    ...alarmsOfOptions(facts),
    ...alarmsOfShards(facts),
    ...alarmsOfCount(facts),
    ...alarmsOfStops(facts),
  ]
}

/** Its stores respond until the end of the stop. After that, they have alarms of their own. */
function alarmsOfStops({ model, machines: records, node, isTreeUnreachable }: ClusterFacts): RaisedAlarm[] {
  if (isTreeUnreachable) return []
  return machinesOf(model)
    .filter(
      ({ id, nodes }) =>
        records?.get(id)?.stoppedAtMs !== undefined && nodes.some((each) => node(each.id).isUp),
    )
    .map(({ host, nodes }) =>
      raise('MACHINE_STOPPING', `The machine ${host} is stopping`, { node: nodes[0]?.id }),
    )
}

function alarmsOfCount({ model }: ClusterFacts): RaisedAlarm[] {
  const [only, ...others] = machinesOf(model)
  return only === undefined || others.length > 0
    ? []
    : [raise('SINGLE_MACHINE', `${only.host} is the only data machine of its cluster`)]
}

function alarmsOfZooKeepers({ silentZooKeepers = [], isTreeUnreachable }: ClusterFacts): RaisedAlarm[] {
  if (isTreeUnreachable) return []
  return silentZooKeepers.map((server) =>
    raise('ZOOKEEPER_SERVER_AWAY', `ZooKeeper does not respond at ${server}`),
  )
}

/** A machine that was started without a key or a period has no opinion on it, so its record lacks that option. */
function alarmsOfOptions({ model, machines: records }: ClusterFacts): RaisedAlarm[] {
  const machines = machinesOf(model).map(({ id, host }) => ({
    host,
    options: records?.get(id)?.options ?? {},
  }))
  const names = new Set(machines.flatMap(({ options }) => Object.keys(options)))
  const differing = [...names].filter(
    (name) => new Set(machines.flatMap(({ options }) => options[name] ?? [])).size > 1,
  )
  if (differing.length === 0) return []
  const hosts = machines
    .filter(({ options }) => differing.some((name) => name in options))
    .map(({ host }) => host)
  return [
    raise(
      'MACHINES_DISAGREE',
      `The machines ${hosts.join(' and ')} differ in ${differing.map(labelOfOptionKey).join(', ')}`,
    ),
  ]
}

function alarmsOfShards({ model }: ClusterFacts): RaisedAlarm[] {
  return [...model.shards.values()].flatMap((shard) => {
    const { id, isWaiting } = shard
    const shortfall = shortfallOf(model, shard)
    const needed = describeShortfall(shortfall)
    if (needed === undefined || (!isWaiting && shortfall.machines.length === 0)) return []
    const leaving = shard.leaving?.find(({ machine }) => machine !== undefined)
    if (leaving !== undefined)
      return raise('SHARD_UNEVEN', `${leaving.host} is leaving shard ${id}`, { shard: id })
    const message = `Shard ${id} ${isWaiting ? 'takes no uploads until it has' : 'lacks'} ${needed}`
    return raise('SHARD_UNEVEN', message, { shard: id })
  })
}
