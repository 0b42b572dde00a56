// Works out what is wrong with a cluster. The command, the HTTP response, the metrics and the page all show this. Pure.
import {
  type BackupRecord,
  isBackupLate,
  isInFuture,
  nameOfStore,
  nameOfTarget,
  type QueueFigures,
  type RepairState,
  type ServerNode,
  warnOfSharedHosts,
} from '@backpack/cluster-model'
import { describeOtherProtocol, protocolNumber } from '@backpack/protocol'
import { countOf, formatBytes, formatCount, formatTime } from '@backpack/system'
import { type Alarm, raise, type RaisedAlarm, sortAlarms } from './alarm.js'
import { alarmsOfAccess } from './access-alarms.js'
import { alarmsOfTarget } from './backup-alarms.js'
import { alarmsOfBuckets } from './bucket-alarms.js'
import type { ClusterFacts } from './cluster-facts.js'
import { alarmsOfCopies } from './copy-alarms.js'
import { isFull } from './disk-alarms.js'
import { alarmsOfDoubts } from './doubted-disks.js'
import { copiesOf, type ShardCopies, sumOfMissing } from './missing-copies.js'
import { alarmsOfNode } from './node-alarms.js'
import { alarmsOfProcesses } from './process-alarms.js'
import { alarmsOfStart } from './start-alarms.js'
import { withRemedy } from './remedies.js'
import { alarmsOfKeys } from './key-alarms.js'
import { alarmsOfMassDeletions } from './mass-deletion-alarms.js'
import { alarmsOfMembers } from './member-alarms.js'
import { alarmsOfFailures } from './failure-alarms.js'
import { alarmsOfEvents } from './event-alarms.js'
import { alarmsOfLosses, listRolledBack, type RolledBackWrites } from './loss-alarms.js'

export interface ClusterCondition {
  /** The worst first. */
  readonly alarms: readonly Alarm[]
  /** The photos with too few copies. Undefined if that is unknown. */
  readonly underReplicated: number | undefined
  /** By shard id. */
  readonly copies: ReadonlyMap<string, ShardCopies>
  /** Repairs in progress, by shard id. */
  readonly repairs: ReadonlyMap<string, ShownRepair>
  /** Missing if there are none. */
  readonly rolledBack?: readonly RolledBackWrites[]
  /** The time of the state that the last successful backup has saved. */
  readonly backups?: readonly BackupRecord[] | undefined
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
  const unreachable = [...shards.values()].filter(({ nodes, isWaiting }) => {
    return !isWaiting && nodes.length > 0 && nodes.every(({ id }) => !facts.node(id).isUp)
  })
  const specific = [
    ...unreachable.map(({ id }) =>
      raise('SHARD_AWAY', `All stores of shard ${id} are unreachable`, { shard: id }),
    ),
    ...ofNodes,
    ...alarmsOfCopies(facts, ofNodes),
    ...alarmsOfDoubts(facts, ofNodes),
    ...alarmsOfSpool(facts),
    ...alarmsOfLosses(facts),
    ...alarmsOfBuckets(facts),
    ...alarmsOfRepairs(facts),
    ...alarmsOfQueue(facts),
    ...alarmsOfEvents(facts.events ?? []),
    ...alarmsOfModel(facts),
    ...alarmsOfMembers(facts),
    ...alarmsOfProcesses(facts),
    ...alarmsOfBackup(facts),
    ...(facts.backups ?? []).flatMap(alarmsOfTarget),
    ...alarmsOfStart(facts),
    ...alarmsOfVanished(facts),
    ...alarmsOfMassDeletions(facts),
    ...alarmsOfKeys(facts),
    ...alarmsOfErasure(facts),
    ...alarmsOfTimes(facts),
    ...alarmsOfMoves(facts),
    ...(facts.workAlarms ?? []),
  ]
  const alarms = sortAlarms([...specific, ...alarmsOfFailures(facts, specific)])
  const rolledBack = listRolledBack(facts)
  return {
    alarms: alarms.map((alarm) => withRemedy(alarm, facts)),
    underReplicated: sumOfMissing(copies.values()),
    copies,
    repairs: new Map([...facts.repairs].flatMap(([id, state]) => showRepair(id, state))),
    backups: facts.backups,
    ...(rolledBack.length > 0 && { rolledBack }),
  }
}

