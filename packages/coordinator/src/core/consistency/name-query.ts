// Finds out what each node has of one name, with as few disk reads as possible. See docs/design/protocol.md#one-read.
//
// Every node first responds from memory, which tells whether it has a needle, but mostly not the version. If several siblings have one,
// their reports usually show that it is the same. Then one of them reads it, and its result stands for all:
//
//   1. A and B     "on disk"
//   2. A and B     report the same sum for the group of x
//   3. A           reads x, and finds v5. B had no later version at step 2, so it has no later one that was acknowledged before step 1
import type { ServerNode, Shard } from '@backpack/cluster-model'
import { codeOf, namespaceInName } from '@backpack/protocol'
import { type HeadResult, isDiskSlow, type PeekResult } from '@backpack/store-client'
import { queryNode } from '../nodes/node-health.js'
import { moveLast, orderNodes } from '../nodes/node-order.js'
import type { ConsistencyContext } from './consistency-context.js'

/** The result of a node that was not read because its disk is slow. It has nothing later than a sibling's result. */
export const unread: HeadResult = { outcome: 'missing' }

export interface NameQueryOptions {
  readonly name: string
  /** Whether the result is going to be revealed, so that later reads must not overlook it. */
  readonly isRevealed: boolean
  /** False: only a node with a slow disk is left unread, because the caller acts on what each node has. */
  readonly trustsSums: boolean
  /** Used for the one node that must read its disk, so that the caller gets the data with it. Undefined leads to a lookup. */
  readonly read?: ((shard: Shard, node: ServerNode) => Promise<HeadResult | undefined>) | undefined
  /** The node that should read its disk, because it has the needle in its page cache. */
  readonly reader?: ServerNode | undefined
}

interface Step {
  /** The node that reads its disk: the node itself, or the sibling that stands in for it. */
  readonly reader: ServerNode
  /** Whether the node has the same version as the reader, and not merely no later one. */
  readonly isSame: boolean
}

/** By node. One without a step has responded from memory. The first reader gets `read`. */
type Plan = ReadonlyMap<ServerNode, Step>

const noSteps: Plan = new Map()

export class NameQuery {
  /** Set if a node responds, but its disk has not delivered a version that no sibling could vouch for. */
  diskError: unknown
  readonly #context: ConsistencyContext
  readonly #options: NameQueryOptions
  readonly #known = new Map<ServerNode, Promise<PeekResult>>()
  readonly #plans = new Map<Shard, Promise<Plan>>()
  readonly #reads = new Map<ServerNode, Promise<HeadResult>>()

  constructor(context: ConsistencyContext, options: NameQueryOptions) {
    this.#context = context
    this.#options = options
  }

