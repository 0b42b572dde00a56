// Copies every change of buckets and keys to all stores of a server, so that any of them can take over. At rest it sends nothing.
import {
  carriedPaths,
  type ClusterTree,
  type ClusterWatch,
  type ServerNode,
  treePaths,
} from '@backpack/cluster-model'
import { messageOf, type Secret } from '@backpack/protocol'
import { type DaemonLog, type Jobs, type PeriodicJob, within } from '@backpack/system'
import { compareVersions, type ModelCopy, ModelCopyClient, modelCopyFile } from '@backpack/store-client'
import { resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { markSuperseded, restoredError } from './refuse-replaced.js'
import { buildModelCopy, isCompared, epochRecordPathOf, readEpochRecord } from './server-identity.js'

const retryMs = { first: 250, max: 10_000 }
/** A restarting store is usually back by then. A new one must first be identified by the coordinator. */
const warnAfterMs = { known: 3_000, new: 15_000 }
/** How long a start or a stop waits for slow stores. */
const settleMsMax = 3_000
const readFailure = 'buckets and keys cannot be copied to the stores'

export interface ModelCopierOptions {
  readonly tree: ClusterTree
  readonly watch: ClusterWatch
  readonly directory: string
  readonly clusterSecret: Secret
  readonly log: DaemonLog
  readonly jobs: Jobs
  readonly onNote: ((line: string) => void) | undefined
}

interface Target {
  node: ServerNode
  /** Changes when the store restarts, after which it may have an older disk. */
  run: string | undefined
  /** What keyOf() was when the store last had the present copy. */
  confirmed?: string
  sending?: Promise<void> | undefined
  retry?: NodeJS.Timeout
  failure?: { readonly sinceMs: number; isReported: boolean } | undefined
}

export class ModelCopier {
  /** Resolves with the error to stop with, if a store belongs to a server that has taken over, or has a newer model. */
  readonly superseded: Promise<Error>
  readonly #options: ModelCopierOptions
  readonly #client: ModelCopyClient
  readonly #targets = new Map<string, Target>()
  /** The functions that end the watches, by znode. */
  readonly #watches = new Map<string, () => void>()
  #onSuperseded!: (error: Error) => void
  #supersededError: Error | undefined
  #copy: ModelCopy | undefined
  readonly #job: PeriodicJob
  #hasReadFailed = false
  #isClosed = false

  private constructor(options: ModelCopierOptions) {
    this.#options = options
    this.#client = new ModelCopyClient(options.clusterSecret)
    this.#job = options.jobs.start({
      name: 'model-copy',
      failure: readFailure,
      waitMs: () => (this.#hasReadFailed ? retryMs.max : undefined),
      run: () => this.#readAndReport(),
    })
    this.superseded = new Promise((resolve) => {
      this.#onSuperseded = resolve
    })
    for (const path of ['/', ...carriedPaths('takeover')])
      this.#watches.set(
        `${path}/*`,
        options.tree.watchChildren(path, () => this.#queueRead()),
      )
  }

  /** Resolves after a first attempt at every store. Throws START_REFUSED if one of them belongs to a server that has taken over. */
  static async open(options: ModelCopierOptions): Promise<ModelCopier> {
    const copier = new ModelCopier(options)
    let { servers } = options.watch.snapshot
    const stop = options.watch.onChange((snapshot) => {
      if (!isDeepStrictEqual(servers, snapshot.servers)) copier.#queueRead()
      servers = snapshot.servers
    })
    copier.#watches.set('snapshot', stop)
    await copier.#settle()
    if (copier.#supersededError === undefined) return copier
    await copier.close()
    throw copier.#supersededError
  }

  /** A change that was made just before is still sent. */
  async close(): Promise<void> {
    if (this.#supersededError === undefined) await this.#settle()
    this.#isClosed = true
    await this.#job.close()
    for (const stop of this.#watches.values()) stop()
    for (const { retry } of this.#targets.values()) clearTimeout(retry)
    await this.#client.close()
  }

  async #settle(): Promise<void> {
    await this.#job.runNow()
    await within(settleMsMax, Promise.all([...this.#targets.values()].map(async ({ sending }) => sending)))
  }

  #queueRead(): void {
    void this.#job.runNow()
  }

  async #readAndReport(): Promise<void> {
    const { onNote } = this.#options
    try {
      await this.#read()
      if (this.#hasReadFailed) onNote?.('Resolved: buckets and keys are copied to the stores again.')
      this.#hasReadFailed = false
    } catch (error) {
      if (!this.#hasReadFailed) onNote?.(`Problem: ${readFailure}. ${messageOf(error)}.`)
      this.#hasReadFailed = true
      throw error
    }
  }

  async #read(): Promise<void> {
    const { tree, watch, clusterSecret } = this.#options
    const { servers } = watch.snapshot
    this.#copy = await buildModelCopy(tree, clusterSecret)
    const paths = [
      // A copy leaves it out while it is cleared.
      treePaths.retention,
      treePaths.startOptions,
      treePaths.currentCopies,
      ...Object.keys(this.#copy.nodes ?? {}).filter(isCompared),
      ...[...servers.keys()].map(epochRecordPathOf),
    ]
    for (const path of new Set(paths.filter((each) => !this.#watches.has(each)))) {
      this.#watches.set(
        path,
        tree.watchNode(path, () => this.#queueRead()),
      )
      // It may have changed since it was read.
      this.#queueRead()
    }
    for (const id of this.#targets.keys()) if (!servers.has(id)) this.#targets.delete(id)
    for (const node of servers.values()) {
      const run = (await readEpochRecord(tree, node.id))?.run
      const target = Object.assign(this.#targets.get(node.id) ?? {}, { node, run })
      this.#targets.set(node.id, target)
      this.#update(target)
    }
  }

  /** Each store has its own request, so that one that hangs does not delay the others. */
  #update(target: Target): void {
    target.sending ??= this.#sendUntilCurrent(target).finally(() => {
      target.sending = undefined
      // A change may have arrived just as the last request ended.
      if (target.failure === undefined && this.#needsCopy(target)) this.#update(target)
    })
  }

  #needsCopy(target: Target): boolean {
    const isStopped = this.#isClosed || this.#supersededError !== undefined
    return (
      !isStopped && this.#targets.get(target.node.id) === target && target.confirmed !== this.#keyOf(target)
    )
  }

  #keyOf({ node, run }: Target): string {
    return [node.url, node.storeUuid, run, this.#copy?.sequence].join(' ')
  }

  async #sendUntilCurrent(target: Target): Promise<void> {
    clearTimeout(target.retry)
    const { url, localDirectory } = target.node
    const place = localDirectory === undefined ? url : resolve(this.#options.directory, localDirectory)
    try {
      while (this.#copy !== undefined && this.#needsCopy(target)) {
        const key = this.#keyOf(target)
        await this.#send(target.node, this.#copy, place)
        target.confirmed = key
        if (target.failure?.isReported === true)
          this.#resolve({ store: place }, `${place} has the current buckets and keys`)
        target.failure = undefined
        if (!this.#hasReadFailed && [...this.#targets.values()].every(({ failure }) => !failure))
          this.#job.noteSuccess()
      }
    } catch (error) {
      if (this.#isClosed || this.#supersededError !== undefined) return
      target.failure ??= { sinceMs: performance.now(), isReported: false }
      const failingMs = performance.now() - target.failure.sinceMs
      const waitMs = Math.min(retryMs.max, retryMs.first + failingMs)
      target.retry = setTimeout(() => this.#update(target), waitMs).unref()
      const graceMs = target.node.storeUuid === undefined ? warnAfterMs.new : warnAfterMs.known
      if (target.failure.isReported) this.#job.noteFailure(error, { store: place })
      if (failingMs < graceMs || target.failure.isReported) return
      target.failure.isReported = true
      this.#warn(
        { store: place },
        `${place} may have outdated buckets and keys, so a takeover from it could revive a revoked key`,
        error,
      )
    }
  }

  async #send(
    { id, url, storeUuid, localDirectory }: ServerNode,
    copy: ModelCopy,
    place: string,
  ): Promise<void> {
    if (storeUuid === undefined) throw new Error('It has not proved that it knows the cluster secret')
    const node = { id, url, storeUuid }
    const held = await this.#client.version(node)
    const order = held === undefined ? 'older' : compareVersions(held, copy)
    // An old copy on a replica may lack the options, although its version is the same.
    if (order === 'same' && (localDirectory !== undefined || copy.startOptions === undefined)) return
    if (order === 'older' || order === 'same') return this.#client.send(node, copy)
    if (order === 'foreign')
      throw new Error(
        `It has the buckets and keys of another server. If this server's are correct, remove ${modelCopyFile} from the store's directory`,
      )
    const { directory } = this.#options
    this.#supersededError ??= await (order === 'newer' ? restoredError : markSuperseded)(directory, place)
    this.#onSuperseded(this.#supersededError)
    throw this.#supersededError
  }

  #warn(details: object, text: string, error: unknown): void {
    this.#options.log.warn({ ...details, reason: messageOf(error) }, text)
    this.#options.onNote?.(`Problem: ${text}. ${messageOf(error)}.`)
  }

  #resolve(details: object, text: string): void {
    this.#options.log.info(details, text)
    this.#options.onNote?.(`Resolved: ${text}.`)
  }
}