function showRepair(id: string, { phase, done, total, restMs }: RepairState): [string, ShownRepair][] {
  return phase === 'done' ? [] : [[id, { phase, done, total, restMs }]]
}

function alarmsOfSpool({ isSpoolFull = false, model, machine }: ClusterFacts): RaisedAlarm[] {
  if (!isSpoolFull) return []
  const message =
    model.setup === 'daemons'
      ? "The disk of a coordinator's spool directory is full: large uploads fail"
      : 'The disk of the data directory is full: large uploads fail, and so may changes of buckets and keys'
  return [raise('DISK_FULL', message, { machine })]
}

function alarmsOfMoves({ failures }: ClusterFacts): RaisedAlarm[] {
  return (failures?.moves ?? []).map(({ bucket, problem }) =>
    raise(
      'ORIGIN_FAILING',
      `Bucket ${bucket} cannot be copied from its origin. ${problem.replace(/\.$/, '')}`,
      { bucket },
    ),
  )
}

function alarmsOfBackup({ backups = [], atMs }: ClusterFacts): RaisedAlarm[] {
  return backups
    .filter((record) => isBackupLate(record, atMs))
    .map((record) => {
      const { succeededAtMs, scheduledSinceMs, machine } = record
      const target = nameOfTarget(record)
      const only = scheduledSinceMs === undefined ? 'backup' : 'backup to the target of --backup-to'
      const which = backups.length > 1 || machine !== undefined ? `backup to ${target}` : only
      const message =
        succeededAtMs === undefined
          ? `No ${which} has succeeded yet`
          : `The last successful ${which} is of ${formatTime(succeededAtMs)}${succeededAtMs > atMs ? ', which is in the future' : ''}`
      return raise('BACKUP_LATE', message, { target })
    })
}

function alarmsOfVanished({ backups = [] }: ClusterFacts): RaisedAlarm[] {
  const count = Math.max(0, ...backups.map(({ vanishedObjects = 0 }) => vanishedObjects))
  const message = `The last backup found that the server lacks ${countOf(count, 'object')} that nobody has deleted`
  return count === 0 ? [] : [raise('OBJECTS_VANISHED', message)]
}

function alarmsOfErasure({ model, node, arePartsOverdue = false }: ClusterFacts): RaisedAlarm[] {
  const ofNodes = [...model.servers.keys()].flatMap((id) => {
    const { isUp, figures } = node(id)
    if (!isUp && model.retention?.eraseAfterMs !== undefined)
      return raise(
        'ERASURE_LATE',
        `${nameOfStore(model, 'Store', id)} is unreachable, so it keeps what is deleted`,
        { node: id },
      )
    return figures?.isErasureFailing === true
      ? raise(
          'ERASURE_LATE',
          `Erasure fails on ${nameOfStore(model, 'store', id)}, and its log has the cause`,
          { node: id },
        )
      : []
  })
  const message = 'The parts of deleted multipart objects are not removed in time, and the log has the cause'
  return arePartsOverdue ? [...ofNodes, raise('ERASURE_LATE', message)] : ofNodes
}

/** A store whose own clock is later than this one has an alarm for that. */
function alarmsOfTimes({ model, node, atMs }: ClusterFacts): RaisedAlarm[] {
  const timesMs = [...model.servers.keys()].flatMap((id) => {
    const { highestVersionMs = 0, clockMs = 0 } = node(id).figures ?? {}
    return isInFuture(highestVersionMs, Math.max(atMs, clockMs)) ? highestVersionMs : []
  })
  if (timesMs.length === 0) return []
  return [raise('TIME_IN_FUTURE', `The latest change is dated ${formatTime(Math.max(...timesMs))}`)]
}

