// What is wrong with single nodes. Pure.
import { type EpochRecord, nameOfStore, type ServerNode, unverifiedProblem } from '@backpack/cluster-model'
import { countOf, formatCount } from '@backpack/system'
import type { NodeFigures } from '../nodes/measurements.js'
import { type RaisedAlarm, raise } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'
import { alarmsOfDisk, canUploadElsewhere } from './disk-alarms.js'
import type { ShardCopies } from './missing-copies.js'

const minuteMs = 60_000
/** A disk that has spun up, or has retried a sector, is prompt again sooner. */
const slowDiskMsMin = 5_000

interface ShardOfNode {
  readonly id: string
  readonly copies: ShardCopies
}

/** `shard` is undefined for a server in no shard. */
export function alarmsOfNode(
  node: ServerNode,
  shard: ShardOfNode | undefined,
  facts: ClusterFacts,
): RaisedAlarm[] {
  const about = { node: node.id, shard: shard?.id }
  const { isUp, downSinceMs, figures } = facts.node(node.id)
  const name = nameOfStore(facts.model, 'Store', node.id)
  if (!isUp) {
    const where = facts.model.setup === 'daemons' ? ` (${node.url})` : ''
    return [
      raise('NODE_DOWN', `${name}${where} is unreachable`, {
        ...about,
        sinceMs: downSinceMs,
      }),
    ]
  }
  const subject = { ...about, name }
  const refill = shard === undefined ? [] : alarmOfEpochHistory(subject, shard, facts)
  return figures === undefined ? refill : [...refill, ...alarmsOfFigures(subject, figures, facts)]
}

interface About {
  readonly name: string
  readonly node: string
  readonly shard: string | undefined
}

function alarmsOfFigures(
  { name, ...about }: About,
  figures: NodeFigures,
  facts: ClusterFacts,
): RaisedAlarm[] {
  const { isReady, sealedVolumes, damagedBlobs, clockAheadMs } = figures
  const alarms: RaisedAlarm[] = []
  if (!isReady) alarms.push(raise('NODE_NOT_READY', `${name} responds, but does not serve photos`, about))
  const slowForMs = figures.diskLoad.slowForMs ?? 0
  if (slowForMs >= slowDiskMsMin)
    alarms.push(raise('DISK_SLOW', `${name} is very slow to read or write, or hangs`, about))
  if (sealedVolumes > 0) {
    const volumes = countOf(sealedVolumes, 'volume')
    alarms.push(raise('VOLUME_SEALED', `${name} sealed ${volumes} because a disk write failed`, about))
  }
  if (damagedBlobs > 0) {
    const photos = countOf(damagedBlobs, 'damaged photo')
    alarms.push(raise('PHOTOS_DAMAGED', `${name} has ${photos}`, about))
  }
  const isServer = facts.model.setup !== 'daemons'
  const hasRoomElsewhere = isServer && canUploadElsewhere(facts.model, about.shard)
  alarms.push(...alarmsOfDisk(about, figures, { name, isServer, hasRoomElsewhere }))
  if (Math.abs(clockAheadMs) > facts.clockDifferenceMsMax) {
    const seconds = formatCount(Math.round(Math.abs(clockAheadMs) / 1_000))
    const where = clockAheadMs > 0 ? 'behind' : 'ahead of'
    alarms.push(
      raise(
        'CLOCK_DIFFERS',
        `The clock of ${nameOfStore(facts.model, 'store', about.node)} is ${seconds} s ${where} that of a coordinator`,
        about,
      ),
    )
  }
  return alarms
}

const codesOfEpochProblem = {
  new: 'NODE_NEW',
  emptied: 'NODE_EMPTIED',
  [unverifiedProblem]: 'NODE_PUT_BACK',
  misplaced: 'NODE_MISPLACED',
} as const

const sentences: Readonly<Record<NonNullable<EpochRecord['problem']>, string>> = {
  new: 'was never compared with its shard',
  emptied: 'was emptied',
  [unverifiedProblem]: 'was restored from a backup or a snapshot, or lost its most recent writes',
  misplaced: 'is using a disk that belongs to another shard',
}

function alarmOfEpochHistory(
  { name, ...about }: About,
  shard: ShardOfNode,
  facts: ClusterFacts,
): RaisedAlarm[] {
  const epochRecord = facts.epochs.get(about.node)
  const lacks = describeLack(shard, about.node, facts)
  if (epochRecord?.problem !== undefined) {
    const { problem, sinceMs } = epochRecord
    if (problem === 'emptied' && epochRecord.isReplaced === true)
      return [
        raise('NODE_NEW', `${name} has replaced a failed disk, and is being filled${lacks}`, {
          ...about,
          sinceMs,
        }),
      ]
    const ending = problem === 'misplaced' ? '' : lacks
    return [
      raise(codesOfEpochProblem[problem], `${name} ${sentences[problem]}${ending}`, { ...about, sinceMs }),
    ]
  }
  const sinceMs = facts.queue?.needsRepair[about.node]
  if (sinceMs === undefined) return []
  return [raise('NODE_INCOMPLETE', `${name} needs a repair${lacks}`, { ...about, sinceMs })]
}

function describeLack({ id, copies }: ShardOfNode, nodeId: string, { repairs }: ClusterFacts): string {
  const { photos, byNode } = copies
  const missing = byNode.get(nodeId)
  if (missing === undefined || missing === 0 || photos === undefined) return ''
  const repair = repairs.get(id)
  const restMs = repair?.phase === 'copying' ? repair.restMs : undefined
  const time =
    restMs === undefined ? '' : `, for about ${countOf(Math.ceil(restMs / minuteMs), 'more minute')}`
  return `: it lacks about ${formatCount(missing)} of ${countOf(photos, 'photo')}${time}`
}
