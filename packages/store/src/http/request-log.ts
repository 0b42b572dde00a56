import type { DaemonLog } from '@backpack/system'

export type RequestLog = (fields: object, message: string) => void

interface LeveledLog extends DaemonLog {
  debug?: RequestLog
  isLevelEnabled?: (level: string) => boolean
}

/** Where every request is logged: a pino logger at the level `debug`. Undefined for all other logs. */
export function requestLogOf(log: LeveledLog): RequestLog | undefined {
  if (log.isLevelEnabled?.('debug') !== true) return undefined
  return (fields, message) => log.debug?.(fields, message)
}
