// A repair loop over real stores, with a tree and a queue in files.
import { Jobs, silentLog } from '@backpack/system'
import type { StoreNode } from '@backpack/test-cluster/store-node'
import { type ClusterSnapshot, FileTree, LocalQueue, type ServerNode } from '@backpack/cluster-model'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { RepairLoop, type RepairLoopOptions } from '../../src/repair/repair-loop.js'
import type { RepairReport } from '../../src/repair/report/outcome.js'
import { openClient, plainCopies } from './store-nodes.js'

export const neverMs = 24 * 3_600_000
export const quick = { lookEveryMs: 20, retryMsMin: 20, retryMsMax: 40 }

export function snapshotOf(shards: Readonly<Record<string, readonly ServerNode[]>>): ClusterSnapshot {
  const nodes = Object.values(shards).flat()
  return {
    setup: 'daemons',
    servers: new Map(nodes.map((node) => [node.id, node])),
    shards: new Map(
      Object.entries(shards).map(([id, own]) => [
        id,
        {
          id,
          nodes: own,
          readOnly: false,
          capacityBytes: undefined,
          currentBytes: 0,
          access: 'open' as const,
          usedBytesMax: undefined,
          bucketFlags: 0,
          blobsMax: undefined,
        },
      ]),
    ),
    queue: undefined,
    daemons: [],
    buckets: new Map(),
    adminAccess: 'open',
    requiresKeys: false,
    problems: [],
  }
}

export async function begin(nodes: readonly StoreNode[]) {
  const directory = temporaryDirectory()
  const openTree = async () => {
    const tree = await FileTree.open({ path: join(directory, 'tree.json') })
    onTestFinished(() => tree.close())
    return tree
  }
  const queue = await LocalQueue.open({
    directory: join(directory, 'queue'),
    limits: { tasksPerTargetMax: 2 },
  })
  onTestFinished(() => queue.close())
  const client = openClient()
  const copies = plainCopies(nodes, client)
  const watch = { snapshot: snapshotOf({ '1': nodes }), onChange: () => () => undefined }
  const start = (tree: FileTree, options: Partial<RepairLoopOptions> = {}) => {
    const reports: RepairReport[] = []
    const loop = new RepairLoop({
      tree,
      watch,
      queue,
      nodes: client,
      copyTask: copies.copyTask,
      // The first round comes at a random time within this period.
      repairEveryMs: 2 ** 40,
      keepTombstonesMs: 1,
      log: silentLog,
      jobs: new Jobs(options.log ?? silentLog),
      onReport: (report) => reports.push(report),
      ...options,
      limits: { ...quick, ...options.limits },
    })
    onTestFinished(() => loop.close())
    return { loop, reports }
  }
  return { queue, watch, start, openTree, ...copies }
}
