// Follows the model in the tree and provides it as frozen snapshots. While the tree is unreachable, the last snapshot stays.
import { buildSnapshot, sameSnapshot } from './build-snapshot.js'
import type { ClusterSnapshot, DaemonEntry } from '../cluster-snapshot.js'
import { ClusterError, isClusterError } from '@backpack/protocol'
import type { ShardAclEntry } from '../schema/acl-schemas.js'
import { localHost, type ShardSize } from '../schema/znode-schemas.js'
import type { ClusterTree } from '../tree/cluster-tree.js'
import { WatchedZnode } from './watched-znode.js'
import {
  bucketsMapCodec,
  modelOffsetCodec,
  queueCodec,
  retentionCodec,
  serversMapCodec,
  shardAclCodec,
  shardSizeCodec,
  shardsMapCodec,
  daemonCodec,
  type ZnodeCodec,
} from '../znode-codec.js'
import { treePaths, notInitialised } from '../znode-paths.js'
import { modelVersionOf } from '../model-version.js'
import { Listeners } from '../listeners.js'

/** Changes within this time make one snapshot. */
const settleMs = 20
/** The wait after a failed read. */
const retryMs = 1_000
/**
 * Longer than a burst of edits. Short enough for a model that changes all the time, such as one of many shards whose sizes are
 * published.
 */
const readingMsMaxDefault = 1_500
const optional = { optional: true }

export interface WatchOptions {
  /** What changes during a read is read again. After this time a snapshot is made anyway. */
  readonly readingMsMax?: number
  /** Throw MODEL_MISSING if there is no cluster. By default the watch waits for one. */
  readonly mustExist?: boolean
}

export interface ClusterWatch {
  /** The model as last read. Each change makes a new object. */
  readonly snapshot: ClusterSnapshot

  /** False until the cluster was initialised. Perhaps the root is wrong. */
  readonly hasCluster: boolean

  /** Calls `changed` with each new snapshot. It must not throw. Returns a function that stops the calls. */
  onChange(changed: (snapshot: ClusterSnapshot) => void): () => void

  /** Stops following the model. The tree stays open. Idempotent. */
  close(): void
}

export interface LiveClusterWatch extends ClusterWatch {
  /** Resolves when the snapshot has every change that the tree has reported so far. Stays pending while the tree is unreachable. */
  catchUp(): Promise<void>
}

/**
 * Resolves after the first complete read. Throws TREE_AWAY or TREE_CLOSED when that fails. A znode that has never existed counts as
 * empty. One that is lost or cannot be parsed keeps its last value. `snapshot.problems` reports both.
 */
export async function watchCluster(
  tree: ClusterTree,
  { readingMsMax = readingMsMaxDefault, mustExist = false }: WatchOptions = {},
): Promise<LiveClusterWatch> {
  const watch = new TreeWatch(tree, readingMsMax)
  try {
    await watch.start()
    if (mustExist && !watch.hasCluster)
      throw new ClusterError('MODEL_MISSING', 'The cluster is not initialised')
  } catch (error) {
    watch.close()
    throw error
  }
  return watch
}

interface Source {
  read(): Promise<void>
  close(): void
}

class TreeWatch implements LiveClusterWatch {
  readonly #tree: ClusterTree
  readonly #readingMsMax: number
  readonly #servers
  readonly #shards
  readonly #queue
  readonly #buckets
  readonly #modelOffset
  readonly #retention
  readonly #adminAcl
  readonly #daemons
  readonly #sizes = new Map<string, WatchedZnode<ShardSize>>()
  readonly #acls = new Map<string, WatchedZnode<ShardAclEntry>>()
  /** The sources that must be read again. */
  readonly #stale = new Set<Source>()
  readonly #listeners = new Listeners<[ClusterSnapshot]>()
  readonly #catchingUp: (() => void)[] = []
  #snapshot: ClusterSnapshot
  #timer: NodeJS.Timeout | undefined
  #reading = false
  #closed = false

  constructor(tree: ClusterTree, readingMsMax: number) {
    this.#tree = tree
    this.#readingMsMax = readingMsMax
    this.#servers = this.#followZnode(treePaths.serversMap, serversMapCodec)
    this.#shards = this.#followZnode(treePaths.shardsMap, shardsMapCodec)
    this.#queue = this.#followZnode(treePaths.queue, queueCodec)
    this.#adminAcl = this.#followZnode(treePaths.adminAcl, shardAclCodec, optional)
    this.#buckets = this.#followZnode(treePaths.bucketsMap, bucketsMapCodec, optional)
    this.#modelOffset = this.#followZnode(treePaths.modelOffset, modelOffsetCodec, optional)
    this.#retention = this.#followZnode(treePaths.retention, retentionCodec, optional)
    this.#daemons = this.#follow((changed) => new WatchedDaemons(tree, changed))
    this.#snapshot = this.#build()
  }

