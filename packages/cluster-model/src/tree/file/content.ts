// The content of a tree's file, and how each operation changes it. There is no I/O here, and the content is immutable.
import { checkPathBelowRoot, nameOf, parentOf, treeErrors } from '../tree-rules.js'

export interface FileNode {
  readonly data: Buffer
  readonly version: number
  /** The revision that made the node. It distinguishes the node from an earlier one at the same path. */
  readonly created: number
  /** The tree that made an ephemeral node. */
  readonly owner: string | undefined
}

export interface TreeContent {
  /** Each change of a node adds one. */
  readonly revision: number
  /** By path. The root is always there. */
  readonly nodes: ReadonlyMap<string, FileNode>
}

export const emptyContent: TreeContent = {
  revision: 0,
  nodes: new Map([['/', { data: Buffer.alloc(0), version: 0, created: 0, owner: undefined }]]),
}

/** The concurrent reads of one content share it. */
const childrenByContent = new WeakMap<TreeContent, Map<string, string[]>>()

/** Sorted names; undefined when there is no such node. */
export function childrenOf(content: TreeContent, path: string): string[] | undefined {
  if (!content.nodes.has(path)) return undefined
  let byParent = childrenByContent.get(content)
  if (byParent === undefined) {
    byParent = new Map()
    for (const each of content.nodes.keys()) {
      if (each === '/') continue
      const names = byParent.get(parentOf(each)) ?? []
      byParent.set(parentOf(each), names)
      names.push(nameOf(each))
    }
    childrenByContent.set(content, byParent)
  }
  return byParent.get(path)?.toSorted() ?? []
}

/** Leaves out the ephemeral nodes whose owner is gone. */
export function withoutOwners(content: TreeContent, isGone: (owner: string) => boolean): TreeContent {
  const owners = new Set<string>()
  for (const { owner } of content.nodes.values()) if (owner !== undefined) owners.add(owner)
  const gone = new Set<string | undefined>([...owners].filter(isGone))
  if (gone.size === 0) return content
  return { ...content, nodes: new Map([...content.nodes].filter(([, { owner }]) => !gone.has(owner))) }
}

/** A copy of a content that takes any number of changes. One that throws has changed nothing. */
export class TreeDraft {
  readonly #nodes: Map<string, FileNode>
  #revision: number

  constructor({ revision, nodes }: TreeContent) {
    this.#nodes = new Map(nodes)
    this.#revision = revision
  }

  /** The draft must not be changed afterwards. */
  finish(): TreeContent {
    return { revision: this.#revision, nodes: this.#nodes }
  }

  create(path: string, { data, owner }: Pick<FileNode, 'data' | 'owner'>): void {
    checkPathBelowRoot(path)
    const parent = this.#nodes.get(parentOf(path))
    if (parent === undefined) throw treeErrors.missing(parentOf(path))
    if (this.#nodes.has(path)) throw treeErrors.exists(path)
    if (parent.owner !== undefined) throw new TypeError(`${parentOf(path)} is ephemeral and has no children`)
    this.#nodes.set(path, { data, version: 0, created: ++this.#revision, owner })
  }

  /** Returns the new version. */
  set(path: string, { data, version }: Pick<FileNode, 'data' | 'version'>): number {
    const node = this.#nodes.get(path)
    if (node === undefined) throw treeErrors.missing(path)
    if (node.version !== version) throw treeErrors.mismatch(path)
    this.#nodes.set(path, { ...node, data, version: version + 1 })
    this.#revision++
    return version + 1
  }

  remove(path: string, version: number | undefined): void {
    checkPathBelowRoot(path)
    const node = this.#nodes.get(path)
    if (node === undefined) throw treeErrors.missing(path)
    if (version !== undefined && node.version !== version) throw treeErrors.mismatch(path)
    for (const other of this.#nodes.keys())
      if (other.length > path.length && other.startsWith(`${path}/`)) throw treeErrors.notEmpty(path)
    this.#nodes.delete(path)
    this.#revision++
  }
}

/** The paths whose node has changed, and the paths whose children have changed. */
export function differences(
  before: TreeContent,
  after: TreeContent,
): { readonly nodes: ReadonlySet<string>; readonly children: ReadonlySet<string> } {
  const nodes = new Set<string>()
  const children = new Set<string>()
  if (before === after) return { nodes, children }
  for (const path of new Set([...before.nodes.keys(), ...after.nodes.keys()])) {
    const old = before.nodes.get(path)
    const now = after.nodes.get(path)
    if (old === now) continue
    const another = old?.created !== now?.created
    if (another || !sameState(old, now)) nodes.add(path)
    if (another) children.add(path).add(parentOf(path))
  }
  return { nodes, children }
}

/** Compares the data too, because a person may have edited the file. */
function sameState(old: FileNode | undefined, now: FileNode | undefined): boolean {
  return old?.version === now?.version && old?.data.equals(now?.data ?? Buffer.alloc(0)) === true
}
