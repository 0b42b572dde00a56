// Runs the stores on this machine's disks, as the model lists them. A disk that is not mounted is never written to: the server goes on
// with the other copies, and takes the disk back when it returns.
import {
  clusterIdOf,
  type ClusterSnapshot,
  type ClusterTree,
  type ClusterWatch,
  localHost,
  type LocalStore,
  readCluster,
  setLocalStores,
  treePaths,
} from '@backpack/cluster-model'
import { maintenanceDefaults } from '@backpack/command-line'
import {
  ClusterError,
  isShortage,
  messageOf,
  type Retention,
  type Secret,
  urlOf,
  type LineageReport,
} from '@backpack/protocol'
import { describeDoubt } from '@backpack/coordinator/core'
import { type DirectStore, type DirectStores, readModelCopy, writeModelCopy } from '@backpack/store-client'
import {
  type DaemonLog,
  isDiskFull,
  type Jobs,
  makeDirectory,
  type PeriodicJob,
  privateDirectoryMode,
  Sequence,
  within,
} from '@backpack/system'
import { type Daemon, type DaemonOptions, startDaemon, Store } from '@backpack/store/internal'
import { networkInterfaces } from 'node:os'
import { isIP } from 'node:net'
import { utimes } from 'node:fs/promises'
import { resolve } from 'node:path'
import type { StoreSettings } from '../backpack-options.js'
import { describeFullDisk } from '../directory/data-directory.js'
import type { OpeningReport } from '../directory/opening-report.js'
import { refuseSupersedingStore } from '../takeover/refuse-replaced.js'
import { readIdentity } from '../takeover/server-identity.js'
import { DiskRecorder, type Refusal } from './disk-recorder.js'
import { volumeBytesFor, whyAbsent } from './inspect-disk.js'
import { compareWithStop, recordStop } from './stop-records.js'

/** How often a missing disk is looked for, and how long a store that has failed or found its disk full stays closed. */
const retryMs = { missing: 2_000, full: 10_000, failed: 60_000 }
/** Neither the start nor the end of the server waits longer for a disk that finishes nothing. */
const hangMs = 10_000
/** How long a stop waits for a ZooKeeper that does not respond. */
const recordStopMsMax = 3_000
const recordEveryMs = 5_000

export interface LocalStoresOptions {
  readonly directory: string
  readonly tree: ClusterTree
  readonly watch: ClusterWatch
  readonly settings: StoreSettings & { readonly ballast: boolean }
  /** The port of store 1. 0 picks free ports. */
  readonly firstPort: number
  readonly clusterSecret: Secret | undefined
  readonly log: DaemonLog
  readonly opening: OpeningReport
  /** Ends the opening of large stores. */
  readonly signal: AbortSignal | undefined
  /** Called when the last store cannot go on. */
  readonly onFatal: (error: Error) => void
}

interface RunningStore extends LocalStore {
  readonly store: Store
  readonly daemon: Daemon
  /** Whether the model has had its UUID. */
  isRecorded?: boolean
}

export class LocalStores {
  /** What the stores of a member report about their machine. That is nothing until it serves clients. */
  describeMachine: (query: Readonly<Record<string, unknown>>) => Promise<object> = () => Promise.resolve({})
  readonly #options: LocalStoresOptions
  readonly #running = new Map<string, RunningStore>()
  readonly #direct = new Map<string, DirectStore>()
  /** Why a store does not run, by server id. */
  readonly #problems = new Map<string, { readonly text: string; readonly retryAtMs: number }>()
  /** The directories in which a check or the closing of a store has not returned. */
  readonly #hanging = new Set<string>()
  readonly #recorder: DiskRecorder
  /** The refusal of a store depends on its siblings, so stores begin to serve one at a time. */
  readonly #admissions = new Sequence()
  /** The ids of the stores that stay closed because they lack writes. */
  readonly #refused = new Set<string>()
  #recording: PeriodicJob | undefined
  #work: Promise<void> = Promise.resolve()
  #timer: NodeJS.Timeout | undefined
  #stopFollowing: readonly (() => void)[] = []
  #isClosed = false

