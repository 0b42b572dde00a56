// The cluster of docs/appendix/daemons.md: its machines, systemd units, directories and addresses, and photos to verify.
import { mkdirSync, rmSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect } from 'vitest'
import type { ClusterMember } from '../../src/cluster/cluster-member.js'
import type { Daemon } from '../../src/cluster/daemon.js'
import { TestCluster } from '../../src/cluster/test-cluster.js'
import { readProcedures, runAsTyped } from '../../src/helpers/page-commands.js'
import { TemporaryDirectory } from '../../src/servers/temporary-directory.js'
import { untilQueueDelivers, untilQueueEmpty } from '../helpers/redis-tasks.js'

const clusterSecret = 'the secret of this cluster'
const firstPort = 10_000
/** The numbers of the coordinator, replicator, Redis and ZooKeeper server of each machine. */
const machines: ReadonlyMap<string, number> = new Map([
  ['one', 1],
  ['two', 2],
  ['three', 3],
])

export const sections = readProcedures()

interface Photo {
  readonly name: string
  readonly shardId: string
}

export class OperatedCluster {
  readonly cluster: TestCluster
  readonly photos: Photo[] = []
  readonly #directory = new TemporaryDirectory()
  /** Maps text on the page, such as `http://two:10004`, to its replacement in the test. */
  readonly #here = new Map<string, string>()
  /** By the port on the page. */
  readonly #stores = new Map<number, Daemon>()
  /** Those of the last comment, such as `# On one and two`. */
  #machines: readonly string[] = []

  private constructor(cluster: TestCluster) {
    this.cluster = cluster
    for (const folder of ['/var/lib/backpack-store', '/backup', '/mnt/new', '/opt/backpack-1/node_modules'])
      mkdirSync(this.path(folder), { recursive: true })
    for (const [id, store] of cluster.stores) this.#name(firstPort + id, store)
    this.#here.set('one:13001', cluster.redis(1).address).set('two:13002', cluster.redis(2).address)
  }

  static async start(): Promise<OperatedCluster> {
    return new OperatedCluster(await TestCluster.start({ zookeepers: 3, clusterSecret }))
  }

  async close(): Promise<void> {
    await this.cluster.close()
    this.#directory.remove()
  }

