// An old server with two disks, its commands, and the counts of their work.
import { type JobStatus, sleep } from '@backpack/system'
import { builtCommand } from '@backpack/test-cluster/built-command'
import { LineProcess } from '@backpack/test-cluster/line-process'
import {
  hasFinishedStart,
  keyOf,
  keysOf,
  type OldServerShape,
  storeVariants,
  tinyPhoto,
  writeOldServer,
} from '@backpack/test-cluster/old-server'
import { type CommandResult, environmentOf } from '@backpack/test-cluster/run-command'
import { until } from '@backpack/test-cluster/until'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { expect } from 'vitest'
import { s3Client } from '../../start/s3-client.js'

/** `bytesListed` is what the processes of the indexes return, and `childReads` are their read calls. See meter.mjs for the others. */
export const countNames = [
  'records',
  'reads',
  'bytesRead',
  'bytesWritten',
  'bytesListed',
  'changeKeys',
  'childReads',
] as const
export type Counts = Record<(typeof countNames)[number], number>

export const credentials = { accessKeyId: 'app', secretAccessKey: 'the secret of the app' }

/** These jobs read the stores. They run only when a task asks for it, so that their work is never counted for another task. */
const pausedJobs = [
  ...['scrub', 'compaction', 'erasure', 'variant-compaction', 'variant-erasure', 'mass-deletions'],
  ...['bucket-usage', 'bucket-checks', 'lifecycle', 'multipart-maintenance', 'part-erasure'],
  ...['change-index-check', 'name-attributes'],
]
const quietMs = 20
const startMsMax = 600_000

export class Site {
  readonly shape: OldServerShape
  readonly root: string
  readonly directory: string
  readonly disks: readonly [string, string]
  url = ''
  readonly #server = new LineProcess(process.execPath, [join(import.meta.dirname, 'server-host.mjs')])
  readonly #commands = new LineProcess(process.execPath, [join(import.meta.dirname, 'command-host.mjs')])
  readonly #unused: Record<'plain' | 'moved' | 'multipart' | 'resized', string[]>

