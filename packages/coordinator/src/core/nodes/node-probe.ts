// Finds out which nodes are up, so that no client's request has to try a failed node. Failed nodes are asked every second,
// the others less often.
import type { ClusterWatch, ServerNode } from '@backpack/cluster-model'
import { shareTick } from '@backpack/http-server'
import type { NodeClient } from '@backpack/store-client'
import { queryNode } from './query-node.js'
import type { CoordinatorLimits } from '../limits.js'
import type { NodeHealth } from './node-health.js'

export interface ProbeContext {
  readonly watch: ClusterWatch
  readonly nodes: NodeClient
  readonly health: NodeHealth
  readonly limits: CoordinatorLimits
}

export class NodeProbe {
  readonly #parts: ProbeContext
  readonly #stopRounds: () => void
  readonly #asked = new Set<string>()
  readonly #closed = new AbortController()
  #rounds = 0

  constructor(parts: ProbeContext) {
    this.#parts = parts
    this.#stopRounds = shareTick(parts.limits.probeFailedEveryMs, () => this.#round())
    this.#round()
  }

  close(): void {
    this.#stopRounds()
    this.#closed.abort()
  }

  /**
   * The first round and every `probeAllRounds`-th after it ask all nodes that were silent since, the others only failed ones. While no
   * client needs a node, all nodes are asked more seldom.
   */
  #round(): void {
    const { watch, health, limits } = this.#parts
    const { probeAllRounds, restFactor } = limits
    const round = this.#rounds++
    const isDue = round % probeAllRounds === 0
    const all = isDue && (health.takeChosen() || round % (probeAllRounds * restFactor) === 0)
    const answered = all ? health.takeAnswered() : undefined
    for (const node of watch.snapshot.servers.values()) {
      if (health.downSinceMs(node.id) === undefined && (answered?.has(node.id) ?? true)) continue
      // Each node gets only one request at a time.
      if (this.#asked.has(node.id)) continue
      void this.#probe(node)
    }
  }

  async #probe(node: ServerNode): Promise<void> {
    const { nodes, health, limits } = this.#parts
    this.#asked.add(node.id)
    const late = new AbortController()
    const timer = setTimeout(() => late.abort(), limits.probeAnswerMs)
    const signal = AbortSignal.any([late.signal, this.#closed.signal])
    try {
      await queryNode(health, node, () => nodes.getJson(node, '/-/live', signal))
    } catch {
      if (!this.#closed.signal.aborted) health.noteFailure(node.id)
    } finally {
      clearTimeout(timer)
      this.#asked.delete(node.id)
    }
  }
}
