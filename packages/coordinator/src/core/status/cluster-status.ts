// What the core knows about the cluster and about itself, for status routes and metrics.
import type { QueueFigures, ReplicationQueue, ClusterSnapshot, ServerNode } from '@backpack/cluster-model'
import type { Secret } from '@backpack/protocol'
import { parseJson } from '@backpack/system'
import type { AlarmWatch } from '../alarms/alarm-watch.js'
import { describeImageProblems } from '../alarms/describe-image-problems.js'
import { completeSinceOfShards } from '../history/versions/query-complete-since.js'
import type { NodeFigures } from '../nodes/measurements.js'
import type { CoreContext } from '../core-context.js'
import type { PlacementContext } from '../placement/placement-context.js'
import { weighShards, measurementsOf } from '../placement/choose-shard.js'
import { type ChoiceExplanation, explainChoice } from '../placement/explain-choice.js'
import { isRated, scoreShards } from '../placement/score-shards.js'
import { Readiness, type ReadinessContext } from './readiness.js'
import { SteppingBack, type SteppingContext } from './stepping-back.js'
import type { MachineReport } from '../alarms/machine-reports.js'
import { gatherTraffic, summarizeTraffic, type TrafficContext } from './gather-traffic.js'
import { type TrafficQuery, trafficQuerySchema } from '../traffic/traffic-summary.js'
import type { TrafficSample } from '../traffic-history.js'
import { type AlertContext, AlertSender, type TestAlertResult } from '../alerts/alert-sender.js'
import type { AlertTarget } from '../alerts/post-alert.js'
import { startHeartbeat } from '../alerts/heartbeat.js'

type StatusContext = ReadinessContext &
  AlertContext &
  TrafficContext &
  SteppingContext &
  PlacementContext &
  Pick<
    CoreContext,
    | 'alarms'
    | 'uploads'
    | 'receiver'
    | 'served'
    | 'history'
    | 'copies'
    | 'jobs'
    | 'orphanedUploads'
    | 'incompleteNodes'
    | 'events'
    | 'leadership'
  >

interface ClusterSizes {
  /** The capacity of all shards. Copies do not count: each shard has the capacity of one node. */
  readonly totalBytes: number
  readonly usedBytes: number
  readonly availableBytes: number
  readonly shards: number
  readonly writableShards: number
}

/** The weights of the shards are reported for an upload of this size. */
const photoBytes = 64 * 1024

export class ClusterStatus {
  /** Whether every shard serves reads and listings. */
  readonly readiness: Readiness
  readonly steppingBack: SteppingBack
  readonly alarms: Pick<AlarmWatch, 'codes' | 'look' | 'onChanges'>
  /** For its parked tasks. */
  readonly queue: ReplicationQueue
  /** The events of workers are added here. */
  readonly events: Pick<CoreContext['events'], 'push' | 'reviewFailed'>
  /** The counts of workers are added here. */
  readonly uploads: CoreContext['uploads']
  /** Listeners add their checks here. */
  readonly jobs: CoreContext['jobs']
  readonly dailyTraffic: CoreContext['dailyTraffic']
  readonly #context: StatusContext
  #alerts: AlertSender | undefined

  constructor(context: StatusContext) {
    this.readiness = new Readiness(context)
    this.steppingBack = new SteppingBack(context)
    this.alarms = context.alarms
    this.queue = context.queue.queue
    this.events = context.events
    this.uploads = context.uploads
    this.jobs = context.jobs
    this.dailyTraffic = context.dailyTraffic
    this.#context = context
  }

