// A server with its disks, backup targets and clock, and the accidents that befall them. It records all that happens as commands.
import { runHosted } from '@backpack/test-cluster/command-host'
import { LineProcess } from '@backpack/test-cluster/line-process'
import { type RunningCommand, startCommand } from '@backpack/test-cluster/run-command'
import { cpSync, existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { join, relative } from 'node:path'
import { flipBitOf } from './disk-contents.js'
import type { Monitor } from './monitor.js'
import type { FreezableDisk, Server } from './outages.js'

export const dayMs = 86_400_000
/** Only guards against a server that hangs. */
const orderMsMax = 60_000
export const serverPreload = new URL('server-preload.mjs', import.meta.url)
/** A preload creates the thread pool before the command can enlarge it, and a frozen disk would block all of Node's four threads. */
export const threadPool = { UV_THREADPOOL_SIZE: '128' }
const programs = {
  backpack: 'packages/store/bin/backpack.cjs',
  'backpack-cluster': 'packages/coordinator/bin/backpack-cluster.cjs',
}

type Program = keyof typeof programs

export interface Disk {
  readonly id: string
  readonly place: string
  readonly shard: string
}

/** The programs of a checkout. One process runs its servers, one after the other. */
export class Build {
  readonly #workspace = process.env['BACKPACK_MODEL_BUILD'] ?? join(import.meta.dirname, '../../../../..')
  #host: LineProcess | undefined

  pathOf(program: Program): string {
    return join(this.#workspace, programs[program])
  }

  async order(order: object): Promise<{ url?: string; error?: string }> {
    this.#host ??= new LineProcess('env', [
      `UV_THREADPOOL_SIZE=${threadPool.UV_THREADPOOL_SIZE}`,
      process.execPath,
      join(import.meta.dirname, 'server-host.mjs'),
      this.#workspace,
    ])
    const timer = setTimeout(() => void this.kill(), orderMsMax)
    return this.#host.call<{ url?: string }>(order).finally(() => clearTimeout(timer))
  }

  async kill(): Promise<void> {
    await this.#host?.end()
    this.#host = undefined
  }
}

export class Site implements Server {
  readonly monitor: Monitor
  readonly transcript: string[] = []
  readonly targets: string[]
  readonly dataDisk: FreezableDisk | undefined
  directory: string
  disks: readonly Disk[] = []
  /** Set while the server runs. */
  url: string | undefined
  /** Why the last start has failed. */
  refusal: string | undefined
  /** How often a start has refused the disks, and the owner has accepted them. */
  promotions = 0
  /** How far the clock is ahead of the real time. */
  clockErrorMs = 0
  readonly #build: Build
  readonly #root: string
  /** Set while the server is a command, and does not run in the process of the build. */
  #command: RunningCommand | undefined
  #waitedMs = 0
  #names = 0

  constructor(build: Build, root: string, monitor: Monitor, dataDisk?: FreezableDisk) {
    this.dataDisk = dataDisk
    this.monitor = monitor
    this.#build = build
    this.#root = root
    this.directory = dataDisk ? join(dataDisk.path, 'data') : this.newDirectory('data')
    this.targets = [this.newDirectory('backup'), this.newDirectory('backup')]
  }

  get realMs(): number {
    return Date.now() + this.#waitedMs
  }

  /** The server backs up to these two. The others are those of the servers that it was restored from. */
  get currentTargets(): string[] {
    return this.targets.slice(-2)
  }

  get missing(): Disk[] {
    return this.disks.filter(({ place }) => !existsSync(join(place, 'store.json')))
  }