  get snapshot(): ClusterSnapshot {
    return this.#snapshot
  }

  get hasCluster(): boolean {
    return !(this.#servers.neverThere && this.#shards.neverThere)
  }

  async start(): Promise<void> {
    this.#reading = true
    try {
      await this.#readStale()
    } finally {
      this.#reading = false
    }
    this.#snapshot = this.#build()
    if (this.#stale.size > 0) this.#readSoon(settleMs)
  }

  onChange(changed: (snapshot: ClusterSnapshot) => void): () => void {
    return this.#listeners.add(changed)
  }

  async catchUp(): Promise<void> {
    if (this.#stale.size > 0 || this.#reading)
      await new Promise<void>((resolve) => this.#catchingUp.push(resolve))
  }

  close(): void {
    this.#closed = true
    clearTimeout(this.#timer)
    this.#listeners.clear()
    for (const source of [...this.#znodes(), this.#modelOffset, this.#daemons]) source.close()
  }

  /** Adds a source. It is stale at first and after each change. */
  #follow<S extends Source>(make: (changed: () => void) => S): S {
    const source: S = make(() => {
      this.#stale.add(source)
      this.#readSoon(settleMs)
    })
    this.#stale.add(source)
    return source
  }

  #followZnode<Value>(
    path: string,
    codec: ZnodeCodec<Value>,
    options?: typeof optional,
  ): WatchedZnode<Value> {
    return this.#follow((changed) => new WatchedZnode(this.#tree, path, codec, { changed, ...options }))
  }

  #readSoon(waitMs: number): void {
    if (this.#closed || this.#reading || this.#timer !== undefined) return
    this.#timer = setTimeout(() => {
      this.#timer = undefined
      void this.#readAndPublish()
    }, waitMs)
  }

  async #readAndPublish(): Promise<void> {
    this.#reading = true
    let waitMs = settleMs
    // Later callers may wait for a change that this read misses.
    const waiting = this.#catchingUp.length
    try {
      await this.#readStale()
    } catch (error) {
      if (!isClusterError(error)) throw error
      // The tree is unreachable. Stale sources stay stale, and the last snapshot stays in use.
      if (error.code === 'TREE_CLOSED') this.close()
      waitMs = retryMs
    } finally {
      this.#reading = false
    }
    if (this.#closed) return
    if (waitMs === settleMs) {
      this.#publish()
      for (const resolve of this.#catchingUp.splice(0, waiting)) resolve()
    }
    if (this.#stale.size > 0 || this.#catchingUp.length > 0) this.#readSoon(waitMs)
  }

  /**
   * Reads until nothing has changed meanwhile, so that servers, shards and sizes are consistent. This works because a tree reports
   * a change before it returns newer data.
   */
  async #readStale(): Promise<void> {
    const endsAtMs = performance.now() + this.#readingMsMax
    while (this.#stale.size > 0 && performance.now() < endsAtMs) {
      const sources = [...this.#stale]
      this.#stale.clear()
      try {
        await Promise.all(sources.map((source) => source.read()))
      } catch (error) {
        for (const source of sources) this.#stale.add(source)
        throw error
      }
      if (this.#closed) return
      this.#followShards(this.#sizes, (id) => this.#followZnode(treePaths.shardSize(id), shardSizeCodec))
      this.#followShards(this.#acls, (id) =>
        this.#followZnode(treePaths.shardAcl(id), shardAclCodec, optional),
      )
    }
  }

  /** Follows one znode for each shard that exists, and no others. */
  #followShards<Value>(
    followed: Map<string, WatchedZnode<Value>>,
    follow: (id: string) => WatchedZnode<Value>,
  ): void {
    const shards = this.#shards.value
    for (const [id, znode] of followed) {
      if (shards?.has(id) === true) continue
      znode.close()
      followed.delete(id)
      this.#stale.delete(znode)
    }
    for (const id of shards?.keys() ?? []) if (!followed.has(id)) followed.set(id, follow(id))
  }

  #znodes(): WatchedZnode<unknown>[] {
    return [
      this.#servers,
      this.#shards,
      this.#queue,
      this.#adminAcl,
      this.#buckets,
      this.#retention,
      ...this.#sizes.values(),
      ...this.#acls.values(),
    ]
  }

  #publish(): void {
    const snapshot = this.#build()
    if (sameSnapshot(snapshot, this.#snapshot)) return
    this.#snapshot = snapshot
    this.#listeners.call(snapshot)
  }

  /** An offset that is lost or damaged is no problem: it counts as 0 until a coordinator writes it again. */
  #modelVersion(): number | undefined {
    const { version } = this.#buckets
    const { value, problem } = this.#modelOffset
    return version === undefined
      ? undefined
      : modelVersionOf(version, problem === undefined ? value?.offset : 0)
  }

  #build(): ClusterSnapshot {
    const sizes = [...this.#sizes].flatMap(([id, { value }]) =>
      value === undefined ? [] : [[id, value] as const],
    )
    const acls = [...this.#acls].flatMap(([id, znode]) => {
      const acl = aclOf(znode)
      return acl === undefined ? [] : [[id, acl] as const]
    })
    return buildSnapshot({
      directory: this.#tree.directory,
      machineId: this.#tree.machine?.id,
      servers: this.#servers.value ?? new Map(),
      shards: this.#shards.value ?? new Map(),
      sizes: new Map(sizes),
      acls: new Map(acls),
      buckets: this.#buckets.value,
      modelVersion: this.#modelVersion(),
      retention: this.#retention.value,
      adminAcl: aclOf(this.#adminAcl),
      queue: this.#queue.value,
      daemons: this.#daemons.entries,
      problems: [...this.#znodes().flatMap(({ problem }) => problem ?? []), ...this.#daemons.problems],
    })
  }
}

/** An ACL that exists but has never been parsed successfully denies all access. So does one that could not be read. */
function aclOf({ value, neverThere }: WatchedZnode<ShardAclEntry>): ShardAclEntry | 'unreadable' | undefined {
  return value ?? (neverThere ? undefined : 'unreadable')
}

/** The daemons that run now: the ephemeral children of /daemons. */
class WatchedDaemons {
  readonly #tree: ClusterTree
  readonly #stopWatching: () => void
  #entries: readonly DaemonEntry[] = []
  #problems: readonly string[] = []

  /** `changed` is called when read() must be called again. */
  constructor(tree: ClusterTree, changed: () => void) {
    this.#tree = tree
    this.#stopWatching = tree.watchChildren(treePaths.daemons, changed)
  }

  /** In the order of their names in the tree. */
  get entries(): readonly DaemonEntry[] {
    return this.#entries
  }

  get problems(): readonly string[] {
    return this.#problems
  }

  /** Throws the errors of the tree. A missing /daemons is no problem: no daemon has ever run. */
  async read(): Promise<void> {
    const names = (await this.#tree.children(treePaths.daemons)) ?? []
    const read = await Promise.all(names.map((name) => this.#readOne(name)))
    this.#entries = read.filter((each) => typeof each === 'object')
    this.#problems = read.filter((each) => typeof each === 'string')
  }

  close(): void {
    this.#stopWatching()
  }

  /** The entry, or its problem. Undefined when the daemon has just gone. */
  async #readOne(name: string): Promise<DaemonEntry | string | undefined> {
    const path = `${treePaths.daemons}/${name}`
    const node = await this.#tree.get(path)
    if (node === undefined) return undefined
    try {
      const { kind, hostname, pid, startedAtMs, url, packageVersion, protocol, machine } = daemonCodec.decode(
        path,
        node.data,
      )
      const isElsewhere = machine !== undefined && machine !== this.#tree.machine?.id
      const isHidden = isElsewhere && url?.startsWith(`http://${localHost}:`) === true
      const entry = {
        id: name,
        kind,
        hostname,
        pid,
        startedAtMs,
        url: isHidden ? undefined : url,
        packageVersion,
        protocol,
      }
      return Object.freeze(machine === undefined ? entry : { ...entry, machine })
    } catch (error) {
      if (!isClusterError(error)) throw error
      return error.message
    }
  }
}

/** The current model. Throws MODEL_MISSING while it is not initialised, TREE_AWAY, TREE_CLOSED. */
export async function readCluster(tree: ClusterTree): Promise<ClusterSnapshot> {
  for (const path of [treePaths.serversMap, treePaths.shardsMap]) {
    if ((await tree.get(path)) !== undefined) continue
    throw notInitialised(path)
  }
  const watch = await watchCluster(tree)
  try {
    return watch.snapshot
  } finally {
    watch.close()
  }
}
