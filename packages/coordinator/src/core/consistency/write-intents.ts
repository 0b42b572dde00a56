// Records and removes the intents of conditional writes. A write needs only one node, so the next holder of the name's lock may be
// unable to reach the only node that has it. The intent tells that holder what it cannot see: "version 7 may be in shard 1". Unless it
// finds version 7 or a later one, or all nodes of shard 1 respond, it must not evaluate its condition.
//
// So an intent is recorded before its write is sent, and stays until every node of the shard has that write or a later one. See
// docs/design/protocol.md#locks-and-intents, and docs/design/formats/buckets.md for the znodes.
import { makeFolder, treePaths } from '@backpack/cluster-model'
import { ClusterError, codeOf } from '@backpack/protocol'
import { noteProgress, type PeriodicJob } from '@backpack/system'
import * as z from 'zod'
import { ignoreMissing, intentsIn, placeOf, type WriteIntent } from './intent-reader.js'
import type { ConsistencyContext, ConsistencyScope } from './consistency-context.js'
import { type NameLookup, findName } from './find-name.js'
import { versionIn } from './name-query.js'

/** One for each first digit of a hash, so that a write lists only a part of the intents. */
const folderCount = 16
const dataSchema = z.object({ format: z.literal(1), bucket: z.string(), name: z.string() })

/** The path of an intent that needs no znode. */
export const unrecorded = ''

/** The intents of one stored name. Every method throws TREE_AWAY. */
export class NameIntents {
  readonly #scope: ConsistencyScope
  readonly #data: Buffer
  readonly #folder: string
  readonly #prefix: string
  #inFolder: readonly WriteIntent[] = []

  constructor(scope: ConsistencyScope, name: string) {
    const { folder, prefix } = placeOf(name)
    this.#scope = scope
    this.#data = Buffer.from(JSON.stringify({ format: 1, bucket: scope.bucketName, name }))
    this.#folder = folder
    this.#prefix = prefix
  }

  /** Oldest first. */
  async read(): Promise<WriteIntent[]> {
    this.#inFolder = await intentsIn(this.#scope.context.tree, this.#folder)
    return this.#inFolder.filter(({ path }) => path.startsWith(this.#prefix))
  }

