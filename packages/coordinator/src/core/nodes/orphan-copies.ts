// Deletes what an upload left on a shard before it moved on to another one:
//
//   C1   sends x as v4 to shard 1, whose node stores it but does not respond in time
//   C1   writes x as v6 to shard 2, and gives the client that address
//
// Nobody knows that shard 1 has x, so nobody would ever delete it there. It gets a tombstone with the orphan's own version, v4, which
// removes that copy and no later one. The list of orphans is kept only in memory, so a restart can leave one behind.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import { codeOf, detailOf } from '@backpack/protocol'
import { type DaemonLog, type Jobs, noteProgress, type PeriodicJob } from '@backpack/system'
import type { NodeClient } from '@backpack/store-client'
import { queryNode, type NodeHealth } from './node-health.js'
import type { CoordinatorLimits } from '../limits.js'

export interface OrphanContext {
  readonly nodes: Pick<NodeClient, 'head' | 'delete'>
  readonly health: NodeHealth
  readonly limits: CoordinatorLimits
  readonly log: DaemonLog
  readonly jobs: Jobs
}

interface OrphanCopy {
  readonly node: ServerNode
  /** All nodes of its shard. */
  readonly replicas: readonly ServerNode[]
  readonly path: string
  readonly version: string
  readonly sinceMs: number
}

export class OrphanCopies {
  readonly #context: OrphanContext
  readonly #job: PeriodicJob
  #waiting: OrphanCopy[] = []

  constructor(context: OrphanContext) {
    this.#context = context
    this.#job = context.jobs.start({
      name: 'orphan-removal',
      failure: 'an abandoned copy is not deleted yet',
      everyMs: context.limits.givenUpCopyRetryMs,
      run: () => this.#run(),
    })
  }

  /** Returns at once. An unreachable node gets its delete when it is back, also if the upload reaches it only then. */
  add({ nodes }: Shard, { path, version }: { path: string; version: string }): void {
    const { limits, log } = this.#context
    const sinceMs = performance.now()
    for (const node of nodes) this.#waiting.push({ node, replicas: nodes, path, version, sinceMs })
    const tooMany = this.#waiting.splice(0, this.#waiting.length - limits.givenUpCopiesMax)
    if (tooMany.length > 0) log.warn({ copies: tooMany.length }, 'abandoned copies may remain')
    void this.#job.runNow()
  }

  /** Forgets the copies on unreachable nodes. Idempotent. */
  close(): Promise<void> {
    return this.#job.close()
  }

  /** Makes one pass over the copies that are waiting now. */
  async #run(): Promise<void> {
    const { health, limits, log } = this.#context
    const copies = this.#waiting
    this.#waiting = []
    for (const copy of copies) {
      noteProgress(this.#job.signal)
      const { node, path, sinceMs } = copy
      const unreachable = health.downSinceMs(node.id) !== undefined || this.#job.signal.aborted
      if (!unreachable && (await this.#remove(copy))) continue
      if (performance.now() - sinceMs < limits.givenUpCopyMs) this.#waiting.push(copy)
      else
        log.warn(
          { node: node.id, path },
          'an abandoned copy may remain: its store was unreachable for too long',
        )
    }
  }

  /** False if the request must be retried. */
  async #remove({ node, replicas, path, version }: OrphanCopy): Promise<boolean> {
    const { nodes, health } = this.#context
    const { signal } = this.#job
    const headAt = (each: ServerNode) => queryNode(health, each, () => nodes.head(each, path, signal))
    try {
      const head = await headAt(node)
      // A repair would copy the tombstone to a replica with a photo that this node has missed.
      const heads = head.outcome === 'found' ? [head] : await Promise.all(replicas.map(headAt))
      // Another photo of this name, which somebody may still need.
      if (heads.some((each) => each.outcome === 'found' && each.blob.version !== version)) return true
      // Of equal versions a tombstone wins. So it also wins if the upload is still in flight to the node.
      await queryNode(health, node, () => nodes.delete(node, path, version, signal))
      return true
    } catch (err) {
      if (signal.aborted) return false
      if (codeOf(err) === undefined) throw err
      this.#job.noteFailure(err, { node: node.id, path })
      return detailOf(err, 'status') === 400
    }
  }
}
