// Opens a core for a command that works on the stores directly, as a coordinator does.
import { type Closer, type ClusterTree, readCluster } from '@backpack/cluster-model'
import { ClusterError, messageOf, type Secret } from '@backpack/protocol'
import { inspectWithOwnWorkers } from '@backpack/coordinator/internal'
import {
  type CoordinatorOptions,
  type Core,
  type EventSink,
  openCore,
  resolveOptions,
  signTasks,
  type TaskSink,
} from '@backpack/coordinator/core'
import * as z from 'zod'
import { clusterSecretOf, type CoreArguments, redisAccessOf } from './cluster-options.js'
import { coordinatorUrls } from './coordinator-urls.js'
import { figuresSchema } from './queue-access.js'
import { requestJson } from './request-json.js'

const queueTimeoutMs = 20_000
const withTargets = figuresSchema.extend({ byTarget: z.record(z.string(), z.number()) })

interface CommandCoreOptions extends Pick<CoordinatorOptions, 'spoolDirectory' | 'limits'> {
  readonly tree: ClusterTree
  readonly closers: Closer[]
}

export async function openCommandCore(
  args: CoreArguments,
  { tree, closers, spoolDirectory, limits }: CommandCoreOptions,
): Promise<Core> {
  const secret = await clusterSecretOf(args)
  const access = await redisAccessOf(args)
  const isServer = (await readCluster(tree)).setup === 'server'
  const sink = isServer && secret !== undefined ? serverQueue(tree, secret) : undefined
  const options = resolveOptions({
    cluster: tree,
    redis: { ...access, password: access.password?.reveal() },
    clusterSecret: secret?.revealAll(),
    taskSink: sink,
    eventSink: sink,
    spoolDirectory,
    limits,
    isCommand: true,
  })
  const core = await openCore(options, closers)
  inspectWithOwnWorkers(core, closers)
  return core
}

/** Sends tasks and events to the queue in the process of a running server. */
function serverQueue(tree: ClusterTree, secret: Secret): TaskSink & EventSink {
  async function send<Schema extends z.ZodType>(tasks: Parameters<typeof signTasks>[0], schema: Schema) {
    try {
      const snapshot = await readCluster(tree)
      const [url] = coordinatorUrls(snapshot)
      if (url === undefined) throw new Error('it is not running')
      const request = { url, path: '/-/queue/tasks', body: signTasks(tasks, secret), signWith: snapshot }
      return await requestJson(schema, { ...request, timeoutMs: queueTimeoutMs })
    } catch (error) {
      throw new ClusterError('QUEUE_AWAY', `The server did not queue the copies: ${messageOf(error)}`)
    }
  }
  return {
    async push(tasks: Parameters<typeof signTasks>[0]) {
      await send(tasks, z.object({}))
    },
    // Without the figures, every disk may lag, and a rewind trusts only the history that all disks have.
    figures: async () => (await send([], z.object({ figures: withTargets }))).figures,
  }
}
