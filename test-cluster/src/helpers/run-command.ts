// Runs the built commands of this workspace as users do, each in its own process.
import { type ChildProcess, spawn, type SpawnOptions } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { inject, onTestFinished } from 'vitest'
import { ProcessOutput } from '../servers/process-output.js'
import { builtCommand } from './built-command.js'
import { patientLimits } from './patient-limits.js'

declare module 'vitest' {
  interface ProvidedContext {
    hasLongDeadlines?: boolean
  }
}

/** Only guards against hangs. */
const limitMs = 180_000
const shiftedClock = join(import.meta.dirname, 'shifted-clock.cjs')
const defaultLimits = join(import.meta.dirname, 'default-limits.cjs')
const longDeadlines = { ...patientLimits, connectMs: 10_000, readSilenceMsMax: 20_000 }

export interface CommandOptions {
  /** Added to the environment of the tests. From that, variables that begin with BACKPACK_ are not passed on, except BACKPACK_LIMIT_WARNINGS. */
  readonly env?: Readonly<Record<string, string>>
  readonly cwd?: string
  /** How far the command's system clock is ahead. It may be negative. */
  readonly clockAheadMs?: number
}

type SpawnedOptions = SpawnOptions & Pick<CommandOptions, 'clockAheadMs'>

export interface CommandResult {
  /** Null when a signal ended it. */
  readonly code: number | null
  readonly stdout: string
  /** Without progress lines. A command shows some after two seconds, and on a busy machine any command may take that long. */
  readonly stderr: string
}

/** A progress bar or a count on its own line, and the empty line after the last one. */
const progress = /^(?:opening .*|[a-z]+ing) (?:\[[=-]*\] \d+ %.*|[\d.,]+(?: [KMGTP]?B)?)\n+/gm

export function withoutProgress(stderr: string): string {
  return stderr.replace(progress, '')
}

/** The environment of a command. */
export function environmentOf({ env, clockAheadMs }: SpawnedOptions): NodeJS.ProcessEnv {
  const inherited = Object.entries(process.env).filter(
    ([name]) => !name.startsWith('BACKPACK_') || name === 'BACKPACK_LIMIT_WARNINGS',
  )
  const clock = clockAheadMs !== undefined && { TEST_CLOCK_AHEAD_MS: String(clockAheadMs) }
  return { ...Object.fromEntries(inherited), ...env, ...clock }
}

/** Runs a command such as `backpack-coordinator-init` to its end. */
export async function runCommand(
  command: string,
  args: readonly string[],
  { input, ...options }: CommandOptions & { readonly input?: string | Buffer | undefined } = {},
): Promise<CommandResult> {
  const running = new RunningCommand(command, args, { ...options, timeout: limitMs, killSignal: 'SIGKILL' })
  running.child.stdin?.end(input)
  return running.ended()
}

/** Starts a command. If it still runs when the test ends, it is killed. Its standard input is a pipe that stays open. */
export function startCommand(
  command: string,
  args: readonly string[],
  options: CommandOptions = {},
): RunningCommand {
  const running = new RunningCommand(command, args, options)
  onTestFinished(async () => {
    running.kill('SIGKILL')
    await running.ended()
  })
  return running
}

export class RunningCommand {
  readonly child: ChildProcess
  readonly #output: ProcessOutput
  readonly #ended: Promise<unknown[]>

  constructor(command: string, args: readonly string[], options: SpawnedOptions) {
    const file = builtCommand(command)
    const preload = options.clockAheadMs === undefined ? [] : ['--require', shiftedClock]
    const env = environmentOf(options)
    if (getsLongDeadlines(file, args, options)) {
      preload.push('--require', defaultLimits)
      env['TEST_DEFAULT_LIMITS'] ??= JSON.stringify(longDeadlines)
    }
    this.child = spawn(file.endsWith('.sh') ? 'sh' : process.execPath, [...preload, file, ...args], {
      ...options,
      env,
    })
    this.#ended = once(this.child, 'close')
    this.#output = new ProcessOutput(this.child)
    // The command may end without having read everything.
    this.child.stdin?.on('error', () => undefined)
  }

  get pid(): number {
    return this.child.pid ?? 0
  }

  get stdout(): string {
    return this.#output.stdout
  }

  get stderr(): string {
    return this.#output.stderr
  }

  /** Resolves when one of the two streams matches. Rejects when the command ends before that. */
  printed(pattern: RegExp, waitMsMax?: number): Promise<RegExpExecArray> {
    return this.#output.printed(pattern, waitMsMax)
  }

  kill(signal: NodeJS.Signals): void {
    this.child.kill(signal)
  }

  async ended(): Promise<CommandResult> {
    const [code] = (await this.#ended) as [number | null]
    return { code, stdout: this.stdout, stderr: withoutProgress(this.stderr) }
  }
}

/** In the stages whose files share the machine. A test with a preload chooses its own. */
function getsLongDeadlines(file: string, [subcommand]: readonly string[], { env }: SpawnedOptions): boolean {
  const isServer = subcommand === 'start' && file === builtCommand('backpack')
  return isServer && env?.['NODE_OPTIONS'] === undefined && inject('hasLongDeadlines') === true
}
