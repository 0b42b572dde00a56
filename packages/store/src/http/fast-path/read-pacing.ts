// Lets new connections in while many others are busy. The event loop accepts one connection per iteration, and an iteration that serves
// thousands of reads is long. A coordinator opens a connection for each concurrent read, and would time out in the accept queue.
import { AcceptedFirst } from '@backpack/http-server'
import type { Socket } from 'node:net'

/** For one turn, which lasts until AcceptedFirst ends it. */
const readsMax = 64

export class ReadPacing {
  readonly #turns = new AcceptedFirst()
  /** Oldest first. Their next requests wait in the kernel. */
  readonly #paused: Socket[] = []
  #isInTurn = false
  #hasAccepted = false
  #reads = 0

  onAccepted(): void {
    this.#hasAccepted = true
    this.#beginTurn()
  }

  /** Call it when a read has been served. It may pause the socket for some turns. */
  onServed(socket: Socket): void {
    if (this.#hasAccepted && ++this.#reads > readsMax) this.#paused.push(socket.pause())
  }

  #beginTurn(): void {
    if (this.#isInTurn) return
    this.#isInTurn = true
    this.#turns.after(() => this.#endTurn())
  }

  #endTurn(): void {
    this.#isInTurn = false
    this.#hasAccepted = false
    this.#reads = 0
    for (const socket of this.#paused.splice(0, readsMax)) socket.resume()
    if (this.#paused.length > 0) this.#beginTurn()
  }
}
