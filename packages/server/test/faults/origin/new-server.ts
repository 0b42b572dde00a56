// The server that a site moves to, as its owner and its application see it. It keeps a transcript for the report of a failure.
import { runHosted } from '@backpack/test-cluster/command-host'
import type { CommandResult } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect } from 'vitest'
import { credentials } from '../../backup/off-site/minio.js'
import type { Build } from '../owner/site.js'
import { encodeName } from './old-places.js'
import type { Content } from './old-site.js'

/** A line of `bucket origin --list --json`. */
export interface Listed {
  readonly path: string
  readonly name?: string
  readonly state: 'hidden' | 'left-behind'
  readonly cause: string
  readonly remedy?: string
}

export class NewServer {
  readonly directory = join(temporaryDirectory(), 'data')
  readonly transcript: string[] = []
  url = ''
  readonly #build: Build

  constructor(build: Build) {
    this.#build = build
  }

  async start(): Promise<void> {
    const { url = '', error } = await this.#build.order({ start: { directory: this.directory } })
    expect(error).toBeUndefined()
    this.url = url
  }

  async killAndStart(): Promise<void> {
    this.transcript.push('# The server is killed, and starts again')
    await this.#build.kill()
    await this.start()
  }

  async attempt(...words: string[]): Promise<CommandResult> {
    const result = await runHosted(this.#build.pathOf('backpack'), [...words, '--file', this.directory], {
      env: credentials,
    })
    const output = (result.stdout + result.stderr).trim().replaceAll(/^/gm, '    ')
    if (!words.includes('--json'))
      this.transcript.push(`backpack ${words.join(' ')}  # exit code ${result.code}\n${output}`)
    return result
  }

  async run(...words: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.attempt(...words)
    expect(code, `backpack ${words.join(' ')}\n${stderr}`).toBe(0)
    return stdout
  }

  /** What is hidden or left behind. Undefined if the command gives no list. */
  async list(...words: string[]): Promise<Listed[] | undefined> {
    const { code, stdout } = await this.attempt('bucket', 'origin', 'photos', ...words, '--list', '--json')
    const lines = stdout.split('\n').filter((line) => line.includes('"path"'))
    return code !== 0 && lines.length === 0 ? undefined : lines.map((line) => JSON.parse(line) as Listed)
  }

  /** Until the copy has ended, or says that it cannot continue. Returns whether it has ended. */
  async waitForCopy(): Promise<boolean> {
    let isCopied = false
    const hasStopped = async () => {
      const { origins } = JSON.parse(await this.run('status', '--json')) as {
        origins: [{ isCopied: boolean; problem?: string }]
      }
      isCopied = origins[0].isCopied
      return isCopied || origins[0].problem !== undefined
    }
    await expect.poll(hasStopped, { interval: 1_000 }).toBe(true)
    return isCopied
  }

  request(name: string, init?: RequestInit): Promise<Response> {
    return fetch(`${this.url}/photos/${encodeName(name)}`, init)
  }

  /** A failure is returned as a content that no object has. */
  async read(name: string): Promise<Content> {
    const response = await this.request(name)
    const bytes = Buffer.from(await response.arrayBuffer())
    if (response.status === 404) return undefined
    return response.ok ? bytes : Buffer.from(`status ${response.status}`)
  }

  /** Uploads or deletes. */
  async write(name: string, body: Content): Promise<void> {
    const response = await this.request(name, body ? { method: 'PUT', body } : { method: 'DELETE' })
    expect(response.ok, await response.text()).toBe(true)
  }

  /** The XML of one page, which has room for all objects of these tests. */
  async listing(): Promise<string> {
    const text = await (await fetch(`${this.url}/photos?encoding-type=url`)).text()
    expect(text).toContain('<IsTruncated>false')
    return text
  }

  async names(): Promise<string[]> {
    return [...(await this.listing()).matchAll(/<Key>([^<]*)/g)].map(([, name]) => decodeURIComponent(name!))
  }
}
