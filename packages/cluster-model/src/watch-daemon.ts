// A separate coordinator or replicator has no directory, so it counts its crashes in the tree.
import { codeOf } from '@backpack/protocol'
import {
  CrashCount,
  type CrashCountOptions,
  type RunningMarker,
  sleep,
  watchInstallation,
  watchLimits,
} from '@backpack/system'
import { hostname } from 'node:os'
import type { ClusterTree } from './tree/cluster-tree.js'
import { writeNode } from './tree/write-node.js'
import { treePaths } from './znode-paths.js'

const startWaitMs = 4_500
const stopWaitMs = 500
const retryMs = 50

interface DaemonOptions extends CrashCountOptions {
  /** The address as it was given. Without a fixed port, the next run cannot be recognised, so no crash is counted. */
  readonly host: string
  readonly port: number | undefined
}

/** Reports crash loops, upgrades and near limits as jobs. Call it when the port is open, and call the result at a clean stop. Neither rejects. */
export async function watchDaemon(tree: ClusterTree, options: DaemonOptions): Promise<() => Promise<void>> {
  const { daemonName, jobs, host, port = 0 } = options
  const name = [daemonName, hostname(), host, port].join('-').replace(/[^\w.-]/g, '-')
  const installation = watchInstallation(jobs, daemonName)
  const closeLimits = watchLimits(jobs, daemonName)
  const crashes =
    port === 0 ? undefined : await CrashCount.open(markerAt(tree, `${treePaths.crashes}/${name}`), options)
  return async () => void (await Promise.all([installation?.close(), closeLimits(), crashes?.close()]))
}

function markerAt(tree: ClusterTree, path: string): RunningMarker {
  return {
    async read() {
      const text = (await retryWhileAway(startWaitMs, () => tree.get(path)))?.data.toString()
      if (text === undefined) return undefined
      return /^\d{1,12}$/.test(text) ? Number(text) : 0
    },
    write: (crashes) =>
      crashes === undefined
        ? retryWhileAway(stopWaitMs, () => tree.remove(path))
        : retryWhileAway(startWaitMs, () => writeNode(tree, path, Buffer.from(String(crashes)))),
  }
}

/** On an overloaded machine, a start pauses the process. The tree then refuses calls until it has checked its session. */
async function retryWhileAway<Result>(waitMs: number, call: () => Promise<Result>): Promise<Result> {
  const deadlineMs = performance.now() + waitMs
  while (true) {
    try {
      return await call()
    } catch (error) {
      if (codeOf(error) !== 'TREE_AWAY' || performance.now() >= deadlineMs) throw error
      await sleep(retryMs)
    }
  }
}
