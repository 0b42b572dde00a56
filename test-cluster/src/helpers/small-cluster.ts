// A coordinator on a LocalCluster. It has its own file, so that other tests need not load the coordinator.
import { onTestFinished } from 'vitest'
import type { Claim, ReplicationQueue } from '../../../packages/cluster-model/src/index.js'
import { Coordinator } from '../../../packages/coordinator/src/coordinator.js'
import type { CoordinatorLimits } from '../../../packages/coordinator/src/core/limits.js'
import type { CoordinatorOptions } from '../../../packages/coordinator/src/core/options.js'
import { LocalCluster, type LocalClusterOptions } from './local-cluster.js'
import { patientLimits } from './patient-limits.js'
import { temporaryDirectory } from './temporary-directory.js'
import { until } from './until.js'

export interface ClusterPlan extends Pick<LocalClusterOptions, 'capacityBytes' | 'otherNodes'> {
  /** Shard ids are 1, 2, …, node ids 11, 12, 21, … */
  readonly nodesPerShard?: readonly number[]
  readonly storeOptions?: NonNullable<LocalClusterOptions['store']>
  readonly daemonOptions?: NonNullable<LocalClusterOptions['daemon']>
  readonly options?: Partial<CoordinatorOptions>
  readonly limits?: Partial<CoordinatorLimits>
  /** What the coordinator gets instead of the queue. */
  readonly wrapQueue?: (queue: ReplicationQueue) => ReplicationQueue
}

export type SmallCluster = Awaited<ReturnType<typeof smallCluster>>

export { patientLimits }

/** Opens a coordinator that does not listen. It is closed when the test ends. */
export async function coordinate(
  { tree, queue }: Pick<LocalCluster, 'tree' | 'queue'>,
  options: Partial<CoordinatorOptions> = {},
) {
  const spoolDirectory = options.spoolDirectory ?? temporaryDirectory()
  const coordinator = await Coordinator.open({
    cluster: tree,
    queue,
    spoolDirectory,
    limits: patientLimits,
    ...options,
  })
  onTestFinished(() => coordinator.close())
  return coordinator
}

/** A cluster with one coordinator that listens. Its `url` has no trailing slash. */
export async function smallCluster(plan: ClusterPlan = {}) {
  const { nodesPerShard = [2], capacityBytes = 100 * 2 ** 30, otherNodes = {}, options, wrapQueue } = plan
  const { storeOptions: store = {}, daemonOptions: daemon = {} } = plan
  const idsOf = (shard: number, length: number) => Array.from({ length }, (_, at) => `${shard}${at + 1}`)
  const shards = Object.fromEntries(nodesPerShard.map((count, at) => [at + 1, idsOf(at + 1, count)]))
  const cluster = await LocalCluster.start({ shards, capacityBytes, otherNodes, store, daemon })
  const { tree, treeFile, queue, stores: nodes } = cluster
  const spoolDirectory = temporaryDirectory()
  const limits = {
    checkEveryMs: 20,
    probeFailedEveryMs: 50,
    givenUpCopyRetryMs: 50,
    drainMs: 2_000,
    ...patientLimits,
    ...plan.limits,
  }
  const coordinator = await coordinate(cluster, {
    queue: wrapQueue?.(queue) ?? queue,
    spoolDirectory,
    limits,
    ...options,
  })
  const listening = await coordinator.listen({ host: '127.0.0.1', port: 0 })
  return {
    ...{ coordinator, tree, treeFile, queue, nodes, spoolDirectory },
    url: listening.url.replace(/\/$/, ''),
    port: listening.port,
    drain: () => listening.drain(),
    node: (id: string) => cluster.store(id),
  }
}

/** Claims everything that is due in the queue, for an hour. */
export function dueTasks(queue: ReplicationQueue): Promise<Claim[]> {
  return queue.claim({ limit: 1_000, leaseMs: 3_600_000 })
}

/** Resolves once the coordinator reports this state for the node. */
export async function untilSeen(cluster: SmallCluster, id: string, state: 'up' | 'down'): Promise<void> {
  await until(async () => {
    const response = await fetch(`${cluster.url}/-/cluster`)
    const { servers } = (await response.json()) as { servers: { id: string; up: boolean }[] }
    return servers.find((server) => server.id === id)?.up === (state === 'up')
  }, `node ${id} is seen to be ${state}`)
}
