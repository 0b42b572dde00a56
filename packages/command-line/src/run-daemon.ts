// The lifecycle of every daemon: open, serve, wait for the signal, finish the work in flight, close.
import { once } from 'node:events'
import { exitCodes, CliError } from './cli-error.js'
import { printNote } from './output.js'
import { reportError } from './run-command.js'
import { codeOf, preloadCrc32 } from '@backpack/protocol'
import { pollUntil } from '@backpack/system'

const pollIntervalMs = 200

export interface DaemonLifecycle<Opened> {
  readonly log: { info(message: string): void }
  /** Rejects with a CliError that says what to do. */
  readonly open: () => Promise<Opened>
  /** Starts to listen, and tells the user so. */
  readonly serve: (opened: Opened) => Promise<void>
  /** Finishes the work in progress. It is called after an error too. */
  readonly close: (opened: Opened) => Promise<void>
  /** What close() finishes, as the log shows it: `answering the requests under way`. */
  readonly finishing: string
}

export interface ClusterRoot {
  readonly zkServers: string
  readonly zkRoot: string
}

export interface RequestedAddress {
  /** Used if the error does not name the address. */
  readonly host: string
  readonly port: number
  /** True if host and port are the options `--host` and `--port`. By default they are arguments. */
  readonly areOptions?: boolean
}

/** Serves until `signal` is aborted. Returns the exit code. */
export async function runDaemon<Opened>(
  lifecycle: DaemonLifecycle<Opened>,
  signal: AbortSignal,
): Promise<number> {
  preloadCrc32()
  // LevelDB gives its files the mode that the umask allows.
  const umask = process.umask(0o077)
  try {
    return await runLifecycle(lifecycle, signal)
  } finally {
    process.umask(umask)
  }
}

async function runLifecycle<Opened>(
  { log, open, serve, close, finishing }: DaemonLifecycle<Opened>,
  signal: AbortSignal,
): Promise<number> {
  let opened: Opened
  try {
    opened = await open()
  } catch (error) {
    // A stop that ends the opening of a large disk is as orderly as any other.
    if (signal.aborted && error === signal.reason) return exitCodes.done
    throw error
  }
  try {
    if (signal.aborted) return exitCodes.done
    await serve(opened)
    if (!signal.aborted) await once(signal, 'abort')
    log.info(`stopping: ${finishing}`)
  } finally {
    // runCommand() reports no error after a signal, but this one says why the process does not end.
    await close(opened).catch((error: unknown) => {
      if (signal.aborted) reportError(error)
      throw error
    })
  }
  log.info('stopped')
  return exitCodes.done
}

/**
 * A daemon may start before its cluster is made. It is not ready until then, and perhaps its root is wrong. Resolves when there
 * is a cluster, or when `signal` is aborted. Meanwhile it tells the user what is missing.
 */
export async function untilCluster(
  daemon: { readonly hasCluster: boolean },
  { zkServers, zkRoot }: ClusterRoot,
  signal: AbortSignal,
): Promise<void> {
  if (daemon.hasCluster) return
  printNote(`There is no cluster at ${zkRoot} on ${zkServers}: is the root right? Waiting for it.`)
  printNote(
    `To create one, run: backpack-cluster init <redis servers> --zookeeper ${zkServers} --root ${zkRoot}`,
  )
  await pollUntil(() => daemon.hasCluster || signal.aborted, { everyMs: pollIntervalMs })
}

/**
 * Explains to the user why a daemon found no cluster. Returns a CliError if the cluster's model cannot be read. Returns any
 * other error unchanged.
 */
export function clusterError(cause: unknown): unknown {
  if (codeOf(cause) === 'TREE_REFUSED') return new CliError((cause as Error).message, { cause })
  if (codeOf(cause) !== 'TREE_AWAY') return cause
  return new CliError((cause as Error).message, {
    advice: 'Is ZooKeeper running, and are its address and the root right?',
    cause,
  })
}

/**
 * Explains to the user who chose an address why a program could not listen on it. Returns a CliError for the common errors of
 * listening. Returns any other error unchanged.
 */
export function listenError(cause: unknown, requested: RequestedAddress): unknown {
  const {
    code,
    address,
    hostname,
    port = requested.port,
  } = cause as NodeJS.ErrnoException & {
    address?: string
    hostname?: string
    port?: number
  }
  const host = hostname ?? address ?? requested.host
  const withPort = requested.areOptions === true ? ' with --port' : ''
  const withHost = requested.areOptions === true ? '--host ' : ''
  switch (code) {
    case 'EADDRINUSE':
      return new CliError(`Port ${port} of ${host} is in use by another program.`, {
        advice: `Stop that program (\`ss -ltnp\` shows it), or choose another port${withPort}.`,
        cause,
      })
    case 'EACCES':
      return new CliError(`This user may not listen on port ${port}.`, {
        advice: `Choose a port of 1024 or higher${withPort}.`,
        cause,
      })
    case 'EADDRNOTAVAIL':
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
    case 'EINVAL':
      return new CliError(`${host} is not an address of this machine.`, {
        advice: `Use ${withHost}127.0.0.1 for this machine only, or ${withHost}0.0.0.0 for all its addresses.`,
        cause,
      })
    default:
      return cause
  }
}
