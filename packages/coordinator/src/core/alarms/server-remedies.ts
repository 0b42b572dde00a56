// The remedies for `backpack start`, which has no daemons to start one by one, and as a server neither Redis nor ZooKeeper. They depend on
// whether it is running, and on the copies that remain. Pure.
import { resolve } from 'node:path'
import {
  isMachineRunning,
  machinesOf,
  ownMachineId,
  runsStores,
  type ServerNode,
} from '@backpack/cluster-model'
import { shellWord } from '@backpack/command-line'
import type { Alarm, AlarmCode } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'

const remedies: Partial<Record<AlarmCode, string>> = {
  SHARD_AWAY:
    'Check that its disks are mounted and its replicas are reachable. If all are lost, replace them with `backpack disk replace --force`, and then run `backpack rewind --from-backup`.',
  NODE_NOT_READY: 'Wait, if `backpack start` is starting or stopping. Otherwise see its log.',
  ROOM_LOW:
    'Add disks with `backpack grow`, or delete photos. If the disks have more room than the shard, run `backpack shard resize`.',
  QUEUE_AWAY: 'Check that the disk of the data directory is neither full nor failing.',
  NO_REPLICATOR: 'Wait, if `backpack start` is starting or stopping. Otherwise see its log.',
  REPAIR_INCOMPLETE:
    'Fix the cause that the message names, then run `backpack repair`. The server also retries automatically.',
  PARTS_MISSING:
    '`backpack bucket check` names all such objects. Restore them with `backpack rewind --from-backup`, upload them again, or delete them.',
  TASKS_PARKED: '`backpack queue parked` gives the reasons. Fix them, then run `backpack queue retry`.',
  TASKS_LATE: 'See the log of `backpack start`, and check that its disks and replicas respond.',
  ZOOKEEPER_AWAY:
    'Check the disk of the data directory and its `cluster.json`. Until then `backpack start` uses the last configuration that it read.',
  VERSIONS_MIXED: 'Finish the upgrade: first the replicas, then `backpack start`.',
}

const messages: Partial<Record<AlarmCode, string>> = {
  ZOOKEEPER_AWAY: 'The cluster configuration file cannot be read',
  QUEUE_AWAY: 'The queue is unavailable: uploads need all nodes of a shard',
}

/** A member has the general remedies and messages for the services that a server lacks. */
const remediesOfMember: Partial<Record<AlarmCode, string>> = {
  QUEUE_AWAY:
    'Start the Redis servers, or free their memory and disks. `backpack queue show` gives the reason.',
  ZOOKEEPER_AWAY:
    'Start the ZooKeeper servers, or check the network. Until then, conditional writes and changes of the configuration fail.',
  NO_REPLICATOR: 'Run `backpack start` on at least one machine.',
  VERSIONS_MIXED: 'Finish the upgrade, one machine at a time.',
}

/** A server that is not running has these alarms for that reason alone. */
const codesOfStoppedServer: readonly AlarmCode[] = ['SHARD_AWAY', 'NODE_DOWN', 'QUEUE_AWAY', 'NO_REPLICATOR']

export function withServerRemedy(alarm: Alarm, facts: ClusterFacts): Alarm {
  const { code, message, remedy } = alarm
  const node = facts.model.servers.get(alarm.node ?? '')
  if (node?.machine !== undefined) return { ...alarm, remedy: remedyOnMember(alarm, node, facts) ?? remedy }
  if (ownMachineId(facts.model) !== undefined)
    return { ...alarm, remedy: remediesOfMember[code] ?? remedies[code] ?? remedy }
  // A replica runs by itself, so most of its alarms stay as they are.
  if (node !== undefined && node.localDirectory === undefined) {
    if (code !== 'NODE_DOWN') return alarm
    const replace = commandFor(facts.model, `disk replace ${shellWord(node.url)} NEW_PLACE --force`)
    return {
      ...alarm,
      remedy: `Start its \`backpack serve\`, and check the network. If it is lost, run ${replace}.`,
    }
  }
  const own =
    facts.isStopped === true && codesOfStoppedServer.includes(code)
      ? 'Run `backpack start` with the data directory.'
      : (remedyOfDisk(alarm, node, facts) ?? remedies[code])
  return { ...alarm, message: messages[code] ?? message, remedy: own ?? remedy }
}

