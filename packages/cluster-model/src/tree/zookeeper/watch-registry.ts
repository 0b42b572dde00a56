// The watches at the ZooKeeper server. Each one ends with the change that it reports, and is set again before the listeners are
// called. Requests of one session run in order, so what a listener reads is at least as new as the watch. The response to the new
// watch shows whether there were more changes meanwhile. Then the listeners are called again.
import type { TreeListeners, WatchKind } from '../tree-listeners.js'
import type { ChangeEvent, ZooKeeperClient } from './client.js'

/**
 * Limits the tries for a node that is repeatedly created and deleted while its children are watched. The next change reports it
 * anyway.
 */
const armingsMax = 8

const kindsOfEvent: Readonly<Record<ChangeEvent, readonly WatchKind[]>> = {
  created: ['node', 'children'],
  deleted: ['node', 'children'],
  changed: ['node'],
  child: ['children'],
}

/** The state on which a watch was set: when the node was created and its changes since then, or that there was no node. */
type Mark = { readonly czxid: number; readonly changes: number } | 'missing'

export class WatchRegistry {
  readonly #listeners: TreeListeners
  readonly #absolute: (path: string) => string
  /** `kind path` of the watches that are set or being set on the current client. */
  readonly #armed = new Set<string>()
  /** By `kind path`: the state on which the watch was last set. */
  readonly #marks = new Map<string, Mark>()
  #client: ZooKeeperClient | undefined

  /** `absolute` turns a path of the tree into a path of ZooKeeper. */
  constructor(listeners: TreeListeners, absolute: (path: string) => string) {
    this.#listeners = listeners
    this.#absolute = absolute
  }

  add(kind: WatchKind, path: string, changed: () => void): () => void {
    const remove = this.#listeners.add(kind, path, changed)
    this.#arm(kind, path, () => true)
    return remove
  }

  /** The connection is established, for the first time or again. `client` is new, or has reconnected. */
  connected(client: ZooKeeperClient): void {
    if (client !== this.#client || !client.restoresWatches) this.#armed.clear()
    this.#client = client
    for (const kind of ['node', 'children'] as const) {
      for (const path of this.#listeners.paths(kind)) {
        this.#arm(kind, path, (before, now) => sameMark(before, now))
      }
    }
    this.#listeners.callAll()
  }

  changed(event: ChangeEvent, path: string): void {
    for (const kind of kindsOfEvent[event]) {
      this.#armed.delete(`${kind} ${path}`)
      if (this.#listeners.has(kind, path)) {
        this.#arm(kind, path, (before, now) => isThatChange(event, before, now))
      } else this.#marks.delete(`${kind} ${path}`)
    }
    for (const kind of kindsOfEvent[event]) this.#listeners.call(kind, path)
  }

  /** `isKnown` says whether the listeners already know the state on which the watch is now set. */
  #arm(kind: WatchKind, path: string, isKnown: (before: Mark | undefined, now: Mark) => boolean): void {
    const client = this.#client
    const key = `${kind} ${path}`
    if (client === undefined || this.#armed.has(key)) return
    this.#armed.add(key)
    const arming = kind === 'node' ? this.#armNode(client, path) : this.#armChildren(client, path)
    void arming.then((now) => {
      if (client !== this.#client) return
      if (now === undefined) {
        // There is no connection. The watch is set when it is back.
        this.#armed.delete(key)
        return
      }
      const known = isKnown(this.#marks.get(key), now)
      this.#marks.set(key, now)
      if (!known) this.#listeners.call(kind, path)
    })
  }

  /** Undefined when the watch could not be set. */
  async #armNode(client: ZooKeeperClient, path: string): Promise<Mark | undefined> {
    const { outcome, value } = await client.exists(this.#absolute(path), { watch: true })
    if (value !== undefined) return { czxid: value.czxid, changes: value.version }
    return outcome === 'missing' ? 'missing' : undefined
  }

  /** While there is no such node, a watch for its creation is set instead. */
  async #armChildren(client: ZooKeeperClient, path: string): Promise<Mark | undefined> {
    for (let tries = 0; tries < armingsMax; tries++) {
      const { outcome, value } = await client.children(this.#absolute(path), { watch: true })
      if (value !== undefined) {
        // The node is new. A listener may have read before that there is none.
        if (tries > 0) this.#listeners.call('children', path)
        return { czxid: value.stat.czxid, changes: value.stat.cversion }
      }
      if (outcome !== 'missing') return undefined
      const node = await client.exists(this.#absolute(path), { watch: true })
      if (node.outcome === 'missing') return 'missing'
      if (node.outcome !== 'done') return undefined
    }
    return undefined
  }
}

function sameMark(before: Mark | undefined, now: Mark): boolean {
  if (before === undefined || before === 'missing' || now === 'missing') return before === now
  return before.czxid === now.czxid && before.changes === now.changes
}

/** Whether the reported change alone leads from one state to the other. */
function isThatChange(event: ChangeEvent, before: Mark | undefined, now: Mark): boolean {
  switch (event) {
    case 'created':
      return now !== 'missing' && now.changes === 0
    case 'deleted':
      return now === 'missing'
    case 'changed':
    case 'child':
      return (
        before !== undefined &&
        before !== 'missing' &&
        sameMark({ czxid: before.czxid, changes: before.changes + 1 }, now)
      )
  }
}
