// The worker of the name index, as the store sees it.
import { forkWorker } from '@backpack/system'
import type { ChildProcess } from 'node:child_process'
import { setTimeout as delay } from 'node:timers/promises'
import type { NamesResponse, NamesNote, NamesRequest, WorkerOrders } from './messages.js'
import type { NamesStatus } from './name-keeper.js'

const closeMsMax = 10_000
/** A worker that takes longer is stuck, and is ended. */
const answerMsMax = 60_000
/** How LevelDB ends its process when a table is damaged, or the disk cannot read one. */
const damageSignals = new Set(['SIGABRT', 'SIGBUS', 'SIGSEGV', 'SIGFPE', 'SIGILL', 'SIGTRAP'])

export interface WorkerEvents {
  onNote(note: NamesNote): void
  /** It has ended by itself, and answers nothing any more. */
  onEnd(reason: string, isDamaged: boolean): void
}

export class NamesWorker {
  readonly #child: ChildProcess
  readonly #ended: Promise<void>
  readonly #asked = new Map<
    number,
    { resolve: (answer: NamesResponse) => void; reject: (error: Error) => void }
  >()
  #lastId = 0
  #isEnding = false
  /** Why it has ended. */
  #end: Error | undefined
  status: NamesStatus = { state: 'making', progress: 0 }

  constructor(file: string, orders: WorkerOrders, events: WorkerEvents) {
    const child = forkWorker(file, [JSON.stringify(orders)])
    this.#child = child
    child.on('message', (message: NamesResponse | NamesNote) => {
      if ('id' in message) this.#take(message)
      else events.onNote(message)
    })
    this.#keepAlive()
    child.on('error', (error) => {
      this.#end ??= error
    })
    this.#ended = new Promise((resolve) => {
      child.on('close', (code, signal) => {
        this.#end ??= new Error(`its process ended with ${signal ?? code}`)
        for (const { reject } of this.#asked.values()) reject(this.#end)
        this.#asked.clear()
        if (!this.#isEnding) events.onEnd(this.#end.message, damageSignals.has(signal ?? ''))
        resolve()
      })
    })
  }

  /** Waiting calls keep the process alive. Rejects with what the worker says, or when it ends. */
  ask(request: NamesRequest): Promise<NamesResponse> {
    if (this.#end !== undefined) return Promise.reject(this.#end)
    const id = ++this.#lastId
    const late = setTimeout(() => {
      this.#end ??= new Error(`it did not answer within ${answerMsMax} ms`)
      this.#child.kill('SIGKILL')
    }, answerMsMax)
    return new Promise<NamesResponse>((resolve, reject) => {
      this.#asked.set(id, { resolve, reject })
      this.#keepAlive()
      // If it cannot be sent, the worker is ending, and that rejects all.
      if (this.#child.connected) this.#child.send({ ...request, id }, () => undefined)
    }).finally(() => clearTimeout(late))
  }

  get waiting(): number {
    return this.#asked.size
  }

  /** When it resolves, nothing touches the index any more. */
  async close(): Promise<void> {
    this.#isEnding = true
    const closed = this.ask({ kind: 'close' }).catch(() => undefined)
    // What is left undone is done after the next start.
    await Promise.race([closed, delay(closeMsMax, undefined, { ref: false })])
    this.#child.kill('SIGKILL')
    await this.#ended
  }

  #keepAlive(): void {
    const change = this.#isEnding || this.#asked.size > 0 ? 'ref' : 'unref'
    this.#child[change]()
    this.#child.channel?.[change]()
  }

  #take(answer: NamesResponse): void {
    this.status = answer.status
    const asked = this.#asked.get(answer.id)
    this.#asked.delete(answer.id)
    this.#keepAlive()
    if (answer.error === undefined) asked?.resolve(answer)
    else asked?.reject(new Error(answer.error))
  }
}
