// Finds out whether the client of a request has given up. A closed connection looks like one that its client has only half-closed, but
// such a client ends its side together with its request. So a later end counts as a departure. After a stall of this process or a
// suspension of its machine the times are unknown, and every end counts that was not seen before.
import { shareTick, sleep, SuspendedTime } from '@backpack/system'
import type { IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { setImmediate } from 'node:timers/promises'
import { timesOf } from './connection-times.js'
import { AcceptedFirst } from '../fairness/accepted-first.js'

export interface DepartureLimits {
  /** A timer that is this late means that the process has stalled. */
  readonly stallMs: number
  /** A client that ends its side within this time after its request still waits for the response. */
  readonly halfCloseMs: number
}

/** The end of a connection is read after its data, in a later iteration of the event loop. It may also be a packet behind. */
const endWaitMs = 50
/** The requests that waited in the kernel have begun within this time after the last waiting connection was accepted. */
const catchUpMs = 2_000
/** More than the backlog of a listener: each iteration accepts one connection. */
const acceptRoundsMax = 4_096
/** How many stalls are remembered. They last longer together than a write may wait. */
const stallsMax = 64

interface Stall {
  /** What was seen until then was seen before the stall. */
  readonly begunAtMs: number
  readonly endedAtMs: number
  /** When the connections that arrived meanwhile had all been accepted. */
  acceptedAtMs: number
}

export class Departures {
  readonly limits: DepartureLimits
  readonly #stalls: Stall[] = []
  readonly #suspended = new SuspendedTime()
  #suspendedMs = 0
  #checkedAtMs = performance.now()
  /** When the process is next known to run, unless it stalls. */
  #dueAtMs: number
  /** The timer also runs while there are no requests, because they can arrive during a stall. */
  readonly #tickMs: number
  readonly #stopTicks: () => void

  constructor(limits: DepartureLimits) {
    this.limits = limits
    this.#tickMs = limits.stallMs / 2
    this.#dueAtMs = performance.now() + this.#tickMs
    this.#stopTicks = shareTick(this.#tickMs, () => void this.stalls(performance.now()))
  }

  /** Call it when a request of node:http begins. */
  ofRequest(request: IncomingMessage): Requester {
    const requester = this.ofSocket(request.socket)
    request.once('end', () => requester.noteReceived())
    return requester
  }

  /** Call it when a request of a fast path begins. */
  ofSocket(socket: Socket): Requester {
    return new Requester(this, socket, performance.now())
  }

  /** Includes a stall that has just ended: input may be handled before the timers run. */
  stalls(nowMs: number): readonly Readonly<Stall>[] {
    const suspendedMs = this.#suspended.totalMs
    if (suspendedMs - this.#suspendedMs >= this.limits.stallMs) this.#noteStall(this.#checkedAtMs, nowMs)
    else if (nowMs - this.#dueAtMs >= this.limits.stallMs) this.#noteStall(this.#dueAtMs, nowMs)
    this.#suspendedMs = suspendedMs
    this.#checkedAtMs = nowMs
    this.#dueAtMs = nowMs + this.#tickMs
    return this.#stalls
  }

  close(): void {
    this.#stopTicks()
  }

  #noteStall(begunAtMs: number, endedAtMs: number): void {
    const stall = { begunAtMs, endedAtMs, acceptedAtMs: Number.POSITIVE_INFINITY }
    if (this.#stalls.push(stall) > stallsMax) this.#stalls.shift()
    const rounds = new AcceptedFirst()
    const onAccepted = () => {
      stall.acceptedAtMs = performance.now()
    }
    // The present iteration may have accepted its connection already.
    rounds.after(() => rounds.after(onAccepted, acceptRoundsMax), 1)
  }
}

/** The client of one request. */
export class Requester {
  readonly #departures: Departures
  readonly #socket: Socket
  readonly #begunAtMs: number
  #receivedAtMs: number
  /** Throws unless the client still has the right to its request. The adapter that has first checked that sets it. */
  authorize: (() => void) | undefined
  /** Returns the name of the key that has signed the request, or null. The same adapter sets it. */
  keyOf: (() => string | null) | undefined

  constructor(departures: Departures, socket: Socket, begunAtMs: number) {
    this.#departures = departures
    this.#socket = socket
    this.#begunAtMs = begunAtMs
    this.#receivedAtMs = begunAtMs
  }

  /** Call it when the body has been read. */
  noteReceived(): void {
    this.#receivedAtMs = performance.now()
  }

  /** Returns a promise only after a stall. */
  hasLeft(): boolean | Promise<boolean> {
    const times = timesOf(this.#socket)
    if (this.#socket.destroyed || times === undefined) return this.#socket.destroyed
    const nowMs = performance.now()
    const stall = this.#departures
      .stalls(nowMs)
      .findLast(
        ({ begunAtMs, acceptedAtMs }) =>
          times.openedAtMs <= acceptedAtMs &&
          this.#begunAtMs <= acceptedAtMs + catchUpMs &&
          (times.endedAtMs ?? nowMs) >= begunAtMs,
      )
    if (stall === undefined)
      return (times.endedAtMs ?? 0) - this.#receivedAtMs > this.#departures.limits.halfCloseMs
    if (times.endedAtMs !== undefined) return true
    return this.#hasLeftAfter(Math.max(this.#receivedAtMs, stall.endedAtMs) + endWaitMs - nowMs)
  }

  async #hasLeftAfter(waitMs: number): Promise<boolean> {
    if (waitMs > 0) await sleep(waitMs)
    // Between these two the event loop reads from the sockets.
    await setImmediate()
    await setImmediate()
    return this.#socket.destroyed || timesOf(this.#socket)?.endedAtMs !== undefined
  }
}
