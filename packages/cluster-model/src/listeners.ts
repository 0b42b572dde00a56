/** The listeners for one kind of event. They must not throw. */
export class Listeners<Args extends unknown[] = []> {
  readonly #listeners = new Set<(...args: Args) => void>()

  get size(): number {
    return this.#listeners.size
  }

  /** A function that is added twice is called twice. Returns a function that removes it. */
  add(listener: (...args: Args) => void): () => void {
    const own = (...args: Args) => listener(...args)
    this.#listeners.add(own)
    return () => void this.#listeners.delete(own)
  }

  call(...args: Args): void {
    for (const listener of [...this.#listeners]) listener(...args)
  }

  clear(): void {
    this.#listeners.clear()
  }
}
