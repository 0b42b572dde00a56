// A server with all optional background work. Each of its processes has a probe.
import { Secret, signedText, signText } from '@backpack/protocol'
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { tinyPhoto } from '@backpack/test-cluster/old-server'
import { startCommand } from '@backpack/test-cluster/run-command'
import { freePorts } from '@backpack/test-cluster/servers/free-port'
import type { sharedServers } from '@backpack/test-cluster/shared-servers'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { TestServer } from '@backpack/test-cluster/test-server'
import { until } from '@backpack/test-cluster/until'
import aws4 from 'aws4'
import { once } from 'node:events'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import http from 'node:http'
import https from 'node:https'
import { connect, type Socket } from 'node:net'
import { join } from 'node:path'
import { json, text } from 'node:stream/consumers'
import { connect as connectTls } from 'node:tls'
import { pathToFileURL } from 'node:url'
import { onTestFailed, onTestFinished } from 'vitest'
import { startPeers } from './peers.js'

export interface Setup {
  /** Only the main process has a probe, and no backup really starts. */
  readonly isShort?: boolean
  /** For thousands of uploads: their parts are swept only hourly. The census includes the processes for indexes and images. */
  readonly isBusy?: boolean
  /** The stages must use every route. There is no origin, whose failure would stop the heartbeat. */
  readonly isAdministered?: boolean
  /** A second store runs in a process of its own. */
  readonly hasReplica?: boolean
  /** Two workers serve HTTPS, and the server has crashed before. */
  readonly hasWorkers?: boolean
  /** The server is a member of a cluster. */
  readonly cluster?: ReturnType<typeof sharedServers>
}

/** The server reaches these through proxies. */
export type Link = 'the replica' | 'Redis' | 'ZooKeeper'

interface RequestOptions {
  readonly body?: string | Buffer
  readonly headers?: Record<string, string>
  /** Default: any below 300. */
  readonly status?: number | 'any'
  /** Default: `main`. The others serve photos without a signature. */
  readonly to?: keyof Site['ports']
  readonly signature?: 'header' | 'query' | 'none'
  /** Default: the admin key. */
  readonly key?: typeof credentials | undefined
}

/** It needs the spool, and several writes to a socket. */
export const largeBody = Buffer.alloc(300_000)
/** The names of the processes that serve requests and run jobs. */
export const daemons = /^(?:server|worker|replica) /
const credentials = { accessKeyId: 'app', secretAccessKey: 'the secret of the app' }
const host = '127.0.0.1'

