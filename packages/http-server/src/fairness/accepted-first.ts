// Gives new connections priority over deferrable work. The event loop accepts only one connection per iteration. If every iteration
// ran a slice of a long job, a connection would wait for one slice per connection ahead of it.

/** After this many iterations the work continues, even if new connections keep arriving. */
const roundsMax = 32
/** Connections accepted by all listeners of this process. */
let accepted = 0

/** Must be called for each connection. */
export function noteAccepted(): void {
  accepted++
}

export class AcceptedFirst {
  #seen = accepted
  #roundsLeft = 0
  #work: () => void = () => undefined
  readonly #check = () => this.#checkAgain()

  /** Calls `work` after the first event loop iteration that accepts no connection. Allows only one call at a time. */
  after(work: () => void, rounds = roundsMax): void {
    this.#work = work
    this.#roundsLeft = rounds
    setImmediate(this.#check)
  }

  #checkAgain(): void {
    this.#roundsLeft--
    const isQuiet = accepted === this.#seen
    this.#seen = accepted
    if (isQuiet || this.#roundsLeft <= 0) this.#work()
    else setImmediate(this.#check)
  }
}
