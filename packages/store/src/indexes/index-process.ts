// The child process that keeps indexes of one kind. The stores of a program share it, which saves memory and lets a listing of many shards
// travel in one message. If an index crashes that process or holds it up, the process ends, and the suspected stores continue with
// processes of their own. See docs/design/formats/names.md#the-index-process.
import { forkWorker, within } from '@backpack/system'
import type { ChildProcess } from 'node:child_process'
import {
  batchedPerTurn,
  type IndexNote,
  type IndexRequest,
  type IndexResponse,
  type ProcessMessage,
  type SentRequest,
} from './index-messages.js'
import type { IndexName } from './index-kind.js'
import { isKilled } from './stale-lock.js'

/** Waits are counted in ticks of a timer, so that a pause of this process does not count. */
const tickMs = 500
/** A shared process may keep a store waiting for this long because of another store. */
const heldUpTicks = 6
/** A process that takes longer for a request is stuck. */
const stuckTicks = 120
/** A killed process cannot exit while it waits for a disk. After this time, the stores that shared it go on without it. */
const exitMsMax = 250
/** An index uses up to 8 threads, so three disks may hang before the others lack threads. */
const sharedThreads = 32
/** How LevelDB ends its process when a table is damaged, or the disk cannot read one. */
const damageSignals = new Set(['SIGABRT', 'SIGBUS', 'SIGSEGV', 'SIGFPE', 'SIGILL', 'SIGTRAP'])
/** The same on Windows, which has exit codes instead: that of abort(), and the status codes of exceptions. */
const isCrashCode = (code: number | null) =>
  process.platform === 'win32' && code !== null && (code === 3 || code >= 0xc000_0000)

export interface ProcessEnd {
  readonly reason: Error
  /** LevelDB has crashed, and the process had no other index. */
  readonly isDamaged: boolean
  /** This store may have caused the end of a shared process. */
  readonly isSuspect: boolean
  /** The process has run, with the indexes of several stores. */
  readonly wasShared: boolean
}

/** A store whose index is in the process. */
export interface IndexOwner {
  isDiskSlow(): boolean
  onNote(note: IndexNote): void
  readonly onPending?: (() => void) | undefined
  /** The process stays at a low priority, although its long work has ended. An owner with this function moves to a new process. */
  readonly onSettled?: (() => void) | undefined
  /** Not called after leave(). */
  onEnd(end: ProcessEnd): void
}

interface Fault {
  readonly reason: string
  readonly suspects: readonly IndexOwner[]
}

interface PendingRequest {
  readonly indexId: number
  readonly sentAtTick: number
  resolve(response: IndexResponse): void
  reject(error: Error): void
}

/** By the kind of index and the file that they run. */
const sharedProcesses = new Map<string, IndexProcess>()

export class IndexProcess {
  readonly #child: ChildProcess
  /** Resolves when the owners know that the process has ended. */
  readonly #exited: Promise<void>
  /** By the id of the index. */
  readonly #owners = new Map<number, IndexOwner>()
  readonly #inFlight = new Map<number, PendingRequest>()
  readonly #send = batchedPerTurn((requests: SentRequest[]) => this.#sendNow(requests))
  #suspects: readonly IndexOwner[] = []
  #wasShared = false
  /** Its owners move to a new process. */
  #isReplaced = false
  #lastId = 0
  #timer: NodeJS.Timeout | undefined
  #tick = 0
  /** Undefined until the process has started. */
  #heardAtTick: number | undefined
  /** Why it takes no more requests. */
  #end: Error | undefined

