// Opens a stopped server in the process of a command, so that the command works as it does while the server runs.
import { type ClusterSnapshot, isOneProcess, type TreeAddress } from '@backpack/cluster-model'
import { CliError, printNote, Progress, shellWord } from '@backpack/command-line'
import { codeOf, detailOf } from '@backpack/protocol'
import { anySignal, silentLog } from '@backpack/system'
import type { CoordinatorOptions, Core } from '@backpack/coordinator/core'
import { statSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { dataFiles } from '../directory/data-directory.js'
import { directoryBackoff, lockForCommand } from '../directory/directory-lock.js'
import type { OpenServer } from '../start/open-server.js'
import { type ClusterArguments, withWatch } from './cluster-options.js'

/** Long enough to rebuild the name index of some million photos. The command then reports what is unavailable. */
const readyMsMax = 300_000

interface StoppedServerOptions extends Pick<CoordinatorOptions, 'limits'> {
  readonly signal?: AbortSignal | undefined
}

interface StoppedServer extends OpenServer {
  readonly core: Core
}

/** The data directory, if the configuration is that of a server which is not running. */
export function stoppedDirectoryOf(address: TreeAddress, snapshot: ClusterSnapshot): string | undefined {
  const isServer =
    'file' in address &&
    basename(address.file) === dataFiles.model &&
    isOneProcess(snapshot) &&
    (snapshot.queue?.servers.length ?? 0) === 0
  const isRunning = snapshot.daemons.some(({ kind }) => kind === 'coordinator')
  return isServer && !isRunning ? dirname(address.file) : undefined
}

/**
 * Returns undefined for a cluster and for a server that is running. Waits while another command has the directory, and while the server
 * is starting or stopping. Throws CliError, and the errors of openServer().
 */
export function openIfStopped(
  args: ClusterArguments & { readonly json?: boolean; readonly quiet?: boolean },
  options: StoppedServerOptions,
): Promise<StoppedServer | undefined> {
  return withWatch(args, async (watch, _tree, address) => {
    const backoff = directoryBackoff(options.signal)
    for (let isFirst = true; ; isFirst = false) {
      const directory = stoppedDirectoryOf(address, watch.snapshot)
      if (directory === undefined) return undefined
      try {
        return await open(directory, options, args.json !== true && args.quiet !== true)
      } catch (error) {
        if (codeOf(error) !== 'QUEUE_LOCKED') throw error
        const pid = String(detailOf(error, 'pid'))
        if (isFirst) printNote(`Waiting for process ${pid}, which is using ${directory}.`)
        if (!(await backoff.pause()))
          throw new CliError(`${directory} is in use by process ${pid}.`, {
            advice: 'That is another command, or a server that is starting or stopping. Try again later.',
          })
      }
    }
  })
}

async function open(
  directory: string,
  { limits, signal }: StoppedServerOptions,
  showsProgress: boolean,
): Promise<StoppedServer> {
  refuseOtherUser(directory)
  const { openServer } = await import('../start/open-server.js')
  const lock = lockForCommand(directory)
  using _progress = new Progress({ label: `opening ${directory}`, enabled: showsProgress })
  let server: OpenServer | undefined
  const close = async () => {
    try {
      await server?.close()
    } finally {
      lock.release()
    }
  }
  try {
    const onFatal = (error: Error) => printNote(`Error: ${error.message}`)
    server = await openServer({ directory, isCommand: true, limits, log: silentLog, onFatal })
    for (const { problem } of server.copies) if (problem !== undefined) printNote(`Warning: ${problem}.`)
    const deadline = anySignal([AbortSignal.timeout(readyMsMax), ...(signal ? [signal] : [])])
    if (server.canBecomeReady)
      await server.coordinator.whenReady({ signal: deadline }).catch(() => signal?.throwIfAborted())
    return { ...server, core: server.coordinator.core as Core, close }
  } catch (error) {
    await close()
    throw error
  }
}

/** The server could not open the files that root would create in its stores. */
function refuseOtherUser(directory: string): void {
  const { uid } = statSync(directory)
  if (process.getuid?.() !== 0 || uid === 0) return
  throw new CliError(`The server is stopped, and ${directory} belongs to another user than root.`, {
    advice: `Start the server, or run the command as that user: sudo -u ${shellWord(`#${uid}`)} backpack …`,
  })
}
