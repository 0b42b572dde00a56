// An index of a store, as the store sees it. A child process derives the index from the index logs, and answers its queries. See
// docs/design/formats/names.md.
import { messageOf } from '@backpack/protocol'
import { findBuiltFile, sleep, type SpaceGuard, within } from '@backpack/system'
import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { VolumeSyncer } from '../engine/blob/volume-syncer.js'
import { StoreError } from '../errors.js'
import { copiedVolumes, statVolumeFiles } from '../replication/epochs/volume-files.js'
import type { StoreContext } from '../open-context.js'
import type { Volume } from '../engine/volume/volume.js'
import { volumeFileName } from '../engine/volume/volume-file.js'
import { disown, identityPath, type KnownVolume } from './index-folder.js'
import type { IndexStatus } from './index-keeper.js'
import type { IndexName } from './index-kind.js'
import { IndexProcess } from './index-process.js'
import { IndexWorker } from './index-worker.js'

/** How long compaction waits for the index to make progress with a volume that is about to be removed. */
const releaseMsMax = 30_000
const queryTriesMax = 20
/** A worker that has exited is restarted after a pause, which is longer if it has exited recently before. */
const restartMs = { shared: 250, first: 1_000, again: 10_000 }
const statusMsMax = 1_000
const catchUpMsMax = 5_000

export interface IndexContext extends Pick<StoreContext, 'options' | 'uuid' | 'volumes' | 'disk' | 'jobs'> {
  readonly space: SpaceGuard
  readonly syncer: VolumeSyncer
}

/** `off`: there is none, and `reason` says why. */
export type IndexStats = IndexStatus | { readonly state: 'off'; readonly reason: string }

export interface IndexDescription<Query> {
  readonly name: IndexName
  /** For messages, such as `name index`. */
  readonly title: string
  /** What happens without the index, such as `listings are refused`. */
  readonly consequence: string
  /** What starts the first build, such as `listing`. */
  readonly firstUse: string
  /** A query that costs nothing. */
  readonly emptyQuery: Query
  /** If this text of a volume differs from the last run, the index is rebuilt. */
  readonly stateOf?: (volume: Volume) => string
  /** Whether visitors wait for its queries. Its process is then replaced after it has done long work at a low priority. */
  readonly servesVisitors?: boolean
  /** See KeeperContext. */
  readonly onPending?: () => void
}

export class DerivedIndex<Query, Result> {
  readonly #description: IndexDescription<Query>
  readonly #context: IndexContext
  readonly #path: string
  /** Why there is no index. */
  #missing: string | undefined
  /** Set if LevelDB did not load. A shortage looks like a missing binary, so a query from this time on tries again. */
  #reloadAtMs: number | undefined
  /** Why the last worker has ended. */
  #endCause: unknown
  /** Once it may have disturbed the other stores, it keeps a process of its own. */
  #isIsolated = false
  #starting: Promise<void> | undefined
  #worker: IndexWorker | undefined
  /** Set while the index moves to a new process. Queries and releases wait for it. It never rejects. */
  #moving: Promise<void> | undefined
  /** The queries in flight. */
  readonly #queries = new Set<Promise<unknown>>()
  readonly #releases = new Set<Promise<unknown>>()
  /** The length of each index log that the worker knows. */
  readonly #reportedLogBytes = new Map<number, number>()
  /** The volumes that are about to be removed. A worker that starts now must not look for them. */
  readonly #released = new WeakSet<Volume>()
  /** The volumes that were copied here. */
  #copies: Readonly<Record<string, string>> = {}
  readonly #closing = new AbortController()
  /** On the clock of performance.now(). */
  #releasedAtMs = Number.NEGATIVE_INFINITY
  #endedAtMs = Number.NEGATIVE_INFINITY
  #reportedIsShort = false
  #hasUpdates = false
  #notifying: Promise<void> | undefined
  #removing: Promise<void> = Promise.resolve()
  #closed = false

