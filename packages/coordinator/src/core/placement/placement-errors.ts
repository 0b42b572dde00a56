// Explains why no shard takes an upload: the kind of problem, and the reason of each shard.
import { ClusterError, codeOf, detailOf } from '@backpack/protocol'
import { isAboutSpace } from './exclude-shard.js'
import type { Choice } from './explain-choice.js'
import { type ExcludedShard, isRated } from './score-shards.js'

/** The message has only the first reasons, to stay readable. The details have all of them. */
const reasonsShownMax = 20

/** The error for a choice that ended without a shard. */
export function placementError(
  { scores, candidates }: Choice,
  { shardId, copies = 1 }: { readonly shardId?: string | undefined; readonly copies?: number | undefined },
): ClusterError {
  if (candidates.length > 0) {
    const message = 'No queue server takes tasks, and no shard has all its stores up'
    return new ClusterError('QUEUE_AWAY', message, { copies: 0 })
  }
  const exclusions = scores.flatMap((score) => (isRated(score) ? [] : score))
  const lacksNodes = exclusions.some(({ excluded: { code } }) => code === 'too-few-nodes')
  if (lacksNodes || (shardId !== undefined && exclusions[0]?.excluded.code === 'no-nodes')) {
    const message = `No shard that could be used has ${copies} stores; 0 copies were made`
    const inVain = exclusions.every(({ excluded: { code } }) => code === 'too-few-nodes')
    return new ClusterError('COPIES_MISSING', message, { copies: 0, inVain })
  }
  const [wanted] = exclusions
  return shardId === undefined || wanted === undefined ? nothingFits(exclusions) : wantedRefused(wanted)
}

function wantedRefused({ shard, excluded: { code, reason } }: ExcludedShard): ClusterError {
  if (code === 'read-only') return new ClusterError('SHARD_READ_ONLY', `Shard ${shard.id} is read-only`)
  return new ClusterError('SHARD_FULL', `Shard ${shard.id} has no room for this upload: ${reason}`)
}

/**
 * Returns ACCESS_DENIED if the user may not write to any shard, OUT_OF_SPACE if those shards that the user may write to
 * lack only space, else NOTHING_FITS. details.reasons has a sentence for each shard, by its id.
 */
export function nothingFits(exclusions: readonly ExcludedShard[]): ClusterError {
  // The other shards are left out, because the user must not even learn that they exist.
  const concerned = exclusions.filter(({ excluded }) => excluded.code !== 'not-allowed')
  const reasons = Object.fromEntries(concerned.map(({ shard, excluded }) => [shard.id, excluded.reason]))
  const shown = showReasons(concerned)
  if (exclusions.length > 0 && concerned.length === 0) {
    return new ClusterError('ACCESS_DENIED', 'There is no shard that this user may write to')
  }
  if (concerned.length > 0 && concerned.every(({ excluded }) => isAboutSpace(excluded))) {
    return new ClusterError('OUT_OF_SPACE', `No shard has room for this upload: ${shown}`, { reasons })
  }
  const why = exclusions.length === 0 ? 'the model has no shards' : shown
  return new ClusterError('NOTHING_FITS', `No shard takes this upload: ${why}`, { reasons })
}

function showReasons(exclusions: readonly ExcludedShard[]): string {
  const shown = exclusions.slice(0, reasonsShownMax)
  const sentences = shown.map(({ shard, excluded }) => `shard ${shard.id}: ${excluded.reason}`)
  const more = exclusions.length - shown.length
  return more > 0 ? `${sentences.join('; ')}; and ${more} more` : sentences.join('; ')
}

/** The 2013 API responds with 500 whatever the reason is, and adds the reasons. Any other error is returned unchanged. */
export function asIn2013(error: unknown): unknown {
  const code = codeOf(error)
  if (code === 'NO_NODE_TOOK_IT' && detailOf(error, 'diskFull') === true)
    return new ClusterError(code, (error as Error).message, { cause: error })
  if (code !== 'NOTHING_FITS' && code !== 'OUT_OF_SPACE') return error
  const reasons = detailOf(error, 'reasons')
  return new ClusterError('NO_WRITABLE_SHARD', (error as Error).message, { cause: error, reasons })
}

/** Every denial except 'expired' has the same message, so that it reveals nothing. */
export function accessDenied(
  why = 'Access denied: the user lacks permission, or the signature is wrong',
): ClusterError {
  return new ClusterError('ACCESS_DENIED', why)
}
