// One znode of the model. It keeps its value while a new one cannot be read.
import { isClusterError } from '@backpack/protocol'
import type { ClusterTree } from '../tree/cluster-tree.js'
import type { ZnodeCodec } from '../znode-codec.js'

export class WatchedZnode<Value> {
  readonly #tree: ClusterTree
  readonly #path: string
  readonly #codec: ZnodeCodec<Value>
  readonly #stopWatching: () => void
  readonly #optional: boolean
  #value: Value | undefined
  /** Whether the tree has responded. */
  #hasResponse = false
  /** Whether the znode has ever existed, readable or not. */
  #hasExisted = false
  #problem: string | undefined
  #data: Buffer | undefined
  #version: number | undefined

  /**
   * `changed` is called when read() must be called again. The caller makes the first read() itself. It is no problem if an
   * optional znode has never existed.
   */
  constructor(
    tree: ClusterTree,
    path: string,
    codec: ZnodeCodec<Value>,
    { changed, optional = false }: { readonly changed: () => void; readonly optional?: boolean },
  ) {
    this.#tree = tree
    this.#path = path
    this.#codec = codec
    this.#optional = optional
    this.#stopWatching = tree.watchNode(path, changed)
  }

  /** Undefined until the znode was read successfully. Kept when the znode is removed. */
  get value(): Value | undefined {
    return this.#value
  }

  /** The version of the znode that `value` was read from. */
  get version(): number | undefined {
    return this.#version
  }

  /** Whether the tree has responded and the znode has never existed. */
  get neverThere(): boolean {
    return this.#hasResponse && !this.#hasExisted
  }

  /** A message while the znode is missing or cannot be parsed. */
  get problem(): string | undefined {
    return this.#problem
  }

  /** Throws the errors of tree.get(). */
  async read(): Promise<void> {
    const node = await this.#tree.get(this.#path)
    this.#hasResponse = true
    if (node === undefined) {
      if (this.#optional && !this.#hasExisted) return
      // If the tree comes back empty, the photos must neither become unreachable nor open to everybody.
      const suffix = this.#value === undefined ? '' : ' any more: its last contents remain in use'
      this.#data = undefined
      this.#problem = `There is no ${this.#path}${suffix}`
      return
    }
    this.#hasExisted = true
    if (this.#data?.equals(node.data) !== true) this.#decode(node.data)
    if (this.#problem === undefined) this.#version = node.version
  }

  #decode(data: Buffer): void {
    this.#data = data
    try {
      this.#value = this.#codec.decode(this.#path, data)
      this.#problem = undefined
    } catch (error) {
      if (!isClusterError(error)) throw error
      this.#problem = error.message
    }
  }

  close(): void {
    this.#stopWatching()
  }
}
