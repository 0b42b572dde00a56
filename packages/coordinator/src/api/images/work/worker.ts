// One child process as the daemon sees it. It starts with its first job, and ends when it is idle, too slow or too large.
import { ClusterError, type ClusterErrorCode } from '@backpack/protocol'
import { forwardBody } from '@backpack/store-client'
import { findBuiltFile, forkWorker } from '@backpack/system'
import type { ChildProcess } from 'node:child_process'
import type { Readable, Writable } from 'node:stream'
import type { ImageFacts, ImageLimits } from '../../../core/index.js'
import type { Variant } from '../variant.js'
import type { Header } from './decode/source.js'
import { memorySignal } from './memory-watch.js'
import { OriginalMemory, originalsDescriptor } from './original-memory.js'

/** Memory that a decoder has freed often stays with its process. */
const jobsMax = 500

export interface Picture {
  readonly contentType: string
  readonly data: Buffer
}

export interface Job {
  readonly original: Buffer
  /** Undefined requests the ImageFacts instead of a variant. 'header' requests the Header, which decodes nothing and ignores the pixel limits. */
  readonly size: Variant | 'header' | undefined
  readonly limits: ImageLimits
}

/** The message from the daemon to a child process, which reads the original from its pipe and responds with a JobResult. */
export type JobMessage = Omit<Job, 'original'> & { readonly originalBytes: number }

export type JobOutput = Picture | ImageFacts | Header

export type JobResult = (
  | { readonly result: JobOutput }
  | { readonly code: ClusterErrorCode; readonly message: string; readonly details?: ClusterError['details'] }
) & {
  /** The process holds so much memory that it should get no further job. */
  readonly hasGrown?: true
}

export class Worker {
  #child: ChildProcess | undefined
  #memory = new OriginalMemory()
  #jobs = 0
  #timer: NodeJS.Timeout | undefined
  #onEnd: ((outcome: JobResult | 'out of memory') => void) | undefined

  /** Reads an original of at most `sizeBytes` for run(). The next call overwrites it. Throws the errors of the stream. */
  async read(body: Readable, sizeBytes: number): Promise<Buffer> {
    const original = this.#memory.take(sizeBytes)
    let at = 0
    await forwardBody(body, (bytes) => {
      at += bytes.copy(original, at)
      return true
    })
    return original.subarray(0, at)
  }

  /** One job at a time. Throws IMAGE_UNSUPPORTED, IMAGE_TOO_LARGE, IMAGE_FAILED and NOT_CONFIGURED. */
  async run(job: Job): Promise<JobOutput> {
    const { original, size, limits } = job
    const { workMs, idleMs, memoryBytesMax } = limits
    const child = (this.#child ??= this.#start())
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.stop(`it took longer than ${workMs} ms`), workMs)
    const outcome = await new Promise<JobResult | 'out of memory'>((resolve) => {
      this.#onEnd = resolve
      if (!child.connected) return
      child.send({ size, limits, originalBytes: original.length } satisfies JobMessage)
      pipeOf(child)?.write(original)
    })
    clearTimeout(this.#timer)
    if (outcome === 'out of memory') {
      // The memory may have been left over from earlier images.
      if (this.#jobs > 0) return this.run(job)
      throw new ClusterError('IMAGE_TOO_LARGE', `The image needs more than ${memoryBytesMax} bytes of memory`)
    }
    if (outcome.hasGrown || ++this.#jobs >= jobsMax) this.stop()
    else this.#timer = setTimeout(() => this.stop(), idleMs).unref()
    if ('result' in outcome) return outcome.result
    throw new ClusterError(outcome.code, outcome.message, outcome.details)
  }

  /** Fails the running job. Idempotent. */
  stop(reason = 'the daemon is stopping'): void {
    clearTimeout(this.#timer)
    this.#child?.kill('SIGKILL')
    this.#child = undefined
    this.#memory = new OriginalMemory()
    this.#onEnd?.(new ClusterError('IMAGE_FAILED', `The variant was not generated: ${reason}`))
  }

  #start(): ChildProcess {
    const file = findBuiltFile('image-child.js', import.meta.url)
    if (file === undefined)
      throw new ClusterError(
        'NOT_CONFIGURED',
        'Resizing requires image-child.js: do not bundle @backpack/coordinator',
      )
    const child = forkWorker(file, [], { withPipe: true })
    // The exit of the process gives the reason.
    pipeOf(child)?.on('error', () => undefined)
    const isCurrent = () => this.#child === child
    child.on('message', (outcome: JobResult) => isCurrent() && this.#onEnd?.(outcome))
    child.on('error', ({ message }) => isCurrent() && this.stop(message))
    child.on('exit', (code, signal) => {
      if (!isCurrent()) return
      if (signal === memorySignal) this.#onEnd?.('out of memory')
      this.stop(`its process exited with ${signal ?? code}`)
    })
    this.#jobs = 0
    return child
  }
}

/** Undefined if the process could not be started. */
function pipeOf({ stdio }: Partial<ChildProcess>): Writable | undefined {
  return stdio?.[originalsDescriptor] as Writable | undefined
}
