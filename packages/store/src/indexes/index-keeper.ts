// Keeps an index up to date and answers its queries. It runs in the worker. One loop makes all changes to the index.
import { isDiskFull, sleep } from '@backpack/system'
import { OperationQueue } from '../engine/disk/operation-queue.js'
import { LogFollower } from './log-follower.js'
import {
  disown,
  isDamage,
  type KnownVolume,
  type FolderOptions,
  type OpenFolder,
  openFolder,
} from './index-folder.js'
import type { WorkFigures } from './index-kind.js'
import { IndexLocation } from './index-location.js'

/** A query waits for at most this much of the index logs, which takes about a second. When more is missing, it is refused. */
const waitedBytesMax = 8 * 1024 * 1024
/** An index that is not essential is replaced by a scan of all logs. Waiting for this share of them is quicker. */
const waitedInsteadOfScan = { share: 1 / 20, bytesMax: 32 * 1024 * 1024 }
/** When the disk is full up to its reserve, the index catches up on at most this much. */
const backlogBytesMax = 64 * 1024 * 1024
/** A release that takes longer is answered as pending, so that the store can tell a slow index from a stuck one. */
const releaseMsMax = 5_000
/** The indexes share their threads, and a disk that hangs keeps one for each query. */
const queriesAtOnce = 4
/** To index this much of the logs is long work, and so is verifying the tables of such an index. */
const longWorkBytesMin = 64 * 1024 * 1024
/** After an error. */
const retryMs = 10_000
/** A page of folders takes a thousand steps, and each would wait for a table check. So the check rests while a query takes long. */
const longQuery = { afterMs: 100, pauseMs: 250 }
/** The running queries of all indexes of this process, the oldest first. */
const runningQueries = new Set<{ readonly sinceMs: number }>()

export interface IndexStatus {
  /** `making`: it is new, or far behind. `behind`: it cannot proceed now, and `reason` says why. */
  readonly state: 'making' | 'ready' | 'behind'
  /** The fraction of the index logs that is in the index, from 0 to 1. */
  readonly progress: number
  readonly reason?: string | undefined
  /** The progress in bytes. Absent if the index is ready, or not open. */
  readonly logBytes?: WorkFigures | undefined
  /** The photos whose ETags and dates the name index reads after its build. Absent if none is left. Listings are slower until then. */
  readonly attributes?: WorkFigures | undefined
}

export interface KeeperContext<Query, Result> extends FolderOptions<Query, Result> {
  /** Called with each new reason why the index cannot proceed, or is rebuilt. */
  readonly onFailure: (reason: string) => void
  /** Called when the index begins to have pending attributes, or has opened with some. */
  readonly onPending?: () => void
  /** Called when `hasLongWork` or `isSettled` may have changed. */
  readonly onStep?: () => void
}

/** A caller that waits until these index logs have been read up to the given offsets. */
interface Waiter {
  readonly ends: Map<number, number>
  /** Set if the volume is about to be removed. From then on, on the clock of performance.now(), the caller gets false. */
  readonly leavingUntilMs: number | undefined
  /** The loop calls it before it resolves the waiter. */
  readonly change?: () => Promise<void>
  resolve(isDone: boolean): void
  reject(error: unknown): void
}

interface OpenIndex<Query, Result> extends OpenFolder<Query, Result> {
  readonly follower: LogFollower
}

export class IndexKeeper<Query, Result> {
  readonly #context: KeeperContext<Query, Result>
  readonly location: IndexLocation
  /** As the store last described them. */
  readonly #volumes = new Map<number, KnownVolume>()
  /** The ids of the volumes whose last description the follower may lack. */
  #news = new Set<number>()
  readonly #queries = new OperationQueue({ slots: () => queriesAtOnce })
  #open: OpenIndex<Query, Result> | undefined
  #waiters: Waiter[] = []
  #working: Promise<void> | undefined
  /** There is new work for the loop. */
  #isCalled = false
  #startsAgain = false
  /** Only the first opening may skip the check of the tables. */
  #skipsCheck: boolean
  #isShort = false
  #hasPending = false
  /** Set while an index that is not essential leaves the last free space of a full disk to deletes. */
  #awaitsRoom = false
  #failure: { readonly reason: string; readonly atMs: number } | undefined
  #damagedAtMs = Number.NEGATIVE_INFINITY
  #timer: NodeJS.Timeout | undefined
  #closed = false

