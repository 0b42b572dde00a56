// Draws the shard for an upload. The higher its cost (`pain`) for the upload, the less likely a shard is drawn. The formula is
// Backrunner's, with limits. docs/design/placement.md explains each term,
// and docs/design/decisions.md#weighted-placement gives the reasons.
import type { ClusterSnapshot, ServerNode, Shard } from '@backpack/cluster-model'
import { countedBytesMin } from '../nodes/write-measurements.js'
import type { Measurements, NodeMeasurement } from '../nodes/measurements.js'
import { type Exclusion, exclusionOf, takenBytesOf } from './exclude-shard.js'

/** The cost of each node of an empty shard. Cost has the unit of time: this is as much as 5 ms of writing. */
const emptyPainUs = 5_000
/** Keeps the cost of a full shard finite. */
const freeMin = 1e-6
/** For a node that does not respond or sends no statistics: worse than any disk, but the shard is still better than none. */
const unreachablePainUs = 1e9
const unknownPainUs = 1e8
/** For each blob that one node has and another lacks. */
const lackingPainUs = 1_000
/**
 * A difference of this many blobs, or of this fraction of the larger node, does not count. Copies are made after the response,
 * and every coordinator polls every node at a different moment.
 */
const lackingBlobsMin = 100
const lackingRatioMin = 0.01
/**
 * The limit of the imbalance term: as much as one more empty node. A replica that lags or is being repaired lacks millions
 * of blobs. Without a limit its shard would get no uploads until the repair is over. With it, a shard of two healthy nodes
 * loses a third of its uploads at most.
 */
const lackingPainUsMax = emptyPainUs

export interface ShardFactors {
  /** The free fraction of the capacity, 0 to 1. Uploads in flight count as stored. */
  readonly free: number
  /** The cost is the sum of this and the following values. */
  readonly spacePain: number
  readonly writePain: number
  readonly awayPain: number
  readonly unknownPain: number
  readonly imbalancePain: number
}

export interface RatedShard {
  readonly shard: Shard
  /** The sum of the costs in `factors`, roughly in microseconds. Above 0. */
  readonly pain: number
  /** 1 / pain. The chance of being drawn is proportional to this. */
  readonly weight: number
  /** Whether less than the soft limit would stay free. */
  readonly softlyFull: boolean
  readonly factors: ShardFactors
}

export interface ExcludedShard {
  readonly shard: Shard
  readonly excluded: Exclusion
}

export type ShardScore = RatedShard | ExcludedShard

export function isRated(score: ShardScore): score is RatedShard {
  return 'weight' in score
}

/** Rates or excludes every shard of the model as the place of a new blob of `sizeBytes`. Pure. */
export function scoreShards(
  snapshot: Pick<ClusterSnapshot, 'shards'>,
  measurements: Measurements,
  sizeBytes: number,
): ShardScore[] {
  return Array.from(snapshot.shards.values(), (shard): ShardScore => {
    const excluded = exclusionOf(shard, measurements, sizeBytes)
    return excluded === undefined ? scoreShard(shard, measurements, sizeBytes) : { shard, excluded }
  })
}

/** Undefined if every shard is excluded. Pure, except for `measurements.random`. */
export function pickShard(
  snapshot: Pick<ClusterSnapshot, 'shards'>,
  measurements: Measurements,
  sizeBytes: number,
): Shard | undefined {
  return drawShard(scoreShards(snapshot, measurements, sizeBytes), measurements.random)
}

/** Draws one of the candidate shards, with a chance in proportion to its weight. */
export function drawShard(scores: readonly ShardScore[], random: () => number): Shard | undefined {
  const candidates = inQuestion(scores)
  const total = candidates.reduce((sum, { weight }) => sum + weight, 0)
  let left = random() * total
  for (const { shard, weight } of candidates) {
    left -= weight
    if (left < 0) return shard
  }
  // Because of rounding, a small remainder may be left after the last one.
  return candidates.at(-1)?.shard
}

/** The shards to draw from: those above the soft limit or, if there are none, the others. */
export function inQuestion(scores: readonly ShardScore[]): RatedShard[] {
  const rated = scores.filter(isRated)
  const roomy = rated.filter(({ softlyFull }) => !softlyFull)
  return roomy.length > 0 ? roomy : rated
}

/** Pure. */
export function scoreShard(shard: Shard, measurements: Measurements, sizeBytes: number): RatedShard {
  const { capacityBytes = 0, nodes } = shard
  const takenBytes = takenBytesOf(shard, measurements)
  const free = Math.max(0, 1 - takenBytes / capacityBytes)
  const measured = nodes.map(({ id }: ServerNode) => measurements.node(id))
  const countedBytes = Math.max(sizeBytes, countedBytesMin)
  const factors: ShardFactors = {
    free,
    spacePain: (nodes.length * emptyPainUs) / Math.max(free, freeMin),
    writePain: sumOf(measured, (node) => writePainOf(node, measurements, countedBytes)),
    awayPain: sumOf(measured, ({ up }) => (up ? 0 : unreachablePainUs)),
    unknownPain: sumOf(measured, ({ figures }) => (figures === undefined ? unknownPainUs : 0)),
    imbalancePain: imbalancePainOf(measured),
  }
  const { spacePain, writePain, awayPain, unknownPain, imbalancePain } = factors
  const pain = spacePain + writePain + awayPain + unknownPain + imbalancePain
  const softlyFull = 1 - (takenBytes + sizeBytes) / capacityBytes < measurements.freeSpaceLimits.soft
  return { shard, pain, weight: 1 / pain, softlyFull, factors }
}

/**
 * The expected time of the upload, multiplied by how many times longer than usual it is: ten times as slow is a hundred
 * times as bad. The time alone would leave a slow node a noticeable share of the uploads. Times below `emptyPainUs` count as
 * usual, because such small differences are noise.
 */
function writePainOf(node: NodeMeasurement, measurements: Measurements, countedBytes: number): number {
  const expectedUs = usPerByteOf(node, measurements) * countedBytes
  const usualUs = Math.max(measurements.usualUsPerByte * countedBytes, emptyPainUs)
  return expectedUs * Math.max(1, expectedUs / usualUs)
}

/** An old measurement counts only in part. For the rest the node is assumed to be typical. */
function usPerByteOf({ write }: NodeMeasurement, { usualUsPerByte }: Measurements): number {
  if (write === undefined) return usualUsPerByte
  return usualUsPerByte + (write.usPerByte - usualUsPerByte) * write.confidence
}

function imbalancePainOf(nodes: readonly NodeMeasurement[]): number {
  const counts = nodes.flatMap(({ figures }) => figures?.blobs ?? [])
  if (counts.length < 2) return 0
  const largest = Math.max(...counts)
  const usual = Math.max(lackingBlobsMin, largest * lackingRatioMin)
  const lacking = largest - Math.min(...counts) - usual
  return Math.min(Math.max(0, lacking) * lackingPainUs, lackingPainUsMax)
}

function sumOf(nodes: readonly NodeMeasurement[], painOf: (node: NodeMeasurement) => number): number {
  return nodes.reduce((sum, node) => sum + painOf(node), 0)
}
