// Finds out whether requests and listings can be served, by listing a prefix on every shard as a client's listing would. It runs only
// on demand.
import type { ClusterSnapshot, ServerNode } from '@backpack/cluster-model'
import { ClusterError, codeOf, detailOf, messageOf } from '@backpack/protocol'
import { unlessAborted } from '@backpack/store-client'
import { findShortage, sleep } from '@backpack/system'
import { text } from 'node:stream/consumers'
import { type LookupContext, queryShards } from '../consistency/query-shards.js'
import { queryNode } from '../nodes/node-health.js'
import type { CoreContext } from '../core-context.js'
import { copiesOf } from '../nodes/node-disks.js'

export type ReadinessContext = LookupContext &
  Pick<CoreContext, 'tree' | 'watch' | 'nodes' | 'nodeStats' | 'log'>

/** How long a result is reused. Anybody can request one, so this bounds the load on the stores. */
const reuseMs = { ready: 1_000, notReady: 100 }
const retryMs = { first: 10, max: 250 }
/** The prefix is reserved, so the list is empty. */
const namesTarget = '/-/names?prefix=-%2Fready&limit=1'

export class Readiness {
  readonly #context: ReadinessContext
  #last:
    | { readonly problem: string | undefined; readonly untilMs: number; readonly snapshot: ClusterSnapshot }
    | undefined
  #checking: Promise<boolean> | undefined

  constructor(context: ReadinessContext) {
    this.#context = context
  }

  /** Never rejects. */
  async isReady(): Promise<boolean> {
    const last = this.#last
    if (last?.snapshot !== this.#context.watch.snapshot || performance.now() >= last.untilMs)
      return this.#check()
    return last.problem === undefined
  }

  /** False if a shard cannot be listed until one of the absent nodes returns, because it has no other, or only incomplete or outdated ones. */
  async isPossibleWithout(isAbsent: (node: ServerNode) => boolean): Promise<boolean> {
    const { watch, incompleteNodes, currentCopies } = this.#context
    for (const shard of watch.snapshot.shards.values()) {
      const { nodes } = shard
      if (currentCopies.of(shard)?.current.every(isAbsent) === true) return false
      const present = nodes.filter((node) => !isAbsent(node))
      if (present.length === nodes.length) continue
      if ((await Promise.all(present.map(({ id }) => incompleteNodes.has(id)))).every(Boolean)) return false
    }
    return true
  }

  /** The other machines that have the only current copies of a shard, and are unreachable. */
  get waitsFor(): string[] {
    const { watch, currentCopies, isUp } = this.#context
    const awaited = [...watch.snapshot.shards.values()].flatMap((shard) => {
      const current = currentCopies.of(shard)?.current ?? []
      return current.some(isUp) ? [] : current.filter(({ localDirectory }) => localDirectory === undefined)
    })
    return [...new Set(awaited.map(({ host }) => host))]
  }

  /** Rejects with the reason of the signal. */
  async wait(signal: AbortSignal): Promise<void> {
    for (let waitMs = retryMs.first; ; waitMs = Math.min(1.25 * waitMs, retryMs.max)) {
      signal.throwIfAborted()
      if (await unlessAborted(this.#check(), signal)) return
      await sleep(waitMs, { signal })
    }
  }

  #check(): Promise<boolean> {
    const { watch, log } = this.#context
    const { snapshot } = watch
    this.#checking ??= this.#findProblem(snapshot)
      .catch(messageOf)
      .then((problem) => {
        const isReady = problem === undefined
        if (!isReady && this.#last !== undefined && this.#last.problem === undefined)
          log.warn({ problem }, 'no longer ready')
        else if (problem !== this.#last?.problem) log.info({ problem }, isReady ? 'ready' : 'not ready')
        this.#last = {
          problem,
          snapshot,
          untilMs: performance.now() + (isReady ? reuseMs.ready : reuseMs.notReady),
        }
        this.#checking = undefined
        return isReady
      })
    return this.#checking
  }

  /** The other machines may be taking writes that this one never hears of. */
  async #isCutOff({ servers }: ClusterSnapshot): Promise<boolean> {
    const { tree, nodes, limits, isUp } = this.#context
    if (tree.machine === undefined || tree.state === 'connected') return false
    const others = [...servers.values()].filter((node) => node.localDirectory === undefined && isUp(node))
    const signal = AbortSignal.timeout(limits.probeAnswerMs)
    return Promise.any(others.map((node) => nodes.getJson(node, '/-/live', signal))).then(
      () => false,
      () => true,
    )
  }

  async #findProblem(snapshot: ClusterSnapshot): Promise<string | undefined> {
    const { buckets } = snapshot
    const shards = [...snapshot.shards.values()].filter(({ isWaiting }) => !isWaiting)
    if (await this.#isCutOff(snapshot))
      return 'This machine reaches neither ZooKeeper nor another data machine'
    if (shards.length === 0) return 'The model has no shards'
    const shortage = findShortage()
    if (shortage !== undefined) return shortage.message
    const { nodes, nodeStats, health, limits, isUp } = this.#context
    const signal = AbortSignal.timeout(limits.probeAnswerMs)
    const listed = [...buckets.values()].flatMap((bucket) => bucket.shards.flatMap((shard) => shard.nodes))
    const list = async (node: ServerNode) => {
      // Its siblings list in its place.
      if (health.disks.isAvoided(node, copiesOf(this.#context.watch.snapshot, node.id))) return
      try {
        await text(await nodes.getStream(node, namesTarget, signal))
      } catch (error) {
        if (signal.aborted && codeOf(error) === undefined)
          throw new ClusterError('NODE_AWAY', `Store ${node.id} has not listed its names in time`)
        const code = detailOf(error, 'code')
        // Only buckets are listed, so other shards need no index.
        if (code === 'NAME_INDEX_OFF' && !listed.some(({ id }) => id === node.id)) return
        // An index may be unable to catch up on a full disk. Clients must still reach the server, to read and to delete.
        const isFull = nodeStats.of(node.id)?.availableBytes === 0
        if (!isFull || (code !== 'NAME_INDEX_OFF' && code !== 'NAME_INDEX_BEHIND')) throw error
      }
    }
    // The record of current copies covers only buckets, and the plain API works without ZooKeeper.
    const plain = shards.flatMap((shard) =>
      shard.nodes.filter((node) => !listed.some(({ id }) => id === node.id)),
    )
    const { unreachable, cause } = await queryShards(this.#context, shards, list, plain)
    if (unreachable.length === 0) return undefined
    // Listings skip a node until it has responded again, and the next regular probe may be a second away.
    const down = unreachable.flatMap((shard) => shard.nodes).filter((node) => !isUp(node))
    await Promise.allSettled(
      down.map((node) => queryNode(health, node, () => nodes.getJson(node, '/-/live', signal))),
    )
    const why = cause === undefined ? '' : `: ${messageOf(cause)}`
    return `Shard ${unreachable.map(({ id }) => id).join(',')} cannot be listed${why}`
  }
}