  constructor(context: KeeperContext<Query, Result>) {
    this.#context = context
    this.location = new IndexLocation(context)
    this.#skipsCheck = context.isVerified === true
  }

  get isVerified(): boolean {
    return this.#open?.check.isDone ?? this.#skipsCheck
  }

  get hasLongWork(): boolean {
    const bytes = this.isVerified ? (this.#open?.follower.behindBytes ?? 0) : this.#logBytes
    return bytes >= longWorkBytesMin
  }

  /** Whether the index is complete, and another process could continue it without long work. */
  get isSettled(): boolean {
    const { state, attributes } = this.status
    const isAtHome = this.location.folder.path === this.#context.path
    return this.isVerified && state === 'ready' && attributes === undefined && isAtHome
  }

  get status(): IndexStatus {
    const state = this.#state
    const logBytes = state.state === 'ready' ? undefined : this.#open?.follower.logBytes
    const attributes = this.#open?.table.attributes
    return { ...state, ...(logBytes && { logBytes }), ...(attributes && { attributes }) }
  }

  get #state(): IndexStatus {
    const { behindBytes = Number.POSITIVE_INFINITY, progress = 0 } = this.#open?.follower ?? {}
    if (this.#failure !== undefined) return { state: 'behind', progress, reason: this.#failure.reason }
    if (this.#isStopped) return { state: 'behind', progress, reason: 'The disk is full up to its reserve' }
    if (this.#open?.table.sweeper?.mustRestore === true) return { state: 'making', progress }
    return this.#isFarBehind(behindBytes) ? { state: 'making', progress } : { state: 'ready', progress: 1 }
  }

  #isFarBehind(behindBytes: number): boolean {
    if (behindBytes <= waitedBytesMax) return false
    const { share, bytesMax } = waitedInsteadOfScan
    return this.#context.kind.isEssential || behindBytes > Math.min(bytesMax, share * this.#logBytes)
  }

  get #logBytes(): number {
    return [...this.#volumes.values()].reduce((sum, { logBytes }) => sum + logBytes, 0)
  }

  get #isStopped(): boolean {
    return this.#isShort && this.#open !== undefined && this.#open.follower.behindBytes > backlogBytesMax
  }

  /** Takes volumes that are new or have longer index logs. The first call must name all. */
  follow(volumes: readonly KnownVolume[], { isShort }: { isShort: boolean }): void {
    for (const volume of volumes) {
      this.#volumes.set(volume.id, volume)
      this.#news.add(volume.id)
    }
    this.#isShort = isShort
    this.#awaitsRoom &&= isShort
    this.#call()
  }

  /**
   * Answers a query with everything that the index logs had when it was called. Returns undefined if that would take long; see
   * `status`. Throws the errors of LevelDB.
   */
  async query(query: Query): Promise<Result | undefined> {
    // The loop rests only when it has read all that it can.
    const isCurrent =
      this.#working === undefined &&
      this.#open !== undefined &&
      this.#open.table.sweeper?.hasWork !== true &&
      this.#open.follower.next() === undefined &&
      !this.#closed
    if (!isCurrent) {
      await this.#reach([])
      if (this.status.state !== 'ready') return undefined
      await this.#reach([...this.#news, ...(this.#open?.follower.behind ?? [])])
    }
    const running = { sinceMs: performance.now() }
    runningQueries.add(running)
    return this.#queries.run(() => this.#answer(query)).finally(() => runningQueries.delete(running))
  }

  async #answer(query: Query): Promise<Result | undefined> {
    const table = this.#open?.table
    if (table === undefined || table.sweeper?.mustRestore === true || this.#startsAgain) return undefined
    try {
      const inTurn = (change: () => Promise<void>) => this.#change(table, change)
      const result = await table.query(query, { isShort: this.#isShort, inTurn })
      if (table.sweeper?.hasWork === true) this.#call()
      return result
    } catch (error) {
      if (isDamage(error)) {
        this.#noteDamage(error)
        this.startAgain()
      }
      throw error
    }
  }

  /**
   * Indexes what is still missing of a volume that is about to be removed. Returns false if it has made progress, and another call must
   * continue. If this rejects, the index must be rebuilt.
   */
  release(volumeId: number): Promise<boolean> {
    return this.#reach([volumeId], performance.now() + releaseMsMax)
  }

  /** Rebuilds the index. `lostVolumeId` was removed before the index had read it. */
  startAgain(lostVolumeId?: number): void {
    if (lostVolumeId !== undefined) {
      this.#volumes.delete(lostVolumeId)
      for (const { ends } of this.#waiters) ends.delete(lostVolumeId)
    }
    this.#startsAgain = true
    if (!this.#awaitsRoom) this.#failure = undefined
    this.#call()
  }

  /** It accepts no requests afterwards. */
  async close(): Promise<void> {
    this.#closed = true
    clearTimeout(this.#timer)
    this.#call()
    await this.#working
    await this.#leave()
    this.location.returnHome()
  }

  #reach(volumeIds: readonly number[], leavingUntilMs?: number): Promise<boolean> {
    const ends = new Map(volumeIds.map((id) => [id, this.#volumes.get(id)?.logBytes ?? 0]))
    return new Promise((resolve, reject) => {
      this.#waiters.push({ ends, leavingUntilMs, resolve, reject })
      this.#call()
    })
  }

  #change(table: OpenIndex<Query, Result>['table'], work: () => Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      const change = async () =>
        this.#open?.table === table ? work() : reject(new Error('The index was opened again'))
      this.#waiters.push({
        ends: new Map(),
        leavingUntilMs: undefined,
        change,
        resolve: () => resolve(),
        reject,
      })
      this.#call()
    })
  }

  #notePending(): void {
    const hadPending = this.#hasPending
    this.#hasPending = this.#open?.table.attributes !== undefined
    if (this.#hasPending && !hadPending) this.#context.onPending?.()
  }

  #call(): void {
    this.#isCalled = true
    const isResting = this.#failure !== undefined && performance.now() < this.#failure.atMs + retryMs - 1
    if (isResting || this.#awaitsRoom || this.#closed) this.#rejectWaiters()
    else this.#working ??= this.#work()
  }

  async #work(): Promise<void> {
    while (!this.#closed) {
      this.#isCalled = false
      try {
        const isDone = await this.#step()
        this.#failure = undefined
        this.#context.onStep?.()
        // Nobody can call between this and the end of the loop.
        if (isDone && !this.#isCalled) break
      } catch (error) {
        // After a failed write, LevelDB must be opened again.
        await this.#leave()
        if (this.#startsAgainFor(error)) continue
        if (!this.#context.kind.isEssential) this.#awaitsRoom = lacksSpace(error)
        else if (lacksSpace(error) && (await this.location.makeRoom(this.#logBytes))) continue
        this.#fail(error)
        break
      }
    }
    this.#working = undefined
  }

  /** Returns true if there was nothing to do. */
  async #step(): Promise<boolean> {
    if (this.#startsAgain) await this.#drop()
    if (this.#waiters.length === 0 && (await this.location.canReturnHome(this.#logBytes))) {
      await this.#leave()
      this.location.returnHome()
    }
    const { follower, table, check } = (this.#open ??= await this.#start())
    const news = [...this.#news].flatMap((id) => this.#volumes.get(id) ?? [])
    await follower.follow(news)
    for (const volume of news) if (this.#volumes.get(volume.id) === volume) this.#news.delete(volume.id)
    if (table.sweeper?.hasWork === true) await table.sweeper.step()
    await this.#settle(follower)
    this.#notePending()
    const next = this.#wanted(follower) ?? (this.#isStopped ? undefined : follower.next())
    const isReleasing = this.#waiters.some(({ leavingUntilMs }) => leavingUntilMs !== undefined)
    if (next !== undefined) await follower.read(next, () => !this.#isCalled && !isReleasing)
    else table.checkpoints.seenNames = undefined
    if (this.#waiters.length === 0 && !check.isDone && hasLongQuery()) await sleep(longQuery.pauseMs)
    if (this.#waiters.length === 0) await check.verify(1)
    return next === undefined && !isReleasing && table.sweeper?.hasWork !== true && check.isDone
  }

  /** A damaged index is rebuilt at once, but not repeatedly. */
  #startsAgainFor(error: unknown): boolean {
    if (!isDamage(error)) return false
    this.#startsAgain = true
    const isNewDamage = performance.now() > this.#damagedAtMs + retryMs
    if (isNewDamage) this.#damagedAtMs = performance.now()
    if (isNewDamage) this.#noteDamage(error)
    return isNewDamage
  }

  #noteDamage(error: unknown): void {
    this.#context.onFailure(`${reasonOf(error)}. It is rebuilt`)
  }

  #fail(error: unknown): void {
    const reason = reasonOf(error)
    if (reason !== this.#failure?.reason) this.#context.onFailure(reason)
    this.#failure = { reason, atMs: performance.now() }
    this.#rejectWaiters()
    this.#timer = setTimeout(() => this.#call(), retryMs)
  }

  async #start(): Promise<OpenIndex<Query, Result>> {
    const folder = { ...this.#context, ...this.location.folder, isVerified: this.#skipsCheck }
    await this.location.removeLeftovers()
    const volumes = [...this.#volumes.values()]
    const { table, check } = await openFolder(folder, volumes, (error) => this.#noteDamage(error))
    const follower = new LogFollower(table, folder.volumesPath)
    await follower.resume(volumes)
    return { table, check, follower }
  }

  async #drop(): Promise<void> {
    await this.#leave()
    await disown(this.location.folder.path)
    this.#startsAgain = false
  }

  async #leave(): Promise<void> {
    const open = this.#open
    this.#open = undefined
    this.#skipsCheck = false
    this.#news = new Set(this.#volumes.keys())
    await open?.table.checkpoints.database.close().catch(() => undefined)
  }

  /** A volume that somebody waits for. If it was described during this step, the follower learns of it only in the next one. */
  #wanted(follower: LogFollower): number | undefined {
    for (const { ends } of this.#waiters)
      for (const [id, logBytes] of ends) if (follower.isBehind(id, logBytes) && !this.#news.has(id)) return id
    return undefined
  }

  async #settle(follower: LogFollower): Promise<void> {
    for (const waiter of [...this.#waiters]) {
      const { ends, leavingUntilMs } = waiter
      await waiter.change?.()
      const ids = [...ends.keys()]
      let isDone = !ids.some((id) => follower.isBehind(id, ends.get(id)))
      if (leavingUntilMs !== undefined) for (const id of ids) isDone &&= await this.#forget(id, follower)
      if (!isDone && (leavingUntilMs === undefined || performance.now() < leavingUntilMs)) continue
      this.#waiters = this.#waiters.filter((other) => other !== waiter)
      waiter.resolve(isDone)
    }
  }

  async #forget(volumeId: number, follower: LogFollower): Promise<boolean> {
    if (!(await follower.forget(volumeId))) return false
    this.#volumes.delete(volumeId)
    // What other waiters need of it was read, and nothing more will come.
    for (const { ends } of this.#waiters) ends.delete(volumeId)
    return true
  }

  #rejectWaiters(): void {
    const error = new Error(this.#failure?.reason ?? 'The store is closed')
    for (const { reject } of this.#waiters.splice(0)) reject(error)
  }
}

function hasLongQuery(): boolean {
  const [oldest] = runningQueries
  return oldest !== undefined && performance.now() - oldest.sinceMs > longQuery.afterMs
}

/** LevelDB has one code for all errors of the disk, followed by the text of the operating system. */
function lacksSpace(error: unknown): boolean {
  return isDiskFull(error) || /no space left|not enough space|quota exceeded/i.test(reasonOf(error))
}

/** LevelDB gives details in the cause. */
function reasonOf(error: unknown): string {
  const { message, cause } = error as Error
  return cause instanceof Error ? `${message}: ${cause.message}` : message
}
