// The image processes belong to the parent, so that their number and the turns of the clients apply to the whole server. A worker borrows
// one for each job.
import { freeOriginal, type Priority, type Worker } from '@backpack/images'
import { messageOf } from '@backpack/protocol'
import type { ImagePool } from '../api/images/open-images.js'
import type { Channel } from './channel.js'

type ImageJob = Parameters<Worker['run']>[0]

interface SentPriority extends Omit<Priority, 'waiters'> {
  readonly waiters: readonly { readonly client: string; readonly isGone: boolean }[]
}

export interface ImageParentApi {
  /** Calls useImageProcess() in the job's turn, and resolves when that has. */
  borrowImageProcess(id: number, priority: SentPriority): Promise<void>
  changeImagePriority(id: number, priority: SentPriority): void
  runImageJob(id: number, job: ImageJob): Promise<unknown>
}

export interface ImageWorkerApi {
  useImageProcess(id: number): Promise<void>
}

/** How soon the parent learns that a client has left. */
const reportEveryMs = 100
/** The worker has an original and its message, the parent has that message in pieces and whole, and the image process has a copy. */
const originalCopies = 5

/** The parent's side, for one worker. */
export function lendImageProcesses(
  openPool: () => Promise<ImagePool>,
  worker: () => Channel<ImageWorkerApi>,
): ImageParentApi {
  const loans = new Map<number, { readonly priority: Priority; pool?: ImagePool; process?: Worker }>()
  const priorityOf = ({ waiters, ...rest }: SentPriority): Priority => ({
    ...rest,
    originalCopies,
    waiters: waiters.map(({ client, isGone }) => ({ client, isGone: () => isGone })),
  })
  return {
    async borrowImageProcess(id, sent) {
      const loan: NonNullable<ReturnType<typeof loans.get>> = { priority: priorityOf(sent) }
      loans.set(id, loan)
      try {
        loan.pool = await openPool()
        await loan.pool.run(loan.priority, async (process) => {
          loan.process = process
          try {
            await worker().call('useImageProcess', id)
          } finally {
            // The worker has died during a job.
            if (loan.process.isRunning) loan.process.stop()
          }
        })
      } finally {
        loans.delete(id)
      }
    },
    changeImagePriority(id, sent) {
      const loan = loans.get(id)
      if (loan === undefined) return
      Object.assign(loan.priority, priorityOf(sent))
      loan.pool?.schedule()
    },
    runImageJob: async (id, job) => loans.get(id)?.process?.run(job),
  }
}

/** The worker's side. */
export class BorrowedPool implements ImagePool {
  /** The parent counts these. */
  readonly counts = { abandoned: 0, interrupted: 0, reused: 0 }
  readonly waiting = 0
  readonly #parent: Channel<ImageParentApi>
  readonly #jobs = new Map<
    number,
    { readonly priority: Priority; sent: string; readonly use: () => Promise<void> }
  >()
  #lastId = 0
  #timer: NodeJS.Timeout | undefined

  constructor(parent: Channel<ImageParentApi>) {
    this.#parent = parent
  }

  async run<Result>(priority: Priority, work: (worker: Worker) => Promise<Result>): Promise<Result> {
    const id = ++this.#lastId
    const process = {
      memoryFor: (sizeBytes: number) => Buffer.allocUnsafeSlow(sizeBytes),
      run: (job: ImageJob) => this.#parent.call('runImageJob', id, job),
    } as Worker
    let result: Result | undefined
    let failure: unknown
    const use = async () => {
      result = await work(process).catch((error: unknown) => {
        failure = error
        throw error
      })
    }
    this.#jobs.set(id, { priority, sent: stateOf(priority), use })
    this.#timer ??= setInterval(() => this.schedule(), reportEveryMs)
    try {
      await this.#parent.call('borrowImageProcess', id, describe(priority))
      return result as Result
    } catch (error) {
      // The original has its class and its cause.
      throw failure !== undefined && messageOf(failure) === messageOf(error) ? failure : error
    } finally {
      this.#jobs.delete(id)
      if (this.#jobs.size === 0) this.close()
    }
  }

  async use(id: number): Promise<void> {
    const job = this.#jobs.get(id)
    if (job === undefined) return
    try {
      await job.use()
    } finally {
      await freeOriginal(job.priority)
    }
  }

  schedule(): void {
    for (const [id, job] of this.#jobs) {
      const state = stateOf(job.priority)
      if (state !== job.sent) this.#parent.notify('changeImagePriority', id, describe(job.priority))
      job.sent = state
    }
  }

  close(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }
}

/** Changes whenever the priority does, because waiters are only added, and none returns. */
function stateOf({ kind, waiters }: Priority): string {
  return `${kind} ${waiters.length} ${waiters.filter(({ isGone }) => isGone?.() === true).length}`
}

function describe({ waiters, ...rest }: Priority): SentPriority {
  return { ...rest, waiters: waiters.map(({ client, isGone }) => ({ client, isGone: isGone?.() === true })) }
}
