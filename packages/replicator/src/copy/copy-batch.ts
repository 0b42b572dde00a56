// Runs many tasks of a repair with few requests. The source gets one request at a time, in the order of the tasks, so its disk reads
// sequentially. Meanwhile the target stores what was read before. This handles only the simple cases. Everything else is left to the
// caller, which runs each such task by itself.
import type { Shard, Task } from '@backpack/cluster-model'
import { codeOf, namespaceInName, noVersion, storedNameOfTarget } from '@backpack/protocol'
import type { FetchedPhotos, StoreNode } from '@backpack/store-client'
import { ThreadSlices } from '@backpack/system'
import type { CopyContext } from './copy-context.js'
import { guardCopy } from './guard-copy.js'
import { PendingWrites } from './pending-writes.js'
import { placeTask } from './place-task.js'
import { runTask } from './run-task.js'

/** A store handles a batch without a pause, and a client's read waits for about five batches. */
const recordsMax = 32
/** After this many consecutive failed requests, the next ones would most likely fail, too. */
const failuresMax = 3

interface Wanted {
  readonly task: Task
  readonly name: string
  readonly version: string | undefined
}

interface Route {
  readonly shard: Shard
  readonly source: StoreNode
  readonly target: StoreNode
}

/**
 * The tasks must have the same operation, target and first source. Returns those that are not done, and reports the others to `onDone`
 * as they finish. Never rejects because of a node.
 */
export function copyBatch(
  context: CopyContext,
  tasks: readonly Task[],
  signal: AbortSignal,
  onDone: (count: number) => void,
): Promise<readonly Task[]> {
  return new BatchCopy(context, tasks, signal, onDone).run()
}

class BatchCopy {
  readonly #context: CopyContext
  readonly #tasks: readonly Task[]
  readonly #signal: AbortSignal
  readonly #onDone: (count: number) => void
  readonly #left: Set<Task>
  readonly #writes = new PendingWrites()
  #failures = 0

  constructor(
    context: CopyContext,
    tasks: readonly Task[],
    signal: AbortSignal,
    onDone: (count: number) => void,
  ) {
    this.#context = context
    this.#tasks = tasks
    this.#signal = signal
    this.#onDone = onDone
    this.#left = new Set(tasks)
  }

  async run(): Promise<readonly Task[]> {
    try {
      await this.#tolerating(() => this.#sendAll())
    } finally {
      await this.#writes.drain()
    }
    return [...this.#left]
  }

  async #sendAll(): Promise<void> {
    const tasks = this.#tasks
    let waiting: Wanted[] = []
    const slices = new ThreadSlices()
    for (let next = 0; next < tasks.length || waiting.length > 0;) {
      while (next < tasks.length && waiting.length < recordsMax)
        waiting.push(wantedFor(tasks[next++] as Task))
      await this.#writes.untilRoom()
      if (slices.isOver) await slices.next()
      const nodes = this.#usableNodes()
      if (nodes === undefined) return
      if (tasks[0]?.op === 'delete') this.#writes.add(this.#storeTombstones(nodes.target, waiting.splice(0)))
      else waiting = await this.#copySome(nodes, waiting)
    }
  }

  /** Undefined if the work must end, for example because a node is unreachable or has left the shard. */
  #usableNodes(): Route | undefined {
    const { model, breakers } = this.#context
    const task = this.#tasks[0] as Task
    const place = placeTask(task, model.snapshot)
    if (this.#signal.aborted || this.#failures >= failuresMax || 'gone' in place) return undefined
    const { target, shard } = place
    const source = shard.nodes.find(({ id }) => id === task.from[0] && id !== target.id)
    if (source === undefined || breakers.has(source.id) || breakers.has(target.id)) return undefined
    return { shard, source, target }
  }

  async #storeTombstones(target: StoreNode, wanted: readonly Wanted[]): Promise<void> {
    const stored = await this.#tolerating(() =>
      this.#context.batches.storeTombstones(target, wanted, this.#signal),
    )
    if (stored === undefined) this.#failures++
    else this.#finish(stored.map((place) => wanted[place] as Wanted))
  }

  /** Resolves when the source has sent some of the photos. Returns the others. */
  async #copySome(route: Route, waiting: readonly Wanted[]): Promise<Wanted[]> {
    const { source } = route
    const { batches, bandwidth, breakers } = this.#context
    const photos = await this.#tolerating(() => batches.fetch(source, waiting, this.#signal))
    if (photos === undefined || photos.responded.length === 0) {
      this.#failures++
      // One photo may be the cause, so the next request has other photos.
      return []
    }
    if (photos.places.length === 0) photos.release()
    else {
      breakers.noteSuccess(source.id, 'read')
      await bandwidth.take(photos.data.length, this.#signal)
      this.#writes.add(this.#store(route, photos, waiting))
    }
    for (const place of photos.tooLarge) await this.#copyLarge(waiting[place] as Wanted)
    const responded = new Set(photos.responded)
    return waiting.filter((_, place) => !responded.has(place))
  }

  async #store(route: Route, photos: FetchedPhotos, requested: readonly Wanted[]): Promise<void> {
    const { batches, breakers, model } = this.#context
    const { target } = route
    const [version] = requested
      .flatMap((each) => (namespaceInName(each.name) === undefined ? [] : (each.version ?? noVersion)))
      .sort()
    const stored = await this.#tolerating(async () => {
      const needsFence = version !== undefined && (await guardCopy(model, { ...route, version }))
      return needsFence ? undefined : batches.store(target, photos, this.#signal)
    })
    photos.release()
    if (stored === undefined || stored.length === 0) this.#failures++
    else {
      breakers.noteSuccess(target.id, 'write')
      this.#finish(stored.map((place) => requested[place] as Wanted))
    }
  }

  /** Resolves when the source has sent the photo. */
  async #copyLarge(wanted: Wanted): Promise<void> {
    const copy = async (onRead: () => void) => {
      const toRun = { task: wanted.task, queuedAtMs: undefined, isHint: false, onRead }
      const result = await this.#tolerating(() => runTask(this.#context, toRun, this.#signal)).finally(onRead)
      if (result?.outcome === 'done') this.#finish([wanted])
      else this.#failures++
    }
    await this.#writes.untilRoom()
    await new Promise<void>((resolve) => this.#writes.add(copy(resolve)))
  }

  #finish(done: readonly Wanted[]): void {
    this.#failures = 0
    for (const { task } of done) this.#left.delete(task)
    this.#onDone(done.length)
  }

  /** Undefined after an abort or the error of a node. The tasks meet that error again when they run by themselves. */
  async #tolerating<Result>(work: () => Promise<Result>): Promise<Result | undefined> {
    try {
      return await work()
    } catch (error) {
      if (codeOf(error) === undefined && !this.#signal.aborted) throw error
      return undefined
    }
  }
}

function wantedFor(task: Task): Wanted {
  return { task, name: storedNameOfTarget(task.path), version: task.version }
}