/** While a node is down, a repair cannot be complete, and the node has an alarm of its own. */
function alarmsOfRepairs({ model, repairs, node }: ClusterFacts): RaisedAlarm[] {
  return [...model.shards.values()].flatMap(({ id, nodes }) => {
    const { last, phase } = repairs.get(id) ?? {}
    if (phase !== 'done' || last === undefined || last.problems.length === 0) return []
    // Losses have their own alarms, which end without another repair.
    if (last.hasOnlyLosses === true) return []
    // If its own nodes are equal, the cause is in another shard.
    const needed = last.nodesEqual === true ? [...model.shards.values()].flatMap((each) => each.nodes) : nodes
    if (!needed.every((each) => node(each.id).isUp)) return []
    const message = `The last repair of shard ${id} was incomplete: ${last.problems.join('; ')}`
    return [raise('REPAIR_INCOMPLETE', message, { shard: id, sinceMs: last.endedAtMs })]
  })
}

/** Replicators need seconds. After a queue server is lost, its tasks are due after one more minute. */
const queueLagMsMax = 120_000

/** What is wrong with the queue of missing copies. */
function alarmsOfQueue(facts: ClusterFacts): RaisedAlarm[] {
  const { queue } = facts
  if (facts.model.setup === 'server' && (queue?.serversTaking ?? queue?.serversUp ?? 0) === 0)
    return [raise('QUEUE_AWAY', 'The queue is unavailable: uploads need all stores of a shard')]
  if (queue === undefined || queue.serversUp === 0)
    return [raise('QUEUE_AWAY', 'No queue server responds: uploads need all stores of a shard')]
  return [...alarmsOfServers(queue), ...alarmsOfTasks(queue, facts)]
}

function alarmsOfServers({ servers, serversUp, serversTaking = serversUp }: QueueFigures): RaisedAlarm[] {
  if (serversTaking === 0) {
    const why = 'they are full, cannot save to their disk, or are replicas'
    return [raise('QUEUE_AWAY', `No queue server accepts tasks: ${why}`)]
  }
  if (serversTaking >= servers) return []
  const silent = servers - serversUp
  const refusing = serversUp - serversTaking
  const clauses = [
    ...(silent > 0 ? [`${silent} of ${countOf(servers, 'server')} of the queue do not respond`] : []),
    ...(refusing > 0 ? [`${refusing} of ${countOf(servers, 'server')} of the queue reject tasks`] : []),
  ]
  return [raise('QUEUE_SERVER_AWAY', clauses.join(', and '))]
}

function alarmsOfTasks(queue: QueueFigures, { atMs, node }: ClusterFacts): RaisedAlarm[] {
  const { parked, total, oldestAgeMs, byTarget } = queue
  const alarms: RaisedAlarm[] = []
  if (parked > 0) {
    const tasks = countOf(parked, 'parked task')
    alarms.push(raise('TASKS_PARKED', `${tasks}: these copies or deletes failed`))
  }
  // Tasks for a node that is down have to wait, and the node has an alarm of its own.
  const hasTasksForOthers = byTarget === undefined || Object.keys(byTarget).some((id) => node(id).isUp)
  if (total > 0 && hasTasksForOthers && oldestAgeMs > queueLagMsMax) {
    const minutes = Math.floor(oldestAgeMs / 60_000)
    const message = `The oldest of ${formatCount(total)} missing copies has waited for ${minutes} minutes`
    alarms.push(raise('TASKS_LATE', message, { sinceMs: atMs - oldestAgeMs }))
  }
  return alarms
}

/** With less than this fraction of their capacity, the shards are nearly full. */
const freeRatioMin = 0.05
const kinds = ['store', 'replicator', 'coordinator'] as const

