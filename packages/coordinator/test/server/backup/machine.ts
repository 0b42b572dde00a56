// A data directory, two disks and the target of a backup.
import { type CommandOptions, runCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, renameSync, rmdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { type BackpackOptions, startBackpack } from '../../../src/server.js'
import { untilCompared } from '../started.js'

export interface Report {
  readonly stores: string[]
  readonly sizeBytes: number
  readonly writtenBytes: number
  readonly freedBytes: number
  readonly problems: string[]
}

/** The exit codes of `backpack backup` and `backpack restore`. With 'problems' the command has finished, and lists them. */
const exitCodes = { success: 0, failure: 1, problems: 3 } as const

interface RunOptions {
  readonly args?: readonly string[]
  /** Default: 'success'. */
  readonly endsWith?: keyof typeof exitCodes
}

export async function serve(options: BackpackOptions) {
  const backpack = await startBackpack({ ...options, store: { reserveBytes: 0, ...options.store } })
  onTestFinished(backpack.close)
  async function send(method: string, key: string, body?: string) {
    const response = await fetch(`${backpack.url}/photos/${key}`, { method, ...(body && { body }) })
    const text = await response.text()
    if (!response.ok) throw new Error(`${method} ${key}: ${response.status} ${text}`)
    return { text, etag: response.headers.get('etag') }
  }

  async function objects(): Promise<Record<string, string>> {
    const found: Record<string, string> = {}
    for (const [, key = ''] of (await send('GET', '')).text.matchAll(/<Key>([^<]*)/g))
      found[key] = (await send('GET', key)).text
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
    if (options.disks ?? options.replicas) await untilCompared(this.directory)
    await server.close()
  }

  run(args: readonly string[] = [], options?: CommandOptions) {
    return runCommand('backpack', ['backup', this.directory, this.target, ...args], options)
  }

  async backUp({ args = [], endsWith = 'success' }: RunOptions = {}): Promise<Report> {
    const result = await this.run(['--json', ...args])
    expect(result.code, result.stderr).toBe(exitCodes[endsWith])
    return JSON.parse(result.stdout) as Report
  }

  /** Expects a refusal that leaves the manifest and its segments as they are. */
  async expectRejection(message: RegExp, directory = this.directory): Promise<void> {
    const before = hashesBelow(this.target)
    const result = await runCommand('backpack', ['backup', directory, this.target])
    expect(result).toMatchObject({ code: 1, stdout: '', stderr: expect.stringMatching(message) as unknown })
    expect(hashesBelow(this.target)).toMatchObject(before)
  }

  async restore({ args = [], endsWith = 'success' }: RunOptions = {}): Promise<string> {
    const directory = temporaryDirectory()
    const result = await runCommand('backpack', ['restore', this.target, directory, ...args])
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

export function withFault(name: 'KILL_AT_STEP' | 'FREE_BYTES', value: number): CommandOptions {
  const preload = join(import.meta.dirname, 'inject-fault.cjs')
  return { env: { NODE_OPTIONS: `--require "${preload}"`, [name]: String(value) } }
}
