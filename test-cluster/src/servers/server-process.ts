// A server as a child process. Its output is kept for error messages. It is signalled only by its own pid, and ends with its
// owner.
import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { appendFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { until } from '../helpers/until.js'
import { ProcessOutput } from './process-output.js'
import { spawnGuarded } from './spawn-clean.js'

/** A busy machine may take long. */
const startMs = 60_000
const stopMs = 15_000
/** Polling more often takes CPU time from the starting server. */
const pollMs = 20

export interface ServerProcessOptions {
  readonly cwd?: string | undefined
  readonly env?: NodeJS.ProcessEnv | undefined
  /** A file to which all its output is appended. */
  readonly logPath?: string | undefined
}

export class ServerProcess {
  readonly #child: ChildProcessWithoutNullStreams
  readonly #ended: Promise<void>
  readonly #output: ProcessOutput

  constructor(program: string, args: readonly string[], { logPath, ...options }: ServerProcessOptions = {}) {
    this.#child = spawnGuarded(program, args, options)
    this.#output = new ProcessOutput(this.#child, (text) => {
      if (logPath !== undefined) appendFileSync(logPath, text)
    })
    this.#ended = new Promise((resolve) => {
      this.#child.once('close', () => resolve())
      this.#child.once('error', () => resolve())
    })
    // The processes that it started end with it. Otherwise workers of nginx would outlive a killed master.
    this.#child.once('exit', () => this.#child.stdin.end())
  }

  get pid(): number {
    return this.#child.pid ?? 0
  }

  get running(): boolean {
    return this.#child.pid !== undefined && this.#child.exitCode === null && this.#child.signalCode === null
  }

  get exitCode(): number | null {
    return this.#child.exitCode
  }

  /** Only the tail of the output is kept, also of `stderr`. */
  get stdout(): string {
    return this.#output.stdout
  }

  get stderr(): string {
    return this.#output.stderr
  }

  /** Both streams, one after the other. */
  get output(): string {
    return this.#output.all
  }

  /** Resolves when one of the two matches. Rejects when the server ends before that, or after `limitMs`. */
  printed(pattern: RegExp, limitMs?: number): Promise<RegExpExecArray> {
    return this.#output.printed(pattern, limitMs)
  }

  /** Resolves when `isReady` is true. Rejects with the output when the server ends before that, or after `limitMs`. */
  async serves(what: string, isReady: () => Promise<boolean>, limitMs = startMs): Promise<void> {
    const hasStarted = async () => !this.running || (await isReady()) || delay(pollMs, false)
    try {
      await until(hasStarted, `${what} serves`, limitMs)
    } catch (cause) {
      throw new Error(`${what} does not serve:\n${this.output}`, { cause })
    }
    if (this.running) return
    await this.#ended
    throw new Error(`${what} ended:\n${this.output}`)
  }

  kill(signal: NodeJS.Signals = 'SIGKILL'): void {
    if (this.running) this.#child.kill(signal)
  }

  /** Resolves when it has ended. */
  ended(): Promise<void> {
    return this.#ended
  }

  /** Sends SIGTERM, and SIGKILL if that does not end it. */
  async stop(): Promise<void> {
    this.kill('SIGTERM')
    const timer = setTimeout(() => this.kill('SIGKILL'), stopMs)
    await this.#ended
    clearTimeout(timer)
  }
}
