// A machine of a cluster as a process, which can be killed and paused. It reaches ZooKeeper and each other machine through proxies of its
// own, so that each link can be cut in one direction. Its commands use the same links.
import { runHosted } from '@backpack/test-cluster/command-host'
import { type Partition, PartitionProxy } from '@backpack/test-cluster/partition-proxy'
import {
  type CommandResult,
  runCommand,
  type RunningCommand,
  startCommand,
} from '@backpack/test-cluster/run-command'
import { freePorts } from '@backpack/test-cluster/servers/free-port'
import { RedisProcess } from '@backpack/test-cluster/servers/redis-process'
import { emptyZooKeeper } from '@backpack/test-cluster/shared-servers'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { s3Client } from '../../start/s3-client.js'
import { send } from './cluster-photos.js'
import type { Monitor } from './monitor.js'
import type { FreezableDisk, Server } from './outages.js'
import { type Build, serverPreload, threadPool } from './site.js'

/** What a machine leaves to the one that replaces it. */
interface Place {
  readonly name: string
  readonly storePort: number
  readonly redis: RedisProcess
}

export interface Places {
  readonly zookeeper: string
  readonly places: readonly Place[]
  readonly monitor: Monitor
  readonly build: Build
}

/** A store takes the lowest free port, so this is enough for three shards and a disk that is being replaced. */
const storePortCount = 5
const preload = new URL(
  '../../../../../test-cluster/test/consistency/harness/daemon-preload.mjs',
  import.meta.url,
)
export const clusterSecret = 'the secret of the whole cluster, 0123456789'
export const key = { accessKeyId: 'app', secretAccessKey: 'the secret of the app' }
const keyVariables = { BACKPACK_ACCESS_KEY: key.accessKeyId, BACKPACK_SECRET_KEY: key.secretAccessKey }

export async function startPlaces(): Promise<Pick<Places, 'zookeeper' | 'places'>> {
  const places: Place[] = []
  for (const name of ['one', 'two', 'three']) {
    const redis = await RedisProcess.start()
    onTestFinished(() => redis.close())
    places.push({ name, redis, storePort: await freePorts(storePortCount) })
  }
  return { zookeeper: (await emptyZooKeeper()).connectString, places }
}