  constructor(context: IndexContext, description: IndexDescription<Query>) {
    this.#description = description
    this.#context = context
    const { path, readOnly, nameIndex } = context.options
    this.#path = join(path, description.name)
    if (readOnly) this.#missing = 'the store was opened read-only'
    else if (nameIndex === false) {
      this.#missing = 'it is disabled'
      // The index would miss the changes from now on.
      this.#removing = rm(this.#path, { recursive: true, force: true })
        .catch(() => disown(this.#path))
        .catch(() => undefined)
    } else if (nameIndex === true || existsSync(identityPath(this.#path))) void this.#start()
  }

  /** Starts to build the index, unless it exists. */
  prepare(): void {
    void this.#start()
  }

  /** Whether the index exists or is being built. */
  get isStarted(): boolean {
    return this.#starting !== undefined
  }

  /** Whether the index was ready when its process last responded. */
  get wasReady(): boolean {
    return this.#worker?.status.state === 'ready'
  }

  /** Whether the index was being built when its process last responded. */
  get wasBeingBuilt(): boolean {
    return this.#worker?.status.state === 'making'
  }

  /** The result covers every write that was acknowledged before the call. Throws STORE_CLOSED, NAME_INDEX_OFF and NAME_INDEX_BEHIND. */
  async query(query: Query): Promise<Result> {
    if (this.#closed) throw new StoreError('STORE_CLOSED', 'The store is closed')
    if (this.#worker === undefined && performance.now() >= (this.#reloadAtMs ?? Number.POSITIVE_INFINITY))
      this.#missing = this.#starting = this.#reloadAtMs = undefined
    await this.#start()
    while (this.#moving !== undefined) await this.#moving
    return track(this.#queries, this.#query(query))
  }

  async #query(query: Query): Promise<Result> {
    const worker = this.#worker
    if (worker === undefined) throw this.#unavailableError(this.#endCause)
    try {
      for (let tries = 0; tries < queryTriesMax; tries++) {
        const startedAtMs = performance.now()
        await flushIndexLogs(this.#context)
        if (this.#hasNews) void this.#follow()
        const { result } = await worker.request({ kind: 'query', query })
        if (result === undefined) break
        // A needle that was erased or moved meanwhile no longer shadows older ones, and the index may not have its successor yet.
        if (Math.max(this.#releasedAtMs, this.#context.volumes.rewrittenAtMs) < startedAtMs)
          return result as Result
      }
    } catch (cause) {
      throw this.#unavailableError(cause)
    }
    throw this.#unavailableError()
  }

  async stats(): Promise<IndexStats> {
    if (this.#moving !== undefined) return { state: 'ready', progress: 1 }
    const worker = this.#worker
    // Monitoring must get a response even if LevelDB hangs.
    if (worker !== undefined) return (await within(statusMsMax, this.#follow())) ?? worker.status
    if (this.#missing === undefined && this.#starting !== undefined) return { state: 'making', progress: 0 }
    return { state: 'off', reason: this.#missing ?? `it is built at the first ${this.#description.firstUse}` }
  }

  /** Waits until the index has read the logs, as a query does. It does not wait for an index that is being built. Never rejects. */
  async catchUp(): Promise<void> {
    if (this.#worker === undefined) return
    const query = this.query(this.#description.emptyQuery).catch(() => undefined)
    await within(catchUpMsMax, query)
  }

  /** Call it when an index log has grown. */
  readonly noteIndexed = (): void => {
    this.#hasUpdates = true
    this.#notifying ??= this.#notifyWorker()
  }

  async #notifyWorker(): Promise<void> {
    while (this.#hasUpdates) {
      this.#hasUpdates = false
      await this.#follow()
    }
    this.#notifying = undefined
  }

  /** Call it before a volume is removed. Then the index needs no record of it any more. Throws only the reason of the signal. */
  async release(volume: Volume, signal: AbortSignal): Promise<void> {
    while (this.#moving !== undefined) await this.#moving
    return track(this.#releases, this.#release(volume, signal))
  }

  async #release(volume: Volume, signal: AbortSignal): Promise<void> {
    const worker = this.#worker
    if (worker === undefined) {
      // The next worker sees that the volume is missing.
      this.#released.add(volume)
      return
    }
    this.#releasedAtMs = performance.now()
    const volumeId = volume.id
    let isPending = true
    try {
      await volume.index.flush(volume.file.syncedBytes)
      void this.#follow()
      this.#released.add(volume)
      do isPending = await requestRelease(worker, volumeId)
      while (isPending && !signal.aborted)
    } catch (err) {
      this.#context.options.log.warn(
        { err, volumeId },
        `the ${this.#description.title} has not read a volume, and will be rebuilt`,
      )
      await disown(this.#path).catch(() => undefined)
      await worker.request({ kind: 'startAgain', volumeId }).catch(() => undefined)
    }
    // As after a kill, the volume stays and the next start continues.
    if (isPending) signal.throwIfAborted()
  }

  /** When it resolves, nothing touches the directory any more. */
  async close(): Promise<void> {
    this.#closed = true
    this.#closing.abort()
    await this.#removing
    await this.#starting
    await this.#moving
    await this.#worker?.close()
    this.#worker = undefined
  }

  /** Never rejects. If there is no worker then, `#missing` may say why. */
  #start(): Promise<void> {
    this.#starting ??= this.#begin().catch((err: unknown) => this.#end(err))
    return this.#starting
  }

  async #begin(isVerified = false): Promise<void> {
    const { options, uuid, volumes, disk } = this.#context
    if (this.#missing !== undefined || this.#closed) return
    const file = findBuiltFile('names-worker.js', import.meta.url)
    if (file === undefined) this.#missing = 'the file of its worker is missing'
    // A store without one has a full disk, and gets it at the next start.
    if (uuid === undefined) this.#missing = 'the store has no UUID yet'
    if (file === undefined || uuid === undefined) return
    await this.#removing
    this.#copies = copiedVolumes(await statVolumeFiles(volumes.directory), volumes.all())
    if (this.#closed) return
    this.#reportedLogBytes.clear()
    const { name, title, consequence, servesVisitors } = this.#description
    const orders = { name, path: this.#path, volumesPath: volumes.directory, uuid, isVerified }
    const indexProcess = this.#isIsolated ? new IndexProcess(file) : IndexProcess.shared(file, name)
    this.#worker = new IndexWorker(indexProcess, orders, {
      isDiskSlow: () => disk.isSlow,
      onPending: this.#description.onPending,
      onSettled: servesVisitors === true ? () => void this.#moveSoon() : undefined,
      onNote: ({ reason, missing }) => {
        if (missing) {
          this.#missing = reason
          this.#reloadAtMs = performance.now() + restartMs.again
        }
        const what = missing ? `there is no ${title}, so ${consequence}` : `the ${title} is behind`
        options.log.warn({ reason }, what)
      },
      onEnd: ({ reason, isDamaged, isSuspect, wasShared }) => {
        if (this.#closed) return
        this.#isIsolated ||= isSuspect
        if (isDamaged) this.#removing = disown(this.#path).catch(() => undefined)
        this.#end(reason, wasShared)
      },
    })
    void this.#follow()
  }

  /** A release can take minutes, and the index would be rebuilt if it failed. So queries continue until it has ended. */
  async #moveSoon(): Promise<void> {
    const worker = this.#worker
    while (this.#moving !== undefined || this.#releases.size > 0)
      await (this.#moving ?? Promise.allSettled(this.#releases))
    if (worker === undefined || worker !== this.#worker || this.#closed) return
    this.#moving = this.#move(worker)
      .catch((err: unknown) => this.#end(err))
      .finally(() => (this.#moving = undefined))
  }

  async #move(worker: IndexWorker): Promise<void> {
    await Promise.allSettled(this.#queries)
    const isVerified = await worker.close()
    // If the process has ended meanwhile, the index is already restarting.
    if (worker !== this.#worker) return
    this.#worker = undefined
    await this.#begin(isVerified)
    // Until the index is open again, it would report that it is being built.
    await this.#query(this.#description.emptyQuery).catch(() => undefined)
  }

  #end(cause: unknown, wasShared = false): void {
    const reason = messageOf(cause)
    this.#worker = undefined
    this.#endCause = cause
    if (this.#missing !== undefined || this.#closed) return
    this.#context.options.log.warn(
      { reason },
      `the ${this.#description.title} has stopped, and is restarting`,
    )
    const ended = { ref: false, signal: this.#closing.signal }
    const isAgain = performance.now() - this.#endedAtMs < 2 * restartMs.again
    if (!wasShared) this.#endedAtMs = performance.now()
    const ownPauseMs = isAgain ? restartMs.again : restartMs.first
    // No sibling can list in place of stores that have shared a process.
    sleep(wasShared ? restartMs.shared : ownPauseMs, ended).then(
      () => {
        this.#starting = undefined
        return this.#start()
      },
      () => undefined,
    )
  }

  get #hasNews(): boolean {
    const { volumes, space } = this.#context
    if (this.#reportedIsShort !== space.availableBytes <= 0) return true
    return volumes.growing().some(({ id, index }) => (this.#reportedLogBytes.get(id) ?? 0) < index.sizeBytes)
  }

  /** Tells the worker which index logs have grown. Never rejects. */
  async #follow(): Promise<IndexStatus> {
    const worker = this.#worker
    if (worker === undefined) return { state: 'behind', progress: 0 }
    const grown: KnownVolume[] = []
    const { volumes } = this.#context
    for (const volume of this.#reportedLogBytes.size === 0 ? volumes.all() : volumes.growing()) {
      if (this.#released.has(volume)) continue
      const { id, index, file } = volume
      const { sizeBytes: logBytes } = index
      if ((this.#reportedLogBytes.get(id) ?? 0) >= logBytes) continue
      this.#reportedLogBytes.set(id, logBytes)
      const copy = this.#copies[volumeFileName(id)] ?? ''
      const identity =
        file.superblock.salt.toString('hex') + copy + (this.#description.stateOf?.(volume) ?? '')
      grown.push({ id, identity, logBytes, endBytes: file.committedBytes })
    }
    const isShort = this.#context.space.availableBytes <= 0
    this.#reportedIsShort = isShort
    await worker.request({ kind: 'follow', volumes: grown, isShort }).catch(() => undefined)
    return worker.status
  }

  #unavailableError(cause?: unknown): StoreError {
    const { title } = this.#description
    if (this.#missing !== undefined) {
      return new StoreError('NAME_INDEX_OFF', `This store has no ${title}: ${this.#missing}`)
    }
    const { progress = 0, reason = cause && messageOf(cause) } = this.#worker?.status ?? {}
    const why = reason === undefined ? `${Math.floor(progress * 100)} % is done` : String(reason)
    return new StoreError('NAME_INDEX_BEHIND', `The ${title} is not complete: ${why}`, {
      cause,
      progress,
    })
  }
}

function track<Result>(inFlight: Set<Promise<unknown>>, work: Promise<Result>): Promise<Result> {
  inFlight.add(work)
  return work.finally(() => inFlight.delete(work))
}

/** Returns whether the request must be repeated. */
async function requestRelease(worker: IndexWorker, volumeId: number): Promise<boolean> {
  const isAnswered = new AbortController()
  const timeout = sleep(releaseMsMax, isAnswered).then(() => {
    throw new Error('the wait timed out')
  })
  const response = Promise.race([worker.request({ kind: 'release', volumeId }), timeout])
  return (await response.finally(() => isAnswered.abort())).isPending === true
}

/** So that the index logs have all that was acknowledged. Throws the errors of the disk. */
async function flushIndexLogs({ volumes, syncer }: IndexContext): Promise<void> {
  for (const volume of volumes.growing()) {
    const { file, index } = volume
    if (index.pendingBytes === 0) continue
    if (!file.sealed && file.syncedBytes < file.committedBytes) await syncer.sync(volume, file.committedBytes)
    await index.flush(file.syncedBytes)
  }
}
