// Logs requests that fail with 5xx. Anybody can cause the error responses that are part of normal operation, so they get one line
// without a stack. Any other error is a fault to be investigated.
import { type ClusterErrorCode, codeOf, isAbandonment, isShortage } from '@backpack/protocol'

/** Receives what a daemon reports about itself. A pino logger fits. */
export interface DaemonLog {
  info(details: object, message: string): void
  warn(details: object, message: string): void
  error(details: object, message: string): void
}

export const silentLog: DaemonLog = { info() {}, warn() {}, error() {} }

const expected: Readonly<Partial<Record<ClusterErrorCode, 'info' | 'warn'>>> = {
  NOT_CONFIGURED: 'info',
  COORDINATOR_BUSY: 'info',
  COORDINATOR_CLOSED: 'info',
  SHARD_FULL: 'warn',
  OUT_OF_SPACE: 'warn',
  NOTHING_FITS: 'warn',
  NO_WRITABLE_SHARD: 'warn',
  NODE_AWAY: 'warn',
  NODES_AWAY: 'warn',
  NO_NODE_TOOK_IT: 'warn',
  COPIES_MISSING: 'warn',
  QUEUE_AWAY: 'warn',
}

export function isExpected(thrown: unknown): boolean {
  const code = codeOf(thrown)
  return code !== undefined && expected[code] !== undefined
}

export function logFailure(log: DaemonLog, thrown: unknown, details: object, message: string): void {
  if (isAbandonment(thrown)) return
  const code = codeOf(thrown)
  const level = isShortage(thrown) ? 'warn' : code === undefined ? undefined : expected[code]
  if (level === undefined) log.error({ err: thrown, ...details }, message)
  else log[level]({ code, error: (thrown as Error).message, ...details }, message)
}
