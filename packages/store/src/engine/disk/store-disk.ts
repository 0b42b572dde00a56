// The disk of a store. It bounds the operations in flight, so that a hanging disk takes no threads from others, and it tells a slow disk
// from a busy one: only the time that an operation spends at the disk counts, not the time that it waits for its turn.
//
// Nothing fails here because it is late. The store only reports the state, and coordinators decide whether another copy can do better.
import type { DiskReport } from '@backpack/protocol'
import { type DaemonLog, sleep } from '@backpack/system'
import { StoreError } from '../../errors.js'
import type { DiskFile, DiskFiles } from './disk-files.js'
import { DiskTime } from './disk-time.js'
import { type AbandonmentCheck, OperationQueue } from './operation-queue.js'
import { claimThreads, slotsPerStore } from './thread-share.js'
import { quickBytesMax } from './whole-io.js'

/** Ages are counted in ticks of a timer, so that a pause of the process does not make its disks look slow. */
const tickMs = 250
/** A read may take one tick for each read in flight, and at least this many. */
const readTicksMin = { usual: 3, whileSlow: 1 }
/** The sync of a large upload takes seconds on a healthy disk. */
const writeTicks = 20
/** So many test reads in a row must be prompt, because some of them come from the page cache. */
const promptReadsMin = 16
const testAgainMs = 1_000
/** A gap up to this length between two reads does not yet show that further ones will wait. */
const usualGapMsMax = 100
/** While the disk is slow, a client's read is refused if so many others wait. */
const waitingReadsMax = 256

export interface StoreDiskOptions {
  readonly files: DiskFiles
  readonly path: string
  readonly readOnly: boolean
  readonly log: DaemonLog
}