  /**
   * Call read() first. A full folder loses its oldest intents, so that writes go on while a node stays away. That gives up the
   * protection of those names. Of this name, only intents below `expected` can go, because this write has already seen a later
   * version.
   */
  async add({ version, expected, shardId }: Omit<WriteIntent, 'path'>): Promise<WriteIntent> {
    const { tree, limits } = this.#scope.context
    const path = `${this.#prefix}${version}.${expected}.${shardId}`
    await tree
      .create(path, this.#data)
      .catch(async (error: unknown) => {
        if (codeOf(error) !== 'NODE_MISSING') throw error
        await makeFolder(tree, treePaths.writeIntents)
        await makeFolder(tree, this.#folder)
        await tree.create(path, this.#data)
      })
      .catch(throwIfRootLost)
    const excess = this.#inFolder.length + 1 - Math.ceil(limits.intentsMax / folderCount)
    const dispensable = this.#inFolder.filter(
      (each) => !each.path.startsWith(this.#prefix) || each.version < expected,
    )
    await this.remove(dispensable.slice(0, Math.max(0, excess)))
    return { path, version, expected, shardId }
  }

  /** Raises the version of the znode to 1. Unlike a read, a write passes through ZooKeeper's leader, so the reads that follow it are up to date. */
  async confirm({ path }: WriteIntent): Promise<void> {
    if (path !== unrecorded) await this.#scope.context.tree.set(path, this.#data, 0).catch(ignoreMissing)
  }

  async remove(intents: readonly WriteIntent[]): Promise<void> {
    const paths = intents.flatMap(({ path }) => (path === unrecorded ? [] : path))
    await Promise.all(paths.map((path) => this.#scope.context.tree.remove(path).catch(ignoreMissing)))
  }

  /**
   * Removes those of the intents that confirm() has marked. An unconfirmed one must stay, because an unconditional write may still
   * need it. Suppose a conditional write saw v4 and wrote v9, while an unconditional write stored v6. The writer of v6 learns only
   * from the intent (expected v4, version v9) that v9 did not see it, and that it must write again above v9.
   */
  async removeConfirmed(intents: readonly WriteIntent[]): Promise<void> {
    const ignoreUnconfirmed = (error: unknown) => {
      if (codeOf(error) !== 'VERSION_MISMATCH') ignoreMissing(error)
    }
    await Promise.all(
      intents.map(({ path }) => this.#scope.context.tree.remove(path, 1).catch(ignoreUnconfirmed)),
    )
  }
}

/** For a write that creates its parents. It lacks one only if the root of the tree is gone, which is no fault of the client. */
export function throwIfRootLost(cause: unknown): never {
  if (codeOf(cause) !== 'NODE_MISSING') throw cause
  throw new ClusterError('TREE_AWAY', 'ZooKeeper has lost the cluster configuration: try again later', {
    cause,
  })
}

/** The versions on the nodes of the intent's shard. Undefined unless all of them have responded. */
export function versionsInShard({ responses }: NameLookup, { shardId }: WriteIntent): string[] | undefined {
  const own = responses.filter(({ shard }) => shard.id === shardId)
  return own.length === own[0]?.shard.nodes.length ? own.map(({ result }) => versionIn(result)) : undefined
}

/**
 * Whether the intent is no longer needed. Every node of its shard must have the write or a later one, so that any of them shows it. No
 * node of another shard may still serve the object that it replaced, or that would be all that a writer sees while the intent's shard
 * is unreachable.
 */
export function isSettled(lookup: NameLookup, intent: WriteIntent): boolean {
  return (
    versionsInShard(lookup, intent)?.every((version) => version >= intent.version) === true &&
    lookup.responses.every(
      ({ result }) => result.outcome !== 'found' || result.blob.version >= intent.version,
    )
  )
}

/** The leading coordinator removes the intents whose nodes agree. */
export class IntentCleanup {
  readonly #context: ConsistencyContext
  readonly #job: PeriodicJob
  /** By path, on the clock of performance.now(). */
  #firstSeenMs = new Map<string, number>()

  constructor(context: ConsistencyContext) {
    this.#context = context
    this.#job = context.jobs.start({
      name: 'write-intent-cleanup',
      failure: 'the intents of conditional writes will be removed later',
      everyMs: context.limits.intentsCheckedEveryMs,
      run: async () => (context.leadership.isLeader ? this.#run() : 'idle'),
    })
  }

  /** Idempotent. */
  close(): Promise<void> {
    return this.#job.close()
  }

  async #run(): Promise<'idle' | undefined> {
    const { tree, limits } = this.#context
    const intents: WriteIntent[] = []
    for (const folder of (await tree.children(treePaths.writeIntents)) ?? [])
      intents.push(...(await intentsIn(tree, `${treePaths.writeIntents}/${folder}`)))
    const nowMs = performance.now()
    this.#firstSeenMs = new Map(intents.map(({ path }) => [path, this.#firstSeenMs.get(path) ?? nowMs]))
    for (const intent of intents) {
      if (this.#job.signal.aborted) break
      noteProgress(this.#job.signal)
      const ageMs = nowMs - (this.#firstSeenMs.get(intent.path) ?? nowMs)
      // An intent survives the round that first sees it, because a concurrent unconditional write may be about to read it.
      if (ageMs > 0 && (await this.#isObsolete(intent, ageMs >= limits.intentGraceMs)))
        await tree.remove(intent.path).catch(ignoreMissing)
    }
    return intents.length === 0 ? 'idle' : undefined
  }

  /** `isOverdue`: the deadline of the write has long passed, so it cannot arrive any more. */
  async #isObsolete(intent: WriteIntent, isOverdue: boolean): Promise<boolean> {
    const context = this.#context
    const shard = context.watch.snapshot.shards.get(intent.shardId)
    if (shard?.nodes.every(context.isUp) === false) return false
    const node = await context.tree.get(intent.path)
    const data = node && parseData(node.data)
    const bucket = context.watch.snapshot.buckets.get(data?.bucket ?? '')
    if (data === undefined || bucket?.writableAtMs.has(intent.shardId) !== true) return isOverdue
    const lookup = await findName({ context, bucketName: bucket.name }, data.name)
    const isNowhere = versionsInShard(lookup, intent)?.every((version) => version < intent.version) === true
    return isSettled(lookup, intent) || (isOverdue && isNowhere)
  }
}

function parseData(data: Buffer): z.output<typeof dataSchema> | undefined {
  try {
    return dataSchema.parse(JSON.parse(data.toString()))
  } catch {
    return undefined
  }
}