  /** The real location of a path on the page. */
  path(path: string): string {
    return join(this.#directory.path, path)
  }

  store(port: number): Daemon {
    const store = this.#stores.get(port)
    if (store === undefined) throw new TypeError(`There is no store at port ${port}`)
    return store
  }

  /** From now on, the page's `address` maps to the given one. */
  lead(address: string, there: string): void {
    this.#here.set(address, there)
  }

  /** Runs commands of a section, by default all of them. Rejects when one fails. Returns what they printed. */
  async run(heading: string, from = 0, to = Number.POSITIVE_INFINITY): Promise<string> {
    const commands = sections.get(heading)
    if (commands === undefined) throw new Error(`The page has no section ${heading}`)
    let printed = ''
    for (const command of commands.slice(from, to)) printed += await this.runCommand(command)
    return printed
  }

  async runCommand(command: string): Promise<string> {
    const [, places] = /^# On (.*)$/.exec(command) ?? []
    if (places !== undefined) this.#machines = places.split(' and ')
    const [, verb = '', units = ''] = /^systemctl (start|stop|restart|enable --now) (.*)$/.exec(command) ?? []
    if (verb !== '') for (const unit of units.split(' ')) await this.#control(verb, unit.replaceAll("'", ''))
    // Other tests install packages.
    const [, installed] = /^npm install --prefix (\S+) /.exec(command) ?? []
    if (installed !== undefined) mkdirSync(this.path(installed))
    if (verb !== '' || places !== undefined || installed !== undefined) return ''
    return runAsTyped(command, {
      root: this.#directory.path,
      here: this.#here,
      env: {
        BACKPACK_ZOOKEEPER: this.cluster.zookeeperServers,
        BACKPACK_CLUSTER_SECRET: clusterSecret,
      },
    })
  }

  async status(): Promise<string> {
    return this.cluster.admin('status', '--verbose')
  }

  /** The first three photos go to one shard each, the others wherever the coordinator puts them. */
  async upload(prefix: string, count = 6): Promise<Photo[]> {
    const uploaded: Photo[] = []
    for (let number = 0; number < count; number++) {
      const name = `${prefix}/${number}.jpg`
      const headers = number < 3 ? { 'X-Backpack-Shard': String(number + 1) } : {}
      uploaded.push({ name, shardId: (await this.cluster.put(name, name, { headers })).shardId })
    }
    this.photos.push(...uploaded)
    return uploaded
  }

  /** As upload(), and resolves when all nodes have the photos, so that any one of them may be lost or backed up. */
  async uploadEverywhere(prefix: string): Promise<Photo[]> {
    const uploaded = await this.upload(prefix)
    await untilQueueEmpty(this.cluster)
    for (const { shardId, name } of uploaded) await this.cluster.untilCopied(shardId, name)
    return uploaded
  }

  /** The statuses of these photos at a coordinator. */
  async read(photos: readonly Photo[]): Promise<number[]> {
    const statuses = photos.map(async ({ shardId, name }) => {
      return (await this.cluster.read(shardId, name)).status
    })
    return Array.from(new Set(await Promise.all(statuses)))
  }

  /** Checks the state that the page requires after every procedure, and that all photos are on all nodes. */
  async expectAllWell(): Promise<void> {
    const isWell = async () => {
      const text = await this.status()
      return /every photo has all its copies/.test(text) && /nothing waits/.test(text) && !/DOWN/.test(text)
    }
    await untilQueueDelivers(this.cluster, isWell, 'the status says that all is well')
    const servers = JSON.parse(await this.cluster.admin('server', 'list', '--json')) as {
      url: string
      shard: string
    }[]
    const missing: string[] = []
    for (const { name, shardId } of this.photos) {
      for (const { url } of servers.filter(({ shard }) => shard === shardId)) {
        const { status, body } = await this.cluster.request({ url }, { path: `/${name}` })
        if (body.toString() !== name) missing.push(`${name} at ${url}: ${status}`)
      }
    }
    expect(missing).toEqual([])
  }

  async #control(verb: string, unit: string): Promise<void> {
    for (const member of await this.#membersOf(unit)) {
      if (verb === 'stop' || verb === 'restart') await ('stop' in member ? member.stop() : member.kill())
      if (verb !== 'stop' && !member.running) await member.restart()
    }
  }

  async #membersOf(unit: string): Promise<readonly (ClusterMember | Daemon)[]> {
    const { cluster } = this
    const ids = this.#machines.map((name) => machines.get(name) ?? 0)
    if (unit === 'backpack-store@*') {
      return ids.flatMap((id) => cluster.server(id).members.filter(({ name }) => name.startsWith('store ')))
    }
    const [, port] = /^backpack-store@(\d+)$/.exec(unit) ?? []
    if (port !== undefined) return [this.#stores.get(Number(port)) ?? (await this.#addStore(Number(port)))]
    const kinds: Readonly<Record<string, (id: number) => ClusterMember>> = {
      'backpack-coordinator': (id) => cluster.coordinator(id),
      'backpack-replicator': (id) => cluster.replicator(id),
      'redis-server': (id) => cluster.redis(id),
      zookeeper: (id) => cluster.zookeeper(id),
    }
    const kind = kinds[unit]
    if (kind === undefined) throw new Error(`The page has a unit ${unit}, which nobody knows`)
    return ids.map(kind)
  }

  async #addStore(port: number): Promise<Daemon> {
    const store = this.cluster.store(await this.cluster.addStore(1))
    this.#name(port, store)
    return store
  }

  #name(port: number, store: Daemon): void {
    this.#stores.set(port, store)
    for (const machine of ['one', 'two', 'four', 'five'])
      this.#here.set(`http://${machine}:${port}`, store.url)
    const path = this.path(`/var/lib/backpack-store/${port}`)
    mkdirSync(dirname(path), { recursive: true })
    rmSync(path, { force: true })
    symlinkSync(store.directory, path)
  }
}
