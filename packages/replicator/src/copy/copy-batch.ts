// Copies many small photos from one node to another with few requests. It handles only the simple cases. Everything else is left to
// copyBlob(), which handles nodes that are unreachable or refuse.
import type { Task } from '@backpack/cluster-model'
import { codeOf, storedNameOfTarget } from '@backpack/protocol'
import type { FetchedPhotos, StoreNode } from '@backpack/store-client'
import type { CopyContext } from './copy-context.js'
import { placeTask } from './place-task.js'

type BatchContext = Pick<CopyContext, 'model' | 'breakers' | 'bandwidth' | 'batches'>

/** The tasks must have the same target and the same first source. Returns those that are not done. Never rejects because of a node. */
export async function copyBatch(
  context: BatchContext,
  tasks: readonly Task[],
  signal: AbortSignal,
  onCopied: (count: number) => void = () => {},
): Promise<readonly Task[]> {
  const nodes = nodesOf(context, tasks[0])
  if (nodes === undefined) return tasks
  const { source, target } = nodes
  const left = new Set(tasks)
  try {
    const supported = await Promise.all([source, target].map((node) => context.batches.knows(node)))
    let waiting = supported.includes(false) ? [] : tasks.map(wantedFor)
    while (waiting.length > 0) {
      const fetched = await context.batches.fetch(source, waiting, signal)
      if (fetched === undefined || fetched.responded.length === 0) break
      const stored = await forward(context, target, fetched, signal)
      for (const place of stored) left.delete((waiting[place] as Wanted).task)
      onCopied(stored.length)
      const returned = new Set(fetched.responded)
      waiting = waiting.filter((_, place) => !returned.has(place))
      // The next ones would most likely fail, too.
      if (fetched.places.length > 0 && stored.length === 0) break
    }
    if (left.size < tasks.length) {
      context.breakers.noteSuccess(source.id, 'read')
      context.breakers.noteSuccess(target.id, 'write')
    }
  } catch (error) {
    // copyBlob() determines what the error means.
    if (codeOf(error) === undefined && !signal.aborted) throw error
  }
  return [...left]
}

interface Wanted {
  readonly task: Task
  readonly name: string
  readonly version: string | undefined
}

function wantedFor(task: Task): Wanted {
  return { task, name: storedNameOfTarget(task.path), version: task.version }
}

/** Returns the positions of the photos that the target now has. */
async function forward(
  { batches, bandwidth }: BatchContext,
  target: StoreNode,
  photos: FetchedPhotos,
  signal: AbortSignal,
): Promise<readonly number[]> {
  try {
    if (photos.places.length === 0) return []
    await bandwidth.take(photos.data.length, signal)
    return (await batches.store(target, photos, signal)) ?? []
  } finally {
    photos.release()
  }
}

/** Undefined if either node is unreachable, or no longer in the shard. */
function nodesOf(
  { model, breakers }: BatchContext,
  task: Task | undefined,
): { source: StoreNode; target: StoreNode } | undefined {
  const place = task && placeTask(task, model.snapshot)
  if (place === undefined || 'gone' in place) return undefined
  const { target, shard } = place
  const source = shard.nodes.find(({ id }) => id === task?.from[0] && id !== target.id)
  if (source === undefined || breakers.has(source.id) || breakers.has(target.id)) return undefined
  return { source, target }
}
