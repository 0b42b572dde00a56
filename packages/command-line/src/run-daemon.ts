// The lifecycle of every daemon: open, serve, wait for the signal, finish the work in flight, close.
import { once } from 'node:events'
import { exitCodes } from './cli-error.js'

export interface DaemonLife<Opened> {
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

/** Serves until `signal` is aborted. Returns the exit code. */
export async function runDaemon<Opened>(
  { log, open, serve, close, finishing }: DaemonLife<Opened>,
  signal: AbortSignal,
): Promise<number> {
  const opened = await open()
  try {
    if (signal.aborted) return exitCodes.done
    await serve(opened)
    if (!signal.aborted) await once(signal, 'abort')
    log.info(`stopping: ${finishing}`)
  } finally {
    await close(opened)
  }
  log.info('stopped')
  return exitCodes.done
}
