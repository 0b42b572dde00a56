// A circuit breaker for each node that fails as a target or as a source. While it is open, no task uses the node. This file probes
// whether the node has recovered, so that tasks for other nodes never wait for it.
import type { ServerNode } from '@backpack/cluster-model'
import type { Jobs, PeriodicJob } from '@backpack/system'
import type { NodeClient } from '@backpack/store-client'
import { codeOf, lineageTarget } from '@backpack/protocol'
import * as z from 'zod'
import type { ReplicatorLimits } from './limits.js'

const epochHistorySchema = z.object({ node: z.string().optional() })

/** Notifies the rest of the cluster. */
export interface UnreachableListener {
  /** Do not use the node for this long. Called again while the node is still unreachable. */
  paused(nodeId: string, pauseMs: number, reason: string): void
  resumed(nodeId: string): void
}

export type NodeUse = 'read' | 'write'

interface NodeState {
  /** Consecutive failures of a node that reports being ready. */
  readonly failures: Record<NodeUse, number>
  pauseMs: number
  paused: { readonly why: 'silent' | 'failing' | 'full'; untilMs: number } | undefined
  probe: Promise<boolean> | undefined
}

type Limits = Pick<ReplicatorLimits, 'hiccupsMax' | 'pauseMsMin' | 'pauseMsMax' | 'probeEveryMs' | 'probeMs'>

export class CircuitBreakers {
  readonly #nodes: Pick<NodeClient, 'getJson'>
  readonly #limits: Limits
  readonly #listener: UnreachableListener
  /** The node's current address in the model. */
  readonly #addressOf: (nodeId: string) => ServerNode | undefined
  readonly #areInSameShard: (oneId: string, otherId: string) => boolean
  readonly #states = new Map<string, NodeState>()
  readonly #job: PeriodicJob

  constructor(
    {
      nodes,
      limits,
      jobs,
      addressOf,
      areInSameShard,
    }: {
      nodes: Pick<NodeClient, 'getJson'>
      limits: Limits
      jobs: Jobs
      addressOf: (nodeId: string) => ServerNode | undefined
      /** False if both are in shards, but not in the same one. */
      areInSameShard: (oneId: string, otherId: string) => boolean
    },
    listener: UnreachableListener,
  ) {
    this.#nodes = nodes
    this.#limits = limits
    this.#listener = listener
    this.#addressOf = addressOf
    this.#areInSameShard = areInSameShard
    this.#job = jobs.start({
      name: 'circuit-breakers',
      failure: 'unreachable stores are not probed',
      everyMs: Math.min(limits.probeEveryMs, limits.pauseMsMin),
      run: () => this.#checkAll(),
    })
  }

  has(nodeId: string): boolean {
    return this.#states.get(nodeId)?.paused !== undefined
  }

  ids(): string[] {
    return [...this.#states].filter(([, { paused }]) => paused !== undefined).map(([id]) => id)
  }

  noteSuccess(nodeId: string, use: NodeUse): void {
    const state = this.#states.get(nodeId)
    if (state === undefined) return
    state.failures[use] = 0
    if (use === 'write') state.pauseMs = 0
  }

  /**
   * Call this when the node did not respond. Resolves when it is known whether the node is unreachable: it may only have dropped one
   * connection.
   */
  async noteFailure(node: ServerNode, use: NodeUse, reason: string): Promise<void> {
    const state = this.#stateOf(node.id)
    if (state.paused !== undefined) return
    const ready = await this.#isReady(node, state)
    if (this.has(node.id)) return
    if (!ready) this.#pause(node.id, state, 'silent', reason)
    else if (++state.failures[use] >= this.#limits.hiccupsMax) {
      this.#pause(node.id, state, 'failing', reason)
    }
  }

  noteFull({ id }: ServerNode, reason: string): void {
    const state = this.#stateOf(id)
    if (state.paused === undefined) this.#pause(id, state, 'full', reason)
  }

  /** For a repair: ends the pauses of nodes that respond now, whatever failed before. Never rejects. */
  async tryAgain(nodes: readonly ServerNode[]): Promise<void> {
    const check = async (node: ServerNode) => {
      const state = this.#states.get(node.id)
      if (state?.paused === undefined || !(await this.#isReady(node, state))) return
      if (state.paused !== undefined) this.#endPause(node.id, state)
    }
    await Promise.all(nodes.map(check))
  }

  close(): Promise<void> {
    return this.#job.close()
  }

  #stateOf(nodeId: string): NodeState {
    const known = this.#states.get(nodeId)
    if (known !== undefined) return known
    const state: NodeState = {
      failures: { read: 0, write: 0 },
      pauseMs: 0,
      paused: undefined,
      probe: undefined,
    }
    this.#states.set(nodeId, state)
    return state
  }

  #pause(
    nodeId: string,
    state: NodeState,
    why: NonNullable<NodeState['paused']>['why'],
    reason: string,
  ): void {
    const { pauseMsMin, pauseMsMax } = this.#limits
    state.pauseMs = Math.min(pauseMsMax, Math.max(pauseMsMin, state.pauseMs * 2))
    state.paused = { why, untilMs: performance.now() + state.pauseMs }
    this.#listener.paused(nodeId, state.pauseMs, reason)
  }

  #checkAll(): void {
    for (const [id, state] of this.#states) if (state.paused !== undefined) void this.#check(id, state)
  }

  /** An unresponsive node recovers when it reports being ready. A full one, or one that failed while ready, does after its pause. */
  async #check(nodeId: string, state: NodeState): Promise<void> {
    const node = this.#addressOf(nodeId)
    if (node === undefined) {
      this.#states.delete(nodeId)
      return
    }
    if (state.probe !== undefined) return
    const ready = await this.#isReady(node, state)
    const { paused } = state
    if (paused === undefined) return
    const over = performance.now() >= paused.untilMs
    if (ready && (paused.why === 'silent' || over)) {
      this.#endPause(nodeId, state)
    } else if (over) {
      this.#pause(nodeId, state, paused.why, 'it is still unreachable')
    }
  }

  #endPause(nodeId: string, state: NodeState): void {
    state.paused = undefined
    state.failures.read = 0
    state.failures.write = 0
    this.#listener.resumed(nodeId)
  }

  /** One request at a time. All callers share it. */
  #isReady(node: ServerNode, state: NodeState): Promise<boolean> {
    state.probe ??= this.#probe(node).finally(() => {
      state.probe = undefined
    })
    return state.probe
  }

  async #probe(node: ServerNode): Promise<boolean> {
    const signal = AbortSignal.timeout(this.#limits.probeMs)
    try {
      await this.#nodes.getJson(node, '/-/ready', signal)
      // The disk of another shard may have been installed. The tasks would change photos of the same names there.
      const { data } = epochHistorySchema.safeParse(await this.#nodes.getJson(node, lineageTarget, signal))
      return data?.node === undefined || this.#areInSameShard(node.id, data.node)
    } catch (error) {
      // Any response means that the node is up. If it has another fault, the next task will detect it.
      return codeOf(error) === 'NODE_REFUSED'
    }
  }
}
