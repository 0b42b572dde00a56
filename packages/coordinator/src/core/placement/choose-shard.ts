// Chooses the shard for an upload in four steps: measure, exclude, score, draw.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import { type Exclusion, exclusionOf, isAboutSpace } from './exclude-shard.js'
import { type Choice, type ChoiceExplanation, explainChoice } from './explain-choice.js'
import type { PlacementContext } from './placement-context.js'
import { accessDenied, placementError } from './placement-errors.js'
import { drawShard, isRated, type RatedShard, scoreShard, type ShardScore } from './score-shards.js'
import type { Measurements, NodeMeasurement } from '../nodes/measurements.js'

export interface PlacementRequest {
  /** It gets the upload unless it is full, read-only or unreachable. */
  readonly preferredShardId?: string | undefined
  /** The requested shard. Undefined leaves the choice to the coordinator. */
  readonly shardId?: string | undefined
  /** How many nodes the shard must have. Default: one. */
  readonly copies?: number | undefined
  readonly sizeBytes: number
  /** Shards that have already failed to take this upload. */
  readonly tried: ReadonlySet<string>
  /** Whether the user may write to a shard. Default: always. */
  readonly mayUse?: ((shard: Shard) => boolean) | undefined
  /** Whether it makes a public object private. If no shard has room, it goes to a full one, whose stores decide. */
  readonly isWithdrawal?: boolean | undefined
  /** Gets the explanation of the choice, even if it ends in an error. */
  readonly onChoice?: ((explanation: ChoiceExplanation) => void) | undefined
}

/**
 * Undefined if no shard is left to try. Throws SHARD_UNKNOWN, SHARD_READ_ONLY or SHARD_FULL for a requested shard;
 * COPIES_MISSING if no shard has as many nodes as copies are wanted; QUEUE_AWAY if there is no queue and no shard with all its
 * nodes up; and NOTHING_FITS, OUT_OF_SPACE or ACCESS_DENIED if nothing fits (details.reasons has a sentence per shard).
 */
export function chooseShard(context: PlacementContext, request: PlacementRequest): Shard | undefined {
  const { shardId, tried, sizeBytes, onChoice } = request
  if (shardId !== undefined && tried.size > 0) return undefined
  const preferred = shardId === undefined ? preferredShard(context, request) : undefined
  if (preferred !== undefined) return preferred
  const isShared =
    shardId === undefined &&
    tried.size === 0 &&
    onChoice === undefined &&
    sizeBytes <= context.limits.sameShardBytesMax
  const shared = isShared ? sharedShard(context, request) : undefined
  if (shared !== undefined) return shared
  const choice = weighShards(context, request)
  const pick = drawShard(choice.candidates, context.random)
  onChoice?.(explainChoice(choice, { sizeBytes, pick: pick?.id }))
  // If not all copies can be made now, and nobody would make them later, nothing is stored.
  const wouldLackCopies = choice.among === 'any' && context.queue.isUnreachable
  if (pick !== undefined && !wouldLackCopies) {
    if (isShared && choice.among === 'whole') context.sharedDraw.note(pick.id, choice.candidates.length)
    return pick
  }
  const full = request.isWithdrawal === true ? fullShard(context, choice, request) : undefined
  if (full !== undefined || tried.size > 0) return full
  throw placementError(choice, request)
}

/** A reachable shard that lacks only space, and if possible the preferred one. */
function fullShard(
  { isUp }: PlacementContext,
  { scores }: Choice,
  request: PlacementRequest,
): Shard | undefined {
  const full = scores
    .flatMap((score) => (!isRated(score) && isAboutSpace(score.excluded) ? score.shard : []))
    .filter(({ nodes }) => nodes.some(isUp))
  return full.find(({ id }) => id === request.preferredShardId) ?? full[0]
}

/** Undefined if the request prefers none, or if that shard cannot take the upload. */
function preferredShard(context: PlacementContext, request: PlacementRequest): Shard | undefined {
  const shard = context.watch.snapshot.shards.get(request.preferredShardId ?? '')
  if (shard === undefined || request.mayUse?.(shard) === false || !shard.nodes.some(context.isUp))
    return undefined
  return weighShards(context, { ...request, shardId: shard.id }).candidates[0]?.shard
}

/** The shard that the current batch of uploads goes to. Undefined if there is none, or if it is less suitable for this upload. */
function sharedShard(context: PlacementContext, request: PlacementRequest): Shard | undefined {
  const shard = context.watch.snapshot.shards.get(context.sharedDraw.take() ?? '')
  if (shard === undefined || request.mayUse?.(shard) === false) return undefined
  const [rated] = weighShards(context, { ...request, shardId: shard.id }).candidates
  return rated?.softlyFull === false && rated.shard.nodes.every((node) => isPrompt(context, node))
    ? rated.shard
    : undefined
}

