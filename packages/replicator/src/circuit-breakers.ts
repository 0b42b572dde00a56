// A circuit breaker for each node that fails as a target or as a source. While it is open, no task uses the node. This file asks
// whether the node is back, so that tasks for other nodes never wait for it.
import type { ServerNode } from '@backpack/cluster-model'
import { shareTick } from '@backpack/http-server'
import type { NodeClient } from '@backpack/store-client'
import { codeOf, lineageTarget } from '@backpack/protocol'
import * as z from 'zod'
import type { ReplicatorLimits } from './limits.js'

const lineageSchema = z.object({ node: z.string().optional() })

/** Tells the rest of the cluster. */
export interface UnreachableListener {
  /** Leave the node alone for this long. Called again while the node is still away. */
  away(nodeId: string, pauseMs: number, reason: string): void
  back(nodeId: string): void
}

export type NodeUse = 'read' | 'write'

interface NodeState {
  /** Failures in a row of a node that says that it is ready. */
  readonly hiccups: Record<NodeUse, number>
  pauseMs: number
  away: { readonly why: 'silent' | 'failing' | 'full'; untilMs: number } | undefined
  probe: Promise<boolean> | undefined
}

type Limits = Pick<ReplicatorLimits, 'hiccupsMax' | 'pauseMsMin' | 'pauseMsMax' | 'probeEveryMs' | 'probeMs'>

export class CircuitBreakers {
  readonly #nodes: Pick<NodeClient, 'getJson'>
  readonly #limits: Limits
  readonly #listener: UnreachableListener
  /** The node's present address in the model. */
  readonly #addressOf: (nodeId: string) => ServerNode | undefined
  readonly #areTogether: (oneId: string, otherId: string) => boolean
  readonly #states = new Map<string, NodeState>()
  readonly #stopLooks: () => void

  constructor(
    {
      nodes,
      limits,
      addressOf,
      areTogether,
    }: {
      nodes: Pick<NodeClient, 'getJson'>
      limits: Limits
      addressOf: (nodeId: string) => ServerNode | undefined
      /** False if both are in shards, but not in the same one. */
      areTogether: (oneId: string, otherId: string) => boolean
    },
    listener: UnreachableListener,
  ) {
    this.#nodes = nodes
    this.#limits = limits
    this.#listener = listener
    this.#addressOf = addressOf
    this.#areTogether = areTogether
    this.#stopLooks = shareTick(Math.min(limits.probeEveryMs, limits.pauseMsMin), () => this.#look())
  }

  has(nodeId: string): boolean {
    return this.#states.get(nodeId)?.away !== undefined
  }

  ids(): string[] {
    return [...this.#states].filter(([, { away }]) => away !== undefined).map(([id]) => id)
  }

  noteSuccess(nodeId: string, use: NodeUse): void {
    const state = this.#states.get(nodeId)
    if (state === undefined) return
    state.hiccups[use] = 0
    if (use === 'write') state.pauseMs = 0
  }

  /**
   * Call this when the node did not answer. Resolves when it is known whether the node is away: it may only have dropped one
   * connection.
   */
  async noteFailure(node: ServerNode, use: NodeUse, reason: string): Promise<void> {
    const state = this.#stateOf(node.id)
    if (state.away !== undefined) return
    const ready = await this.#isReady(node, state)
    if (this.has(node.id)) return
    if (!ready) this.#leaveAlone(node.id, state, 'silent', reason)
    else if (++state.hiccups[use] >= this.#limits.hiccupsMax) {
      this.#leaveAlone(node.id, state, 'failing', reason)
    }
  }

  noteFull({ id }: ServerNode, reason: string): void {
    const state = this.#stateOf(id)
    if (state.away === undefined) this.#leaveAlone(id, state, 'full', reason)
  }

  /** For a repair: ends the pauses of nodes that answer now, whatever went wrong before. Never rejects. */
  async tryAgain(nodes: readonly ServerNode[]): Promise<void> {
    const look = async (node: ServerNode) => {
      const state = this.#states.get(node.id)
      if (state?.away === undefined || !(await this.#isReady(node, state))) return
      if (state.away !== undefined) this.#end(node.id, state)
    }
    await Promise.all(nodes.map(look))
  }

  close(): void {
    this.#stopLooks()
  }

  #stateOf(nodeId: string): NodeState {
    const known = this.#states.get(nodeId)
    if (known !== undefined) return known
    const state: NodeState = {
      hiccups: { read: 0, write: 0 },
      pauseMs: 0,
      away: undefined,
      probe: undefined,
    }
    this.#states.set(nodeId, state)
    return state
  }

  #leaveAlone(
    nodeId: string,
    state: NodeState,
    why: NonNullable<NodeState['away']>['why'],
    reason: string,
  ): void {
    const { pauseMsMin, pauseMsMax } = this.#limits
    state.pauseMs = Math.min(pauseMsMax, Math.max(pauseMsMin, state.pauseMs * 2))
    state.away = { why, untilMs: performance.now() + state.pauseMs }
    this.#listener.away(nodeId, state.pauseMs, reason)
  }

  #look(): void {
    for (const [id, state] of this.#states) if (state.away !== undefined) void this.#lookAt(id, state)
  }

  /** A silent node is back when it says that it is ready. A full one, or one that failed while ready, is back after its pause. */
  async #lookAt(nodeId: string, state: NodeState): Promise<void> {
    const node = this.#addressOf(nodeId)
    if (node === undefined) {
      this.#states.delete(nodeId)
      return
    }
    if (state.probe !== undefined) return
    const ready = await this.#isReady(node, state)
    const { away } = state
    if (away === undefined) return
    const over = performance.now() >= away.untilMs
    if (ready && (away.why === 'silent' || over)) {
      this.#end(nodeId, state)
    } else if (over) {
      this.#leaveAlone(nodeId, state, away.why, 'it is still away')
    }
  }

  #end(nodeId: string, state: NodeState): void {
    state.away = undefined
    state.hiccups.read = 0
    state.hiccups.write = 0
    this.#listener.back(nodeId)
  }

  /** One request at a time. All callers share it. */
  #isReady(node: ServerNode, state: NodeState): Promise<boolean> {
    state.probe ??= this.#ask(node).finally(() => {
      state.probe = undefined
    })
    return state.probe
  }

  async #ask(node: ServerNode): Promise<boolean> {
    const signal = AbortSignal.timeout(this.#limits.probeMs)
    try {
      await this.#nodes.getJson(node, '/-/ready', signal)
      // Somebody may have put in the disk of another shard. The tasks would change photos of the same names there.
      const { data } = lineageSchema.safeParse(await this.#nodes.getJson(node, lineageTarget, signal))
      return data?.node === undefined || this.#areTogether(node.id, data.node)
    } catch (error) {
      // Any answer means that the node is up. If it has another fault, the next task will meet it.
      return codeOf(error) === 'NODE_REFUSED'
    }
  }
}