export class StoreDisk {
  /** The given ones, with the bounds. */
  readonly files: DiskFiles
  readonly time: DiskTime
  /** Reads a random part of the store's data into `testBuffer`. It is set when the volumes are open. */
  testRead: () => Promise<void> = () => Promise.resolve()
  readonly #log: DaemonLog
  readonly #releaseThreads = claimThreads()
  readonly #reads = new OperationQueue({
    slots: slotsPerStore,
    dueTick: (running) => this.#dueOfRead(running),
  })
  /** They also pass through `#reads`, where small reads would otherwise wait behind all of them. */
  readonly #largeReads = new OperationQueue({ slots: () => Math.ceil(slotsPerStore() / 2) })
  readonly #writes = new OperationQueue({ slots: slotsPerStore, dueTick: () => this.#dueIn(writeTicks) })
  /** Set while forClient() begins a read. */
  #isAbandoned: AbandonmentCheck
  #timer: NodeJS.Timeout | undefined
  #tick = 0
  /** On the clock of performance.now(). */
  #slowSinceMs: number | undefined
  /** How many test reads must still be prompt. */
  #testsLeft = 0
  #isTesting = false
  #isClosed = false

  constructor(options: StoreDiskOptions) {
    this.#log = options.log
    this.files = this.#bounded(options.files)
    this.time = new DiskTime({ ...options, readsInFlight: () => this.#reads.size - this.#reads.waiting })
  }

  get isSlow(): boolean {
    return this.#slowSinceMs !== undefined
  }

  /** Whether a read from the page cache would return at once. */
  get isPrompt(): boolean {
    return !this.isSlow && this.#reads.hasFreeSlot
  }

  report(): DiskReport {
    const reads = this.#reads.size + this.#largeReads.waiting
    const { operationMs, stalledMs } = this.#reads
    return {
      waitMs: Math.round(reads * operationMs + Math.max(0, stalledMs - usualGapMsMax)),
      stalledMs: Math.round(Math.max(stalledMs, this.#writes.stalledMs)),
      slowForMs: this.#slowSinceMs && Math.round(performance.now() - this.#slowSinceMs),
    }
  }

  /**
   * Runs a read for which a client waits. If the client gives up, the operation that `read` has begun before its first `await` leaves the
   * queue. Throws DISK_SLOW and ABORTED.
   */
  async forClient<Result>(read: () => Promise<Result>, isAbandoned?: AbandonmentCheck): Promise<Result> {
    if (this.isSlow && this.#reads.waiting + this.#largeReads.waiting >= waitingReadsMax)
      throw new StoreError('DISK_SLOW', 'The disk is slow, and too many reads wait for it')
    const startedAtMs = this.time.beginClientRead()
    try {
      return await this.#begin(read, isAbandoned)
    } finally {
      this.time.endClientRead(startedAtMs)
    }
  }

  #begin<Result>(read: () => Promise<Result>, isAbandoned: AbandonmentCheck): Promise<Result> {
    this.#isAbandoned = isAbandoned
    try {
      return read()
    } finally {
      this.#isAbandoned = undefined
    }
  }

  /** Operations in flight go on. Idempotent. */
  async close(): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#stopTimer()
    this.#releaseThreads()
    await this.time.close()
  }

  #dueOfRead(running: number): number {
    return this.#dueIn(Math.max(running, this.isSlow ? readTicksMin.whileSlow : readTicksMin.usual))
  }

  #dueIn(ticks: number): number {
    if (!this.#isClosed) this.#timer ??= setInterval(() => this.#onTick(), tickMs).unref()
    return this.#tick + ticks + 1
  }

  #stopTimer(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  #onTick(): void {
    this.#tick++
    this.#largeReads.dropAbandoned()
    this.#reads.dropAbandoned()
    const isReadOverdue = this.#reads.isOverdue(this.#tick)
    if (isReadOverdue) this.#testsLeft = promptReadsMin
    if (this.#testsLeft > 0 && !this.#isTesting) void this.#test()
    // A write that hangs is its own test, and it ends when the disk recovers.
    const isSlow = this.#testsLeft > 0 || this.#writes.isOverdue(this.#tick)
    if (isSlow && !this.isSlow) this.#beginSlowness(isReadOverdue ? 'read' : 'write')
    else if (!isSlow && this.isSlow) this.#endSlowness()
    if (!isSlow && this.#reads.size + this.#writes.size === 0) this.#stopTimer()
  }

  #beginSlowness(operation: 'read' | 'write'): void {
    this.#slowSinceMs = performance.now()
    this.#log.warn({ operation }, 'the disk is slow or hangs')
  }

  #endSlowness(): void {
    this.#log.info({ slowForMs: this.report().slowForMs }, 'the disk responds promptly again')
    this.#slowSinceMs = undefined
  }

  /** Coordinators send a slow disk hardly any reads, so it must find out by itself that it has recovered. */
  async #test(): Promise<void> {
    this.#isTesting = true
    while (this.#testsLeft > 0 && !this.#isClosed) {
      this.#testsLeft--
      // A read that fails promptly shows damage, which the reads of photos report.
      await this.testRead().catch(() => undefined)
      if (this.#testsLeft === promptReadsMin) await sleep(testAgainMs, { ref: false })
    }
    this.#isTesting = false
  }

  #bounded(files: DiskFiles): DiskFiles {
    const writes = this.#writes
    return {
      open: async (path, flags) =>
        this.#boundedFile(await (flags === 'wx+' ? writes : this.#reads).run(() => files.open(path, flags))),
      syncDirectory: (path) => writes.run(() => files.syncDirectory(path)),
      rename: (from, to) => writes.run(() => files.rename(from, to)),
      remove: (path) => writes.run(() => files.remove(path)),
      // Uploads and statistics need it promptly, and ask once at a time.
      space: (path) => files.space(path),
    }
  }

  #boundedFile(file: DiskFile): DiskFile {
    const [reads, writes] = [this.#reads, this.#writes]
    return {
      read: (buffer, position) => {
        const read = () => file.read(buffer, position)
        const isUrgent = buffer === testBuffer || this.time.isBeginningTurn
        const options = { isUrgent, isAbandoned: this.#isAbandoned }
        if (buffer.length > quickBytesMax)
          return this.#largeReads.run(() => reads.run(read, options), options)
        return reads.run(read, options)
      },
      readSync: (buffer, position) => file.readSync(buffer, position),
      write: (buffers, position) => writes.run(() => file.write(buffers, position)),
      truncate: (sizeBytes) => writes.run(() => file.truncate(sizeBytes)),
      dataSync: () => writes.run(() => file.dataSync()),
      size: () => reads.run(() => file.size()),
      close: () => writes.run(() => file.close()),
    }
  }
}

/** A read into this buffer does not wait for its turn. Nobody uses its contents. */
export const testBuffer = Buffer.allocUnsafeSlow(512)
