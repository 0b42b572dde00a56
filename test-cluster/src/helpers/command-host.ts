// Runs commands as runCommand() does, but all in one process: for a short command, most of the time is the start of its process.
import { join } from 'node:path'
import { builtCommand } from './built-command.js'
import { LineProcess } from './line-process.js'
import {
  type CommandOptions,
  type CommandResult,
  environmentOf,
  runCommand,
  withoutProgress,
} from './run-command.js'
import { WorkerWatch } from './worker-watch.js'

/** Only guards against a command that hangs. */
const commandMsMax = 180_000

let host: LineProcess | undefined
let isBusy = false

/**
 * For commands that end by themselves and print text. While one runs, others get their own processes, so that they really run at
 * the same time. So does a command with NODE_OPTIONS, which apply only to a new process.
 */
export async function runHosted(
  command: string,
  args: readonly string[],
  { input = '', ...options }: CommandOptions & { readonly input?: string | Buffer | undefined } = {},
): Promise<CommandResult> {
  if (isBusy || options.env?.['NODE_OPTIONS'] !== undefined)
    return runCommand(command, args, { input, ...options })
  isBusy = true
  const timer = setTimeout(() => host?.signal('SIGKILL'), commandMsMax)
  try {
    host ??= await WorkerWatch.get().share(startHost)
    const { stderr, ...result } = await host.call<CommandResult>({
      path: builtCommand(command),
      args,
      env: environmentOf(options),
      cwd: options.cwd ?? process.cwd(),
      input: Buffer.from(input).toString('base64'),
    })
    return { ...result, stderr: withoutProgress(stderr) }
  } catch (error) {
    await host?.end()
    host = undefined
    throw error
  } finally {
    clearTimeout(timer)
    isBusy = false
  }
}

function startHost(): LineProcess {
  // The host lives long, and the buffers of its commands would cause many collections of the whole heap.
  const flags = ['--external-memory-accounted-in-global-limit', '--initial-old-space-size=128']
  return new LineProcess(process.execPath, [...flags, join(import.meta.dirname, 'command-host-process.mjs')])
}
