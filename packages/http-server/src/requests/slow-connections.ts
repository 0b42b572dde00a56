// Closes connections whose client reads its response or sends its body below the minimum rate. node:http treats each byte as activity,
// so one byte a minute would hold a slot forever. One timer checks all connections, so there is no cost per request.
import type { Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { ServerLimits } from '../server-limits.js'
import { shareTick } from '@backpack/system'

/** What a connection waits for from its client. */
type Awaited = 'reader' | 'body'

interface Window {
  awaited: Awaited
  /** The bytes that had gone through the connection when the window began. */
  startBytes: number
  endsMs: number
}

/** BodyReader must notice a slow body first, because it sends a response. So this check waits for two windows. */
const bodyWindows = 2

export class SlowConnections {
  readonly #limits: ServerLimits
  readonly #servedOn: (socket: Socket) => ServerResponse | undefined
  readonly #windows = new Map<Socket, Window | undefined>()
  #stopChecks: (() => void) | undefined

  /** `servedOn` gives the response that is served on a connection now, or was last. */
  constructor(limits: ServerLimits, servedOn: (socket: Socket) => ServerResponse | undefined) {
    this.#limits = limits
    this.#servedOn = servedOn
  }

  /** Call this once per server. Nothing has to be closed: the timer ends with the last connection. */
  watch(server: Server): void {
    server.on('connection', (socket: Socket) => {
      this.#windows.set(socket, undefined)
      this.#stopChecks ??= shareTick(this.#limits.checkEveryMs, () => this.#check())
      socket.once('close', () => this.#forget(socket))
    })
  }

  #forget(socket: Socket): void {
    this.#windows.delete(socket)
    if (this.#windows.size > 0) return
    this.#stopChecks?.()
    this.#stopChecks = undefined
  }

  #check(): void {
    const nowMs = performance.now()
    const isCrowded = this.#windows.size > (this.#limits.slowClientsMax ?? 0)
    for (const [socket, window] of this.#windows) {
      const awaited = this.#awaitedOf(socket)
      if (awaited === undefined) {
        if (window !== undefined) this.#windows.set(socket, undefined)
        continue
      }
      const bytes = bytesThrough(socket, awaited)
      if (window?.awaited === awaited) {
        if (nowMs < window.endsMs) continue
        if (isCrowded && bytes - window.startBytes < this.#bytesMin(awaited)) {
          socket.destroy()
          continue
        }
      }
      this.#windows.set(socket, { awaited, startBytes: bytes, endsMs: nowMs + this.#windowMs(awaited) })
    }
  }

  #awaitedOf(socket: Socket): Awaited | undefined {
    if (socket.writableLength > 0) return 'reader'
    const request = this.#servedOn(socket)?.req
    // If unread bytes wait here, the client is not the slow one.
    return request === undefined || request.complete || request.readableLength > 0 ? undefined : 'body'
  }

  #windowMs(awaited: Awaited): number {
    const { answerWindowMs, bodyWindowMs } = this.#limits
    return awaited === 'reader' ? answerWindowMs : bodyWindows * bodyWindowMs
  }

  #bytesMin(awaited: Awaited): number {
    const { answerBytesPerSecondMin, bodyBytesPerSecondMin } = this.#limits
    const perSecond = awaited === 'reader' ? answerBytesPerSecondMin : bodyBytesPerSecondMin
    return (perSecond * this.#windowMs(awaited)) / 1000
  }
}

/** Bytes that still wait in this process do not count as written. */
function bytesThrough(socket: Socket, awaited: Awaited): number {
  return awaited === 'reader' ? socket.bytesWritten - socket.writableLength : socket.bytesRead
}
