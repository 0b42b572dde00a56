// Finds out which nodes are up, so that no client's request has to try a failed node. Failed nodes are probed every second,
// the others less often.
import type { ClusterWatch, ServerNode } from '@backpack/cluster-model'
import { anySignal, type Jobs, type PeriodicJob, ProgressDeadline } from '@backpack/system'
import type { NodeClient } from '@backpack/store-client'
import { queryNode, type NodeHealth } from './node-health.js'
import type { CoordinatorLimits } from '../limits.js'

export interface ProbeContext {
  readonly watch: ClusterWatch
  readonly nodes: NodeClient
  readonly health: NodeHealth
  readonly limits: CoordinatorLimits
  readonly jobs: Jobs
}

export class NodeProbe {
  readonly #context: ProbeContext
  readonly #job: PeriodicJob
  readonly #inFlight = new Set<string>()
  #rounds = 0

  constructor(context: ProbeContext) {
    this.#context = context
    this.#job = context.jobs.start({
      name: 'node-probes',
      failure: 'the stores are not probed',
      everyMs: context.limits.probeFailedEveryMs,
      run: () => this.#round(),
    })
    void this.#job.runNow()
  }

  close(): Promise<void> {
    return this.#job.close()
  }

  /**
   * The first round and every `probeAllRounds`-th after it probe all nodes that were silent since, the others only failed ones. While no
   * client needs a node, all nodes are probed less often.
   */
  #round(): void {
    const { watch, health, limits } = this.#context
    const { probeAllRounds, restFactor } = limits
    const round = this.#rounds++
    const isDue = round % probeAllRounds === 0
    const all = isDue && (health.takeChosen() || round % (probeAllRounds * restFactor) === 0)
    const responded = all ? health.takeResponded() : undefined
    for (const node of watch.snapshot.servers.values()) {
      if (health.downSinceMs(node.id) === undefined && (responded?.has(node.id) ?? true)) continue
      // Each node gets only one request at a time.
      if (this.#inFlight.has(node.id)) continue
      void this.#probe(node)
    }
  }

  async #probe(node: ServerNode): Promise<void> {
    const { nodes, health, limits } = this.#context
    this.#inFlight.add(node.id)
    const deadline = new ProgressDeadline(limits.probeAnswerMs)
    const signal = anySignal([deadline.signal, this.#job.signal])
    try {
      await queryNode(health, node, () => nodes.getJson(node, '/-/live', signal))
    } catch {
      if (!this.#job.signal.aborted) health.noteFailure(node.id)
    } finally {
      deadline.stop()
      this.#inFlight.delete(node.id)
    }
  }
}
