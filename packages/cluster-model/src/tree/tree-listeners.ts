// The listeners for changes of the tree. They must not throw.
import type { TreeState } from './cluster-tree.js'
import { Listeners } from '../listeners.js'

export type WatchKind = 'node' | 'children'

export class TreeListeners {
  readonly #byPath = { node: new Map<string, Listeners>(), children: new Map<string, Listeners>() }
  readonly ofState = new Listeners<[TreeState]>()

  /** A function that is added twice is called twice. Returns a function that removes it. */
  add(kind: WatchKind, path: string, changed: () => void): () => void {
    const byPath = this.#byPath[kind]
    const listeners = byPath.get(path) ?? new Listeners()
    const remove = listeners.add(changed)
    byPath.set(path, listeners)
    return () => {
      remove()
      if (listeners.size === 0 && byPath.get(path) === listeners) byPath.delete(path)
    }
  }

  has(kind: WatchKind, path: string): boolean {
    return this.#byPath[kind].has(path)
  }

  paths(kind: WatchKind): readonly string[] {
    return [...this.#byPath[kind].keys()]
  }

  call(kind: WatchKind, path: string): void {
    this.#byPath[kind].get(path)?.call()
  }

  /** Call this when changes may have been missed. */
  callAll(): void {
    for (const kind of ['node', 'children'] as const) {
      for (const path of this.paths(kind)) this.call(kind, path)
    }
  }

  clear(): void {
    this.#byPath.node.clear()
    this.#byPath.children.clear()
    this.ofState.clear()
  }
}
