// Collects what only the alarms of a member need.
import {
  type ClusterTree,
  type MachineRecord,
  machineRecordCodec,
  queryZooKeeper,
  treePaths,
  WatchedFolder,
} from '@backpack/cluster-model'
import { showAddress } from '@backpack/protocol'
import type { ClusterFacts } from './cluster-facts.js'

/** Each query adds a line to the log of ZooKeeper. */
const queryEveryMs = 5_000

export class MemberFacts {
  readonly #tree: ClusterTree
  readonly #records: WatchedFolder<MachineRecord>
  #silent: readonly string[] = []
  #query: Promise<void> | undefined
  #queriedAtMs = Number.NEGATIVE_INFINITY

  constructor(tree: ClusterTree) {
    this.#tree = tree
    this.#records = new WatchedFolder(tree, treePaths.machines, machineRecordCodec)
  }

  /** It does not wait for a silent ZooKeeper server, so it reports the result of an earlier query. */
  async read(): Promise<Pick<ClusterFacts, 'machines' | 'silentZooKeepers'>> {
    if (performance.now() - this.#queriedAtMs >= queryEveryMs) this.#query ??= this.#queryServers()
    return { machines: await this.#records.read(), silentZooKeepers: this.#silent }
  }

  async close(): Promise<void> {
    this.#records.close()
    await this.#query
  }

  async #queryServers(): Promise<void> {
    const { servers = [] } = this.#tree
    // After a partition, a server can take a minute to rejoin the others. Until then, one more failure stops ZooKeeper.
    const isAway = await Promise.all(
      servers.map((server) =>
        queryZooKeeper(server).then(
          ({ isOutsideQuorum = false }) => isOutsideQuorum,
          () => true,
        ),
      ),
    )
    this.#silent = servers.filter((_server, at) => isAway[at]).map(showAddress)
    this.#queriedAtMs = performance.now()
    this.#query = undefined
  }
}
