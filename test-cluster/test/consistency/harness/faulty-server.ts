// `backpack start` with several shards, and the faults that can befall it. Its first two shards each have a disk and a replica behind a
// proxy, and those that it grows by have two disks.
import { cpSync, existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { range } from '../../../src/cluster/cluster-layout.js'
import { pollUntil } from '../../../src/cluster/poll-until.js'
import { builtCommand } from '../../../src/helpers/built-command.js'
import { childrenRunning } from '../../../src/helpers/child-programs.js'
import { PartitionProxy } from '../../../src/helpers/partition-proxy.js'
import { environmentOf, runCommand } from '../../../src/helpers/run-command.js'
import type { SeededRandom } from '../../../src/helpers/seeded-random.js'
import { temporaryDirectory } from '../../../src/helpers/temporary-directory.js'
import { freePort } from '../../../src/servers/free-port.js'
import { ServerProcess } from '../../../src/servers/server-process.js'
import { passed } from '../../helpers/at-once.js'
import type { Fault } from '../checker/history.js'
import { limits } from './faulty-cluster.js'
import type { PlannedFault } from './nemesis.js'
import { VolumeWatch } from './volume-watch.js'

export const serverFaultWeights = {
  'pause a replica': 20,
  'cut a link to a replica': 30,
  'pause the server': 12,
  'disable a shard': 14,
  'kill a replica': 5,
  'kill the server': 5,
  'pause a worker': 10,
  'kill a worker': 5,
  'wipe a replica': 1.5,
  'roll back a replica': 1.5,
  'start without some copies': 6,
  'start without a shard': 2,
  grow: 1.5,
  'replace a disk': 1,
}

export type ServerFaultKind = keyof typeof serverFaultWeights

const replicaIds = [2, 4]
const shardsMax = 5
/** Long enough for clients to write to a server that has just started. */
const servedMs = 600
const env = { BACKPACK_CLUSTER_SECRET: 'the secret of a faulty server' }
const storeOptions = ['--reserve-bytes', '0', '--compact-garbage', '0']

export class FaultyServer implements AsyncDisposable {
  readonly bucket = 'photos'
  readonly buckets = [this.bucket]
  readonly log: Fault[] = []
  /** The nodes that each shard has ever had. */
  readonly shards = [
    [1, 2],
    [3, 4],
  ]
  readonly #root = temporaryDirectory()
  /** By node, of those that are in a shard now. */
  readonly #directories = new Map<number, string>()
  readonly volumes = new VolumeWatch(this.#directories)
  readonly #random: SeededRandom
  readonly #ports = new Map<string, number>()
  readonly #processes = new Map<string, ServerProcess>()
  readonly #links = new Map<number, PartitionProxy>()
  readonly #startedAtMs = performance.now()
  #lastNode = 0
  #starts = 0
  /** This replica has a snapshot to return to. */
  #lastKilled: number | undefined

  private constructor(random: SeededRandom) {
    this.#random = random
  }

  static async start(random: SeededRandom): Promise<FaultyServer> {
    const server = new FaultyServer(random)
    writeFileSync(join(server.#root, 'server.json'), JSON.stringify({ clockOffsetMs: 0, limits }))
    const growth: string[] = []
    for (const id of replicaIds) {
      const disk = server.#newDisk()
      server.#newDisk()
      const link = await PartitionProxy.start(await server.#launch(`replica ${id}`))
      server.#links.set(id, link)
      growth.push('--grow', `${disk},http://${link.address}`)
    }
    await server.#launch('server', growth)
    await server.#command('repair', '--watch')
    return server
  }

  observe(): number {
    const nowMs = performance.now() - this.#startedAtMs
    this.volumes.scan(nowMs)
    return nowMs
  }

  s3Url(): string {
    return `http://127.0.0.1:${this.#ports.get('server')}`
  }

  exited(): string[] {
    return [...this.#processes].flatMap(([name, { running }]) => (running ? [] : name))
  }

  plan(kind: ServerFaultKind): PlannedFault {
    const random = this.#random
    const [drawn, shardDraw] = [random.pick(replicaIds), random.next()]
    if (kind === 'kill a replica') this.#lastKilled = drawn
    const node = kind === 'roll back a replica' ? (this.#lastKilled ?? drawn) : drawn
    const replica = `replica ${node}`
    const lastsMs = random.chance(0.1) ? 1_600 : random.between(30, 400)
    const partition = random.pick(['both ways', 'requests lost', 'answers lost', 'refused'] as const)
    const shardAt = () => Math.floor(shardDraw * this.shards.length)
    const ofReplica = `${kind}: ${node}`
    const planned = (claims: string[], label: string, work: () => Promise<unknown>) => ({
      claims,
      run: () => this.#logged(label, work),
    })
    switch (kind) {
      case 'pause a replica':
        return planned([replica], ofReplica, () => this.#pause(replica, lastsMs))
      case 'pause the server':
        return planned(['server'], kind, () => this.#pause('server', lastsMs))
      case 'kill a replica':
        return planned([replica], ofReplica, () => this.#restart(replica, () => this.#takeSnapshot(node)))
      case 'kill the server':
        return planned(['server'], kind, () => this.#restart('server'))
      case 'pause a worker':
        return planned(['server'], kind, () => this.#signalWorker('SIGSTOP', lastsMs))
      case 'kill a worker':
        return planned(['server'], kind, () => this.#signalWorker('SIGKILL', lastsMs))
      case 'wipe a replica':
      case 'roll back a replica':
        return planned([replica, 'server'], ofReplica, () =>
          this.#restart(replica, () => this.#loseDisk(node, kind === 'roll back a replica')),
        )
      case 'cut a link to a replica':
        return planned([`link ${node}`], ofReplica, async () => {
          this.#links.get(node)?.set(partition)
          await passed(lastsMs)
          this.#links.get(node)?.set('none')
        })
      case 'disable a shard':
        return planned(['model'], kind, async () => {
          const id = String(shardAt() + 1)
          await this.#command('shard', 'disable', id)
          await passed(lastsMs)
          await this.#command('shard', 'enable', id)
        })
      case 'start without some copies': {
        // For each start, and each shard: the position of the copy that is missing. There is none at 2.
        const draws = range(random.between(2, 4)).map(() =>
          range(shardsMax).map(() => random.pick([0, 0, 1, 1, 2])),
        )
        const missing = (positions: number[]) =>
          positions.flatMap((position, at) => this.#copiesOf(at)[position] ?? [])
        return {
          claims: ['server', ...replicaIds.map((id) => `link ${id}`)],
          run: () => this.#startWithout(draws.map(missing), servedMs + lastsMs),
        }
      }
      case 'start without a shard':
        return {
          claims: ['server'],
          run: () => this.#startWithout([this.#disksOf(this.shards.length - 1)], lastsMs),
        }
      case 'grow':
        return planned(['server', 'model'], kind, () => this.#grow())
      case 'replace a disk': {
        // The command refuses unless the shard's copies can be compared.
        const claims = ['server', 'model', ...replicaIds.flatMap((id) => [`replica ${id}`, `link ${id}`])]
        return planned(claims, kind, () => this.#replaceDisk(shardAt()))
      }
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const name of this.#processes.keys()) await this.#kill(name)
    for (const link of this.#links.values()) link.close()
    this.volumes.close()
  }

  async #logged(label: string, work: () => Promise<unknown>): Promise<void> {
    const startMs = this.observe()
    await work()
    this.log.push({ label, startMs, endMs: this.observe() })
  }

  /** The server numbers its stores in the same order. */
  #newDisk(): string {
    const path = this.#pathOf(++this.#lastNode)
    mkdirSync(path)
    this.#directories.set(this.#lastNode, path)
    return path
  }

  #pathOf(node: number): string {
    return join(this.#root, `store-${node}`)
  }

  #copiesOf(shardAt: number): number[] {
    return (this.shards[shardAt] ?? []).filter((id) => this.#directories.has(id))
  }

  #disksOf(shardAt: number): number[] {
    return this.#copiesOf(shardAt).filter((id) => !replicaIds.includes(id))
  }

  /** Returns the port. */
  async #launch(name: string, options: readonly string[] = []): Promise<number> {
    const port = this.#ports.get(name) ?? (await freePort())
    this.#ports.set(name, port)
    const preload = pathToFileURL(join(import.meta.dirname, 'daemon-preload.mjs')).href
    const settings = { NODE_OPTIONS: `--import=${preload}`, BACKPACK_TEST_SETTINGS: this.#root }
    const args =
      name === 'server'
        ? ['start', join(this.#root, name), '--workers', this.#starts++ % 2 === 0 ? '2' : '1']
        : ['serve', this.#pathOf(Number(name.split(' ')[1]))]
    const words = [builtCommand('backpack'), ...args, '--port', String(port), ...storeOptions, ...options]
    const logs = process.env['BACKPACK_TEST_LOGS']
    const running = new ServerProcess(process.execPath, words, {
      env: environmentOf({ env: { ...env, ...settings } }),
      logPath: logs === undefined ? undefined : join(logs, `${name}.log`),
    })
    this.#processes.set(name, running)
    await running.printed(/^Serving /m)
    return port
  }

  async #command(...args: string[]): Promise<string> {
    const program = args[0] === 'shard' ? 'backpack-cluster' : 'backpack'
    const { code, stdout, stderr } = await runCommand(program, [
      ...args,
      '--file',
      join(this.#root, 'server'),
    ])
    if (code === 0) return stdout
    const server = this.#processes.get('server')
    const output = `${server?.stdout}${server?.stderr}`.slice(-20_000)
    throw new Error(`${args.join(' ')} failed: ${stdout}${stderr}\nThe server printed:\n${output}`)
  }

  async #pause(name: string, forMs: number): Promise<void> {
    this.#processes.get(name)?.kill('SIGSTOP')
    await passed(forMs)
    this.#processes.get(name)?.kill('SIGCONT')
  }

  /** Every second start of the server has workers. */
  async #signalWorker(signal: 'SIGSTOP' | 'SIGKILL', forMs: number): Promise<void> {
    const workers = () => childrenRunning(this.#processes.get('server')?.pid ?? 0, 'worker.js')
    if (workers().length === 0) await this.#restart('server')
    const pid = this.#random.pick(workers())
    process.kill(pid, signal)
    await passed(forMs)
    if (signal === 'SIGSTOP') process.kill(pid, 'SIGCONT')
    else
      await pollUntil(
        async () => /^backpack_coordinator_worker_restarts\S* [1-9]/m.test(await this.#metrics()),
        'a new worker',
      )
  }

  #metrics(): Promise<string> {
    return fetch(`${this.s3Url()}/-/metrics`)
      .then((response) => response.text())
      .catch(() => '')
  }

  async #kill(name: string): Promise<void> {
    this.#processes.get(name)?.kill('SIGKILL')
    await this.#processes.get(name)?.ended()
  }

  async #restart(name: string, meanwhile?: () => unknown): Promise<void> {
    await this.#kill(name)
    await meanwhile?.()
    await this.#launch(name)
  }

  #takeSnapshot(node: number): void {
    const path = this.#pathOf(node)
    if (!existsSync(`${path}-snapshot`)) cpSync(path, `${path}-snapshot`, { recursive: true })
  }

  /** Spares a replica without which the server cannot list, because it may be the only current copy. */
  async #loseDisk(node: number, isRolledBack: boolean): Promise<void> {
    const listing = await fetch(`${this.s3Url()}/${this.bucket}?list-type=2&max-keys=1`)
    await listing.arrayBuffer()
    if (!listing.ok) return
    const path = this.#pathOf(node)
    this.volumes.forget(node, this.observe())
    renameSync(path, `${path}-wiped-${this.log.length}`)
    if (isRolledBack && existsSync(`${path}-snapshot`)) renameSync(`${path}-snapshot`, path)
  }

  /** Starts the server once for each list of nodes. Those of one start return only while it is down for the next. */
  async #startWithout(starts: readonly (readonly number[])[], forMs: number): Promise<void> {
    for (const [at, nodes] of starts.entries())
      await this.#logged(`the server starts without store ${nodes.join(', ')}`, async () => {
        // A kill here is an exception of docs/design/consistency.md#a-write-fails-and-a-copy-fails-too.
        await this.#processes.get('server')?.stop()
        await this.#restart('server', () => {
          this.observe()
          this.#setPresent(starts[at - 1] ?? [], true)
          this.#setPresent(nodes, false)
        })
        await passed(forMs)
      })
    const last = starts.at(-1) ?? []
    this.#setPresent(last, true)
    await this.#untilUp(last)
  }

  #setPresent(nodes: readonly number[], isPresent: boolean): void {
    for (const node of nodes) {
      const [path, link] = [this.#pathOf(node), this.#links.get(node)]
      if (link !== undefined) link.set(isPresent ? 'none' : 'refused')
      else if (isPresent) renameSync(`${path}-unmounted`, path)
      else renameSync(path, `${path}-unmounted`)
    }
  }

  async #untilUp(nodes: readonly number[]): Promise<void> {
    const areUp = async () => {
      const { servers } = (await (await fetch(`${this.s3Url()}/-/cluster`)).json()) as {
        servers: { id: string; up: boolean }[]
      }
      return nodes.every((node) => servers.some(({ id, up }) => up && id === String(node)))
    }
    await pollUntil(areUp, `store ${nodes.join(', ')} is up`)
  }

  async #grow(): Promise<void> {
    if (this.shards.length === shardsMax) return
    await this.#command('grow', this.#newDisk(), this.#newDisk(), '--force')
    this.shards.push([this.#lastNode - 1, this.#lastNode])
  }

  async #replaceDisk(shardAt: number): Promise<void> {
    const [old = 0] = this.#disksOf(shardAt)
    await this.#untilUp([...this.#directories.keys()])
    const path = this.#newDisk()
    this.shards[shardAt]?.push(this.#lastNode)
    await this.#command('disk', 'replace', this.#pathOf(old), path)
    this.volumes.forget(old, this.observe())
    this.#directories.delete(old)
  }
}
