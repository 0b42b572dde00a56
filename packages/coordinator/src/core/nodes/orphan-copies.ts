// Deletes what an upload left on a shard before it moved on to another one. Otherwise readers of that shard would find this copy
// for ever, because nobody knows that it is there.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import { codeOf, detailOf } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import { shareTick } from '@backpack/http-server'
import type { NodeClient } from '@backpack/store-client'
import { queryNode } from './query-node.js'
import type { CoordinatorLimits } from '../limits.js'
import type { NodeHealth } from './node-health.js'

export interface OrphanContext {
  readonly nodes: Pick<NodeClient, 'head' | 'delete'>
  readonly health: NodeHealth
  readonly limits: CoordinatorLimits
  readonly log: DaemonLog
}

interface GivenUpCopy {
  readonly node: ServerNode
  readonly path: string
  readonly version: string
  readonly sinceMs: number
}

export class OrphanCopies {
  readonly #parts: OrphanContext
  readonly #stopRounds: () => void
  readonly #closed = new AbortController()
  #waiting: GivenUpCopy[] = []
  #running: Promise<void> | undefined

  constructor(parts: OrphanContext) {
    this.#parts = parts
    this.#stopRounds = shareTick(parts.limits.probeFailedEveryMs, () => this.#start())
  }

  /** Returns at once. A node that is away gets its delete when it is back, also if the upload reaches it only then. */
  add({ nodes }: Shard, { path, version }: { path: string; version: string }): void {
    const { limits, log } = this.#parts
    const sinceMs = performance.now()
    for (const node of nodes) this.#waiting.push({ node, path, version, sinceMs })
    const tooMany = this.#waiting.splice(0, this.#waiting.length - limits.givenUpCopiesMax)
    if (tooMany.length > 0) log.warn({ copies: tooMany.length }, 'copies that were given up may stay')
    this.#start()
  }

  /** Forgets the copies on nodes that are away. Idempotent. */
  async close(): Promise<void> {
    this.#stopRounds()
    this.#closed.abort()
    await this.#running
  }

  #start(): void {
    if (this.#waiting.length === 0 || this.#closed.signal.aborted) return
    this.#running ??= this.#run().finally(() => {
      this.#running = undefined
    })
  }

  /** Goes once through the copies that wait now. */
  async #run(): Promise<void> {
    const { health, limits, log } = this.#parts
    const copies = this.#waiting
    this.#waiting = []
    for (const copy of copies) {
      const { node, path, sinceMs } = copy
      const away = health.downSinceMs(node.id) !== undefined || this.#closed.signal.aborted
      if (!away && (await this.#remove(copy))) continue
      if (performance.now() - sinceMs < limits.givenUpCopyMs) this.#waiting.push(copy)
      else log.warn({ node: node.id, path }, 'a copy that was given up may stay: its node was away too long')
    }
  }

  /** False if the node must be asked again. */
  async #remove({ node, path, version }: GivenUpCopy): Promise<boolean> {
    const { nodes, health, log } = this.#parts
    const { signal } = this.#closed
    try {
      const head = await queryNode(health, node, () => nodes.head(node, path, signal))
      // Another photo of this name, which somebody may still need.
      if (head.outcome === 'found' && head.blob.version !== version) return true
      // Of equal versions a tombstone wins. So it also wins if the upload is still on its way to the node.
      await queryNode(health, node, () => nodes.delete(node, path, version, signal))
      return true
    } catch (err) {
      if (signal.aborted) return false
      if (codeOf(err) === undefined) throw err
      log.warn({ err, node: node.id, path }, 'a copy that was given up is not deleted yet')
      return detailOf(err, 'status') === 400
    }
  }
}
