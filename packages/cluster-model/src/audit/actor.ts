// Who made a change, and from where.
import { hostname, userInfo } from 'node:os'

export type Actor = ProcessActor | ClientActor

/** A process with access to the configuration itself. It could also alter the audit log, so what it says of itself is not verified. */
export interface ProcessActor {
  /** `start` is a server that applies its own options and environment. */
  readonly via: 'command' | 'start' | 'library'
  readonly user: string
  /** The user who ran sudo. */
  readonly sudoUser?: string | undefined
  readonly host: string
  readonly pid: number
  /** The client of the SSH session that the process runs in. */
  readonly address?: string | undefined
}

/** The sender of a request. */
export interface ClientActor {
  readonly via: 's3' | 'console'
  /** The access key whose secret signed the request, if any. */
  readonly key: string | null
  /** The access key that the request named without proving it. */
  readonly claimedKey?: string | undefined
  readonly address: string
}

export function processActor(via: ProcessActor['via']): ProcessActor {
  return {
    via,
    user: userName(),
    sudoUser: process.env['SUDO_USER'] || undefined,
    host: hostname(),
    pid: process.pid,
    address: process.env['SSH_CONNECTION']?.split(' ', 1)[0] || undefined,
  }
}

/** A user id without an entry in the password file has no name. */
export function userName(): string {
  try {
    return userInfo().username
  } catch {
    return `user ${process.getuid?.() ?? 'unknown'}`
  }
}
