import { runHosted } from '@backpack/test-cluster/command-host'
import { type CommandResult, type RunningCommand, startCommand } from '@backpack/test-cluster/run-command'

/** Runs `backpack` to completion, with `input` as its standard input. For `serve`, use it only where the start is refused. */
export function backpack(args: readonly string[], input?: string | Buffer): Promise<CommandResult> {
  return runHosted('backpack', args, { input })
}

/** A served directory that may use the whole disk and is not compacted automatically unless `args` say otherwise; `url` ends with a slash. */
export async function startServe(
  directory: string,
  args: readonly string[] = [],
): Promise<{ readonly running: RunningCommand; readonly url: string }> {
  const reserve = args.includes('--reserve-bytes') ? [] : ['--reserve-bytes', '0']
  const still = args.includes('--compact-garbage') ? [] : ['--compact-garbage', '0']
  const running = startCommand('backpack', ['serve', directory, '--port', '0', ...reserve, ...still, ...args])
  return { running, url: await servedUrl(running) }
}

/** Resolves once the store serves. */
export async function servedUrl(running: RunningCommand): Promise<string> {
  const [, url = ''] = await running.printed(/Serving .* at (http:\S+) /)
  return url
}
