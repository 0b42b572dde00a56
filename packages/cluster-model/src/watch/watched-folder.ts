// The children of one znode, such as /lineage, each with a value of the same kind. Only what has changed is read again.
import { Sequence } from '@backpack/system'
import { codeOf } from '@backpack/protocol'
import type { ClusterTree } from '../tree/cluster-tree.js'
import { WatchedZnode } from './watched-znode.js'
import type { ZnodeCodec } from '../znode-codec.js'

export class WatchedFolder<Value> {
  readonly #tree: ClusterTree
  readonly #path: string
  readonly #codec: ZnodeCodec<Value>
  readonly #stopWatching: () => void
  readonly #children = new Map<string, WatchedZnode<Value>>()
  readonly #stale = new Set<string>()
  #isListStale = true
  /** Each read waits for the previous one, so that no caller gets values that are being replaced. */
  readonly #reads = new Sequence()

  constructor(tree: ClusterTree, path: string, codec: ZnodeCodec<Value>) {
    this.#tree = tree
    this.#path = path
    this.#codec = codec
    this.#stopWatching = tree.watchChildren(path, () => {
      this.#isListStale = true
    })
  }

  /**
   * The values by the names of the children, without those that were never readable. The last known ones while the tree is
   * unreachable.
   */
  read(): Promise<ReadonlyMap<string, Value>> {
    return this.#reads.run(() => this.#read())
  }

  close(): void {
    this.#stopWatching()
    for (const child of this.#children.values()) child.close()
  }

  async #read(): Promise<ReadonlyMap<string, Value>> {
    try {
      await this.#readList()
      await this.#readStale()
    } catch (error) {
      if (codeOf(error) === undefined) throw error
    }
    return new Map(
      [...this.#children].flatMap(([name, { value }]) => (value === undefined ? [] : [[name, value]])),
    )
  }

  async #readList(): Promise<void> {
    if (!this.#isListStale) return
    this.#isListStale = false
    try {
      const names = new Set(await this.#tree.children(this.#path))
      for (const [name, child] of this.#children) {
        if (names.has(name)) continue
        child.close()
        this.#children.delete(name)
        this.#stale.delete(name)
      }
      for (const name of names) if (!this.#children.has(name)) this.#follow(name)
    } catch (error) {
      this.#isListStale = true
      throw error
    }
  }

  #follow(name: string): void {
    const changed = () => {
      this.#stale.add(name)
    }
    this.#children.set(
      name,
      new WatchedZnode(this.#tree, `${this.#path}/${name}`, this.#codec, { changed, optional: true }),
    )
    this.#stale.add(name)
  }

  async #readStale(): Promise<void> {
    const names = [...this.#stale]
    this.#stale.clear()
    try {
      await Promise.all(names.map(async (name) => this.#children.get(name)?.read()))
    } catch (error) {
      for (const name of names) if (this.#children.has(name)) this.#stale.add(name)
      throw error
    }
  }
}