/** What is wrong with the model, and with the daemons that it names. */
function alarmsOfModel(facts: ClusterFacts): RaisedAlarm[] {
  const { isTreeUnreachable, model } = facts
  const unreachable =
    model.setup === 'server' ? 'The cluster configuration file cannot be read' : 'ZooKeeper is unreachable'
  return [
    ...(isTreeUnreachable ? [raise('ZOOKEEPER_AWAY', unreachable)] : []),
    ...model.problems.map((problem) => raise('MODEL_PROBLEM', problem)),
    ...model.daemons.flatMap(({ kind, hostname, pid, protocol = protocolNumber }) =>
      protocol === protocolNumber
        ? []
        : raise(
            'MODEL_PROBLEM',
            describeOtherProtocol(`The ${kind} on ${hostname} (process ${pid})`, protocol),
          ),
    ),
    ...alarmsOfAccess(facts),
    ...(facts.unreadableRecords ?? []).map(({ path, question }) =>
      raise('MODEL_PROBLEM', `The record ${path} cannot be read, so it is unknown ${question}`, {
        target: path,
      }),
    ),
    ...alarmsOfRoom(facts),
    ...alarmsOfReplicators(facts),
    ...alarmsOfMachines(facts),
    ...alarmsOfVersions(facts),
  ]
}

/** The alarms of the capacity that the model gives the shards, not of their disks. */
function alarmsOfRoom({ model }: ClusterFacts): RaisedAlarm[] {
  const writable = [...model.shards.values()].filter(({ readOnly }) => !readOnly)
  if (writable.length === 0) return [raise('NO_WRITABLE_SHARD', 'No shard accepts uploads')]
  let roomBytes = 0
  let allBytes = 0
  for (const { capacityBytes, currentBytes } of writable) {
    // A problem of the model, which is reported anyway.
    if (capacityBytes === undefined) return []
    allBytes += capacityBytes
    roomBytes += Math.max(0, capacityBytes - currentBytes)
  }
  if (roomBytes >= freeRatioMin * allBytes) return []
  const message = `The writable shards have room for ${formatBytes(roomBytes)} more`
  // A capacity that follows the disks is covered by the alarms of the nodes.
  if (!isFull(roomBytes, allBytes) || writable.some(({ followsDisks }) => followsDisks === true))
    return [raise('ROOM_LOW', message)]
  return [
    raise('ROOM_LOW', message),
    raise('NO_WRITABLE_SHARD', 'The shards have reached their capacity, so uploads fail'),
  ]
}

function alarmsOfReplicators({ model: { shards, daemons } }: ClusterFacts): RaisedAlarm[] {
  const hasCopies = [...shards.values()].some(({ nodes }) => nodes.length > 1)
  const isRunning = daemons.some(({ kind }) => kind === 'replicator')
  return !hasCopies || isRunning ? [] : [raise('NO_REPLICATOR', 'No replicator is running')]
}

/** A cluster on one machine is a trial: nothing can be done about it there. */
function alarmsOfMachines({ model: { servers, shards } }: ClusterFacts): RaisedAlarm[] {
  const hosts = new Set([...servers.values()].map(({ host }) => host.toLowerCase()))
  if (hosts.size < 2) return []
  return [...shards.values()].flatMap(({ id, nodes }) => {
    // The disks of one `backpack start` share a machine on purpose.
    const ownerOf = ({ machine, localDirectory }: ServerNode) => machine?.id ?? localDirectory !== undefined
    const further = nodes.filter(
      (node, at) =>
        ownerOf(node) !== false && nodes.findIndex((other) => ownerOf(other) === ownerOf(node)) < at,
    )
    const ids = nodes.filter((node) => !further.includes(node)).map((node) => node.id)
    return warnOfSharedHosts(id, ids, servers).map((message) =>
      raise('COPIES_TOGETHER', message, { shard: id }),
    )
  })
}

/** Each kind of daemon has versions of its own. */
function alarmsOfVersions({ model: { servers, daemons }, node }: ClusterFacts): RaisedAlarm[] {
  const versions = new Map(kinds.map((kind) => [kind, new Set<string>()]))
  for (const { kind, packageVersion } of daemons) versions.get(kind)?.add(packageVersion)
  for (const id of servers.keys()) {
    const { figures } = node(id)
    if (figures !== undefined) versions.get('store')?.add(figures.packageVersion)
  }
  const mixed = [...versions].flatMap(([kind, found]) => {
    return found.size < 2 ? [] : [`${kind}s: ${[...found].toSorted().join(', ')}`]
  })
  return mixed.length === 0
    ? []
    : [raise('VERSIONS_MIXED', `Daemons of several versions are running (${mixed.join('; ')})`)]
}
