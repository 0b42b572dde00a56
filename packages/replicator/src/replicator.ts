// A replicator from open to close. A task goes through work/work-loop.ts, copy/run-task.ts and work/settle-task.ts.
import {
  type DaemonLog,
  findShortage,
  Jobs,
  lazily,
  Throttle,
  type JobStatus,
  versionOf,
} from '@backpack/system'
import {
  closeAll,
  type Closer,
  type ClusterSnapshot,
  type ClusterTree,
  keepRestricted,
  type OpenCluster,
  openCluster,
  registerDaemon,
  type ReplicationQueue,
  type Task,
  watchDaemon,
} from '@backpack/cluster-model'
import { directStoreOf, HttpNodeClient, isSecretAccepted } from '@backpack/store-client'
import { CircuitBreakers } from './circuit-breakers.js'
import { copyBatch } from './copy/copy-batch.js'
import { runTask } from './copy/run-task.js'
import { ReplicatorCounters, type ReplicatorStats } from './counters.js'
import type { StatusServer } from './http/status-server.js'
import type { ReplicatorMetrics } from './metrics.js'
import { type ReplicatorOptions, resolveOptions, type ResolvedOptions } from './options.js'
import type { CopyContext } from './copy/copy-context.js'
import { areInOneShard } from './copy/place-task.js'
import { CurrentModel } from './current-model.js'
import { learnUuids } from './repair/learn-uuids.js'
import { RepairLoop } from './repair/repair-loop.js'
import { Acknowledger } from './work/settle-task.js'
import { TargetReporter } from './work/target-reporter.js'
import { WorkLoop } from './work/work-loop.js'

/** Connections to one node for repairs, in addition to those for tasks of the queue. */
const repairConnections = 64

export class Replicator implements AsyncDisposable {
  /** Where metrics and health are served. Undefined without a port. */
  readonly url: string | undefined
  readonly #context: ReplicatorContext
  readonly #closers: Closer[]
  #closing: Promise<void> | undefined

  private constructor(url: string | undefined, context: ReplicatorContext, closers: Closer[]) {
    this.url = url
    this.#context = context
    this.#closers = closers
  }

  /**
   * Resolves when the model has been read. From then on tasks are claimed. Throws INVALID_OPTIONS, TREE_AWAY, TREE_REFUSED, CLIENT_MISSING (a
   * forced native ZooKeeper client does not load), QUEUE_LOCKED (another process uses the directory), and the error of listen(2),
   * such as EADDRINUSE. After an error nothing stays open.
   */
  static async open(options: ReplicatorOptions): Promise<Replicator> {
    const resolved = resolveOptions(options)
    const closers: Closer[] = []
    try {
      const cluster = await openCluster(resolved, closers)
      const context = startContext(resolved, cluster, closers)
      await keepRestricted(cluster, { jobs: context.jobs, isSecretAccepted }, closers)
      startRepairs(resolved, context, cluster, closers)
      const server = await listen(resolved, context, closers)
      const registration = await registerDaemon(cluster.tree, {
        kind: 'replicator',
        url: server?.url,
        // 'unknown' if this package was bundled into another one.
        packageVersion: versionOf('@backpack/replicator', import.meta.url),
      })
      closers.push(() => registration.close())
      return new Replicator(server?.url, context, closers)
    } catch (error) {
      await closeAll(closers)
      throw error
    }
  }

  /** False while there is no cluster at this root. The replicator waits for one. */
  get hasCluster(): boolean {
    return this.#context.copy.model.hasCluster
  }

  /** @internal The current model, frozen. */
  get snapshot(): ClusterSnapshot {
    return this.#context.copy.model.snapshot
  }

  /** The background jobs, such as the scheduling of repairs. */
  get jobs(): readonly JobStatus[] {
    return this.#context.jobs.status()
  }