/** Measures, excludes and scores the shards, and decides which of them to draw from. */
export function weighShards(context: PlacementContext, request: PlacementRequest): Choice {
  const measurements = measurementsOf(context)
  const scores = shardsInQuestion(context, request).map((shard): ShardScore => {
    const excluded =
      exclusionByUser(shard, request) ??
      exclusionOf(shard, measurements, request.sizeBytes) ??
      exclusionByCopies(shard, request)
    return excluded === undefined ? scoreShard(shard, measurements, request.sizeBytes) : { shard, excluded }
  })
  return { ...candidatesOf(context, scores.filter(isRated), request), scores, measurements }
}

/** Called before a body is received. Throws ACCESS_DENIED if there are candidate shards, but the user may write to none. */
export function checkMayWrite(
  { watch }: PlacementContext,
  { shardId, mayUse }: Pick<PlacementRequest, 'shardId' | 'mayUse'>,
): void {
  if (mayUse === undefined) return
  const { shards } = watch.snapshot
  const inQuestion = shardId === undefined ? [...shards.values()] : [shards.get(shardId) ?? []].flat()
  if (inQuestion.length > 0 && !inQuestion.some(mayUse)) throw accessDenied()
}

/** All shards, or the requested one. */
function shardsInQuestion(
  { watch }: PlacementContext,
  { shardId, mayUse }: PlacementRequest,
): readonly Shard[] {
  const { shards } = watch.snapshot
  if (shardId === undefined) return [...shards.values()]
  const shard = shards.get(shardId)
  if (shard === undefined)
    throw new ClusterError('SHARD_UNKNOWN', `There is no shard ${JSON.stringify(shardId)}`)
  // The ACL may have changed since the upload began.
  if (mayUse?.(shard) === false) throw accessDenied()
  return [shard]
}

/** This comes first: a user who may not write to a shard learns nothing else about it. */
function exclusionByUser(shard: Shard, { mayUse, tried }: PlacementRequest): Exclusion | undefined {
  if (mayUse?.(shard) === false)
    return { code: 'not-allowed', reason: 'its ACL does not let this user write' }
  if (tried.has(shard.id)) return { code: 'failed-before', reason: 'this upload already failed on it' }
  return undefined
}

function exclusionByCopies({ nodes }: Shard, { copies = 1 }: PlacementRequest): Exclusion | undefined {
  if (nodes.length >= copies) return undefined
  return { code: 'too-few-nodes', reason: `it has ${nodes.length} stores, for ${copies} copies` }
}

/**
 * Shards with all nodes up come first, then those with enough nodes up. If there are none, the others are tried, because this
 * process may have stale information about the nodes.
 */
function candidatesOf(
  context: PlacementContext,
  rated: readonly RatedShard[],
  { shardId, copies = 1 }: PlacementRequest,
): Pick<Choice, 'among' | 'candidates'> {
  if (shardId !== undefined) return { among: 'wanted', candidates: rated }
  const withUp = (needed: (shard: Shard) => number) =>
    rated.filter(({ shard }) => shard.nodes.filter((node) => isPrompt(context, node)).length >= needed(shard))
  // A shard with all nodes up can make every copy at once. With a node down, blobs have one copy less until it is back.
  const whole = withUp(({ nodes }) => nodes.length)
  if (whole.length > 0) return { among: 'whole', candidates: whole }
  const enough = context.queue.isUnreachable ? [] : withUp(() => copies)
  if (enough.length > 0) return { among: 'enough', candidates: enough }
  return { among: rated.length > 0 ? 'any' : 'none', candidates: rated }
}

/** A node with a slow disk gets its copy later, like one that is down. */
function isPrompt({ isUp, health }: PlacementContext, node: ServerNode): boolean {
  return isUp(node) && !health.disks.isSlow(node)
}

/** Collects the current measurements from the components that track them. */
export function measurementsOf(context: PlacementContext): Measurements {
  const { writes, nodeStats, health, inFlight, freeSpaceLimits, random } = context
  const nowMs = performance.now()
  // One upload looks at a node several times, and must see the same values each time.
  const seen = new Map<string, NodeMeasurement>()
  const measure = (id: string): NodeMeasurement => ({
    up: health.downSinceMs(id) === undefined,
    figures: nodeStats.of(id),
    write: writes.of(id, nowMs),
  })
  return {
    freeSpaceLimits: freeSpaceLimits(),
    inFlightBytes: inFlight.bytesByShard,
    inFlightUploads: inFlight.uploadsByShard,
    usualUsPerByte: writes.usualUsPerByte(nowMs),
    node: (id) => {
      const before = seen.get(id)
      if (before !== undefined) return before
      const now = measure(id)
      seen.set(id, now)
      return now
    },
    random,
  }
}