  static shared(file: string, name: IndexName): IndexProcess {
    const key = `${name} ${file}`
    let shared = sharedProcesses.get(key)
    if (shared === undefined || shared.#end !== undefined || shared.#isReplaced)
      sharedProcesses.set(key, (shared = new IndexProcess(file, sharedThreads)))
    return shared
  }

  constructor(file: string, threads?: number) {
    const child = forkWorker(file, [], { threads })
    this.#child = child
    child.on('message', (messages: readonly ProcessMessage[]) => this.#receive(messages))
    child.on('error', (error) => this.#refuseRequests(error, []))
    this.#keepAlive()
    this.#exited = new Promise((resolve) => {
      child.on('close', (code, signal) => {
        const hasCrashed = damageSignals.has(signal ?? '') || isCrashCode(code)
        // The kernel sends SIGKILL when memory is short. More processes would make that worse.
        const suspects = signal === 'SIGKILL' ? [] : [...this.#owners.values()]
        this.#refuseRequests(new Error(`its process ended with ${signal ?? code}`), suspects)
        this.#dismissOwners({ isDamaged: hasCrashed && this.#owners.size === 1 && !this.#wasShared })
        resolve()
      })
    })
  }

  /** Returns the id of the owner's index. */
  join(owner: IndexOwner): number {
    this.#owners.set(++this.#lastId, owner)
    return this.#lastId
  }

  /** When it resolves, no further operation on the index begins. If the index has not closed, the process is killed. */
  async leave(indexId: number, { isClosed }: { isClosed: boolean }): Promise<void> {
    if (!this.#owners.has(indexId)) return
    const isStillShared = isClosed && this.#owners.size > 1
    const killed = isStillShared
      ? undefined
      : this.#kill({ reason: 'the index of another store did not close', suspects: [] })
    this.#owners.delete(indexId)
    await killed
  }

  /** Waiting calls keep this process alive. Rejects when the child ends. */
  request(indexId: number, request: IndexRequest): Promise<IndexResponse> {
    if (this.#end !== undefined) return Promise.reject(this.#end)
    const id = ++this.#lastId
    return new Promise((resolve, reject) => {
      this.#inFlight.set(id, { indexId, sentAtTick: this.#tick, resolve, reject })
      if (this.#inFlight.size === 1) this.#keepAlive()
      this.#timer ??= setInterval(() => this.#onTick(), tickMs).unref()
      this.#send({ id, indexId, request })
    })
  }

  /** If they cannot be sent, the child is exiting, which rejects all pending requests. */
  #sendNow(requests: readonly SentRequest[]): void {
    if (this.#child.connected) this.#child.send(requests, () => undefined)
  }

  #receive(messages: readonly ProcessMessage[]): void {
    this.#heardAtTick = this.#tick
    for (const message of messages) {
      if ('id' in message) {
        this.#inFlight.get(message.id)?.resolve(message)
        this.#inFlight.delete(message.id)
      } else if ('pendingIndexId' in message) this.#owners.get(message.pendingIndexId)?.onPending?.()
      else if ('hasSettled' in message)
        for (const { onSettled } of this.#owners.values()) {
          this.#isReplaced ||= onSettled !== undefined
          onSettled?.()
        }
      else
        for (const [indexId, owner] of this.#owners)
          if ((message.indexId ?? indexId) === indexId) owner.onNote(message)
    }
    if (this.#inFlight.size === 0) this.#keepAlive()
  }

  #keepAlive(): void {
    const change = this.#end !== undefined || this.#inFlight.size > 0 ? 'ref' : 'unref'
    this.#child[change]()
    this.#child.channel?.[change]()
  }

  #onTick(): void {
    if (this.#inFlight.size === 0) {
      clearInterval(this.#timer)
      this.#timer = undefined
      return
    }
    this.#tick++
    const fault = this.#findFault()
    // The process responds to an empty message unless its main thread is blocked.
    if (fault === undefined) this.#sendNow([])
    else void this.#kill(fault)
  }

  #findFault(): Fault | undefined {
    const owners = [...this.#owners.values()]
    const slow = owners.filter((owner) => owner.isDiskSlow())
    const stuck = this.#waitingLongerThan(stuckTicks)
    if (stuck.length > 0)
      return { reason: `it did not respond within ${stuckTicks * tickMs} ms`, suspects: [...stuck, ...slow] }
    if (owners.length < 2 || this.#heardAtTick === undefined) return undefined
    // LevelDB has one thread for the compactions of all indexes, so a disk can hold up the others without blocking the main thread.
    if (slow.length > 0 && this.#waitingLongerThan(heldUpTicks).some((owner) => !slow.includes(owner)))
      return { reason: 'a slow disk held up the process that the stores share', suspects: slow }
    const silentTicks = this.#tick - this.#heardAtTick
    if (silentTicks > 1 && isKilled(this.#child.pid))
      return { reason: 'its process was killed', suspects: slow }
    if (silentTicks <= heldUpTicks) return undefined
    return {
      reason: 'the process that the stores share was blocked',
      suspects: slow.length > 0 ? slow : owners,
    }
  }

  #waitingLongerThan(ticks: number): IndexOwner[] {
    const overdue = [...this.#inFlight.values()].filter(({ sentAtTick }) => this.#tick - sentAtTick > ticks)
    return overdue.flatMap(({ indexId }) => this.#owners.get(indexId) ?? [])
  }

  async #kill({ reason, suspects }: Fault): Promise<void> {
    this.#refuseRequests(new Error(reason), suspects)
    this.#child.kill('SIGKILL')
    // The only store of a process waits for its exit. Otherwise a disk that hangs would collect ever more processes.
    if (!this.#wasShared) return this.#exited
    await within(exitMsMax, this.#exited)
    this.#child.unref()
    this.#child.channel?.unref()
    this.#dismissOwners({ isDamaged: false })
  }

  /** Only the first call counts. */
  #refuseRequests(reason: Error, suspects: readonly IndexOwner[]): void {
    if (this.#end !== undefined) return
    this.#end = reason
    this.#wasShared = this.#owners.size > 1 && this.#heardAtTick !== undefined
    this.#suspects = this.#owners.size > 1 ? suspects : []
    for (const { reject } of this.#inFlight.values()) reject(reason)
    this.#inFlight.clear()
    this.#keepAlive()
  }

  #dismissOwners({ isDamaged }: { isDamaged: boolean }): void {
    const owners = [...this.#owners.values()]
    this.#owners.clear()
    const end = { reason: this.#end as Error, isDamaged, wasShared: this.#wasShared }
    for (const owner of owners) owner.onEnd({ ...end, isSuspect: this.#suspects.includes(owner) })
  }
}
