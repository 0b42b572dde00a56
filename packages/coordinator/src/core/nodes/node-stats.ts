// Polls every node in rounds for how much it holds and how much its disk can take. Adds the uploads of this coordinator since
// then, so that limits also hold between two rounds.
import { anySignal, type Jobs, type PeriodicJob, ProgressDeadline } from '@backpack/system'
import type { ClusterWatch, ServerNode } from '@backpack/cluster-model'
import type { NodeClient } from '@backpack/store-client'
import pMap from 'p-map'
import type { ClusterClock } from '../clock/cluster-clock.js'
import { queryNode, type NodeHealth } from './node-health.js'
import type { CoordinatorLimits } from '../limits.js'
import type { NodeFigures } from './measurements.js'
import { figuresOf } from './node-figures.js'

export interface NodeStatsContext {
  readonly watch: ClusterWatch
  readonly nodes: NodeClient
  readonly health: NodeHealth
  readonly clock: ClusterClock
  readonly limits: CoordinatorLimits
  readonly jobs: Jobs
  /** Whether the stores get the cluster's time from this process. */
  readonly sendsTime: boolean
  /** The time between two rounds, in ms. Called before each round. */
  readonly everyMs: () => number
  /** Called after each round with the responses, by node id. Must not throw. */
  readonly onRound: (responded: ReadonlyMap<string, NodeFigures>, signal: AbortSignal) => Promise<void>
}

interface Known {
  readonly figures: NodeFigures
  /** Stored by this coordinator since the node was polled. */
  storedBytes: number
  storedBlobs: number
  missedRounds: number
}

/** A round also tells the stores of an edit of the buckets or of the retention. */
const afterEditMs = 200

export class NodeStats {
  readonly #context: NodeStatsContext
  readonly #known = new Map<string, Known>()
  /** Uploads while the node is being polled. Its response may not include them, so they are added. */
  readonly #storedMeanwhile = new Map<string, { bytes: number; blobs: number }>()
  readonly #job: PeriodicJob
  #queriedAtMs = Date.now()
  /** Rounds in a row in which nothing changed. */
  #quietRounds = 0
  readonly #endWatching: () => void

