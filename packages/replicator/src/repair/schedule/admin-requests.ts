// The requests of administrators: repairs and comparisons of a shard. A request stays in the tree until it is done, so that another
// replicator continues if this one is killed.
import {
  type ClusterTree,
  type RepairRequest,
  repairRequestCodec,
  type RepairResult,
  treePaths,
} from '@backpack/cluster-model'
import { codeOf, messageOf } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'

/** The requester reads the result within this time, unless it has exited. */
const resultRetentionMs = 60_000

/** Identical requests are handled together. */
export interface WaitingRepair extends Pick<RepairRequest, 'node' | 'dryRun'> {
  readonly paths: readonly string[]
}

export class AdminRequests {
  readonly #tree: ClusterTree
  readonly #log: Pick<DaemonLog, 'warn'>
  readonly #stopWatching: () => void

  /** `changed` is called when there may be new requests. */
  constructor(tree: ClusterTree, log: Pick<DaemonLog, 'warn'>, changed: () => void) {
    this.#tree = tree
    this.#log = log
    this.#stopWatching = tree.watchChildren(treePaths.repairRequests, changed)
  }

  /** The oldest request for each of these shards. Throws TREE_AWAY and TREE_CLOSED. */
  async read(shardIds: ReadonlySet<string>): Promise<ReadonlyMap<string, WaitingRepair>> {
    const found: { path: string; request: RepairRequest }[] = []
    for (const name of (await this.#tree.children(treePaths.repairRequests)) ?? []) {
      if (!shardIds.has(name.slice(0, name.indexOf('.')))) continue
      const path = `${treePaths.repairRequests}/${name}`
      const request = await this.#readOne(path)
      if (request?.result === undefined) {
        if (request !== undefined) found.push({ path, request })
      } else if (Date.now() - request.result.endedAtMs > resultRetentionMs) await this.#remove(path)
    }
    found.sort((one, other) => one.request.askedAtMs - other.request.askedAtMs)
    const requested = new Map<string, WaitingRepair>()
    for (const { request } of found) {
      const { shard, node, dryRun } = request
      if (requested.has(shard)) continue
      const same = found.filter(
        ({ request: each }) => each.shard === shard && each.node === node && each.dryRun === dryRun,
      )
      requested.set(shard, { node, dryRun, paths: same.map(({ path }) => path) })
    }
    return requested
  }

  /** Throws TREE_AWAY, TREE_CLOSED, and VERSION_MISMATCH if somebody changed a request meanwhile. */
  async respond({ paths }: Pick<WaitingRepair, 'paths'>, result: RepairResult): Promise<void> {
    for (const path of paths) {
      const node = await this.#tree.get(path)
      const request = node && repairRequestCodec.decode(path, node.data)
      if (node === undefined || request === undefined) continue
      try {
        await this.#tree.set(path, repairRequestCodec.encode({ ...request, result }), node.version)
      } catch (error) {
        if (codeOf(error) !== 'NODE_MISSING') throw error
      }
    }
  }

  close(): void {
    this.#stopWatching()
  }

  async #readOne(path: string): Promise<RepairRequest | undefined> {
    const node = await this.#tree.get(path)
    if (node === undefined) return undefined
    try {
      return repairRequestCodec.decode(path, node.data)
    } catch (error) {
      this.#log.warn({ path, reason: messageOf(error) }, 'a repair request was ignored')
      await this.#remove(path)
      return undefined
    }
  }

  async #remove(path: string): Promise<void> {
    try {
      await this.#tree.remove(path)
    } catch (error) {
      if (codeOf(error) !== 'NODE_MISSING') throw error
    }
  }
}
