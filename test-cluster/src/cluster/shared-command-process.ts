// Runs the commands of one cluster sequentially in a single process. Most of the cost of a short command is the start of Node.
import { join } from 'node:path'
import { LineProcess } from '../helpers/line-process.js'
import type { ProgramResult } from '../servers/run-program.js'
import { workspaceFolder } from './workspace-programs.js'

/** Only guards against a command that hangs. */
const commandMsMax = 120_000

interface HostResponse {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

export class SharedCommandProcess {
  readonly #env: NodeJS.ProcessEnv
  #process: LineProcess | undefined
  #previous: Promise<unknown> = Promise.resolve()
  #closed = false

  constructor(env: NodeJS.ProcessEnv) {
    this.#env = env
  }

  /** Runs a file in `bin` after the commands before it. Rejects when the process ends meanwhile. */
  run(path: string, args: readonly string[]): Promise<ProgramResult> {
    const result = this.#previous.then(() => this.#runNow(path, args))
    this.#previous = result.catch(() => undefined)
    return result
  }

  /** Kills the running command, and rejects the queued ones. Idempotent. */
  async close(): Promise<void> {
    this.#closed = true
    await this.#process?.end()
  }

  async #runNow(path: string, args: readonly string[]): Promise<ProgramResult> {
    if (this.#closed) throw new Error(`The cluster is closed: ${path} is not run`)
    // Not relative to this file, which is at another depth when it is built.
    const hostPath = join(workspaceFolder(), 'test-cluster/src/helpers/command-host-process.mjs')
    const host = this.#process ?? new LineProcess(process.execPath, [hostPath])
    this.#process = host
    const timer = setTimeout(() => host.signal('SIGKILL'), commandMsMax)
    try {
      const request = { path, args, env: this.#env, cwd: process.cwd(), input: '' }
      const { code, stdout, stderr } = await host.call<HostResponse>(request)
      return { exitCode: code, stdout, stderr }
    } catch (cause) {
      await host.end()
      this.#process = undefined
      throw new Error(`${path} ${args.join(' ')} did not finish`, { cause })
    } finally {
      clearTimeout(timer)
    }
  }
}