export class MemberProcess implements Server {
  readonly root = temporaryDirectory()
  readonly directory: string
  readonly dataDisk: FreezableDisk | undefined
  readonly place: Place
  state: 'running' | 'paused' | 'off' = 'off'
  /** Where its cut links lead: to `ZooKeeper`, or to the name of a machine. */
  readonly cuts = new Set<string>()
  readonly #links = new Map<string, PartitionProxy[]>()
  readonly #startWords: string[] = []
  readonly #env = {
    NODE_OPTIONS: `--import=${preload.href} --import=${serverPreload.href}`,
    BACKPACK_TEST_SETTINGS: this.root,
  }
  readonly #proxyPorts: Record<number, number> = {}
  readonly #command: string
  #clockOffsetMs = 0
  #process: RunningCommand | undefined
  #url = ''
  #directories = 0
  #backsUp = false

  private constructor(place: Place, command: string, dataDisk: FreezableDisk | undefined) {
    this.dataDisk = dataDisk
    this.directory = join(dataDisk?.path ?? this.root, 'data')
    this.#command = command
    this.place = place
  }

  /** It is not started yet. */
  static async create(
    { zookeeper, places, monitor, build }: Places,
    place: Place,
    dataDisk?: FreezableDisk,
  ): Promise<MemberProcess> {
    const machine = new MemberProcess(place, build.pathOf('backpack'), dataDisk)
    for (const { name, storePort, redis } of places.filter((other) => other !== place))
      for (const port of [redis.port, ...Array.from({ length: storePortCount }, (_, at) => storePort + at)])
        machine.#proxyPorts[port] = portOf(await machine.#addLink(name, port))
    machine.setClock(0)
    const secretFile = join(machine.root, 'secret')
    writeFileSync(secretFile, clusterSecret, { mode: 0o600 })
    machine.#startWords.push(
      ...['start', machine.directory, '--port', '0', '--workers', '1', '--cluster-secret-file', secretFile],
      ...['--advertise', '127.0.0.1', '--store-port', String(place.storePort)],
      ...['--zookeeper', await machine.#addLink('ZooKeeper', portOf(zookeeper)), '--root', '/backpack'],
      ...['--redis', places.map(({ redis }) => redis.address).join()],
      ...['--alert-url', monitor.alertUrl],
      ...(monitor.heartbeatUrl === undefined ? [] : ['--heartbeat-url', monitor.heartbeatUrl]),
    )
    return machine
  }

  get name(): string {
    return this.place.name
  }

  get client() {
    return s3Client(this.#url, key)
  }

  get output(): string {
    return `${this.#process?.stdout}${this.#process?.stderr}`
  }

  get pid(): number | undefined {
    return this.#process?.pid
  }

  request(method: string, path: string, body?: string) {
    return send(this.client, path, { method, body: body ?? null })
  }

  /** Asks without a key, as a proxy does. */
  async isReady(): Promise<boolean> {
    return (await send(s3Client(this.#url), '/-/ready')).status === 200
  }

  newDisk(): string {
    return this.newDirectory('disk')
  }

  newDirectory(kind: string): string {
    const path = join(this.root, `${kind}-${++this.#directories}`)
    mkdirSync(path)
    return path
  }

  /** A start waits for ZooKeeper, so that link is healed. */
  async start(...options: string[]): Promise<void> {
    this.setLink('ZooKeeper', 'none')
    if (!this.place.redis.running) await this.place.redis.restart()
    const env = { ...keyVariables, ...threadPool, ...this.#env }
    this.#process = startCommand(this.#command, [...this.#startWords, ...options], { env })
    this.#url = (await this.#process.printed(/Serving \S+ at (\S+)\s/))[1]!
    this.state = 'running'
    const backsUp = options.includes('--backup-to')
    if (this.#backsUp && !backsUp) await this.admin('alarm', 'dismiss', 'OPTIONS_DROPPED')
    this.#backsUp = backsUp
  }

  /** For a start that must be refused. */
  tryStart(): Promise<CommandResult> {
    this.setLink('ZooKeeper', 'none')
    return runCommand(this.#command, this.#startWords, { env: keyVariables })
  }

  async stop(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    this.#process?.kill(signal)
    await this.#process?.ended()
    this.state = 'off'
  }

  async restart(...options: string[]): Promise<void> {
    await this.stop('SIGTERM')
    await this.start(...options)
  }

  async crash(): Promise<void> {
    await this.stop('SIGKILL')
    await this.start()
  }

  setClock(clockOffsetMs: number): void {
    const path = join(this.root, 'data.json')
    this.#clockOffsetMs = clockOffsetMs
    // The process watches this file, and must not find it half written.
    writeFileSync(`${path}.new`, JSON.stringify({ clockOffsetMs, proxyPorts: this.#proxyPorts }))
    renameSync(`${path}.new`, path)
  }

  setPaused(isPaused: boolean): void {
    this.#process?.kill(isPaused ? 'SIGSTOP' : 'SIGCONT')
    this.state = isPaused ? 'paused' : 'running'
  }

  setLink(to: string, partition: Partition): void {
    for (const proxy of this.#links.get(to) ?? []) proxy.set(partition)
    if (partition === 'none') this.cuts.delete(to)
    else this.cuts.add(to)
  }

  admin(...words: string[]): Promise<CommandResult> {
    const file = words.includes(this.directory) ? [] : ['--file', this.directory]
    // The address of ZooKeeper is that of a proxy anyway. Only for the other links does a command need a process with the preload.
    const needsPreload = [...this.cuts].some((to) => to !== 'ZooKeeper')
    return runHosted(
      this.#command,
      [...words, ...file],
      needsPreload ? { env: this.#env } : { clockAheadMs: this.#clockOffsetMs },
    )
  }

  /** Whether a volume on one of its present or former disks has these bytes. */
  holds(body: string): boolean {
    return readdirSync(this.root, { recursive: true, encoding: 'utf8' })
      .filter((path) => /^disk-\d+\/.*\.volume$/.test(path))
      .some((path) => readFileSync(join(this.root, path)).includes(body))
  }

  /** Returns the address of the proxy. */
  async #addLink(to: string, port: number): Promise<string> {
    const proxy = await PartitionProxy.start(port)
    onTestFinished(() => proxy.close())
    this.#links.set(to, [...(this.#links.get(to) ?? []), proxy])
    return proxy.address
  }
}

function portOf(address: string): number {
  return Number(address.split(':')[1])
}
