// One child process as the daemon sees it. It starts with its first job, and ends when it is idle, too slow or too large.
import { ClusterError, shortageError } from '@backpack/protocol'
import { forkWorker, userCpuMs } from '@backpack/system'
import type { ChildProcess } from 'node:child_process'
import type { Duplex } from 'node:stream'
import type { Capture, Header, ImageFacts, Job, JobOutput, Picture } from '../job.js'
import { timerMsMax } from '../limits.js'
import type { JobMessage, JobResult, KeptReport, TimeExtension } from './messages.js'
import type { Variant } from '../variant.js'
import { OriginalMemory, originalsDescriptor } from './original-memory.js'

/** Memory that a decoder has freed often stays with its process. */
const jobsMax = 500
/** A job that has computed for this share of its time limit was slow by itself, and not because the machine was busy. */
const tooSlowCpuRatio = 0.8

/** 'delayed': the time limit has ended a job that was decoding for other variants too. */
type Outcome = JobResult | 'out of memory' | 'delayed'

export class Worker {
  /** By photo, the pixels that its process keeps. Times are on the clock of performance.now(). */
  kept: ReadonlyMap<string, { readonly keptAtMs: number; readonly decodeMs: number }> = new Map()
  /** When a job last had the pixels that it needs. */
  decodedAtMs = 0
  /** Returns the waiting variants of the photo for which the worker is lent. */
  findUpcoming: () => readonly Variant[] = () => []
  /** Whether a bulk job should return the worker before its next variant. */
  isWanted: () => boolean = () => false
  readonly #findProgram: () => string
  readonly #onReuse: () => void
  #child: ChildProcess | undefined
  #killed: ChildProcess | undefined
  #memory = new OriginalMemory()
  #jobs = 0
  #timer: NodeJS.Timeout | undefined
  /** The photo of the running variant, unless its job is known to decode nothing for other variants. */
  #sharedId: string | undefined
  #onEnd: ((outcome: Outcome) => void) | undefined
  #onExtension: ((extension: TimeExtension) => void) | undefined

  /** `onReuse` is called for each job that needs no decode of its own. */
  constructor(findProgram: () => string, onReuse: () => void) {
    this.#onReuse = onReuse
    this.#findProgram = findProgram
  }

  /** Whether stop() would fail a job. */
  get isRunning(): boolean {
    return this.#onEnd !== undefined
  }

  /** Whether it has a process that has done a job, and may still hold memory from that. */
  get isUsed(): boolean {
    return this.#child !== undefined && this.#jobs > 0
  }

  /** Whether a process that was stopped may still hold its memory. */
  get isExiting(): boolean {
    return this.#killed?.exitCode === null && this.#killed.signalCode === null
  }

  /** Returns memory into which the caller can read an original for run(). It has old bytes, and the next call returns it again. */
  memoryFor(sizeBytes: number): Buffer {
    return this.#memory.take(sizeBytes)
  }

