// The program of a worker: a coordinator that serves S3 and images, never leads, and leaves the queue, the image processes and the console
// to its parent. node:cluster ends it as soon as the parent is gone.
import { closeAll, type Closer, FileTree, type ReplicationQueue } from '@backpack/cluster-model'
import { messageOf, preloadCrc32 } from '@backpack/protocol'
import { Ballast, type DaemonLog, lazily, watchLimits } from '@backpack/system'
import { startCombined } from '../api/combined/start-combined.js'
import type { CombinedListening, Listening } from '../api/common/open-port.js'
import type { ImageService } from '../api/images/index.js'
import { inspectOnDemand, watchBucketsOnDemand } from '../api/images/inspect-on-demand.js'
import { startS3 } from '../api/s3/index.js'
import { type EventSink, openCore, resolveOptions } from '../core/index.js'
import { Channel } from './channel.js'
import { takeCounts } from './counts.js'
import type { ParentApi, WorkerApi } from './messages.js'
import { BorrowedPool } from './shared-images.js'
import { ParentPages } from './shared-pages.js'

/** While the parent has this many calls to answer, log lines are dropped. */
const backlogMax = 10_000

// A terminal and systemd signal all processes of the server. The parent decides when this one stops.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => undefined)
preloadCrc32()

const api: Partial<WorkerApi> = {
  useImageProcess: (id) => pool.use(id),
  readRequest: (id) => pages.readRequest(id),
  hasLeft: (id) => pages.hasLeft(id),
}
const parent = new Channel<ParentApi>(process, api)
const pool = new BorrowedPool(parent)
const pages = new ParentPages(parent)

serve().then(
  () => parent.notify('ready'),
  (error: unknown) => parent.notify('ready', messageOf(error)),
)

async function serve(): Promise<void> {
  const { cluster, ballast, options, combined, s3 } = await parent.call('settings')
  const closers: Closer[] = []
  const tree =
    'file' in cluster && ballast !== undefined
      ? await FileTree.open({
          path: cluster.file,
          ballast: await new Ballast(ballast.path).upperHalf(ballast.sizeBytes),
        })
      : undefined
  closers.push(() => tree?.close())
  const queue: Pick<ReplicationQueue, 'push' | 'figures' | 'isDelivered'> = {
    push: (tasks) => parent.call('push', tasks),
    figures: () => parent.call('figures'),
    isDelivered: (to, path) => parent.call('isDelivered', to, path),
  }
  const log: DaemonLog = { info: logAs('info'), warn: logAs('warn'), error: logAs('error') }
  const own = {
    cluster: tree ?? cluster,
    queue: queue as ReplicationQueue,
    eventSink: { push: (events) => parent.call('pushEvents', events) } satisfies EventSink,
    log,
    mayLead: false,
    isWorker: true,
  }
  const core = await openCore(resolveOptions({ ...options, ...own }), closers)
  closers.push(watchLimits(core.status.jobs, 'a worker'))
  const openImages = lazily(async () =>
    (await import('../api/images/open-images.js')).openImages(core, options.images ?? {}, closers, pool),
  )
  if (options.images !== undefined) await openImages()
  inspectOnDemand(core, openImages)
  watchBucketsOnDemand(core, openImages)
  let images: ImageService | undefined
  const onImages = (service: ImageService) => (images = service)
  await parent.call('releasePorts')
  const secured: CombinedListening | undefined =
    combined && (await startCombined(core, { openImages, onImages, openPages: () => pages }, combined))
  const listeners: (Listening | undefined)[] = [secured, s3 && (await startS3(core, s3))]
  api.counts = () => takeCounts(core, images)
  api.reload = async () => secured?.reload()
  api.drain = async () => {
    await Promise.all(listeners.map(async (listener) => listener?.drain()))
    await closeAll(closers)
    return takeCounts(core, images)
  }
}

function logAs(level: keyof DaemonLog): DaemonLog['info'] {
  const withErrors = (_name: string, value: unknown): unknown =>
    value instanceof Error ? { ...value, message: value.message, stack: value.stack } : value
  return (details, message) => {
    if (parent.pendingCalls < backlogMax)
      parent.notify('log', level, JSON.parse(JSON.stringify(details, withErrors)) as object, message)
  }
}
