import type { ZooKeeperEnsemble } from '../servers/zookeeper-ensemble.js'

/** One process of the cluster. */
export interface ClusterMember {
  /** `store 4`, `coordinator 1`, `replicator 2`, `Redis 1`, `ZooKeeper 1`. */
  readonly name: string
  /** A URL, or host:port. */
  readonly address: string
  readonly pid: number
  readonly running: boolean
  /** Sends SIGKILL. Resolves when the process has ended. */
  kill(): Promise<void>
  /** Starts the process with the same port and directory. Kills it first if it runs. Resolves when it serves. */
  restart(): Promise<void>
}

/** A member whose disk can be wiped. */
export interface LosingMember extends ClusterMember {
  /** Kills the process and removes its data. It can be started again. */
  loseData(): Promise<void>
}

/** One server of the ZooKeeper ensemble. */
export function zooKeeperMember(ensemble: ZooKeeperEnsemble, id: number): LosingMember {
  return {
    name: `ZooKeeper ${id}`,
    address: ensemble.addressOf(id),
    get pid() {
      return ensemble.pidOf(id)
    },
    get running() {
      return ensemble.isRunning(id)
    },
    kill: () => ensemble.kill(id),
    restart: () => ensemble.restart(id),
    loseData: () => ensemble.loseData(id),
  }
}
