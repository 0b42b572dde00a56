// A data directory, two disks and the target of a backup.
import { Store } from '@backpack/store'
import { type CommandOptions } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { runHosted } from '@backpack/test-cluster/command-host'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { createHash } from 'node:crypto'
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmdirSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { type BackpackOptions, startBackpack } from '../../src/index.js'

export interface Report {
  readonly stores: string[]
  readonly sizeBytes: number
  readonly writtenBytes: number
  readonly freedBytes: number
  readonly verifiedBytes: number
  readonly verifiedAtMs?: number
  readonly verifying?: { readonly share: number }
  readonly problems: string[]
  readonly notes: string[]
  readonly createdAt: string
  readonly generations: number
  readonly objects: number
}

export interface Listed {
  readonly createdAt: string
  readonly isDamaged: boolean
  readonly objects: number | null
  readonly protectedUntil: string | null
}

/** The exit codes of `backpack backup` and `backpack restore`. With 'problems' the command has finished, and lists them. */
const exitCodes = { success: 0, failure: 1, problems: 3 } as const

interface RunOptions extends CommandOptions {
  readonly args?: readonly string[]
  /** Default: 'success'. */
  readonly endsWith?: keyof typeof exitCodes
}

/** What objects() gives for a name whose newest version is lost. */
export const lost = 'status 503'

export async function serve(options: BackpackOptions) {
  const backpack = await startBackpack({
    ...options,
    store: { reserveBytes: 0, keepDeletedMs: 0, ...options.store },
  })
  onTestFinished(backpack.close)
  async function send(method: string, key: string, body?: string) {
    const response = await fetch(`${backpack.url}/photos/${key}`, { method, ...(body && { body }) })
    const text = await response.text()
    if (!response.ok) throw new Error(`${method} ${key}: ${response.status} ${text}`)
    return { text, etag: response.headers.get('etag') }
  }

  async function objects(): Promise<Record<string, string>> {
    const found: Record<string, string> = {}
    for (const [, key = ''] of (await send('GET', '')).text.matchAll(/<Key>([^<]*)/g)) {
      const response = await fetch(`${backpack.url}/photos/${key}`)
      const text = await response.text()
      found[key] = response.ok ? text : `status ${response.status}`
    }
    return found
  }
  return { ...backpack, send, objects }
}

export class Machine {
  readonly root = temporaryDirectory()
  readonly directory = join(this.root, 'data')
  readonly target = join(this.root, 'backup')
  readonly disks = [join(this.root, 'a'), join(this.root, 'b')] as const

  constructor() {
    for (const disk of this.disks) mkdirSync(disk)
  }

  /** Runs the server until it has stored these objects. */
  async put(objects: Record<string, string>, options: BackpackOptions = {}): Promise<void> {
    const server = await serve({ directory: this.directory, ...options })
    for (const [key, body] of Object.entries(objects)) await server.send('PUT', key, body)
    if (options.disks ?? options.replicas) await untilSettled(this.directory)
    await server.close()
  }

  run(args: readonly string[] = [], options?: CommandOptions) {
    return runHosted('backpack', ['backup', this.directory, this.target, ...args], options)
  }

  async backUp({ args = [], endsWith = 'success', ...options }: RunOptions = {}): Promise<Report> {
    const result = await this.run(['--json', ...args], options)
    expect(result.code, result.stderr).toBe(exitCodes[endsWith])
    return JSON.parse(result.stdout) as Report
  }

  async list(): Promise<Listed[]> {
    const { stdout } = await runHosted('backpack', ['restore', this.target, '--list', '--json'])
    return (JSON.parse(stdout) as { generations: Listed[] }).generations
  }

  /** Drops what was deleted or overwritten in the stopped server. */
  async compact(): Promise<void> {
    await using store = await Store.open({
      path: join(this.directory, 'store-1'),
      compactGraceMs: 0,
      reserveBytes: 0,
    })
    await store.compact({ garbageRatioMin: 0 })
  }

  /** Expects a refusal that leaves the manifest and its segments as they are. */
  async expectRejection(message: RegExp, directory = this.directory): Promise<void> {
    const before = hashesBelow(this.target)
    const result = await runHosted('backpack', ['backup', directory, this.target])
    expect(result).toMatchObject({ code: 1, stdout: '', stderr: expect.stringMatching(message) as unknown })
    expect(hashesBelow(this.target)).toMatchObject(before)
  }

  async restore({ args = [], endsWith = 'success', ...options }: RunOptions = {}): Promise<string> {
    const directory = temporaryDirectory()
    const result = await runHosted('backpack', ['restore', this.target, directory, ...args], options)
    expect(result.code, result.stderr).toBe(exitCodes[endsWith])
    return directory
  }

  async restoredObjects(options?: RunOptions): Promise<Record<string, string>> {
    await using server = await serve({ directory: await this.restore(options) })
    return await server.objects()
  }
}

export function filesBelow(directory: string): string[] {
  const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) =>
    join(directory, name),
  )
  return paths.filter((path) => statSync(path).isFile())
}

export function hashesBelow(directory: string): Record<string, string> {
  const hashOf = (path: string) => createHash('sha256').update(readFileSync(path)).digest('hex')
  return Object.fromEntries(filesBelow(directory).map((path) => [path, hashOf(path)]))
}

/** Flips a bit of this text in the volume or segment that has it. */
export function damage(directory: string, text: string): void {
  const path = filesBelow(directory).find((each) => readFileSync(each).includes(text))!
  const bytes = readFileSync(path)
  bytes[bytes.indexOf(text)]! ^= 1
  writeFileSync(path, bytes)
}

/** Returns the function that mounts it again. */
export function unmount(disk: string): () => void {
  renameSync(disk, `${disk}-unmounted`)
  mkdirSync(disk)
  return () => {
    rmdirSync(disk)
    renameSync(`${disk}-unmounted`, disk)
  }
}

/** The server passes this setting on to its stores, although it does not offer it. */
export function volumesOfSize(volumeBytesMax: number): NonNullable<BackpackOptions['store']> {
  const settings = { reserveBytes: 0, volumeBytesMax }
  return settings
}

/** Options for a backup that ran so many days ago. */
export function daysAgo(days: number, ...args: string[]): RunOptions {
  return { clockAheadMs: -days * 86_400_000, args }
}

/** See inject-fault.cjs. */
export function withFault(
  faults: Partial<
    Record<'KILL_AT_STEP' | 'DISK_PATH' | 'DISK_BYTES' | 'DIRECTORY_SYNC_ERROR', number | string>
  >,
): CommandOptions {
  const preload = join(import.meta.dirname, 'inject-fault.cjs')
  const variables = Object.entries(faults).map(([name, value]) => [name, String(value)] as const)
  return { env: { NODE_OPTIONS: `--require "${preload}"`, ...Object.fromEntries(variables) } }
}

export const photos = (count: number, size = 10): Record<string, string> =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [`${at}.jpg`, `photo ${at}`.padEnd(size, '.')]))

export async function deleteAll({ directory }: Machine): Promise<void> {
  await using server = await serve({ directory })
  for (const key of Object.keys(await server.objects())) await server.send('DELETE', key)
}

/** Makes the volumes look old, so that a backup trusts their stamps. */
export function settle({ directory }: Machine): void {
  for (const path of filesBelow(directory)) utimesSync(path, 1, 1)
}
