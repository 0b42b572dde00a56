// Releases what a measurement has started or created, in reverse order.
import { mkdirSync, rmSync } from 'node:fs'

export class Scope {
  /** @type {(() => unknown)[]} */
  #cleanups = []

  /** @param {() => unknown} cleanup */
  defer(cleanup) {
    this.#cleanups.push(cleanup)
  }

  /** @template {import('./types.js').Stoppable | { close(): Promise<unknown> }} T @param {Promise<T>} starting */
  async use(starting) {
    const part = await starting
    this.defer(() => ('stop' in part ? part.stop() : part.close()))
    return part
  }

  /** Creates an empty directory. @param {string} path */
  directory(path) {
    const remove = () => rmSync(path, { recursive: true, force: true })
    remove()
    mkdirSync(path)
    this.defer(remove)
    return path
  }

  async close() {
    while (this.#cleanups.length > 0) await this.#cleanups.pop()?.()
  }
}

/** @template T @param {(scope: Scope) => Promise<T>} work */
export function withScope(work) {
  const scope = new Scope()
  return work(scope).finally(() => scope.close())
}