  /** Sends alerts and the heartbeat until the returned function is called. */
  notify(alertTarget: AlertTarget | undefined, heartbeatUrl: Secret | undefined): () => Promise<void> {
    const alerts = alertTarget && new AlertSender(this.#context, alertTarget)
    const heartbeat =
      heartbeatUrl &&
      startHeartbeat(this.#context, {
        url: heartbeatUrl,
        isReady: () => this.readiness.isReady(),
        hasAlerts: () => this.#alerts !== undefined,
      })
    this.#alerts = alerts ?? this.#alerts
    return async () => {
      if (this.#alerts === alerts) this.#alerts = undefined
      await Promise.all([alerts?.close(), heartbeat?.close()])
    }
  }

  /** The response to `POST /-/alerts/test`. */
  async sendTestAlert(): Promise<TestAlertResult> {
    return (await this.#alerts?.test()) ?? { outcome: 'no-url' }
  }

  /** The response to `GET /-/machine` on the stores of a member. Finding the fitness costs a listing of every shard. */
  async describeMachine(withFitness: boolean): Promise<MachineReport> {
    const { alarms } = this.#context
    return {
      format: 1,
      isFit: withFitness
        ? (await this.readiness.isReady()) && (await this.steppingBack.isFaultless())
        : undefined,
      alarms: [...alarms.own],
      sendsAlerts: alarms.isNotifying && this.#alerts?.isWorkingSender === true,
      clock: alarms.clock.verdict,
    }
  }

  /** The response to `GET /-/machine?traffic=QUERY`. It has no figures if the query is invalid. */
  async describeTraffic(json: string): Promise<object> {
    const query = trafficQuerySchema.safeParse(parseJson(json)).data
    return { format: 1, traffic: query && (await summarizeTraffic(this.#context, query)) }
  }

  /** The daily figures of all machines that respond. Throws COORDINATOR_BUSY. */
  gatherTraffic(query: TrafficQuery): ReturnType<typeof gatherTraffic> {
    return gatherTraffic(this.#context, query)
  }

  /** False while there is no cluster at this root. */
  get hasCluster(): boolean {
    return this.#context.watch.hasCluster
  }

  /** See Leadership. */
  get isLeader(): boolean {
    return this.#context.leadership.isLeader
  }

  /** Updates nodeFigures(). Never rejects. */
  pollNodes(): Promise<void> {
    return this.#context.nodeStats.pollNow()
  }

  isUp(node: ServerNode): boolean {
    return this.#context.isUp(node)
  }

  /** When all nodes were last polled for their statistics. */
  get nodesPolledAtMs(): number {
    return this.#context.nodeStats.polledAtMs
  }

  /** Cached for a moment. Undefined if no server of the queue responds. Never throws. */
  queueFigures(): Promise<QueueFigures | undefined> {
    return this.#context.queue.figures()
  }

  /** The response to `GET /-/cluster`: the model, with what is known about the nodes and the queue. */
  describe() {
    return describeCluster(this.#context)
  }

  /** The latest figures of a node. Undefined if it has not reported any for a while. */
  nodeFigures(id: string): NodeFigures | undefined {
    return this.#context.nodeStats.of(id)
  }

  /** See completeSinceOfShards(). It queries every node that is up. Throws the errors of the tree. */
  async historyCompleteSinceMs(): Promise<number> {
    const { watch, nodes, isUp, queue, incompleteNodes } = this.#context
    const { servers, shards } = watch.snapshot
    const [records, figures] = await Promise.all([incompleteNodes.records(), queue.figures()])
    const responses = [...servers.values()].filter(isUp).map(async (node) => {
      const stats = await nodes.getJson(node, '/-/stats').catch(() => undefined)
      return [node.id, { stats, record: records.get(node.id) }] as const
    })
    return completeSinceOfShards([...shards.values()], new Map(await Promise.all(responses)), figures)
  }

  /** The last hour, up to this moment. */
  history(): TrafficSample[] {
    return this.#context.history.read()
  }

  /** For how long in the last hour this thread was the limit while other cores were idle. */
  get saturatedSeconds(): number {
    return this.#context.history.saturation.seconds
  }

  /** The response to `GET /stats`. `startedAtMs` is on the clock of performance.now(). */
  statsOf2013(startedAtMs: number) {
    return statsOf2013(this.#context, startedAtMs)
  }

  /** Where an upload would go and why. It ignores who may write where. */
  explain(sizeBytes: number, copies = this.#context.copies): ChoiceExplanation {
    return explainChoice(weighShards(this.#context, { copies, sizeBytes, tried: new Set() }), { sizeBytes })
  }

  /** Counters since the start, and current values. */
  figures() {
    const { watch, uploads, receiver, inFlight, writes, isUp, served } = this.#context
    const { workerTotals } = served
    const { snapshot } = watch
    const measurements = measurementsOf(this.#context)
    const { uploaded, uploadedBytes, failed, refused, directCopies, queuedCopies } = uploads
    return {
      uploads: {
        inFlight: uploads.inFlight + workerTotals.uploads,
        uploaded,
        uploadedBytes,
        failed,
        refused,
        directCopies,
        queuedCopies,
      },
      bodyMemoryBytes: receiver.memoryBytes + workerTotals.bodyMemoryBytes,
      spoolFiles: receiver.spoolFiles + workerTotals.spoolFiles,
      sizes: sizesOf(snapshot),
      inFlightBytesByShard: inFlight.bytesByShard,
      nodes: [...snapshot.servers.values()].map((node) => ({
        id: node.id,
        isUp: isUp(node),
        clockAheadMs: measurements.node(node.id).figures?.clockAheadMs,
        writeUsPerByte: measurements.node(node.id).write?.usPerByte,
        writeFailures: writes.failuresOf(node.id),
      })),
      /** For an upload of 64 KiB. An excluded shard has 0. */
      shardWeights: scoreShards(snapshot, measurements, photoBytes).map((score) => ({
        id: score.shard.id,
        weight: isRated(score) ? score.weight : 0,
      })),
    }
  }
}

async function describeCluster({
  watch,
  health,
  inFlight,
  queue,
  alarms,
  uploads,
  served,
  jobs,
  orphanedUploads,
  events,
  dailyTraffic,
}: StatusContext) {
  const { snapshot } = watch
  const [figures, condition, backlogs] = await Promise.all([
    queue.figures(),
    alarms.look(),
    events.backlogs(),
    served.workers?.group.collect(),
  ])
  dailyTraffic.update()
  const { variantHits, variantMisses } = served.traffic.total
  return {
    atMs: Date.now(),
    alarms: condition.alarms,
    work: condition.work,
    rolledBack: condition.rolledBack,
    // Null stands for an unknown number.
    underReplicated: condition.underReplicated ?? null,
    shards: [...snapshot.shards.values()].map(({ nodes, leaving = [], access, ...shard }) => ({
      ...shard,
      // Users and tokens are left out, because everybody can read this.
      access: typeof access === 'string' ? access : 'acl',
      nodes: nodes.map(({ id }) => id),
      leaving: leaving.map(({ id }) => id),
      inFlightBytes: inFlight.bytesByShard.get(shard.id) ?? 0,
      repair: condition.repairs.get(shard.id) ?? null,
      photos: condition.copies.get(shard.id)?.photos ?? null,
      underReplicated: condition.copies.get(shard.id)?.missing ?? null,
    })),
    servers: [...snapshot.servers.values()].map((server) => {
      const downSinceMs = health.downSinceMs(server.id)
      return {
        ...server,
        // While the status is being polled, failures are detected as quickly as for other clients.
        up: health.isUp(server.id),
        ...(downSinceMs === undefined ? {} : { downSinceMs }),
      }
    }),
    queue: { ...snapshot.queue, figures: figures ?? null },
    ...(backlogs.length > 0 && { events: backlogs }),
    daemons: snapshot.daemons,
    /** These three are of this coordinator, and the first two count since its start. */
    traffic: { uploads: uploads.uploaded, uploadedBytes: uploads.uploadedBytes, reads: served.filesRead },
    variantRequests: { hits: variantHits, misses: variantMisses },
    imageProblems: describeImageProblems(snapshot, served.imageProblems.recent()),
    problems: snapshot.problems,
    /** The jobs of this process. */
    jobs: jobs.status(),
    /** By bucket. Only the leading coordinator counts them. */
    orphanedUploads: Object.fromEntries(orphanedUploads),
  }
}

export function sizesOf({ shards }: ClusterSnapshot): ClusterSizes {
  let totalBytes = 0
  let usedBytes = 0
  let availableBytes = 0
  let writableShards = 0
  for (const { capacityBytes = 0, currentBytes, readOnly } of shards.values()) {
    totalBytes += capacityBytes
    usedBytes += currentBytes
    availableBytes += Math.max(0, capacityBytes - currentBytes)
    if (!readOnly) writableShards++
  }
  return { totalBytes, usedBytes, availableBytes, shards: shards.size, writableShards }
}

/** The response to `GET /stats`, with the names and units of 2013. */
async function statsOf2013(
  { watch, uploads, queue }: Pick<CoreContext, 'watch' | 'uploads' | 'queue'>,
  startedAtMs: number,
) {
  const { totalBytes, usedBytes, availableBytes, shards, writableShards } = sizesOf(watch.snapshot)
  const figures = (await queue.figures()) ?? queue.lastFigures
  return {
    uptime: Math.round(performance.now() - startedAtMs),
    processed_uploads: uploads.uploaded,
    processed_bytes: uploads.uploadedBytes,
    failed_uploads: uploads.failed,
    total_size: totalBytes,
    used_size: usedBytes,
    usage_ratio: totalBytes === 0 ? 0 : usedBytes / totalBytes,
    available_space: availableBytes,
    total_shards: shards,
    writable_shards: writableShards,
    queue_length: figures?.total ?? 0,
  }
}
