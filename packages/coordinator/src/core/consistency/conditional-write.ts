// A conditional write, step by step: lock the name → check the condition → record an intent → look again → write → confirm.
// The lock alone is not enough, because it ends with the session of a paused coordinator. So stores reject the write if they have
// anything newer than the check saw, its intent makes later writers outrank it, and it is acknowledged only if it still has the lock.
import type { Shard, TreeLock } from '@backpack/cluster-model'
import { ClusterError, codeOf, noVersion } from '@backpack/protocol'
import { asConditional } from '../clock/version-clock.js'
import type { WriteIntent } from './intent-reader.js'
import { isRejectedEverywhere, type WriteGuard, writeConflict, type WritePlan } from './write-conflict.js'
import { bucketOf } from './current-bucket.js'
import type { ConsistencyScope } from './consistency-context.js'
import { type NameLookup, findName, versionIn } from './find-name.js'
import { isSettled, NameIntents, versionsInShard } from './write-intents.js'

export interface ConditionalOptions {
  /** The name in the stores. */
  readonly name: string
  /** Throws if the condition does not hold. It is called again if the name changes before the write. */
  readonly check: (lookup: NameLookup) => void
  /** Replaces the clock. It gets the version that the check saw, and those of all known intents. */
  readonly chooseVersion?: (seen: string, intended: readonly string[]) => string
}

/** How often the condition is evaluated while unconditional writes keep changing the name. */
const triesMax = 4

export class ConditionalWrite implements WriteGuard {
  readonly #scope: ConsistencyScope
  readonly #options: ConditionalOptions
  readonly #intents: NameIntents
  #lock: TreeLock | undefined
  /** The newest version that the last check saw. */
  #seen = noVersion
  /** Of earlier writers, oldest first. */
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

  /** Takes over the lock of the name, which release() frees. Throws NODES_AWAY, TREE_AWAY and what `check` throws. */
  begin(lock: TreeLock): Promise<NameLookup> {
    this.#lock = lock
    return this.#check()
  }

  async attempt<Result>(shard: Shard, send: (plan: WritePlan) => Promise<Result>): Promise<Result> {
    for (let tries = 1; ; tries++) {
      const intent = await this.#record(shard)
      const unsent: WriteIntent[] = []
      const noteUnsent = () => unsent.push(...this.#own.splice(-1))
      try {
        await this.#requireUnchanged(noteUnsent)
        return await send({ version: intent.version, expected: this.#seen, noteUnsent })
      } catch (error) {
        // Its intent would block the name while a node of the shard is down.
        await this.#intents.remove(unsent).catch(ignoreUnreachable)
        // A failed condition tells the client that nothing was written.
        if (!isRejectedEverywhere(error) || this.#own.length > 1) throw error
        await this.#intents.remove(this.#own.splice(0))
        if (tries === triesMax) throw error
      }
      await this.#check()
    }
  }

  /** Call it after the write. The write may be acknowledged only if this resolves. Throws COORDINATOR_BUSY and TREE_AWAY. */
  async confirm(): Promise<void> {
    const intent = this.#own.at(-1) as WriteIntent
    const lookup = await findName(this.#scope, this.#options.name, 'write')
    // The stores of one shard cannot reject a write because of what another shard has taken.
    if (
      lookup.responses.some(
        ({ shard, result }) => shard.id !== intent.shardId && this.#isNews(versionIn(result)),
      )
    )
      throw writeConflict({ mayBeStored: true })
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

  async #check(): Promise<NameLookup> {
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
        'An unreachable node may have a newer photo of this name: try again',
      )
    this.#options.check(lookup)
    return lookup
  }

  /** Whoever takes the lock after this has resolved finds the intent. */
  async #record(shard: Shard): Promise<WriteIntent> {
    const known = [this.#seen, ...[...this.#earlier, ...this.#own].map(({ version }) => version)]
    const version =
      this.#options.chooseVersion?.(this.#seen, known.slice(1)) ??
      asConditional(await this.#scope.context.versions.next(known.sort().at(-1)))
    const intent = await this.#intents.add({ version, expected: this.#seen, shardId: shard.id })
    try {
      await this.#requireLock()
    } catch (error) {
      await this.#intents.remove([intent]).catch(ignoreUnreachable)
      throw error
    }
    this.#own.push(intent)
    return intent
  }

  /** An unconditional write either shows here, or was stored after the intent was recorded and can find it. */
  async #requireUnchanged(noteUnsent: () => void): Promise<void> {
    const { newest } = await findName(this.#scope, this.#options.name, 'write').catch((error: unknown) => {
      noteUnsent()
      throw error
    })
    if (this.#isNews(newest?.version ?? noVersion)) throw writeConflict({ mayBeStored: false })
  }

  #isNews(version: string): boolean {
    return version > this.#seen && !this.#own.some((own) => own.version === version)
  }

  #requireLock(): Promise<void> {
    return (this.#lock as TreeLock).requireHeld()
  }
}

/** IntentCleanup removes what is left. */
function ignoreUnreachable(error: unknown): void {
  if (codeOf(error) !== 'TREE_AWAY') throw error
}
