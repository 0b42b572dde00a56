// Counts tasks that usually finish together, so that callers need not wait long for a straggler.

export class BatchWork {
  /** Resolves when all have ended. */
  readonly all: Promise<void>
  /** Resolves when all have ended, or `graceMs` after the first one that did. */
  readonly most: Promise<void>
  readonly #graceMs: number
  #left: number
  #timer: NodeJS.Timeout | undefined
  #resolveAll: () => void = () => undefined
  #resolveMost: () => void = () => undefined

  constructor(count: number, graceMs: number) {
    this.#left = count
    this.#graceMs = graceMs
    this.all = new Promise((resolve) => (this.#resolveAll = resolve))
    this.most = new Promise((resolve) => (this.#resolveMost = resolve))
    if (count === 0) this.#end()
  }

  /** Call it once for each task. */
  done(): void {
    if (--this.#left === 0) this.#end()
    else this.#timer ??= setTimeout(this.#resolveMost, this.#graceMs)
  }

  #end(): void {
    clearTimeout(this.#timer)
    this.#resolveMost()
    this.#resolveAll()
  }
}
