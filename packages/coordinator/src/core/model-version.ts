// Stores reject requests about buckets that were planned with an older model than they have seen. The coordinator then reads the
// tree and repeats the request. Until it has caught up it looks up no name, because other stores may not know of the change.
import { adoptModelVersion, type ClusterTree, type ClusterWatch } from '@backpack/cluster-model'
import { ClusterError, codeOf } from '@backpack/protocol'
import type { CoordinatorLimits } from './limits.js'

interface ModelContext {
  readonly tree: ClusterTree
  readonly watch: ClusterWatch
  readonly limits: CoordinatorLimits
}

/** See bucket/announce-model.ts. */
export interface Announcement {
  /** By shard id: its `writableAtMs` when it was announced. A shard that joins again has another one. */
  readonly shards: Map<string, number>
  inFlight: Promise<void> | undefined
}

const triesMax = 4

export class ModelVersion {
  readonly #context: ModelContext
  /** The highest that a store has reported. */
  #reported = 0
  #catchingUp: Promise<void> | undefined
  /** By the name of a bucket. */
  readonly announcements = new Map<string, Announcement>()

  constructor(context: ModelContext) {
    this.#context = context
  }

  get current(): number | undefined {
    return this.#context.watch.snapshot.modelVersion
  }

  /** Whether a store has reported a higher version. */
  get isBehind(): boolean {
    return this.#isBelow(this.#reported)
  }

  /** Call it when a store reports a version above the current one. */
  noteNewer(version: number): void {
    this.#reported = Math.max(this.#reported, version)
    this.catchUp().catch(() => undefined)
  }

  /**
   * Sends a request to one store, and again if its model version was outdated. The model may have changed by the end, so a caller
   * that needs every shard must check that. Throws MODEL_OUTDATED if the tree is unreachable.
   */
  async send<Result>(request: () => Promise<Result>): Promise<Result> {
    for (let tries = 1; ; tries++) {
      try {
        return await request()
      } catch (error) {
        if (!isOutdated(error) || tries === triesMax) throw error
      }
      await this.catchUp()
    }
  }

  /** Concurrent requests share one read of the tree. Throws MODEL_OUTDATED. */
  catchUp(): Promise<void> {
    this.#catchingUp ??= this.#reach(this.#reported).finally(() => {
      this.#catchingUp = undefined
    })
    return this.#catchingUp
  }

  #isBelow(version: number): boolean {
    return (this.current ?? version) < version
  }

  async #reach(version: number): Promise<void> {
    const { tree, watch, limits } = this.#context
    if (!this.#isBelow(version)) return
    await adoptModelVersion(tree, version).catch((cause: unknown) => {
      throw codeOf(cause) === undefined ? cause : outdated(cause)
    })
    if (!this.#isBelow(version)) return
    await new Promise<void>((resolve) => {
      const end = () => {
        clearTimeout(timer)
        stopWatching()
        resolve()
      }
      const timer = setTimeout(end, limits.modelCatchUpMs)
      const stopWatching = watch.onChange(() => this.#isBelow(version) || end())
    })
    if (this.#isBelow(version)) throw outdated(undefined)
  }
}

export function isOutdated(error: unknown): boolean {
  return codeOf(error) === 'MODEL_OUTDATED'
}

function outdated(cause: unknown): ClusterError {
  return new ClusterError(
    'MODEL_OUTDATED',
    'The cluster configuration has changed and cannot be read: try again',
    { cause },
  )
}