export class Site {
  /** Such as `GET acl` for S3, `console POST trash` and `job scrub`. */
  readonly operationsUsed = new Set<string>()
  ports = { main: 0, plain: 0, images: 0, gateway: 0 }
  peers!: Awaited<ReturnType<typeof startPeers>>
  server!: TestServer
  /** The key that may erase, on an administered site. */
  eraser: typeof credentials | undefined
  lastId = 0
  readonly proxies = new Map<Link, TcpProxy>()
  /** How many each proxy has passed on. */
  readonly connections: Record<Link, number> = { 'the replica': 0, Redis: 0, ZooKeeper: 0 }
  /** Their proxies discard what the server sends. */
  readonly silentLinks = new Set<Link>()
  readonly #root = temporaryDirectory()
  readonly #probes = temporaryDirectory()
  /** Its connections last for many requests, so that what they collect is counted too. */
  readonly #agents = {
    http: new http.Agent({ keepAlive: true }),
    https: new https.Agent({ keepAlive: true }),
  }
  #certificate: Buffer | undefined
  #clients = 0

  static async start(setup: Setup): Promise<Site> {
    const site = new Site()
    onTestFinished(() => Object.values(site.#agents).forEach((agent) => agent.destroy()))
    await site.#start(setup)
    await site.#fill(setup)
    return site
  }

  /** Gives an order of probe.mjs to the processes whose name matches. Returns the results by name. */
  async order<Result>(names: RegExp, ...order: string[]): Promise<Map<string, Result>> {
    const results = new Map<string, Result>()
    for (const name of readdirSync(this.#probes).filter((each) => names.test(each))) {
      try {
        results.set(
          name,
          (await json(connect(join(this.#probes, name)).end(JSON.stringify(order)))) as Result,
        )
      } catch (error) {
        // Other processes end when they are idle.
        if (name === `server ${this.server.process?.pid}` || name.startsWith('replica')) throw error
      }
    }
    return results
  }

  /** `line` is the method and the target. Throws unless the response has the expected status. */
  async request(line: string, options: RequestOptions = {}) {
    const { body, status, to = 'main' } = options
    const secure = to === 'main' && this.#certificate !== undefined
    const request = (secure ? https : http).request({
      ...this.#headOf(line, options),
      ...{
        host,
        port: this.ports[to],
        ca: this.#certificate,
        agent: this.#agents[secure ? 'https' : 'http'],
      },
    })
    request.on('error', () => undefined).end(body)
    const [response] = (await once(request, 'response')) as [http.IncomingMessage]
    const result = { text: await text(response), headers: response.headers }
    const { statusCode = 0 } = response
    if (status === 'any' || (status === undefined ? statusCode < 300 : statusCode === status)) return result
    throw new Error(`${line}: ${statusCode} ${result.text.slice(0, 300)}`)
  }

  /** Calls a route of the console for the bucket `photos`, unless the query names another. */
  async call<Result>(route: string, body?: object, query: Record<string, string> = {}): Promise<Result> {
    const line = `${route.replace(' ', ' /-/ui/')}?${new URLSearchParams({ bucket: 'photos', ...query }).toString()}`
    return JSON.parse((await this.request(line, body && { body: JSON.stringify(body) })).text) as Result
  }

  /** The bytes of a request, up to its body. */
  rawHead(line: string, options: RequestOptions = {}): string {
    const { method, path, headers } = this.#headOf(line, options)
    const fields = Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}\r\n`)
    return `${method} ${path} HTTP/1.1\r\n${fields.join('')}\r\n`
  }

  /** Each connection comes from another loopback address. */
  connect(to: keyof Site['ports']): Socket {
    const options = { host, port: this.ports[to], localAddress: this.#nextClient() }
    const ca = to === 'main' ? this.#certificate : undefined
    return (ca === undefined ? connect(options) : connectTls({ ...options, ca })).on('error', () => undefined)
  }

  async untilRecovered(): Promise<void> {
    const upload = { body: tinyPhoto, headers: { 'If-None-Match': '*' } }
    const succeeds = () => this.request(`PUT /notified/recovered-${++this.lastId}`, upload).then(() => true)
    await until(succeeds, 'the server has recovered')
  }

  /** Takes and returns a host with a port. */
  async #proxyTo(link: Link, address: string): Promise<string> {
    const proxy = await TcpProxy.start(
      () => Number(address.split(':').at(-1)),
      (client, server) => {
        this.connections[link]++
        client.on('data', (bytes) => this.silentLinks.has(link) || server.write(bytes))
        server.pipe(client)
      },
    )
    this.proxies.set(link, proxy)
    return `${host}:${proxy.port}`
  }

  #nextClient(): string {
    const number = this.#clients++
    return `127.${1 + (number >> 15)}.${(number >> 7) & 255}.${1 + (number & 127)}`
  }

  #headOf(line: string, { body, headers: given, to = 'main', signature = 'header', key }: RequestOptions) {
    const [method = '', path = ''] = line.split(' ')
    const { pathname, searchParams } = new URL(path, `http://${host}`)
    for (const word of searchParams.keys()) this.operationsUsed.add(`${method} ${word}`)
    if (pathname.startsWith('/-/ui/'))
      this.operationsUsed.add(pathname.replace('/-/ui/', `console ${method} `))
    const head = { method, path, headers: { Host: `${host}:${this.ports[to]}`, ...given } }
    const content = signature === 'query' ? { signQuery: true } : body && { body }
    const isSigned = to === 'main' && signature !== 'none'
    const signed = isSigned
      ? aws4.sign({ ...head, ...content, service: 's3', region: 'us-east-1' }, key ?? credentials)
      : head
    const headers = {
      ...signed.headers,
      ...(body && { 'Content-Length': Buffer.byteLength(body) }),
      ...(to === 'plain' && /^\/(?:-|stats)/.test(path) && plainSignatureOf({ method, path })),
      ...(isSigned && { 'X-Forwarded-For': this.#nextClient() }),
    }
    return { method, path: signed.path, headers }
  }

  #put(path: string, options?: RequestOptions): Promise<void> {
    return until(() => this.request(`PUT ${path}`, options).then(() => true), `${path} is stored`)
  }

  #file(name: string, content: string): string {
    writeFileSync(join(this.#root, name), content, { mode: 0o600 })
    return join(this.#root, name)
  }

  async #start(setup: Setup): Promise<void> {
    const { isShort = false, isBusy = false, hasReplica = false, hasWorkers = false, cluster } = setup
    this.peers = await startPeers()
    const { url, statsdPort } = this.peers
    const probe = pathToFileURL(join(import.meta.dirname, 'probe.mjs')).href
    const settings = JSON.stringify({ directory: this.#probes, statsdPort, isShort, isBusy })
    const preload = this.#file('preload.mjs', `await (await import('${probe}')).startProbe(${settings})`)
    const env = {
      BACKPACK_ACCESS_KEY: credentials.accessKeyId,
      BACKPACK_SECRET_KEY: credentials.secretAccessKey,
      AWS_ACCESS_KEY_ID: 'origin',
      AWS_SECRET_ACCESS_KEY: 'the secret of the origin',
      BACKPACK_LIMIT_WARNINGS: 'on',
      no_proxy: host,
    }
    const ofStores = ['--reserve-bytes=0', '--compact-grace=0']
    const args = [...ofStores, '--public-read', '--keep-deleted=1h', '--erase-after=1d']
    this.server = new TestServer({ args, env, preload })
    const further = [
      `--alert-url=${url}/alerts`,
      `--heartbeat-url=${url}/heartbeat`,
      `--request-log=${join(this.#root, 'requests.jsonl')}`,
      `--backup-to=${this.#file('no-directory', '')}`,
    ]
    if (hasReplica) {
      const port = await freePorts(1)
      const secret = `--cluster-secret-file=${this.#file('secret', 'the secret of the whole cluster')}`
      const NODE_OPTIONS = `${process.env['NODE_OPTIONS'] ?? ''} --import ${pathToFileURL(preload).href}`
      const words = [
        'serve',
        join(this.#root, 'replica'),
        `--host=${host}`,
        `--port=${port}`,
        secret,
        ...ofStores,
      ]
      const replica = startCommand(join(this.server.build, 'packages/store/bin/backpack.cjs'), words, {
        env: { NODE_OPTIONS },
      })
      onTestFailed(() => console.log(replica.stderr))
      await until(
        async () => (await fetch(`http://${host}:${port}/-/ready`, { method: 'HEAD' })).ok,
        'the replica is ready',
      )
      further.push(secret, `--replica=http://${await this.#proxyTo('the replica', `${host}:${port}`)}`)
    }
    if (cluster !== undefined) {
      const zooKeeper = { connectString: await this.#proxyTo('ZooKeeper', cluster.zooKeeper.connectString) }
      const redis = [{ address: await this.#proxyTo('Redis', cluster.redis[0]!.address) }]
      await (await this.server.start()).migrate({ zooKeeper, redis } as typeof cluster)
    }
    if (hasWorkers) {
      await (await this.server.start(...further)).stop('SIGKILL')
      const { certFile, keyFile } = makeCertificate(this.#root, 'site')
      this.#certificate = readFileSync(certFile)
      further.push('--workers=2', `--tls-cert=${certFile}`, `--tls-key=${keyFile}`)
    }
    await this.server.start(...further)
    const config = this.#file('gateway.yaml', `proxy:\n  address: ${host}:0\n`)
    const [ports] = (await this.order<Site['ports']>(/^server/, 'listen', config)).values()
    this.ports = { ...ports!, main: Number(new URL(this.server.url).port) }
  }

  async #fill({ isAdministered = false, hasReplica = false }: Setup): Promise<void> {
    for (const bucket of ['notified', 'moving']) await this.#put(`/${bucket}`)
    const acl = [{ user: '*', token: 'unused', flags: 3 }]
    const shards = JSON.stringify({ buckets: { 1: { groups: hasReplica ? [1, 2] : [1], acl } } })
    await this.server.run('bucket', 'import', this.#file('shards.json', shards))
    await this.server.run('bucket', 'notify', 'notified', `${this.peers.url}/events`)
    this.peers.isOriginListed = false
    if (!isAdministered)
      await this.server.run('bucket', 'origin', 'moving', 's3://old', '--s3-endpoint', this.peers.url)
    await this.#put('/photos/cat.png', { body: tinyPhoto })
    await this.#put('/photos/large', { body: largeBody })
    await this.#put('/large', { body: largeBody, to: 'plain' })
    if (!isAdministered) return
    for (const bucket of ['settings', 'acls', 'targets']) await this.#put(`/${bucket}`)
    await this.server.run('bucket', 'object-acls', 'acls')
    const words = 'key create eraser --bucket targets --prefix users/ --erase --json'.split(' ')
    const { secretKey } = JSON.parse(await this.server.run(...words)) as { secretKey: string }
    this.eraser = { accessKeyId: 'eraser', secretAccessKey: secretKey }
  }
}

function plainSignatureOf(request: { method: string; path: string }): Record<string, string> {
  const headers = { 'x-ell-expires': String(Math.floor(Date.now() / 1_000) + 60) }
  const signature = signText(
    new Secret(credentials.secretAccessKey),
    signedText({ ...request, headers: Object.entries(headers) }),
  )
  return { ...headers, Authorization: `Backpack ${credentials.accessKeyId}:${signature}` }
}
