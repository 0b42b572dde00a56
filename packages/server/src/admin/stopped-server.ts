// Opens a stopped server in the process of a command, so that the command works as it does while the server runs.
import { actAsOwner, CliError, printNote, showName } from '@backpack/command-line'
import { codeOf, detailOf } from '@backpack/protocol'
import { pollUntil, silentLog } from '@backpack/system'
import type { CoordinatorOptions, Core } from '@backpack/coordinator/core'
import { DirectoryWait, lockForCommand } from '../directory/directory-lock.js'
import { type OpenServer, openServer } from '../start/open-server.js'
import { IndexWait } from '../start/index-wait.js'

interface StoppedServerOptions extends Pick<CoordinatorOptions, 'spoolDirectory' | 'limits'> {
  readonly signal: AbortSignal | undefined
  readonly showsProgress: boolean
}

/**
 * Waits while another command has the directory, and while the server is starting or stopping. Returns undefined if it has started
 * meanwhile. Throws CliError, and the errors of openServer().
 */
export async function openStopped(
  stoppedDirectory: () => Promise<string | undefined>,
  options: StoppedServerOptions,
): Promise<OpenServer | undefined> {
  using wait = new DirectoryWait(options.signal)
  for (let isFirst = true; ; isFirst = false) {
    const directory = await stoppedDirectory()
    if (directory === undefined) return undefined
    try {
      return await open(directory, options)
    } catch (error) {
      if (codeOf(error) !== 'QUEUE_LOCKED') throw error
      const pid = String(detailOf(error, 'pid'))
      if (isFirst) printNote(`Waiting for process ${pid}, which is using ${directory}.`)
      if (!(await wait.pause(directory)))
        throw new CliError(`${directory} is in use by process ${pid}.`, {
          advice: 'That is another command, or a server that is starting or stopping. Try again later.',
        })
    }
  }
}

async function open(
  directory: string,
  { spoolDirectory, limits, signal, showsProgress }: StoppedServerOptions,
): Promise<OpenServer> {
  actAsOwner(directory)
  const lock = await lockForCommand(directory)
  let server: OpenServer | undefined
  const close = async () => {
    try {
      await server?.close()
    } finally {
      await lock.release()
    }
  }
  try {
    const onFatal = (error: Error) => printNote(`Error: ${error.message}`)
    const onProgress = showsProgress ? (line: string) => printNote(showName(line)) : undefined
    server = await openServer({
      directory,
      isCommand: true,
      spoolDirectory,
      limits,
      signal,
      log: silentLog,
      onFatal,
      onProgress,
    })
    for (const { problem } of server.copies) if (problem !== undefined) printNote(`Warning: ${problem}.`)
    const { readiness } = (server.coordinator.core as Core).status
    // After the deadline, the command reports what is unavailable.
    using wait = new IndexWait(server)
    // Waiting does not help if the only current copy is on a replica that is unreachable.
    const hasSettled = async () =>
      (await readiness.isReady()) || readiness.waitsFor.length > 0 || wait.deadline.isOver
    if (server.canBecomeReady) await pollUntil(hasSettled, { everyMs: 50, signal })
    return { ...server, close }
  } catch (error) {
    await close()
    throw error
  }
}
