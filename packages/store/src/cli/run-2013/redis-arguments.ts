// Reads [redis host] [redis port] at the end of a command's arguments. Without them the embedded key map is used. The password and
// TLS come from the environment.
import { parseArguments, portArgument } from '@backpack/command-line'
import type { StoreOptions } from '../../engine/options.js'
import { keyMapOf } from '../key-map-arguments.js'

const defaultRedisPort = '6379'

/** Throws CliError if the port is not valid, and like keyMapOf(). */
export async function keyMapOf2013(
  host: string | undefined,
  port: string = defaultRedisPort,
): Promise<NonNullable<StoreOptions['keyMap']>> {
  if (host === undefined) return keyMapOf({})
  return keyMapOf({ redis: { host, port: parseArguments(portArgument, port) } })
}
