// Servers and replicas in this process, which end with the test.
import { type ClusterTree, FileTree } from '@backpack/cluster-model'
import { silentLog } from '@backpack/system'
import { startDaemon, Store, type StoreOptions } from '@backpack/store'
import { type ModelCopy, readModelCopy } from '@backpack/store-client'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import aws4 from 'aws4'
import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { onTestFinished } from 'vitest'
import { type BackpackOptions, startBackpack } from '../../src/index.js'

export const clusterSecret = 'the secret of the first server'
export const appKey = { accessKey: 'app', secretKey: 'the secret of the app' }

export interface S3Request {
  readonly method?: string
  readonly body?: string
  readonly key?: typeof appKey | null
  readonly ca?: Buffer
}

/** Signed with `appKey` by default. */
export async function s3(url: string, { method = 'GET', body = '', key = appKey, ca }: S3Request = {}) {
  const { host, pathname: path, protocol } = new URL(url)
  const credentials = key && { accessKeyId: key.accessKey, secretAccessKey: key.secretKey }
  const { headers } = credentials
    ? aws4.sign({ method, host, path, body, service: 's3', region: 'us-east-1' }, credentials)
    : { headers: {} }
  const request = (protocol === 'https:' ? https : http).request(url, { method, headers, ca, agent: false })
  const [response] = (await once(request.end(body), 'response')) as [http.IncomingMessage]
  return { status: response.statusCode, etag: response.headers.etag, body: await text(response) }
}

export async function startServer(options: BackpackOptions = {}) {
  const { directory = join(temporaryDirectory(), 'data') } = options
  const logged: string[] = []
  const note = (details: object, message: string) => {
    const { reason = '', problem = '', err } = details as { reason?: string; problem?: string; err?: Error }
    logged.push(`${message} ${reason}${problem}${err?.message ?? ''}`)
  }
  const server = await startBackpack({
    ...appKey,
    clusterSecret,
    log: { info: note, warn: note, error: note },
    ...options,
    directory,
  })
  onTestFinished(server.close)
  const untilLogged = (part: string) =>
    until(() => logged.some((line) => line.includes(part)), `the log has: ${part}`)
  return { ...server, directory, logged, untilLogged }
}

export async function editModel<Result>(
  directory: string,
  edit: (tree: ClusterTree) => Promise<Result>,
): Promise<Result> {
  await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
  return await edit(tree)
}

export async function copyIn(path: string): Promise<ModelCopy | undefined> {
  const copy = await readModelCopy(path)
  if (copy === 'invalid') throw new Error(`${path} has an invalid copy`)
  return copy
}

export function untilCopyHas(path: string, part: string): Promise<void> {
  return until(
    async () => JSON.stringify(await copyIn(path)).includes(part),
    `the copy in ${path} has ${part}`,
  )
}

/** Resolves when the copy says that the store has all photos. */
export function untilFilled({ path, uuid }: Replica): Promise<void> {
  return until(async () => {
    const copy = await copyIn(path)
    return copy?.nodes?.['/servers-map']?.includes(uuid) === true && copy.incompleteStores.length === 0
  }, 'the replica is filled')
}

export class Replica {
  path = join(temporaryDirectory(), 'replica')
  uuid = ''
  /** The methods of the requests to /-/model. */
  readonly modelRequests: string[] = []
  readonly #port: number
  #stop: (() => Promise<void>) | undefined

  private constructor(port: number) {
    this.#port = port
    onTestFinished(() => this.stop())
  }

  static async start(options?: Parameters<Replica['start']>[0]): Promise<Replica> {
    const replica = new Replica(await freePort())
    await replica.start(options)
    return replica
  }

  get url(): string {
    return `http://127.0.0.1:${this.#port}`
  }

  async start({
    secret = clusterSecret,
    ...options
  }: Partial<StoreOptions> & { secret?: string | null } = {}): Promise<void> {
    this.path = options.path ?? this.path
    const store = await Store.open({ reserveBytes: 0, ...options, path: this.path })
    this.uuid = store.uuid ?? ''
    const debug = ({ method, target }: { method: string; target?: string }) => {
      if (target?.startsWith('/-/model')) this.modelRequests.push(method)
    }
    const log = { ...silentLog, debug, isLevelEnabled: () => true }
    const access = secret === null ? {} : { clusterSecret: secret }
    const daemon = await startDaemon({ store, host: '127.0.0.1', port: this.#port, log, ...access })
    this.#stop = () => daemon.drain().then(() => store.close())
  }

  async stop(): Promise<void> {
    const stop = this.#stop
    this.#stop = undefined
    await stop?.()
  }
}
