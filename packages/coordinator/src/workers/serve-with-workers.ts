// Serves the S3 port and the combined port of a coordinator from several processes. See docs/design/workers.md.
import { readCertificate } from '@backpack/http-server'
import { ClusterError, messageOf, urlOf } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import { type CombinedParts, prepareCombined } from '../api/combined/start-combined.js'
import type { CombinedListening } from '../api/common/open-port.js'
import { endpointOf } from '../api/s3/index.js'
import type { Coordinator } from '../coordinator.js'
import type { CoordinatorLimits, Core } from '../core/index.js'
import { addCounts } from './counts.js'
import type { WorkerSettings } from './messages.js'
import { ReservedPorts } from './reserved-ports.js'
import { lendImageProcesses } from './shared-images.js'
import { servePages } from './shared-pages.js'
import { watchWorkerCrashes } from './watch-worker-crashes.js'
import { type Attendant, WorkerGroup, type WorkerGroupOptions } from './worker-group.js'

/** Each worker gets an equal part of these. */
const dividedLimits = [
  'bodyMemoryBytesMax',
  'connectionsMax',
  'imageRequestsWaitingMax',
  'imageResponseBytesMax',
  'nodeConnectionsMax',
  'sentEarlyMax',
  'slowClientsMax',
  'storingMax',
  'uploadsMax',
] as const

/** A line that another worker has logged within this time is left out. */
const repeatMs = 5_000
const linesRememberedMax = 1_000

/** `url` and `port` are those of the combined port, if there is one. */
export interface WorkersListening extends CombinedListening {
  readonly s3Url: string | undefined
}

/** Resolves when all workers serve. Rejects like Coordinator.listenCombined() and WorkerGroup.start(). close() of the coordinator drains them. */
export function serveWithWorkers(
  coordinator: Coordinator,
  count: number,
  settings: WorkerSettings,
): Promise<WorkersListening> {
  return coordinator.listenWith((parts) =>
    start(coordinator.core as Core, parts as CombinedParts, count, settings),
  )
}

async function start(
  core: Core,
  parts: CombinedParts,
  count: number,
  given: WorkerSettings,
): Promise<WorkersListening> {
  const { limits, served, status, log } = core
  const tls = given.combined?.tls
  if (tls !== undefined)
    await readCertificate(tls).catch((cause: unknown) => {
      throw new ClusterError('INVALID_OPTIONS', messageOf(cause), { cause })
    })
  await using ports = new ReservedPorts()
  const combined = await ports.reserve(given.combined)
  const s3 = await ports.reserve(given.s3)
  const options = { ...given.options, limits: { ...limits, ...shareOf(limits, count) } }
  const { pages, imageService } = prepareCombined(core, parts, combined ?? {})
  served.servesVariants ||= combined !== undefined
  const logOnce = withoutRepeats(log)

  const attend: WorkerGroupOptions['attend'] = (worker, pid): Attendant => {
    const shared = servePages(() => pages, worker)
    return {
      api: {
        ...shared.api,
        ...lendImageProcesses(async () => (await parts.openImages()).pool, worker),
        settings: () => ({ ...given, options, combined, s3 }),
        releasePorts: () => ports.release(),
        push: (tasks) => status.queue.push(tasks),
        pushEvents: (events) => status.events.push(events),
        figures: () => status.queue.figures(),
        isDelivered: async (to, path) => (await status.queue.isDelivered?.(to, path)) ?? false,
        log: (level, details, message) => logOnce(level, pid, details, message),
      },
      onCounts(counts) {
        served.workerGauges.set(pid, counts.gauges)
        served.workerJobs.set(pid, counts.failingJobs)
        return addCounts(core, imageService, counts)
      },
      onExit() {
        served.workerGauges.delete(pid)
        served.workerJobs.delete(pid)
        shared.close()
      },
    }
  }
  const group = new WorkerGroup({ count, attend, drainMs: limits.drainMs, log, jobs: core.status.jobs })
  await group.start()
  const crashes = watchWorkerCrashes(core.status.jobs, group)
  served.workers = { count, group }

  const [own, other] = [combined, s3].map(
    (address) =>
      address && {
        ...address,
        url: `${urlOf({ ...address, tls: address === combined && tls !== undefined })}/`,
      },
  )
  for (const each of [own, other]) if (each !== undefined) served.s3Endpoints.add(endpointOf(each.host, each))
  const { url = '', port = 0 } = own ?? other ?? {}
  let draining: Promise<void> | undefined
  const drain = () => (draining ??= crashes.close().then(() => group.drain()))
  return { url, port, s3Url: other?.url, setupCode: pages.setupCode, reload: () => group.reload(), drain }
}

function shareOf(limits: CoordinatorLimits, count: number): Partial<CoordinatorLimits> {
  return Object.fromEntries(dividedLimits.map((name) => [name, Math.ceil(limits[name] / count)]))
}

/** Every worker notices the same events, such as a new certificate. */
function withoutRepeats(log: DaemonLog) {
  const lines = new Map<string, { readonly worker: number; readonly atMs: number }>()
  return (level: keyof DaemonLog, worker: number, details: object, message: string): void => {
    const key =
      message + JSON.stringify(details, (name, value: unknown) => (name === 'stack' ? undefined : value))
    const last = lines.get(key)
    if (last !== undefined && last.worker !== worker && performance.now() - last.atMs < repeatMs) return
    if (lines.size >= linesRememberedMax) lines.clear()
    lines.set(key, { worker, atMs: performance.now() })
    log[level]({ worker, ...details }, message)
  }
}
