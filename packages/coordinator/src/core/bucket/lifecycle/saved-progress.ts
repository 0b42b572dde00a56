// A pass over a large bucket takes hours or days. The tree records how far it has come, so that the next leader continues there.
import { type ClusterTree, treePaths, writeNode } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { parseJson } from '@backpack/system'
import * as z from 'zod'

/** This keeps the znode far below ZooKeeper's limit. */
const passesMax = 64

const progressSchema = z.object({
  format: z.literal(1),
  passes: z.array(z.object({ namespace: z.string(), prefix: z.string(), after: z.string() })),
})

export type PassPosition = z.output<typeof progressSchema>['passes'][number]

export class SavedProgress {
  readonly #tree: ClusterTree
  /** What the previous leader left, by namespace. */
  readonly #left: Map<string, PassPosition>
  #text: string
  /** On the clock of performance.now(). */
  #savedAtMs = Number.NEGATIVE_INFINITY

  private constructor(tree: ClusterTree, passes: readonly PassPosition[]) {
    this.#tree = tree
    this.#left = new Map(passes.map((pass) => [pass.namespace, pass]))
    this.#text = textOf(passes)
  }

  /** An unreadable znode counts as empty. Throws TREE_AWAY. */
  static async load(tree: ClusterTree): Promise<SavedProgress> {
    const node = await tree.get(treePaths.lifecycleProgress)
    const saved = progressSchema.safeParse(parseJson(node?.data.toString() ?? '')).data
    return new SavedProgress(tree, saved?.passes ?? [])
  }

  /** Returns each position only once. */
  take(namespace: string): PassPosition | undefined {
    const position = this.#left.get(namespace)
    this.#left.delete(namespace)
    return position
  }

  /** Writes at most once in `everyMs` while passes are unfinished. A failure only makes the next leader repeat some work. */
  async save(passes: readonly PassPosition[], everyMs: number): Promise<void> {
    const text = textOf(passes)
    if (text === this.#text || (passes.length > 0 && performance.now() < this.#savedAtMs + everyMs)) return
    this.#savedAtMs = performance.now()
    try {
      await writeNode(this.#tree, treePaths.lifecycleProgress, Buffer.from(text))
      this.#text = text
    } catch (error) {
      if (codeOf(error) === undefined) throw error
    }
  }
}

function textOf(passes: readonly PassPosition[]): string {
  return JSON.stringify({ format: 1, passes: passes.slice(0, passesMax) })
}
