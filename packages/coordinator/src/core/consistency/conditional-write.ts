// A conditional write: lock the name → check the condition → record an intent → look again → write → confirm.
// See docs/design/protocol.md#locks-and-intents.
//
// The lock alone is not enough, because it ends with the session of a paused coordinator:
//
//   C1   takes the lock, finds x at v2, records the intent to write v5, and is paused just before it sends
//   C2   takes the lock, finds x at v2 and the intent, writes v7, and acknowledges
//   C1   resumes, and sends v5
//
// Three things keep C1 from winning too. Its intent has made C2 choose a higher version. Stores reject its write, because they have
// something newer than the v2 that it saw. And if a node that missed v7 takes it, confirm() finds that the lock is lost.
import type { Shard, TreeLock } from '@backpack/cluster-model'
import { ClusterError, codeOf, noVersion } from '@backpack/protocol'
import { asConditional } from '../clock/version-clock.js'
import type { ConsistencyScope } from './consistency-context.js'
import { bucketOf, withShards } from './current-bucket.js'
import { findName, isLive, type NameLookup } from './find-name.js'
import { versionIn } from './name-query.js'
import type { WriteIntent } from './intent-reader.js'
import { lockName } from './name-lock.js'
import { queryShards, requireEveryShard } from './query-shards.js'
import { isRejectedEverywhere, writeConflict } from './write-conflict.js'
import { isSettled, NameIntents, unrecorded, versionsInShard } from './write-intents.js'

/** What attempt() lets its caller send. */
export interface WritePlan {
  /** The only version that may be sent: a rejection is never answered with a higher one. */
  readonly version: string
  /** A node that has a newer version than this rejects the write. */
  readonly expected: string
  /** From before the last lookup of the name, on the clock of performance.now(). */
  readonly sinceMs?: number
  /** Call it if the write is dropped before any node was contacted. */
  readonly noteUnsent: () => void
}

export interface ConditionalOptions {
  /** The name in the stores. */
  readonly name: string
  /** Throws if the condition does not hold. It is called again if the name changes before the write. */
  readonly condition: (lookup: NameLookup) => void
  /** The write also exceeds this version, which the name itself need not have. */
  readonly newerThan?: string | undefined
  /** Replaces the clock. It gets the version that the check saw, and those of all known intents. */
  readonly chooseVersion?: (seen: string, intended: readonly string[]) => string
}

/** How often the condition is evaluated while unconditional writes keep changing the name. */
const triesMax = 4

/** Call lock(), check(), attempt() for each shard that is tried, and confirm(). Always call release(). */
export class ConditionalWrite {
  readonly #scope: ConsistencyScope
  readonly #options: ConditionalOptions
  readonly #intents: NameIntents
  #lock: TreeLock | undefined
  #lookup: NameLookup | undefined
  /** The newest version that the last check saw. */
  #seen = noVersion
  /** The intents of earlier writers, oldest first. */
  #earlier: readonly WriteIntent[] = []
  /** One for each shard that may have the write, oldest first. */
  readonly #own: WriteIntent[] = []

  constructor(scope: ConsistencyScope, options: ConditionalOptions) {
    this.#scope = scope
    this.#options = options
    this.#intents = new NameIntents(scope, options.name)
  }

  /** The shard that an earlier write may still reach. If this one goes there too, the stores decide between them. */
  get contestedShardId(): string | undefined {
    return this.#earlier.findLast(({ version }) => version > this.#seen)?.shardId
  }

  /** The last lookup for which the condition held. After the write, it shows what was replaced. */
  get lookup(): NameLookup {
    return this.#lookup as NameLookup
  }

