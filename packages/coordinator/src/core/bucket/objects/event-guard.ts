// A second run of an import or a rewind skips the objects that the first has written. So if the first is killed or fails between a write and
// its event, the receiver must be told that events are missing.
import { type HeldNode, keepNode, writeNode } from '@backpack/cluster-model'
import { isClusterError, meaningOf } from '@backpack/protocol'
import {
  newPendingPath,
  pendingEventsCodec,
  removePending,
  runningSuffix,
} from '../../events/pending-events.js'
import type { BucketWriteScope } from './bucket-scope.js'
import { hasEvents, requireEventQueue } from './report-change.js'

export class EventGuard implements AsyncDisposable {
  readonly #scope: BucketWriteScope
  /** The names that may have been written without an event. */
  readonly #uncertain = new Set<string>()
  readonly #sinceMs = Date.now()
  #record: { readonly path: string; readonly running: HeldNode } | undefined
  #beginning: Promise<void> | undefined

  constructor(scope: BucketWriteScope) {
    this.#scope = scope
  }

  /** Does nothing unless the bucket has a target. Throws QUEUE_AWAY and the errors of the tree. */
  async begin(): Promise<void> {
    if (!hasEvents(this.#scope)) return
    // The leader takes a command that has lost its session for dead, and removes its record.
    if (this.#record?.running.held() === true) return
    await (this.#beginning ??= this.#writeRecord().finally(() => (this.#beginning = undefined)))
  }

  /** `write` is one attempt, and queues its own event. Throws like begin(). */
  async run<Result>(name: string, write: () => Promise<Result>): Promise<Result> {
    await this.begin()
    if (!hasEvents(this.#scope)) return write()
    const wasUncertain = this.#uncertain.has(name)
    this.#uncertain.add(name)
    try {
      const result = await write()
      this.#uncertain.delete(name)
      return result
    } catch (error) {
      const mayBeStored = isClusterError(error) && meaningOf(error).status >= 500
      if (!wasUncertain && !mayBeStored) this.#uncertain.delete(name)
      throw error
    }
  }

  /** Never rejects: a record that stays only causes a notice. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#record === undefined) return
    const { path, running } = this.#record
    if (this.#uncertain.size === 0) await removePending(this.#scope.context.tree, path).catch(() => undefined)
    await running.release()
  }

  async #writeRecord(): Promise<void> {
    const { context, bucketName: bucket } = this.#scope
    await this.#record?.running.release()
    await requireEventQueue(this.#scope)
    const path = newPendingPath()
    const onTakenOver = () => void running.release()
    const running: HeldNode = keepNode(context.tree, path + runningSuffix, Buffer.alloc(0), { onTakenOver })
    try {
      await running.tried()
      await writeNode(
        context.tree,
        path,
        pendingEventsCodec.encode({ format: 1, bucket, sinceMs: this.#sinceMs }),
      )
    } catch (error) {
      await running.release()
      throw error
    }
    this.#record = { path, running }
  }
}
