// Explains to the user who chose an address why a program could not listen on it.
import { CliError } from './cli-error.js'

export interface RequestedAddress {
  /** Used if the error does not name the address. */
  readonly host: string
  readonly port: number
  /** True if host and port are the options `--host` and `--port`. By default they are arguments. */
  readonly areOptions?: boolean
}

/** Returns a CliError for the common errors of listening. Returns any other error unchanged. */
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
        advice: `Stop that one (\`ss -ltnp\` shows it), or choose another port${withPort}.`,
        cause,
      })
    case 'EACCES':
      return new CliError(`This user may not listen on port ${port}.`, {
        advice: `Choose a port from 1024 on${withPort}.`,
        cause,
      })
    case 'EADDRNOTAVAIL':
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
    case 'EINVAL':
      return new CliError(`${host} is no address of this machine.`, {
        advice: `Use ${withHost}127.0.0.1 for this machine only, or ${withHost}0.0.0.0 for all its addresses.`,
        cause,
      })
    default:
      return cause
  }
}
