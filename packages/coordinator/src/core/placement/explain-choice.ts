// Explains a choice for `X-Backpack-Explain` and `GET /-/explain`, as plain JSON.
import type { ServerNode } from '@backpack/cluster-model'
import type { FreeSpaceLimits } from '../limits.js'
import type { Measurements } from '../nodes/measurements.js'
import { inQuestion, isRated, type RatedShard, type ShardFactors, type ShardScore } from './score-shards.js'
import type { ExclusionCode } from './exclude-shard.js'

/** The shards that one is drawn from: the first of these groups that is not empty. */
export type Among = 'wanted' | 'whole' | 'enough' | 'any' | 'none'

export interface Choice {
  readonly among: Among
  readonly scores: readonly ShardScore[]
  readonly candidates: readonly RatedShard[]
  readonly measurements: Measurements
}

export interface ChoiceExplanation {
  readonly sizeBytes: number
  /** Where the upload goes. Null if no shard was drawn. */
  readonly pick: string | null
  /** The group that the shard was drawn from: those with all nodes up, those with enough nodes up, or any. 'wanted': `X-Backpack-Shard`. */
  readonly among: Among
  readonly freeSpaceLimits: FreeSpaceLimits
  /** The time per byte that is assumed for a node without uploads, in microseconds. */
  readonly usualUsPerByte: number
  readonly shards: readonly ShardExplanation[]
}

export interface ShardExplanation {
  readonly shard: string
  /** The probability of being drawn, 0 to 1. */
  readonly probability: number
  readonly excluded?: ExclusionCode
  /** Why it is excluded, as a sentence. */
  readonly reason?: string
  readonly pain?: number
  readonly weight?: number
  readonly softlyFull?: boolean
  readonly factors?: ShardFactors
  readonly nodes: readonly NodeExplanation[]
}

export interface NodeExplanation {
  readonly node: string
  readonly up: boolean
  readonly usPerByte: number | null
  readonly confidence: number
  readonly usedBytes: number | null
  readonly availableBytes: number | null
  readonly blobs: number | null
}

export function explainChoice(
  { among, scores, candidates, measurements }: Choice,
  { sizeBytes, pick }: { sizeBytes: number; pick?: string | undefined },
): ChoiceExplanation {
  const drawn = inQuestion(candidates)
  const total = drawn.reduce((sum, { weight }) => sum + weight, 0)
  const shareOf = (score: RatedShard) => (drawn.includes(score) ? score.weight / total : 0)
  return {
    sizeBytes,
    pick: pick ?? null,
    among,
    freeSpaceLimits: measurements.freeSpaceLimits,
    usualUsPerByte: measurements.usualUsPerByte,
    // Shards that the user may not write to are left out.
    shards: scores
      .filter(isConcern)
      .map((score) => explainShard(score, measurements, isRated(score) ? shareOf(score) : 0)),
  }
}

function isConcern(score: ShardScore): boolean {
  return isRated(score) || score.excluded.code !== 'not-allowed'
}

function explainShard(score: ShardScore, measurements: Measurements, probability: number): ShardExplanation {
  const { shard } = score
  const nodes = shard.nodes.map((node) => explainNode(node, measurements))
  if (!isRated(score)) {
    const { code, reason } = score.excluded
    return { shard: shard.id, probability, excluded: code, reason, nodes }
  }
  const { pain, weight, softlyFull, factors } = score
  return { shard: shard.id, probability, pain, weight, softlyFull, factors, nodes }
}

function explainNode({ id }: ServerNode, measurements: Measurements): NodeExplanation {
  const { up, write, figures } = measurements.node(id)
  return {
    node: id,
    up,
    usPerByte: write?.usPerByte ?? null,
    confidence: write?.confidence ?? 0,
    usedBytes: figures?.usedBytes ?? null,
    availableBytes: figures?.availableBytes ?? null,
    blobs: figures?.blobs ?? null,
  }
}