  /** @internal In the text format of Prometheus, for a coordinator in this process to export. */
  async metrics(): Promise<string> {
    return (await this.#context.openMetrics({ withProcess: false })).render(await this.stats())
  }

  /** @internal For the daemon. See watchDaemon(). */
  async watchProcess(options: { log: DaemonLog; host: string; port: number | undefined }): Promise<void> {
    const { tree, jobs } = this.#context
    this.#closers.push(await watchDaemon(tree, { ...options, daemonName: 'backpack-replicator', jobs }))
  }

  /** @internal For a server that stops. The exit of its coordinator would begin a comparison, which the next start would repeat. */
  async stopRepairs(): Promise<void> {
    await this.#context.repairs?.close()
  }

  /** Never throws. */
  stats(): Promise<ReplicatorStats> {
    return statsOf(this.#context)
  }

  /**
   * Claims no more tasks. Finishes those in flight for at most 10 s and releases the rest. Then closes what was opened here. A
   * tree or a queue that was given stays open. Idempotent.
   */
  close(): Promise<void> {
    this.#closing ??= closeAll(this.#closers)
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

interface ReplicatorContext {
  readonly tree: ClusterTree
  readonly queue: ReplicationQueue
  readonly copy: CopyContext
  readonly counters: ReplicatorCounters
  readonly loop: WorkLoop
  readonly jobs: Jobs
  /** Tasks are timed from the first call on, and its options count. */
  readonly openMetrics: (options: { withProcess: boolean }) => Promise<ReplicatorMetrics>
  /** Undefined when repairs are turned off. */
  repairs: RepairLoop | undefined
}

function startContext(
  {
    concurrency,
    leaseMs,
    bandwidthBytesPerSecond,
    clusterSecret,
    directStores,
    limits,
    log,
  }: ResolvedOptions,
  { tree, watch, queue }: OpenCluster,
  closers: Closer[],
): ReplicatorContext {
  const nodes = new HttpNodeClient({
    connectionsPerNodeMax: 2 * concurrency + repairConnections,
    clusterSecret,
    readsUnverified: true,
    directStores,
  })
  closers.push(() => nodes.close())
  const jobs = new Jobs(log)
  const model = new CurrentModel(tree, watch, limits.freshModelMs)
  const reporter = new TargetReporter(queue, { answeringEveryMs: limits.answeringEveryMs, log })
  const addressOf = (nodeId: string) => model.snapshot.servers.get(nodeId)
  const areInSameShard = (one: string, other: string) => areInOneShard(one, other, model.snapshot.shards)
  const breakers = new CircuitBreakers({ nodes, limits, jobs, addressOf, areInSameShard }, reporter)
  closers.push(async () => {
    await breakers.close()
    await reporter.idle()
  })
  const bandwidth = new Throttle(bandwidthBytesPerSecond, { burstMs: 100, chunkBytes: 64 * 1024 })
  const needsMac: CopyContext['needsMac'] = (node) =>
    clusterSecret !== undefined &&
    node.storeUuid !== undefined &&
    directStoreOf(directStores, node) === undefined
  const copy: CopyContext = {
    model,
    nodes,
    batches: nodes.batches,
    needsMac,
    breakers,
    bandwidth,
    limits,
    log,
  }
  const counters = new ReplicatorCounters()
  const acknowledger = new Acknowledger(queue)
  const loop = new WorkLoop({
    copy,
    queue,
    acknowledger,
    reporter,
    counters,
    log,
    jobs,
    concurrency,
    leaseMs,
  })
  closers.push(() => loop.close(limits.closeMs))
  const openMetrics = lazily(async (options: { withProcess: boolean }) => {
    const metrics = new (await import('./metrics.js')).ReplicatorMetrics(options)
    counters.onDone = (seconds) => metrics.observe(seconds)
    return metrics
  })
  return { tree, queue, copy, counters, loop, jobs, openMetrics, repairs: undefined }
}

function startRepairs(
  { repairEveryMs, keepTombstonesMs, repairLimits, clusterSecret, log }: ResolvedOptions,
  context: ReplicatorContext,
  { tree, watch, queue }: OpenCluster,
  closers: Closer[],
): void {
  if (repairEveryMs === 0) return
  const { copy, counters, jobs } = context
  const signs = clusterSecret !== undefined
  const repairs = new RepairLoop({
    tree,
    watch,
    queue,
    nodes: copy.nodes,
    repairEveryMs,
    keepTombstonesMs,
    log,
    limits: repairLimits,
    jobs,
    copyTask: (task, signal) => copyTask(copy, task, signal),
    copyBatch: (tasks, signal, onDone) => copyBatch(copy, tasks, signal, onDone),
    prepare: async (given, signal) => {
      const shard = await learnUuids({ tree, watch, queue, nodes: copy.nodes, signs, log }, given, signal)
      await copy.breakers.tryAgain(shard.nodes)
      return shard
    },
    onReport: ({ copied, deleted }) => {
      counters.repairs++
      counters.repaired += copied + deleted
    },
  })
  context.repairs = repairs
  closers.push(() => repairs.close())
}

/** Runs a repair's task like one of the queue, but without the queue. Rejects with the signal's reason. */
async function copyTask(copy: CopyContext, task: Task, signal: AbortSignal): Promise<'done' | 'failed'> {
  const result = await runTask(copy, { task, queuedAtMs: undefined, isHint: false }, signal)
  if (result.outcome === 'done') return 'done'
  copy.log.warn({ path: task.path, to: task.to, reason: result.reason }, 'a repair could not copy a blob')
  return 'failed'
}

async function statsOf({
  queue,
  copy,
  counters,
  loop,
  repairs,
  jobs,
}: ReplicatorContext): Promise<ReplicatorStats> {
  const { onDone: _, ...counts } = counters
  return {
    ...counts,
    underWay: loop.size,
    awayNodes: copy.breakers.ids(),
    repairing: repairs?.running ?? [],
    tombstonesStay: repairs?.tombstonesStay ?? {},
    queueAnswers: loop.queueAnswers,
    queue: await queue.figures().catch(() => undefined),
    jobs: jobs.status(),
  }
}

async function listen(
  { host, port }: ResolvedOptions,
  context: ReplicatorContext,
  closers: Closer[],
): Promise<StatusServer | undefined> {
  if (port === undefined) return undefined
  // The replicator of a one-process server has no port, and need not load this.
  const { startStatusServer } = await import('./http/status-server.js')
  const metrics = await context.openMetrics({ withProcess: true })
  const source = {
    metricsType: metrics.contentType,
    metrics: async () => metrics.render(await statsOf(context)),
    jobs: () => context.jobs.status(),
    ready: () => context.loop.queueAnswers && findShortage() === undefined,
  }
  const server = await startStatusServer(source, { host, port, log: context.copy.log })
  closers.push(() => server.close())
  return server
}
