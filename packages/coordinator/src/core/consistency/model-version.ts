// The configuration version ("model version" in code and messages) that this coordinator sends with each request about a bucket. A
// store rejects versions below the highest that it has seen. See docs/design/protocol.md#configuration-versions.
//
// Suppose this coordinator has version 7, and a store reports 8. Other stores may not have heard of 8 yet, and would still accept 7.
// So the coordinator looks up no name until it has caught up, in one of two ways:
//
//   - It reads version 8 from the tree, and repeats the request.
//   - If the tree is unreachable, it gets the digests of the buckets in version 8 from a store (bucket-digests.ts). It then sends
//     8, but serves only the buckets whose digest equals that of its own copy: for them, 7 and 8 are the same.
import {
  adoptModelVersion,
  type ClusterTree,
  type ClusterWatch,
  digestOfBucket,
  type NamedBucket,
} from '@backpack/cluster-model'
import { bucketDigestLength, type BucketDigests, ClusterError, codeOf } from '@backpack/protocol'
import { sleep } from '@backpack/system'
import type { CoordinatorLimits } from '../limits.js'

interface ModelContext {
  readonly tree: ClusterTree
  readonly watch: ClusterWatch
  readonly limits: CoordinatorLimits
  /** See bucket-digests.ts. */
  readonly fetchDigests: (modelMin: number) => Promise<BucketDigests | undefined>
}

/** A version that is known only from its digests. */
interface UnreadVersion {
  readonly model: number
  readonly digests: ReadonlySet<string>
  /** The version of the snapshot. Another one shows that the tree is reachable again. */
  readonly snapshotVersion: number | undefined
  readonly isUnchanged: WeakMap<NamedBucket, boolean>
}

/** See announce-model.ts. */
export interface Announcement {
  /** By shard id: its `writableAtMs` when it was announced. A shard that joins again has another one. */
  readonly shards: Map<string, number>
  inFlight: Promise<void> | undefined
}

const triesMax = 4
const digestsPollMs = 50

export class ModelVersion {
  readonly #context: ModelContext
  /** The highest that a store has reported. */
  #reported = 0
  #catchingUp: Promise<void> | undefined
  #unread: UnreadVersion | undefined
  #rereading: Promise<void> | undefined
  /** By the name of a bucket. */
  readonly announcements = new Map<string, Announcement>()

  constructor(context: ModelContext) {
    this.#context = context
  }

  get current(): number | undefined {
    const { modelVersion } = this.#context.watch.snapshot
    if (this.#unread?.snapshotVersion !== modelVersion) this.#unread = undefined
    return this.#unread?.model ?? modelVersion
  }

  /** Throws MODEL_OUTDATED if the bucket is different in the current version, which this coordinator could not read. */
  requireUnchanged(bucket: NamedBucket): void {
    const unread = this.#unread
    if (unread === undefined || this.current !== unread.model) return
    const isUnchanged = unread.isUnchanged.get(bucket) ?? unread.digests.has(digestOfBucket(bucket))
    unread.isUnchanged.set(bucket, isUnchanged)
    if (isUnchanged) return
    // The stores may have their version from an earlier tree, for example before a restore. The tree then never reaches it by itself,
    // and the bucket would stay unavailable, so this raises the version in the tree.
    this.#rereading ??= adoptModelVersion(this.#context.tree, unread.model)
      .catch(() => undefined)
      .finally(() => {
        this.#rereading = undefined
      })
    throw outdated(undefined)
  }

  /** Whether a store has reported a higher version. */
  get isBehind(): boolean {
    return this.#isBelow(this.#reported)
  }

  /** Whether the configuration has a change that this coordinator has not read. */
  get isUnread(): boolean {
    return this.#reported > (this.#context.watch.snapshot.modelVersion ?? this.#reported)
  }

  /** Call it when a store reports a version above the current one. */
  noteNewer(version: number): void {
    this.#reported = Math.max(this.#reported, version)
    this.catchUp().catch(() => undefined)
  }

  /**
   * Sends a request to one store, and again if its model version was outdated. The model may have changed by the end, so a caller
   * that needs every shard must check that. `mayRepeat` is asked with the new model, which may have revoked a key. Throws like catchUp().
   */
  async send<Result>(request: () => Promise<Result>, mayRepeat?: () => boolean): Promise<Result> {
    for (let tries = 1; ; tries++) {
      try {
        return await request()
      } catch (error) {
        if (!isOutdated(error) || tries === triesMax) throw error
      }
      await this.catchUp()
      if (mayRepeat?.() === false) throw outdated(undefined)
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

  /**
   * It tries both ways in turn. The tree can be lost or return at any point. A store can learn a version shortly before it gets its digests,
   * and may never get them, for example after a migration.
   */
  async #reach(version: number): Promise<void> {
    const { tree, limits } = this.#context
    let untilMs: number | undefined
    let cause: unknown
    while (this.#isBelow(version)) {
      try {
        if (tree.state === 'connected') await this.#readTree(version)
      } catch (error) {
        if (codeOf(error) === undefined || isOutdated(error)) throw error
        cause = error
      }
      untilMs ??= performance.now() + limits.modelCatchUpMs
      if (this.#isBelow(version)) await this.#readDigests(version)
      if (!this.#isBelow(version)) return
      if (performance.now() >= untilMs || tree.state === 'closed') throw outdated(cause)
      await sleep(digestsPollMs)
    }
  }

  /** Throws MODEL_OUTDATED if the tree is reachable and does not deliver the version. */
  async #readTree(version: number): Promise<void> {
    const { tree, watch, limits } = this.#context
    await adoptModelVersion(tree, version)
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
    if (this.#isBelow(version) && tree.state === 'connected') throw outdated(undefined)
  }

  async #readDigests(version: number): Promise<void> {
    const { watch, fetchDigests } = this.#context
    const fetched = await fetchDigests(version)
    if (fetched === undefined || !this.#isBelow(version)) return
    this.#unread = {
      model: fetched.model,
      digests: new Set(fetched.digests.match(new RegExp(`.{${bucketDigestLength}}`, 'g'))),
      snapshotVersion: watch.snapshot.modelVersion,
      isUnchanged: new WeakMap(),
    }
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
