// A store with a daemon in front of it, both gone when the test ends.
import { pino } from 'pino'
import { onTestFinished } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { startDaemon, Store } from '../../src/index.js'
import type { Daemon, DaemonOptions, StoreOptions } from '../../src/index.js'

export interface RunningDaemon extends Daemon {
  readonly store: Store
  readonly path: string
}

export interface RunOptions extends Partial<DaemonOptions> {
  readonly storeOptions?: Partial<StoreOptions>
}

export const silentLog = pino({ level: 'silent' })

/** Keeps each line as text. */
export function memoryLog(level: string) {
  const written: string[] = []
  const log = pino({ level }, { write: (line: string) => void written.push(line) })
  return { log, written }
}

/** The fast path and node:http, for tests that must pass on both. */
export const httpPaths = [
  { httpPath: 'fast path', fastLane: true },
  { httpPath: 'node:http', fastLane: false },
] as const

/** Starts a daemon on a free port. */
export async function runDaemon({ storeOptions, ...options }: RunOptions = {}): Promise<RunningDaemon> {
  const path = storeOptions?.path ?? temporaryDirectory()
  const store =
    options.store ?? (await Store.open({ reserveBytes: 0, compactGraceMs: 0, ...storeOptions, path }))
  onTestFinished(() => store.close())
  const daemon = await startDaemon({ host: '127.0.0.1', port: 0, log: silentLog, ...options, store })
  onTestFinished(() => daemon.drain())
  return { ...daemon, store, path }
}

/** Lets a chunk just written to a loopback socket reach the server of this process before the next one is. */
export async function untilDelivered(): Promise<void> {
  for (let turn = 0; turn < 3; turn++) await new Promise(setImmediate)
}
