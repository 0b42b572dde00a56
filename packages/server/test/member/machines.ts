// Members of one cluster, in the process of the test. Their names are 127.0.0.1 and localhost.
import { openTree, readCluster, readModelNodes } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { silentLog } from '@backpack/system'
import { runHosted } from '@backpack/test-cluster/command-host'
import { freePorts } from '@backpack/test-cluster/servers/free-port'
import { asSuperuser, type sharedServers } from '@backpack/test-cluster/shared-servers'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { randomUUID } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { type OnePortOptions, type OnePortServer, serveOnePort } from '../../src/start/serve-one-port.js'
import { key, keysOnDisk } from '../start/started.js'
import { s3Client } from '../start/s3-client.js'

export const secret = 'the secret of the whole cluster, 0123456789'
export const access = {
  key: { accessKey: key.accessKeyId, secretKey: new Secret(key.secretAccessKey) },
  publicRead: false,
}

export function clusterOn({ zooKeeper, redis }: ReturnType<typeof sharedServers>) {
  const place = { zookeeper: zooKeeper.connectString, root: `/${randomUUID()}` }
  const cluster = { ...place, redis: redis.map(({ port }) => ({ host: '127.0.0.1', port })) }
  return {
    ...cluster,
    words: [
      '--zookeeper',
      place.zookeeper,
      '--root',
      place.root,
      '--redis',
      redis.map(({ address }) => address).join(),
    ],
    machine: async (advertise = '127.0.0.1') =>
      new TestMachine({ ...cluster, advertise, redisAccess: {} }, await freePorts(3)),
    /** The configuration without the sizes of shards. Undefined if there is no root. */
    async nodes() {
      await using tree = await openTree(place, { ...asSuperuser, createsRoot: false })
      if ((await tree.get('/')) === undefined) return undefined
      const nodes = Object.entries(await readModelNodes(tree))
      return Object.fromEntries(nodes.filter(([path]) => !path.includes('size')))
    },
    async snapshot() {
      await using tree = await openTree(place, asSuperuser)
      return await readCluster(tree)
    },
  }
}

export class TestMachine {
  readonly root = temporaryDirectory()
  directory = join(this.root, 'data')
  disk = this.newDisk('a')
  server: OnePortServer | undefined
  readonly fatal: Error[] = []
  readonly member: NonNullable<OnePortOptions['member']>
  readonly storePort: number

  constructor(member: TestMachine['member'], storePort: number) {
    this.member = member
    this.storePort = storePort
    onTestFinished(() => this.stop())
  }

  get client() {
    return s3Client(this.server!.url, key)
  }

  newDisk(name: string): string {
    mkdirSync(join(this.root, name))
    return join(this.root, name)
  }

  secretFile(text = secret): string {
    writeFileSync(join(this.root, 'secret'), text, { mode: 0o600 })
    return join(this.root, 'secret')
  }

  async start(options: Partial<OnePortOptions> = {}): Promise<OnePortServer> {
    const { directory, member, storePort } = this
    await this.stop()
    this.server = await serveOnePort({
      ...{ directory, member, storePort, host: '127.0.0.1', port: 0, log: silentLog, access },
      disks: [this.disk],
      clusterSecret: new Secret(secret),
      retention: {},
      limits: { sizesEveryMs: 200, knownPlaceMs: 500, nodeRecoveryMs: 500 },
      onFatal: (error) => this.fatal.push(error),
      ...options,
    })
    return this.server
  }

  async stop(): Promise<void> {
    await this.server?.close()
    this.server = undefined
  }

  run(...words: string[]) {
    return runHosted('backpack', [...words, '--file', this.directory])
  }

  async alarms(): Promise<string[]> {
    const { alarms } = JSON.parse((await this.run('status', '--json')).stdout) as {
      alarms: { code: string; message: string }[]
    }
    return alarms.map(({ code, message }) => `${code}: ${message}`)
  }

  async untilHealthy(): Promise<void> {
    const problems = async () =>
      (await this.alarms()).filter((alarm) => !/^(COPIES_TOGETHER|SINGLE_MACHINE)/.test(alarm))
    // Each attempt runs a command, which takes the CPU from the servers.
    await expect.poll(problems, { interval: 500 }).toEqual([])
    await this.server!.coordinator.whenReady()
  }

  async put(name: string): Promise<void> {
    expect((await this.client.request('PUT', `/photos/${name}`, `photo ${name}`)).status).toBe(200)
  }

  async untilOnDisk(names: readonly string[], disk = this.disk): Promise<void> {
    await expect.poll(() => keysOnDisk(disk)).toEqual(names)
  }
}