  constructor(root: string, shape: OldServerShape) {
    this.shape = shape
    this.root = root
    this.directory = join(root, 'data')
    this.disks = [join(root, 'disk-1'), join(root, 'disk-2')]
    this.#unused = {
      plain: keysOf(shape, 'plain'),
      moved: keysOf(shape, 'moved'),
      multipart: keysOf(shape, 'multipart'),
      resized: keysOf(shape, 'resized'),
    }
  }

  async open(): Promise<void> {
    for (const disk of this.disks) mkdirSync(disk, { recursive: true, mode: 0o700 })
    await this.start()
    await this.finishStart()
    await this.stop()
    writeOldServer(this, this.shape)
    await this.start()
    // This starts the change indexes, which a listing does only on a larger site.
    await this.call('POST versions', { name: keyOf(this.shape, 0) })
    await this.finishStart()
    await storeVariants(this.shape, (path) => this.request('GET', path))
    // The host of the commands must have its signal handler before the first measurement.
    await this.run('backpack --version')
  }

  async close(): Promise<void> {
    await Promise.all([this.#server.end(), this.#commands.end()])
  }

  /** Resolves when the server is ready. */
  async start(): Promise<void> {
    const { directory, disks } = this
    // Compaction is due whenever its job runs, but the old deletes make no volume worth it.
    const store = { compactIntervalMs: 10, compactGarbageRatio: 0.85, compactGraceMs: 0, reserveBytes: 0 }
    const start = {
      directory,
      disks,
      store,
      accessKey: credentials.accessKeyId,
      secretKey: credentials.secretAccessKey,
    }
    this.url = (await this.#order({ start, pause: pausedJobs })).url
  }

  /** Waits for the indexes and any comparison that follows a start. No further comparison begins by itself. */
  async finishStart(): Promise<void> {
    await this.request('GET', '/photos?max-keys=1')
    const isFinished = () =>
      this.#order({ run: 'name-attributes' }).then(() => hasFinishedStart(this.directory))
    await until(
      async () => (await isFinished()) || sleep(100).then(() => false),
      'the start has finished',
      startMsMax,
    )
    await untilSettled(this.directory)
    await this.#order({ pause: [...pausedJobs, 'repair-scheduling'] })
    await until(isFinished, 'no comparison runs', startMsMax)
  }

  async stop(): Promise<void> {
    await this.#order({ stop: true })
  }

  /** What the server and the commands do for `work`, including what they finish after it. */
  async measure(work: () => Promise<unknown>): Promise<Counts> {
    const before = await this.#quietCounts()
    await work()
    const after = await this.#quietCounts()
    return Object.fromEntries(countNames.map((name) => [name, after[name] - before[name]])) as Counts
  }

  /** Runs a command line in `root`, and returns its output. */
  async run(line: string, codes = [0]): Promise<string> {
    const [program = '', ...args] = line.split(' ')
    const env = environmentOf({ env: { BACKPACK_FILE: this.directory } })
    const order = { path: builtCommand(program), args, env, cwd: this.root, input: '' }
    const { code, stdout, stderr } = await this.#commands.call<CommandResult>(order)
    expect(codes, `${line}\n${stdout}${stderr}`).toContain(code)
    return stdout
  }

  /** Runs a job once, in each part of the server that has it. */
  async runJob(name: string): Promise<void> {
    const jobs = (await this.#order({ run: name })).jobs.filter((job) => job.name === name)
    expect(jobs, `the server has the job ${name}`).not.toEqual([])
    expect(jobs.filter(({ failing }) => failing)).toEqual([])
  }

  async jobNames(): Promise<string[]> {
    return (await this.#order({})).jobs.map(({ name }) => name)
  }

  /** Returns the body of a successful response. */
  async request(method: string, path: string, body?: string | Buffer): Promise<string> {
    const response = await s3Client(this.url, credentials).request(method, path, body)
    const text = await response.text()
    expect(response.ok, `${method} ${path}: ${text.slice(0, 500)}`).toBe(true)
    return text
  }

  /** Calls a route of the console, such as `POST trash`. */
  async call<Result>(route: string, body: object = {}, query: Record<string, string> = {}): Promise<Result> {
    const [method = '', name] = route.split(' ')
    const path = `/-/ui/${name}?${new URLSearchParams({ bucket: 'photos', ...query }).toString()}`
    return JSON.parse(
      await this.request(method, path, method === 'POST' ? JSON.stringify(body) : undefined),
    ) as Result
  }

  /** Returns the key of an old photo that no task has used. */
  take(kind: 'plain' | 'moved' | 'multipart' | 'resized' = 'plain'): string {
    return this.#unused[kind].shift() ?? expect.unreachable(`No ${kind} photo is left`)
  }

  /** Deletes old photos, and returns their keys. */
  async delete(count: number, kind?: Parameters<Site['take']>[0]): Promise<[string, ...string[]]> {
    const keys = Array.from({ length: count }, () => this.take(kind))
    for (const each of keys) await this.request('DELETE', `/photos/${each}`)
    return keys as [string, ...string[]]
  }

  async upload(folder: string, count: number): Promise<void> {
    for (let at = 0; at < count; at++) await this.request('PUT', `/photos/${folder}/${at}.png`, tinyPhoto)
  }

  #order(order: object): Promise<{ url: string; jobs: JobStatus[] }> {
    return this.#server.call(order)
  }

  async #quietCounts(): Promise<Counts> {
    let last: Counts[] = []
    const isQuiet = async () => {
      const before = last
      if (before.length > 0) await sleep(quietMs)
      last = await Promise.all([this.#server, this.#commands].map(countsOf))
      return isDeepStrictEqual(before, last)
    }
    await until(isQuiet, 'the server rests')
    const sums = countNames.map((name) => [name, last.reduce((sum, counts) => sum + counts[name], 0)])
    return { ...(Object.fromEntries(sums) as Counts), childReads: childReadsOf(this.#server.pid) }
  }
}

async function countsOf(host: LineProcess): Promise<Counts> {
  host.signal('SIGUSR2')
  return JSON.parse((await host.next('counts ')).slice('counts '.length)) as Counts
}

function childReadsOf(pid: number): number {
  let reads = 0
  for (const child of readFileSync(`/proc/${pid}/task/${pid}/children`, 'latin1').match(/\d+/g) ?? []) {
    try {
      reads += Number(/^syscr: (\d+)/m.exec(readFileSync(`/proc/${child}/io`, 'latin1'))?.[1])
    } catch {
      // The child has just ended.
    }
  }
  return reads
}