  /**
   * One job at a time. Throws IMAGE_UNSUPPORTED, IMAGE_TOO_LARGE, SIZE_REFUSED, IMAGE_FAILED, OUT_OF_RESOURCES and NOT_CONFIGURED. After
   * the time limit, IMAGE_FAILED has the detail `isTooSlow` if the image was the cause, and otherwise `isOverloaded`.
   */
  run(job: Job & { readonly output: Variant }): Promise<Picture>
  run(job: Job & { readonly output: 'facts' }): Promise<ImageFacts>
  run(job: Job & { readonly output: 'header' }): Promise<Header>
  run(job: Job & { readonly output: 'capture' }): Promise<Header & Capture>
  run(job: Job): Promise<JobOutput>
  async run(job: Job): Promise<JobOutput> {
    const { original, photo, ...rest } = job
    const shared = photo && { ...photo, upcoming: [...(photo.upcoming ?? []), ...this.findUpcoming()] }
    const { workMs, idleMs, memoryBytesMax } = job.limits
    const child = (this.#child ??= this.#start())
    // The deadline of an upload leaves no time for a second attempt.
    this.#sharedId = shared?.version !== undefined && shared.upcoming.length > 0 ? shared.id : undefined
    this.#allow(workMs)
    this.#onExtension = ({ timeFactor }) => this.#allow(Math.min(Math.round(workMs * timeFactor), timerMsMax))
    const outcome = await new Promise<Outcome>((resolve) => {
      this.#onEnd = resolve
      if (!child.connected) return
      child.send({ ...rest, photo: shared, originalBytes: original.length } satisfies JobMessage)
      pipeOf(child)?.write(original)
    })
    this.#onEnd = undefined
    this.#onExtension = undefined
    clearTimeout(this.#timer)
    if (outcome === 'delayed') return this.run({ ...job, photo: undefined })
    if (
      outcome === 'out of memory' ||
      ('details' in outcome && outcome.details?.['isOutOfMemory'] === true)
    ) {
      // If ffmpeg has lacked the memory, the process still runs.
      this.stop()
      // Earlier images may have left 400 MiB in the process, so that one of 700 MiB exceeds a limit of 1 GiB through no fault of its own.
      // Only a new process that decodes nothing for other jobs proves that the image is too large. So there is at most one retry.
      if (this.#jobs > 0 || photo !== undefined) return this.run({ ...job, photo: undefined })
      throw new ClusterError('IMAGE_TOO_LARGE', `The image needs more than ${memoryBytesMax} bytes of memory`)
    }
    if (outcome.isSpent || ++this.#jobs >= jobsMax) this.stop()
    else this.#stopAfter(idleMs)
    if ('result' in outcome) return outcome.result
    throw new ClusterError(outcome.code, outcome.message, outcome.details)
  }

  /** Fails the running job. Idempotent. */
  stop(reason = 'the daemon is stopping', details: ClusterError['details'] = {}): void {
    clearTimeout(this.#timer)
    if (this.#child?.kill('SIGKILL') === true) this.#killed = this.#child
    // A write that has not ended holds its original.
    pipeOf(this.#child ?? {})?.destroy()
    this.#child = undefined
    this.#memory = new OriginalMemory()
    this.kept = new Map()
    this.#onEnd?.(
      shortageError(details['cause']) ??
        new ClusterError('IMAGE_FAILED', `The variant was not generated: ${reason}`, details),
    )
  }

  #allow(ms: number): void {
    const usedMs = () => userCpuMs(this.#child?.pid) ?? Number.NaN
    const beforeMs = usedMs()
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => {
      const isTooSlow = usedMs() - beforeMs >= ms * tooSlowCpuRatio
      if (this.#sharedId !== undefined) this.#onEnd?.('delayed')
      this.stop(`it took longer than ${ms} ms`, isTooSlow ? { isTooSlow } : { isOverloaded: true })
    }, ms)
  }

  #noteKept({ kept, cause }: KeptReport): void {
    const nowMs = performance.now()
    if (cause !== 'expired') this.decodedAtMs = nowMs
    if (cause === 'reused') this.#onReuse()
    const entryOf = (id: string, decodeMs: number) => {
      const known = this.kept.get(id)
      return known?.decodeMs === decodeMs ? known : { keptAtMs: nowMs, decodeMs }
    }
    this.kept = new Map(kept.map(([id, decodeMs]) => [id, entryOf(id, decodeMs)]))
    if (cause === 'reused' || (cause === 'decoded' && !this.kept.has(this.#sharedId ?? '')))
      this.#sharedId = undefined
  }

  /** A closure in run() would keep the original in memory. */
  #stopAfter(idleMs: number): void {
    this.#timer = setTimeout(() => this.stop(), idleMs).unref()
  }

  #start(): ChildProcess {
    const child = forkWorker(this.#findProgram(), [], { withPipe: true })
    // The exit of the process gives the reason.
    pipeOf(child)?.on('error', () => undefined)
    const isCurrent = () => this.#child === child
    // Only the memory watch writes to the pipe, just before it ends the process.
    let isOutOfMemory = false
    pipeOf(child)?.on('data', () => (isOutOfMemory = true))
    child.on('message', (message: JobResult | TimeExtension | KeptReport) => {
      if (!isCurrent()) return
      if ('timeFactor' in message) this.#onExtension?.(message)
      else if ('kept' in message) this.#noteKept(message)
      else this.#onEnd?.(message)
    })
    child.on('error', (error) => isCurrent() && this.stop(error.message, { cause: error }))
    child.on('close', (code, signal) => {
      if (!isCurrent()) return
      if (isOutOfMemory) this.#onEnd?.('out of memory')
      this.stop(`its process exited with ${signal ?? code}`)
    })
    this.#jobs = 0
    return child
  }
}

/** Undefined if the process could not be started. */
function pipeOf({ stdio }: Partial<ChildProcess>): Duplex | undefined {
  return stdio?.[originalsDescriptor] as Duplex | undefined
}
