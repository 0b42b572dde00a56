// Runs one task, from the model to its result. Used for tasks of both the queue and repairs. A task of the queue is only a hint,
// because anyone who can write to the queue's Redis can forge one, and the replicator signs the resulting requests. So the
// model determines which nodes are queried, and these nodes determine what is copied or deleted.
import type { Task } from '@backpack/cluster-model'
import { codeOf, messageOf, storedNameOfTarget, pathOfName } from '@backpack/protocol'
import type { CopyContext } from './copy-context.js'
import { copyBlob } from './copy-blob.js'
import { deleteBlob, dropReplaced, successorsOf } from './delete-blob.js'
import { placeTask, type TaskPlace } from './place-task.js'
import { done, failed, type TaskResult } from './task-result.js'

export interface TaskToRun {
  readonly task: Task
  /** When the task was queued, in ms since 1970. Undefined counts as long ago. */
  readonly queuedAtMs: number | undefined
  /**
   * Whether the nodes must be probed first. False for a repair, which has just compared them: its target is known to lack
   * the blob, or to have the version with a wrong checksum.
   */
  readonly isHint: boolean
  /** Called when a source has sent the whole blob. The target may not have stored it yet. */
  readonly onRead?: () => void
}

/** Rejects only with the signal's reason. Failures of nodes and of the model become results. */
export async function runTask(
  context: CopyContext,
  { task: given, queuedAtMs, isHint, onRead }: TaskToRun,
  signal: AbortSignal,
): Promise<TaskResult> {
  const known = placeTask(given, context.model.snapshot)
  const place = 'gone' in known ? await recheckModel(context, { task: given, queuedAtMs }) : known
  if ('outcome' in place) return place
  if (context.breakers.has(place.target.id)) return { outcome: 'target-away', reason: 'the target is away' }
  const path = pathOfTask(given)
  if (typeof path !== 'string') return path
  const task = { ...given, path }
  if (task.op === 'delete' && !isHint) return deleteBlob(context, task, place.target, signal)
  const successors = successorsOf(task, place, context.model.snapshot)
  if (successors !== undefined)
    return dropReplaced(context, { task, target: place.target, successors }, signal)
  const result = await copyBlob(context, { task, place, isHint, onRead }, signal)
  if (result.outcome !== 'failed' || !isHint) return result
  const write = await judgeWrite(context, { task, place, attemptsMax: result.attemptsMax })
  if (write === 'wanted') return result
  if (write === 'undecided') return failed(result.reason, Number.POSITIVE_INFINITY)
  context.log.warn(
    { path, to: task.to, shard: task.shard },
    'a task is closed: the copy with its write was given up',
  )
  return done('gone')
}

/**
 * Whether the owner has removed or replaced the only copy with the write. A parked task would keep its alarm raised, and every later backup
 * uncertain. A removal changes the shard, the servers and the record one after the other. Meanwhile the answer is 'undecided', and the
 * task must not be parked, because nothing would try it again.
 */
async function judgeWrite(
  { model }: CopyContext,
  { task, place, attemptsMax }: { task: Task; place: TaskPlace; attemptsMax: number },
): Promise<'given-up' | 'undecided' | 'wanted'> {
  const { from, to, version } = task
  const { snapshot } = model
  const stores = (await model.readCopyRecord().catch(() => undefined))?.stores
  if (
    stores === undefined ||
    Object.values(stores).some(({ shard, isUnmerged }) => shard === place.shard.id && isUnmerged)
  )
    return 'undecided'
  const target = stores[to]
  const hasLeft = from.length > 0 && !place.shard.nodes.some(({ id }) => from.includes(id))
  const wasRemoved = hasLeft && !from.some((id) => snapshot.servers.has(id))
  // A new disk or machine can have the id of the one that it replaces. But a task without a limit waits for a store that may have the write.
  const wasReplaced = target?.isPromoted === true && version !== undefined && Number.isFinite(attemptsMax)
  if (target?.state === 'current' && snapshot.problems.length === 0 && (wasRemoved || wasReplaced))
    return 'given-up'
  // A task that was queued by hand has no shard, and its source may never have been in this one. With separate daemons, the steps of a
  // removal are separate commands, and the last one may never come.
  return hasLeft && task.shard !== undefined && snapshot.setup !== 'daemons' ? 'undecided' : 'wanted'
}

/** The request target for the task's name, in the only spelling that cannot mean one of the stores' own routes. */
function pathOfTask({ path }: Task): string | TaskResult {
  try {
    return pathOfName(storedNameOfTarget(path))
  } catch (error) {
    if (codeOf(error) === undefined) throw error
    return { outcome: 'refused', reason: `No store takes this name: ${messageOf(error)}` }
  }
}

/**
 * Closes a task whose target is no longer in its shard. But if the model may be stale or has a problem, the task waits, and is
 * eventually parked.
 */
async function recheckModel(
  { model, limits, log }: CopyContext,
  { task, queuedAtMs }: Omit<TaskToRun, 'isHint'>,
): Promise<TaskPlace | TaskResult> {
  let fresh: Awaited<ReturnType<typeof model.fresh>>
  try {
    fresh = await model.fresh()
  } catch (error) {
    if (codeOf(error) === undefined) throw error
    return failed(`The model cannot be read: ${messageOf(error)}`, Number.POSITIVE_INFINITY)
  }
  const place = placeTask(task, fresh)
  if (!('gone' in place)) return place
  const [problem] = fresh.problems
  if (problem !== undefined) {
    return failed(`${place.gone}, but the model has a problem: ${problem}`, limits.attemptsMax)
  }
  if (queuedAtMs !== undefined && Date.now() - queuedAtMs < limits.modelLagMs) {
    return failed(`${place.gone} yet`, limits.attemptsMax)
  }
  log.info({ path: task.path, to: task.to, shard: task.shard }, `a task is closed: ${place.gone}`)
  return done('gone')
}