  get #env() {
    return {
      TEST_CLOCK_AHEAD_MS: String(this.#waitedMs + this.clockErrorMs),
      TEST_UPTIME_AHEAD_MS: String(this.#waitedMs),
    }
  }

  note(line: string): void {
    this.transcript.push(line.replaceAll(`${this.#root}/`, ''))
  }

  newDirectory(kind: string): string {
    const path = join(this.#root, `${kind}-${++this.#names}`)
    mkdirSync(path)
    return path
  }

  /** Returns whether the server runs. If the start advises a promotion, the owner follows that advice. */
  async start({
    directory = this.directory,
    disks,
  }: {
    directory?: string
    disks?: string[]
  } = {}): Promise<boolean> {
    if (this.url !== undefined) return true
    const store = { reserveBytes: 0, compactGraceMs: 0, durability: 'os' }
    const { alertUrl, heartbeatUrl } = this.monitor
    const urls = directory === this.directory && { alertUrl, heartbeatUrl }
    const { url, error } = await this.#build.order({
      env: this.#env,
      start: { directory, disks, store, ...urls },
    })
    const options = (disks ?? []).map((disk) => ` --disk ${disk}`).join('')
    this.note(`backpack start ${directory}${options} &${error === undefined ? '' : `  # ${error}`}`)
    this.url = url
    this.refusal = error
    if (error?.includes('backpack machine promote') !== true) return url !== undefined
    if ((await this.run('machine', 'promote', '--yes', '--file', directory)).code !== 0) return false
    this.promotions++
    return this.start({ directory })
  }

  async stop({ kills = false } = {}): Promise<void> {
    if (this.url === undefined) return
    this.url = undefined
    this.note(kills ? 'kill -KILL %1' : 'kill %1')
    this.#command?.kill(kills ? 'SIGKILL' : 'SIGTERM')
    await (this.#command?.ended() ?? (kills ? this.#build.kill() : this.#build.order({ stop: true })))
    this.#command = undefined
  }

  /** Options need the command, which has the real clock. */
  async restart(...options: string[]): Promise<void> {
    await this.stop()
    if (options.length === 0) return void (await this.start())
    const { alertUrl, heartbeatUrl } = this.monitor
    const words = [
      'start',
      this.directory,
      ...options,
      '--port',
      '0',
      '--workers',
      '1',
      '--alert-url',
      alertUrl,
    ]
    if (heartbeatUrl !== undefined) words.push('--heartbeat-url', heartbeatUrl)
    this.note(`backpack ${words.join(' ')} &`)
    const env = { ...threadPool, NODE_OPTIONS: `--import=${serverPreload.href}` }
    this.#command = startCommand(this.#build.pathOf('backpack'), words, { env })
    this.url = (await this.#command.printed(/Serving \S+ at (\S+)\s/))[1]
  }

  /** The next start then has the simulated clock again. */
  async stopCommand(): Promise<void> {
    if (this.#command !== undefined) await this.stop()
  }

  async crash(): Promise<void> {
    await this.stop({ kills: true })
    await this.start()
  }

  run(...args: string[]) {
    return this.runProgram('backpack', args)
  }

  async runProgram(program: Program, args: string[]) {
    const result = await runHosted(this.#build.pathOf(program), args, { env: this.#env })
    const output = args.includes('--json') ? result.stderr : result.stdout + result.stderr
    const comment = output
      .trim()
      .slice(0, 1_500)
      .replaceAll(/^(?=.)/gm, '    # ')
    this.note(`${program} ${args.join(' ')}  # exit code ${result.code}\n${comment}`.trim())
    return result
  }

  /** Adds --file, unless the command names the directory. */
  admin(...args: string[]) {
    return this.run(...args, ...(args[1] === this.directory ? [] : ['--file', this.directory]))
  }

  async readDisks(): Promise<void> {
    const { stdout } = await this.admin('disk', 'list', '--json')
    this.transcript.pop()
    this.disks = (JSON.parse(stdout) as { disks: Disk[] }).disks
  }

  send(method: string, key: string, body?: string) {
    return this.request(method, `/photos/${key}`, body)
  }

  async request(method: string, path: string, body?: string) {
    try {
      const signal = AbortSignal.timeout(orderMsMax)
      const response = await fetch(`${this.url}${path}`, { method, signal, ...(body && { body }) })
      return { status: response.status, text: await response.text(), etag: response.headers.get('etag') }
    } catch {
      return { status: 0, text: '', etag: null }
    }
  }

  async wait(days: number): Promise<void> {
    this.#waitedMs += days * dayMs
    this.note(`sleep ${days}d`)
    await this.#build.order({ env: this.#env })
  }

  async setClock(errorDays: number): Promise<void> {
    if (this.clockErrorMs === errorDays * dayMs) return
    this.note(`date --set '${errorDays - this.clockErrorMs / dayMs} days'  # wrong by ${errorDays} days`)
    this.clockErrorMs = errorDays * dayMs
    await this.#build.order({ env: this.#env })
  }

  async unmount({ place }: Disk): Promise<void> {
    await this.stop()
    renameSync(place, `${place}.unmounted`)
    mkdirSync(place)
    this.note(`umount ${place}`)
  }

  async mountAll(): Promise<void> {
    for (const { place } of this.disks.filter((disk) => existsSync(`${disk.place}.unmounted`))) {
      await this.stop()
      rmSync(place, { recursive: true })
      renameSync(`${place}.unmounted`, place)
      this.note(`mount ${place}`)
    }
  }

  /** Exchanges what is mounted at two paths. A snapshot goes with its disk. */
  async swap(one: string, other: string): Promise<void> {
    await this.stop()
    const aside = `${one}.aside`
    for (const [from, to] of [
      [one, aside],
      [other, one],
      [aside, other],
    ])
      for (const suffix of ['', '.snapshot'])
        if (existsSync(`${from}${suffix}`)) renameSync(`${from}${suffix}`, `${to}${suffix}`)
    this.note(`mv --exchange ${one} ${other}`)
  }

  async lose({ place }: Disk): Promise<void> {
    await this.stop()
    for (const path of [place, `${place}.unmounted`]) rmSync(path, { recursive: true, force: true })
    mkdirSync(place)
    this.note(`rm -r ${place}/*`)
  }

  /** Takes a snapshot of the disk, or reverts to the one that it has. */
  async snapshotOrRevert({ place }: Disk): Promise<void> {
    await this.stop()
    const snapshot = `${place}.snapshot`
    if (!existsSync(snapshot)) {
      cpSync(place, snapshot, { recursive: true, preserveTimestamps: true })
      return this.note(`cp -a ${place} ${snapshot}`)
    }
    rmSync(place, { recursive: true })
    renameSync(snapshot, place)
    this.note(`rm -r ${place} && mv ${snapshot} ${place}`)
  }

  /** Flips a bit of this text wherever the disk has it. */
  async rot({ place }: Disk, text: string): Promise<void> {
    await this.stop()
    for (const path of flipBitOf(place, text)) {
      this.note(`# A bit of ${text} flips in ${relative(this.#root, path)}`)
    }
  }
}