  /** For the first node of a shard whose leases are in sync. Undefined if a sibling should read its disk instead. */
  async atFirstNode(shard: Shard, node: ServerNode): Promise<HeadResult | undefined> {
    const known = await this.#peek(node)
    if (known.outcome !== 'on disk') return known
    if (this.#context.health.disks.isCongested(node, shard.nodes)) return undefined
    const result = this.#readNow(shard, node, true)
    this.#known.set(node, result)
    return result
  }

  /** Call it at once for all nodes of the shard that are up. Throws the errors of the node. */
  async at(shard: Shard, node: ServerNode): Promise<HeadResult> {
    const plan = await cached(this.#plans, shard, () => this.#plan(shard))
    const step = plan.get(node)
    if (step === undefined) return (await this.#peek(node)) as HeadResult
    const [firstStep] = plan.values()
    const read = (reader: ServerNode) =>
      cached(this.#reads, reader, () => this.#readNow(shard, reader, reader === firstStep?.reader))
    const { reader, isSame } = step
    if (reader === node) return read(node)
    const result = await read(reader).catch(ignoreCoded)
    if (result === undefined || result.outcome === 'missing') return read(node)
    const { name, isRevealed } = this.#options
    // Readers with leases go to the first node, which may still lack a write that the reader has got since its report.
    if (isRevealed && reader !== orderNodes(shard.nodes, name, () => true)[0])
      await this.#context.leases.untilEstablished(reader, name)
    return isSame ? result : unread
  }

  #peek(node: ServerNode): Promise<PeekResult> {
    return cached(this.#known, node, () =>
      this.#send(node, () => this.#context.nodes.peek(node, this.#options.name)),
    )
  }

  /** Never rejects. */
  async #plan(shard: Shard): Promise<Plan> {
    const { isUp, leases, health } = this.#context
    const { name, trustsSums, reader } = this.#options
    const nodes = shard.nodes.filter(isUp)
    const settled = await Promise.allSettled(nodes.map((node) => this.#peek(node)))
    const outcomes = settled.map((each) => (each.status === 'fulfilled' ? each.value.outcome : 'missing'))
    if (!outcomes.includes('on disk')) return noSteps
    const isOnDisk = (node: ServerNode) => outcomes[nodes.indexOf(node)] === 'on disk'
    const holders = nodes.filter((_, at) => outcomes[at] !== 'missing')
    const mayCompare =
      holders.length > 1 &&
      namespaceInName(name) !== undefined &&
      (trustsSums || holders.some((node) => health.disks.isSlow(node)))
    const reported = mayCompare ? await Promise.all(holders.map((node) => leases.refresh(node))) : []
    const isReported = (node: ServerNode) => reported[holders.indexOf(node)] === true
    const plan = new Map<ServerNode, Step>()
    const ordered = moveLast(orderNodes(holders, name, isUp), (node) =>
      reader === undefined ? health.disks.isCongested(node, holders) : node.id !== reader.id,
    )
    for (const [at, node] of ordered.entries()) {
      if (!isOnDisk(node)) continue
      // A sibling that has responded from memory can stand in too, but must respond again: its report is later than that response.
      const readers = ordered.slice(0, at).filter((each) => (plan.get(each)?.reader ?? each) === each)
      const step = isReported(node) ? this.#standInFor(node, readers.filter(isReported)) : undefined
      if (step !== undefined) plan.set(step.reader, { reader: step.reader, isSame: true })
      plan.set(node, step ?? { reader: node, isSame: true })
    }
    return plan
  }

  #standInFor(node: ServerNode, readers: readonly ServerNode[]): Step | undefined {
    const { leases, health } = this.#context
    const { name, trustsSums } = this.#options
    for (const reader of readers) {
      const relation = leases.compare(node, reader, name)
      if (relation === 'same' && trustsSums) return { reader, isSame: true }
      if (relation !== undefined && health.disks.isSlow(node)) return { reader, isSame: false }
    }
    return undefined
  }

  async #readNow(shard: Shard, node: ServerNode, isForCaller: boolean): Promise<HeadResult> {
    const { name, read } = this.#options
    try {
      const wantsData = isForCaller && read !== undefined && (await this.#peek(node)).outcome !== 'deleted'
      const result = wantsData ? await read(shard, node) : undefined
      return result ?? (await this.#send(node, () => this.#context.nodes.lookUpOnDisk(node, name)))
    } catch (error) {
      if (isDiskSlow(error)) this.diskError = error
      throw error
    }
  }

  async #send<Result>(node: ServerNode, request: () => Promise<Result>): Promise<Result> {
    const { health, model } = this.#context
    try {
      return await queryNode(health, node, () => model.send(request))
    } catch (error) {
      if (isDiskSlow(error)) this.diskError = error
      throw error
    }
  }
}

function cached<Key, Value>(values: Map<Key, Value>, key: Key, make: () => Value): Value {
  let value = values.get(key)
  if (value === undefined) values.set(key, (value = make()))
  return value
}

function ignoreCoded(error: unknown): undefined {
  if (codeOf(error) === undefined) throw error
  return undefined
}

/** Empty, and so below all others, if there is none. */
export function versionIn(result: HeadResult): string {
  if (result.outcome === 'missing') return ''
  return result.outcome === 'found' ? result.blob.version : (result.version ?? '')
}
