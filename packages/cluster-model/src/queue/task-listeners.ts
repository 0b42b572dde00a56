// The listeners that are notified when a task is due.

export class TaskListeners {
  readonly #listeners = new Set<() => void>()

  get size(): number {
    return this.#listeners.size
  }

  /** Returns a function that removes the listener. */
  add(listener: () => void): () => void {
    // The same function may listen twice.
    const own = () => listener()
    this.#listeners.add(own)
    return () => void this.#listeners.delete(own)
  }

  call(): void {
    for (const listener of this.#listeners) listener()
  }
}