/** A command of `backpack` or `backpack-cluster` for a remedy, with the data directory if there is one. */
export function commandFor(model: ClusterFacts['model'], words: string): string {
  if (!runsStores(model)) return `\`backpack-cluster ${words}\``
  const file = model.dataDirectory === undefined ? '' : ` --file ${shellWord(resolve(model.dataDirectory))}`
  return `\`backpack ${words}${file}\``
}

/** The same on every machine, because any of them may send the alert. */
function remedyOnMember(alarm: Alarm, node: ServerNode, facts: ClusterFacts): string | undefined {
  const machine = machinesOf(facts.model).find(({ nodes }) => nodes.includes(node))
  const isSilent = machine?.nodes.every(({ id }) => !facts.node(id).isUp) === true
  if (alarm.code === 'NODE_NEW' && [...facts.model.servers.keys()].some((id) => !facts.node(id).isUp))
    return 'Start the other machines, so that the copies can be compared. If one is lost, run `backpack machine remove` for it.'
  if (alarm.code === 'NODE_DOWN' && isSilent && !isMachineRunning(facts.model, machine.id))
    return `Check the machine ${node.host}, its \`backpack start\` and the network. If it is lost, run \`backpack machine remove ${shellWord(node.host)}\` on another machine.`
  const model = { ...facts.model, dataDirectory: undefined }
  const remedy = remedyOfDisk(
    alarm,
    { ...node, localDirectory: node.machine?.directory },
    { ...facts, model },
  )
  // A machine that has just died is still registered.
  const where = isSilent ? `Check that the machine ${node.host} is running. If it is` : `On ${node.host}`
  return remedy === undefined ? remedies[alarm.code] : `${where}: ${remedy}`
}

function remedyOfDisk(
  { code, shard }: Alarm,
  node: ServerNode | undefined,
  facts: ClusterFacts,
): string | undefined {
  if (node?.localDirectory === undefined) return undefined
  const { model } = facts
  const path = shellWord(resolve(model.dataDirectory ?? '', node.localDirectory))
  const replace = (more = '') => commandFor(model, `disk replace ${path} EMPTY_DIRECTORY${more}`)
  if (code === 'NODE_MISPLACED') return `Mount the disks where they belong, or run ${replace()}.`
  if (code === 'DISK_SLOW')
    return `Check the disk with \`dmesg\` and \`smartctl\`. It is used again when it recovers. If it fails, run ${replace()}.`
  if (code === 'VOLUME_SEALED')
    return `Check the disk soon, with \`dmesg\` and \`smartctl\`. If it fails, run ${replace()}.`
  if (code !== 'NODE_DOWN') return undefined
  const copies = model.shards.get(shard ?? '')?.nodes ?? []
  const check = 'Check that the disk is mounted: the log of the server has the cause.'
  const isCurrent = ({ id }: ServerNode) => facts.copyRecord?.stores[id]?.state === 'current'
  const up = copies.filter(({ id }) => facts.node(id).isUp)
  if (up.length > 0 && isCurrent(node) && !up.some(isCurrent))
    return `${check} It has writes that the reachable copies lack. If the disk is lost, run ${replace(' --force')}.`
  if (up.length > 0)
    return `${check} The other copies serve its photos. If the disk is lost, run ${replace()}.`
  if (copies.length > 1)
    return `${check} No other copy of its photos is reachable, so bring one back before you replace this disk.`
  return model.shards.size === 1
    ? `${check} It has the only copy. If the disk is lost, run \`backpack restore\` with your backup.`
    : `${check} It has the only copy of its shard. If the disk is lost, run ${replace(' --force')}, and then \`backpack rewind --from-backup\`.`
}