  /** Throws if the condition does not hold. Without the lock, this can only refuse a write early: check() must still follow. */
  evaluate(lookup: NameLookup): void {
    requireShardsForCondition(this.#scope, lookup)
    this.#options.condition(lookup)
    this.#lookup = lookup
  }

  /** Throws like lockName(). */
  async lock(): Promise<void> {
    this.#lock = await lockName(this.#scope, this.#options.name)
  }

  /**
   * Looks the name up and evaluates the condition. If an earlier intent is above all that was found and a node of its shard has not
   * responded, that node may have the only copy of an acknowledged write. Throws NODES_AWAY then, TREE_AWAY, and what `condition` throws.
   */
  async check(): Promise<NameLookup> {
    this.#earlier = await this.#intents.read()
    const lookup = await findName(this.#scope, this.#options.name, 'condition')
    this.#seen = lookup.newest?.version ?? noVersion
    const { writableAtMs } = bucketOf(this.#scope)
    const mayBeHidden = (intent: WriteIntent) =>
      intent.version > this.#seen &&
      writableAtMs.has(intent.shardId) &&
      versionsInShard(lookup, intent) === undefined
    if (this.#earlier.some(mayBeHidden))
      throw new ClusterError(
        'NODES_AWAY',
        'An unreachable store may have a newer photo of this name: try again',
      )
    this.evaluate(lookup)
    return lookup
  }

  /**
   * Records an intent and calls `send`, which throws writeConflict() if a node rejects the write. If all nodes did, an unconditional
   * write has come first. Then the condition is checked again, and `send` may be called again.
   */
  async attempt<Result>(shard: Shard, send: (plan: WritePlan) => Promise<Result>): Promise<Result> {
    for (let tries = 1; ; tries++) {
      const sinceMs = performance.now()
      const intent = await this.#record(shard)
      const unsent: WriteIntent[] = []
      const noteUnsent = () => unsent.push(...this.#own.splice(-1))
      try {
        if (intent.path !== unrecorded) await this.#requireUnchanged(shard.id, noteUnsent)
        return await send({ version: intent.version, expected: this.#seen, sinceMs, noteUnsent })
      } catch (error) {
        // Its intent would block the name while a node of the shard is down.
        await this.#intents.remove(unsent).catch(ignoreUnreachable)
        // A failed condition tells the client that nothing was written.
        if (!isRejectedEverywhere(error) || this.#own.length > 1) throw error
        await this.#intents.remove(this.#own.splice(0))
        if (tries === triesMax) throw error
      }
      await this.check()
    }
  }

  /** Call it after the write. The write may be acknowledged only if this resolves. Throws COORDINATOR_BUSY and TREE_AWAY. */
  async confirm(): Promise<void> {
    const intent = this.#own.at(-1) as WriteIntent
    if (intent.path === unrecorded && (await this.#hasStillOneShard())) return this.#requireLock()
    const lookup = await findName(this.#scope, this.#options.name, 'write')
    // The stores of one shard cannot reject a write because of what another shard has taken.
    if (
      lookup.responses.some(
        ({ shard, result }) => shard.id !== intent.shardId && this.#isNews(versionIn(result)),
      )
    )
      throw writeConflict({ mayBeStored: true })
    this.#requireShards(lookup, intent.shardId)
    await (isSettled(lookup, intent) ? this.#intents.remove([intent]) : this.#intents.confirm(intent))
    await this.#requireLock()
    await Promise.all([
      this.#intents.remove(this.#own.slice(0, -1)),
      this.#intents.removeConfirmed(this.#earlier.filter(({ version }) => version < intent.version)),
    ]).catch(ignoreUnreachable)
  }

  /** Never throws. */
  async release(): Promise<void> {
    await this.#lock?.release()
  }

  /** The node rejects this request, which reads no disk, if another coordinator has begun to write to a further shard. */
  async #hasStillOneShard(): Promise<boolean> {
    const { context } = this.#scope
    await withShards(this.#scope, (shards) =>
      queryShards(context, shards, (node) => context.nodes.peek(node, this.#options.name)),
    )
    return bucketOf(this.#scope).shards.length === 1
  }

  /** Whoever takes the lock after this has resolved finds the intent. */
  async #record(shard: Shard): Promise<WriteIntent> {
    const known = [this.#seen, ...[...this.#earlier, ...this.#own].map(({ version }) => version)]
    const version =
      this.#options.chooseVersion?.(this.#seen, known.slice(1)) ??
      asConditional(
        await this.#scope.context.versions.next([...known, this.#options.newerThan ?? ''].sort().at(-1)),
      )
    // The only node of a bucket sees every write, and decides between them. But it would take two with the same chosen version for one.
    const isDecidedByNode =
      this.#options.chooseVersion === undefined &&
      bucketOf(this.#scope).shards.length === 1 &&
      shard.nodes.length === 1
    const planned = { version, expected: this.#seen, shardId: shard.id }
    const intent = isDecidedByNode ? { ...planned, path: unrecorded } : await this.#intents.add(planned)
    try {
      if (!isDecidedByNode) await this.#requireLock()
    } catch (error) {
      await this.#intents.remove([intent]).catch(ignoreUnreachable)
      throw error
    }
    this.#own.push(intent)
    return intent
  }

  /** An unconditional write either shows here, or was stored after the intent was recorded and can find it. */
  async #requireUnchanged(shardId: string, noteUnsent: () => void): Promise<void> {
    let lookup: NameLookup
    try {
      lookup = await findName(this.#scope, this.#options.name, 'write')
      this.#requireShards(lookup, shardId)
    } catch (error) {
      noteUnsent()
      throw error
    }
    if (this.#isNews(lookup.newest?.version ?? noVersion)) throw writeConflict({ mayBeStored: false })
  }

  /** An unreachable shard may have taken a write since the check. If this shard has the object, it would get a tombstone for a write elsewhere. */
  #requireShards({ unreachable, cause }: NameLookup, shardId: string): void {
    const { newest } = this.lookup
    const hasObject = isLive(newest) && newest.shard.id === shardId
    requireEveryShard({ unreachable: unreachable.filter(({ id }) => !hasObject || id === shardId), cause })
  }

  #isNews(version: string): boolean {
    return version > this.#seen && !this.#own.some((own) => own.version === version)
  }

  #requireLock(): Promise<void> {
    return (this.#lock as TreeLock).requireHeld()
  }
}

/** Without a shard, the newest version may have been replaced there by a write that a client has seen. The writers of one server see each other. */
export function requireShardsForCondition({ context }: ConsistencyScope, lookup: NameLookup): void {
  if (context.tree.servers !== undefined) requireEveryShard(lookup)
}

/** IntentCleanup removes what is left. */
function ignoreUnreachable(error: unknown): void {
  if (codeOf(error) !== 'TREE_AWAY') throw error
}
