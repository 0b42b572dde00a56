// Calls between a parent and one worker, in both directions, over the IPC channel of the child process.
import { ClusterError, codeOf, messageOf } from '@backpack/protocol'
import type { Serializable } from 'node:child_process'

/** Arguments and results must survive structuredClone(). */
type Methods<Api> = { [Name in keyof Api]: (...args: never[]) => unknown }

interface Peer {
  send?: (message: Serializable, callback: (error: Error | null) => void) => boolean
  on(event: 'message', listener: (message: unknown) => void): unknown
}

interface Failure {
  readonly code: ReturnType<typeof codeOf>
  readonly message: string
  readonly details: Readonly<Record<string, unknown>>
}

type Message =
  | { readonly id: number; readonly name: string; readonly args: never[] }
  | { readonly id: number; readonly result?: unknown; readonly failure?: Failure }

interface Pending {
  readonly resolve: (result: never) => void
  readonly reject: (error: Error) => void
  readonly timer: NodeJS.Timeout
}

/** Every method has a shorter deadline of its own. This one ends the wait for a process that does not respond. */
const callMsMax = 600_000
const pendingMax = 50_000

export class Channel<Remote extends Methods<Remote>> {
  readonly #peer: Peer
  readonly #own: object
  readonly #pending = new Map<number, Pending>()
  #lastId = 0
  #isClosed = false

  /** The peer may call the methods of `own`. */
  constructor(peer: Peer, own: object) {
    this.#peer = peer
    this.#own = own
    peer.on('message', (message) => this.#receive(message as Message))
  }

  get pendingCalls(): number {
    return this.#pending.size
  }

  /** Throws the error of the method with its code and details, or COORDINATOR_BUSY if the peer is gone or does not respond. */
  call<Name extends keyof Remote & string>(
    name: Name,
    ...args: Parameters<Remote[Name]>
  ): Promise<Awaited<ReturnType<Remote[Name]>>> {
    return new Promise((resolve, reject) => {
      if (this.#isClosed || this.#pending.size >= pendingMax) throw unreachable()
      const id = ++this.#lastId
      const fail = () => this.#take(id)?.reject(unreachable())
      this.#peer.send?.({ id, name, args }, (error) => error && fail())
      this.#pending.set(id, { resolve, reject, timer: setTimeout(fail, callMsMax).unref() })
    })
  }

  /** Like call(), for a method whose failure does not matter. */
  notify<Name extends keyof Remote & string>(name: Name, ...args: Parameters<Remote[Name]>): void {
    this.call(name, ...args).catch(() => undefined)
  }

  /** Fails all calls. */
  close(): void {
    this.#isClosed = true
    for (const id of this.#pending.keys()) this.#take(id)?.reject(unreachable())
  }

  #take(id: number): Pending | undefined {
    const pending = this.#pending.get(id)
    this.#pending.delete(id)
    clearTimeout(pending?.timer)
    return pending
  }

  #receive(message: Message): void {
    if ('name' in message) {
      void this.#serve(message.id, () =>
        (Reflect.get(this.#own, message.name) as (...args: never[]) => unknown)(...message.args),
      )
      return
    }
    const { id, result, failure } = message
    if (failure === undefined) this.#take(id)?.resolve(result as never)
    else this.#take(id)?.reject(errorOf(failure))
  }

  async #serve(id: number, method: () => unknown): Promise<void> {
    const reply = (outcome: object) => this.#peer.send?.({ id, ...outcome }, () => undefined)
    try {
      reply({ result: await method() })
    } catch (error) {
      reply({ failure: failureOf(error) })
    }
  }
}

function unreachable(): ClusterError {
  return new ClusterError('COORDINATOR_BUSY', 'A process of the server does not respond: try again')
}

function failureOf(error: unknown): Failure {
  const { details = {} } = (error ?? {}) as Partial<Failure>
  return {
    code: codeOf(error),
    message: messageOf(error),
    details: JSON.parse(JSON.stringify(details)) as Failure['details'],
  }
}

function errorOf({ code, message, details }: Failure): Error {
  return code === undefined ? new Error(message) : new ClusterError(code, message, details)
}