  constructor(context: NodeStatsContext) {
    this.#context = context
    let { modelVersion, retention } = context.watch.snapshot
    this.#endWatching = context.watch.onChange((snapshot) => {
      this.#wake()
      const isEdited =
        snapshot.modelVersion !== modelVersion || snapshot.retention?.revision !== retention?.revision
      if (isEdited) this.#job.runWithin(afterEditMs)
      modelVersion = snapshot.modelVersion
      retention = snapshot.retention
    })
    this.#job = context.jobs.start({
      name: 'node-statistics',
      failure: 'the statistics of the stores are not up to date',
      waitMs: () => context.everyMs() * (this.#isIdle ? context.limits.restFactor : 1),
      run: () => this.#queryAll(),
    })
    this.#job.runWithin(0)
  }

  /** When the last round ended, in ms since 1970. Before that, when this object was made. */
  get polledAtMs(): number {
    return this.#queriedAtMs
  }

  /** Undefined if the node did not respond in any of the last rounds. */
  of(nodeId: string): NodeFigures | undefined {
    const known = this.#known.get(nodeId)
    if (known === undefined) return undefined
    const { figures, storedBytes, storedBlobs } = known
    const { usedBytes, availableBytes, blobs } = figures
    return {
      ...figures,
      usedBytes: usedBytes + storedBytes,
      availableBytes: availableBytes === undefined ? undefined : Math.max(0, availableBytes - storedBytes),
      blobs: blobs === undefined ? undefined : blobs + storedBlobs,
    }
  }

  /** Records that the node got one more blob, which takes this many bytes there. */
  noteStored(nodeId: string, takenBytes: number): void {
    const known = this.#known.get(nodeId)
    if (known !== undefined) {
      known.storedBytes += takenBytes
      known.storedBlobs++
    }
    const meanwhile = this.#storedMeanwhile.get(nodeId)
    if (meanwhile !== undefined) {
      meanwhile.bytes += takenBytes
      meanwhile.blobs++
    }
    this.#wake()
  }

  /** Resolves when a round that begins after this call has ended. Never rejects. */
  pollNow(): Promise<void> {
    return this.#job.runNow()
  }

  /** Aborts a round in progress. Idempotent. */
  close(): Promise<void> {
    this.#endWatching()
    return this.#job.close()
  }

  get #isIdle(): boolean {
    return this.#quietRounds >= this.#context.limits.statsQuietRounds
  }

  /** Returns to frequent polling. */
  #wake(): void {
    if (this.#isIdle) this.#job.runWithin(this.#context.everyMs())
    this.#quietRounds = 0
  }

  async #queryAll(): Promise<void> {
    const { watch, limits, onRound } = this.#context
    const { servers } = watch.snapshot
    const responded = new Map<string, NodeFigures>()
    const before = new Map([...this.#known].map(([id, { figures }]) => [id, figures]))
    this.#quietRounds++
    const queryOne = async (node: ServerNode) => {
      const figures = await this.#query(node)
      if (figures !== undefined) responded.set(node.id, figures)
    }
    await pMap([...servers.values()], queryOne, {
      concurrency: Math.max(1, Math.floor(limits.statsAskedMax)),
    })
    this.#queriedAtMs = Date.now()
    const isQuiet = [...servers.keys()].every((id) => isSame(before.get(id), responded.get(id)))
    if (!isQuiet) this.#quietRounds = 0
    for (const id of this.#known.keys()) if (!servers.has(id)) this.#known.delete(id)
    if (!this.#job.signal.aborted) await onRound(responded, this.#job.signal)
    await this.#sendTime([...servers.values()].filter(({ id }) => responded.get(id)?.needsClusterTime))
  }

  /** A store that does not get the time asks again in the next round. */
  async #sendTime(asking: readonly ServerNode[]): Promise<void> {
    const { nodes, clock, limits, sendsTime } = this.#context
    if (!sendsTime || !clock.agrees || asking.length === 0) return
    const signal = anySignal([AbortSignal.timeout(limits.statsAnswerMs), this.#job.signal])
    const target = `/-/clock?now=${clock.nowMs()}`
    await Promise.allSettled(asking.map((node) => nodes.post(node, target, signal)))
  }

  async #query(node: ServerNode): Promise<NodeFigures | undefined> {
    const { nodes, health, clock, limits } = this.#context
    // Writes leave out a node that misses this deadline, so a pause of this process must not count.
    const deadline = new ProgressDeadline(limits.statsAnswerMs)
    const signal = anySignal([deadline.signal, this.#job.signal])
    const meanwhile = { bytes: 0, blobs: 0 }
    this.#storedMeanwhile.set(node.id, meanwhile)
    const queriedAtMs = Date.now()
    const fromMs = performance.now()
    try {
      const stats = await queryNode(health, node, () => nodes.getJson(node, '/-/stats', signal))
      const figures = figuresOf(stats, queriedAtMs)
      const clockMs = figures?.clockMs
      clock.note(node.id, clockMs === undefined ? undefined : { clockMs, fromMs, toMs: performance.now() })
      if (figures === undefined) this.#missed(node.id)
      else {
        const { bytes, blobs } = meanwhile
        health.disks.note(node.id, figures.diskLoad)
        this.#known.set(node.id, { figures, storedBytes: bytes, storedBlobs: blobs, missedRounds: 0 })
      }
      return figures
    } catch {
      if (deadline.signal.aborted) health.noteFailure(node.id)
      clock.note(node.id, undefined)
      this.#missed(node.id)
      return undefined
    } finally {
      deadline.stop()
      this.#storedMeanwhile.delete(node.id)
    }
  }

  #missed(nodeId: string): void {
    const known = this.#known.get(nodeId)
    if (known === undefined) return
    known.missedRounds++
    if (known.missedRounds >= this.#context.limits.statsMissedMax) this.#known.delete(nodeId)
  }
}

/** Other programs write a little to the same disk all the time. */
const sameRatio = 0.01

function isSame(one: NodeFigures | undefined, other: NodeFigures | undefined): boolean {
  if (one === undefined || other === undefined) return false
  const { availableBytes: was = 0 } = one
  const { availableBytes: is = 0 } = other
  return (
    one.usedBytes === other.usedBytes &&
    one.blobs === other.blobs &&
    one.storeUuid === other.storeUuid &&
    other.diskLoad.slowForMs === undefined &&
    other.indexBuilds === undefined &&
    Math.abs(was - is) <= was * sameRatio
  )
}
