// One coordinator, the leader, runs the jobs that must not run everywhere: it publishes shard sizes and store UUIDs, applies lifecycle
// rules, counts usage, and cleans up parts and intents.
//
// Leadership saves duplicate work, but is no lock. A leader that is paused loses its session, and after it resumes it may act once more
// while its successor is already working. So every job must be safe when two coordinators run it.
import { type ClusterTree, type HeldNode, keepNode, treePaths } from '@backpack/cluster-model'
import { hostname } from 'node:os'

export class Leadership {
  readonly #node: HeldNode | undefined

  /** Takes part in the election, unless `mayLead` is false. */
  constructor(tree: ClusterTree, mayLead = true) {
    if (mayLead)
      this.#node = keepNode(tree, treePaths.sizeLeader, Buffer.from(`${hostname()}:${process.pid}`))
  }

  /** False while the tree is unreachable. */
  get isLeader(): boolean {
    return this.#node?.held() ?? false
  }

  /** Lets another coordinator lead. Idempotent. */
  async close(): Promise<void> {
    await this.#node?.release()
  }
}