  constructor(options: LocalStoresOptions) {
    this.#options = options
    this.#recorder = new DiskRecorder(options)
  }

  get running(): readonly LocalStore[] {
    return [...this.#running.values()]
  }

  /** Undefined if the store does not run. */
  lineageOf(id: string): LineageReport | undefined {
    return this.#running.get(id)?.store.lineage.report()
  }

  /** See Store.resumedSum. Undefined also if the store does not run. */
  resumedSumOf(id: string): string | undefined {
    return this.#running.get(id)?.store.resumedSum
  }

  /** The stores that run. The map changes as they start and stop. */
  get direct(): DirectStores {
    return this.#direct
  }

  /** The metrics of the stores that run, in the text format of Prometheus. A store that fails meanwhile is left out. */
  async metrics(): Promise<string[]> {
    const results = await Promise.allSettled(
      [...this.#running.values()].map(({ id, daemon }) => daemon.metrics(id)),
    )
    return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []))
  }

  /** The retention setting of each store that runs. */
  get retentionSettings(): (Retention | undefined)[] {
    return [...this.#running.values()].map(({ store }) => store.retention.setting)
  }

  /** A store that cannot save the setting still applies it, and the coordinator offers it again. */
  async offerRetention(retention: Retention | undefined): Promise<void> {
    await Promise.allSettled([...this.#running.values()].map(({ store }) => store.retention.offer(retention)))
  }

  problemOf(id: string): string | undefined {
    return this.#problems.get(id)?.text
  }

  /** Whether a store stays closed because it lacks writes. */
  get hasRefused(): boolean {
    return this.#refused.size > 0
  }

  /** What the smallest of the disks can hold. */
  async capacityBytes(): Promise<number> {
    const stats = await Promise.all([...this.#running.values()].map(({ store }) => store.stats()))
    return Math.min(...stats.map(({ availableBytes, usedBytes }) => availableBytes + usedBytes))
  }

  /**
   * Creates the store if it has no UUID yet. `port` is the one that it had before, or 0. Does not change the model. Throws the errors of
   * Store.open() and listen(2), but none for a disk that is missing.
   */
  async start(wanted: LocalStore): Promise<void> {
    const { directory, settings, log, opening } = this.#options
    const path = resolve(directory, wanted.directory)
    const absence = await this.#whyUnusable(path, wanted)
    if (absence !== undefined) {
      this.#noteProblem(wanted.id, `${path} ${absence}`, retryMs.missing)
      return
    }
    await this.#refuseTakenOver(path)
    await makeDirectory(path, privateDirectoryMode)
    if (this.#options.tree.machine !== undefined) await this.#markAsOfCluster(path)
    const title = `Opening ${path}`
    const volumeBytesMax = await volumeBytesFor(path)
    opening.note(title, { done: 0, total: 0 })
    const store = await Store.open({
      path,
      ...maintenanceDefaults,
      volumeBytesMax,
      ...settings,
      log: withStoreId(log, wanted.id),
      onFatal: (error) => this.#fail(wanted.id, error),
      countsWrites: true,
      openingSignal: this.#options.signal,
      onOpening: ({ doneBytes: done, totalBytes: total }) => opening.note(title, { done, total }),
    }).finally(() => opening.end(title))
    // The setting may have changed while the store was closed. offerRetention() or the coordinator brings it.
    store.retention.expectOffer()
    try {
      await this.#admissions.run(() => this.#serve(wanted, path, store))
    } catch (error) {
      this.#recorder.forget(wanted.id)
      await store.close()
      throw error
    }
  }

  async #serve(wanted: LocalStore, path: string, store: Store): Promise<void> {
    const refusal = await this.#recorder.admit(wanted.id, path, store)
    if (refusal !== undefined) {
      await store.close()
      return this.#refuse({ ...wanted, directory: path }, refusal)
    }
    await compareWithStop({ ...this.#options, id: wanted.id, lineage: store.lineage })
    const daemon = await this.#listen(wanted, (options) => startDaemon({ store, ...options }))
    this.#running.set(wanted.id, { ...wanted, port: daemon.port, storeUuid: store.uuid, store, daemon })
    this.#direct.set(this.#urlAt(daemon.port), daemon.direct)
    this.#problems.delete(wanted.id)
  }

  /** Closes the siblings too, which have waited for this store to supply what they lack. */
  async #refuse(store: LocalStore, { ids, recordedAtMs, isSaved }: Refusal): Promise<void> {
    const unsaved =
      '. The data directory is too full to record that. Before a promotion, free a few megabytes there and start the server again'
    const problem = describeDoubt({ kind: 'lacking', recordedAtMs }) + (isSaved ? '' : unsaved)
    const waitMs = isSaved ? retryMs.missing : retryMs.full
    for (const { id, directory } of [store, ...this.running.filter((each) => ids.includes(each.id))]) {
      await this.#stop(id)
      this.#refused.add(id)
      this.#noteProblem(id, `${resolve(this.#options.directory, directory)} ${problem}`, waitMs)
    }
  }

  /** Starts those of these stores that the model has and that do not run, and records their ports and UUIDs. Throws like start(). */
  async startRecorded(ids: readonly string[]): Promise<void> {
    const { tree } = this.#options
    for (const store of localStoresIn({ snapshot: await readCluster(tree) }))
      if (ids.includes(store.id) && !this.#running.has(store.id)) await this.start(store)
    await setLocalStores(tree, this.running)
  }

  /** Taking the lock of a store on a disk that hangs would block the main thread. So the disk must first show that it responds. */
  async #whyUnusable(path: string, wanted: LocalStore): Promise<string | undefined> {
    const hangs = 'does not respond: the disk hangs'
    if (this.#hanging.has(path)) return hangs
    const check = async () => {
      const absence = await whyAbsent(path, wanted)
      // Any other error is left to Store.open().
      if (absence === undefined) await utimes(path, new Date(), new Date()).catch(() => undefined)
      return { absence }
    }
    const checking = check()
    const result = await within(hangMs, checking)
    if (result !== undefined) return result.absence
    this.#noteHanging(path, checking)
    return hangs
  }

  #noteHanging(path: string, work: Promise<unknown>): void {
    this.#hanging.add(path)
    void Promise.allSettled([work]).then(() => this.#hanging.delete(path))
  }

  /** Whether start() has thrown this error because of the signal. */
  isInterruption(error: unknown): boolean {
    return error !== undefined && error === this.#options.signal?.reason
  }

  /** Goes on without a store that start() could not open, and tries it again later. */
  noteFailure(id: string, error: unknown): void {
    if (isDiskFull(error))
      this.#noteProblem(
        id,
        `${describeFullDisk(error, `store ${id}`)}: free a few megabytes there`,
        retryMs.full,
      )
    else this.#noteProblem(id, messageOf(error), isShortage(error) ? retryMs.missing : retryMs.failed)
  }

  /** From now on, starts and stops stores as the model changes and disks return. */
  follow(jobs: Jobs): void {
    this.#recording = jobs.start({
      name: 'disk-records',
      failure: 'the contents of the disks are not recorded, so an older copy of a disk may go unnoticed',
      everyMs: recordEveryMs,
      run: () => this.#recorder.record(),
    })
    void this.#recording.runNow()
    this.#stopFollowing = [
      this.#options.watch.onChange(() => this.#enqueue(() => this.#followModel())),
      // A doubt must end while the sibling that has answered it is still current.
      this.#options.tree.watchNode(treePaths.currentCopies, () => this.#recording?.runWithin(0)),
    ]
    this.#enqueue(() => this.#followModel())
  }

  /** Throws if a disk hangs, but only after all other stores have closed. */
  async close(): Promise<void> {
    this.#isClosed = true
    for (const stop of this.#stopFollowing) stop()
    await this.#work
    clearTimeout(this.#timer)
    const results = await Promise.allSettled([...this.#running.keys()].map((id) => this.#stop(id)))
    await this.#recordStop(async () => {
      await this.#recording?.close()
      await this.#recorder.record()
    })
    for (const result of results) if (result.status === 'rejected') throw result.reason
    if (this.#hanging.size === 0) return
    const message = `The disk of ${[...this.#hanging].join(' and ')} hangs. The other stores are closed, but this process may not end before that disk responds`
    throw new ClusterError('NODES_AWAY', message)
  }

  #urlAt(port: number): string {
    return urlOf({ host: this.#options.tree.machine?.host ?? localHost, port, tls: false })
  }

  /** With this copy of no configuration, every release refuses to make the disk part of a server. */
  async #markAsOfCluster(path: string): Promise<void> {
    const held = await readModelCopy(path)
    const cluster = clusterIdOf(await readCluster(this.#options.tree))
    if (
      cluster === undefined ||
      (typeof held === 'object' && held.nodes === null && held.history[0] === cluster)
    )
      return
    const version = { history: [cluster], sequence: 0, digest: '', changedAtMs: Date.now() }
    const content = { secrets: [], retiredSecrets: [], incompleteStores: [], nodes: null }
    await writeModelCopy(path, { format: 'backpack-model-copy', formatVersion: 1, ...version, ...content })
  }

  /** A disk may have been taken over while it was missing. */
  async #refuseTakenOver(path: string): Promise<void> {
    const { tree, directory, onFatal } = this.#options
    const version = await readIdentity(tree)
    if (version === undefined) return
    await refuseSupersedingStore(path, { directory, version }).catch((error: Error) => {
      onFatal(error)
      throw error
    })
  }

  async #listen(
    { id, port: lastPort }: LocalStore,
    listen: (options: Omit<DaemonOptions, 'store'>) => Promise<Daemon>,
  ): Promise<Daemon> {
    const { tree, firstPort, clusterSecret, log } = this.#options
    const access = clusterSecret && {
      clusterSecret: clusterSecret.revealAll(),
      refuseUnsignedReads: true,
    }
    const options = { host: localHost, log, ...access }
    if (tree.machine !== undefined)
      return listen({
        ...options,
        host: listenHostOf(tree.machine.host),
        port: lastPort,
        describeMachine: (query) => this.describeMachine(query),
      })
    if (firstPort !== 0) return listen({ ...options, port: firstPort + Number(id) - 1 })
    // With the port of the last start, the model needs no change, which a full disk would refuse.
    return listen({ ...options, port: lastPort }).catch(() => listen({ ...options, port: 0 }))
  }

  async #followModel(): Promise<void> {
    const { watch, tree } = this.#options
    const wanted = localStoresIn(watch)
    for (const running of [...this.#running.values()]) {
      const entry = wanted.find(({ id, directory }) => id === running.id && directory === running.directory)
      // `server replace` removes the UUID, and may keep the directory.
      const isReplaced = running.isRecorded === true && entry?.storeUuid === undefined
      if (entry === undefined || isReplaced) await this.#stop(running.id)
      else running.isRecorded ||= entry.storeUuid === running.storeUuid
    }
    for (const id of this.#problems.keys())
      if (!wanted.some((each) => each.id === id)) this.#problems.delete(id)
    // A large disk takes minutes to open, so a refused one is not tried again without a reason.
    for (const id of this.#refused) if (!(await this.#recorder.isRefused(id))) this.#refused.delete(id)
    for (const each of wanted.filter(({ id }) => !this.#refused.has(id))) {
      const isDue = (this.#problems.get(each.id)?.retryAtMs ?? 0) <= performance.now()
      if (!this.#running.has(each.id) && isDue)
        await this.start(each).catch((error: unknown) => this.noteFailure(each.id, error))
    }
    const unrecorded = this.running.filter(
      ({ id, port, storeUuid }) =>
        !wanted.some((each) => each.id === id && each.port === port && each.storeUuid === storeUuid),
    )
    if (this.#problems.size > 0 || unrecorded.length > 0) this.#followLater()
    if (unrecorded.length > 0) await setLocalStores(tree, unrecorded)
  }

  #followLater(): void {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#enqueue(() => this.#followModel()), retryMs.missing).unref()
  }

  #enqueue(work: () => Promise<void>): void {
    this.#work = this.#work
      .then(() => (this.#isClosed ? undefined : work()))
      .catch((err: unknown) =>
        this.#options.log.error({ err }, 'the local stores could not apply the cluster configuration'),
      )
  }

  #fail(id: string, error: Error): void {
    const { watch, onFatal } = this.#options
    const nodes = [...watch.snapshot.shards.values()].flatMap((shard) => shard.nodes)
    const hasOtherStore = nodes.some(
      (node) => node.id !== id && (node.localDirectory === undefined || this.#running.has(node.id)),
    )
    if (!hasOtherStore && nodes.some((node) => node.id === id)) onFatal(error)
    this.#enqueue(async () => {
      this.#noteProblem(id, error.message, retryMs.missing)
      this.#followLater()
      await this.#stop(id)
    })
  }

  async #stop(id: string): Promise<void> {
    const running = this.#running.get(id)
    this.#running.delete(id)
    if (running === undefined) return
    this.#direct.delete(this.#urlAt(running.port))
    const { store, daemon } = running
    const isClean = this.#isClosed && store.ready()
    if (!isClean) this.#recorder.forget(id)
    let lastRun: string | undefined
    const close = async () => {
      try {
        await daemon.drain()
        if (this.#isClosed && store.ready()) lastRun = await store.lineage.endEpoch()
      } finally {
        await store.close()
      }
      return true
    }
    const closing = close()
    while ((await within(hangMs / 10, closing)) === undefined) {
      if (store.disk.report().stalledMs < hangMs) continue
      this.#noteHanging(resolve(this.#options.directory, running.directory), closing)
      return
    }
    if (isClean) this.#recorder.noteClosed(id)
    const run = lastRun
    if (run !== undefined)
      await this.#recordStop(() => recordStop({ ...this.#options, id, lineage: store.lineage }, run))
  }

  async #recordStop(record: () => Promise<void>): Promise<void> {
    const { tree, log } = this.#options
    const recording = record().catch((err: unknown) =>
      log.info({ err }, 'the stop was not recorded, so a copy of a disk counts as restored'),
    )
    await (tree.machine === undefined ? recording : within(recordStopMsMax, recording))
  }

  #noteProblem(id: string, text: string, waitMs: number): void {
    if (this.problemOf(id) !== text)
      this.#options.log.error({ store: id, problem: text }, 'a store is unavailable')
    this.#problems.set(id, { text, retryAtMs: performance.now() + waitMs - 100 })
  }
}

export function localStoresIn({
  snapshot,
}: {
  readonly snapshot: Pick<ClusterSnapshot, 'servers'>
}): LocalStore[] {
  return [...snapshot.servers.values()].flatMap(({ id, localDirectory: directory, port, storeUuid }) =>
    directory === undefined ? [] : [{ id, directory, port, storeUuid }],
  )
}

/** Where the stores of a member listen. With a name, that is on all addresses, because a machine may resolve its own name to a loopback address. */
export function listenHostOf(advertised: string): string {
  return isIP(advertised) !== 0 || advertised === 'localhost' ? advertised : allAddresses()
}

function allAddresses(): string {
  const addresses = Object.values(networkInterfaces()).flatMap((each = []) => each)
  return addresses.some(({ family }) => family === 'IPv6') ? '::' : '0.0.0.0'
}

function withStoreId(log: DaemonLog, store: string): DaemonLog {
  return {
    info: (details, message) => log.info({ store, ...details }, message),
    warn: (details, message) => log.warn({ store, ...details }, message),
    error: (details, message) => log.error({ store, ...details }, message),
  }
}
