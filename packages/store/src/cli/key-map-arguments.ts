// Reads the options that say where a store and its key map are: --url, --redis, --redis-prefix, and those for logging in there.
import {
  readRedisAccess,
  redisAccessArguments,
  type RedisAccessArguments,
  usageError,
  urlArgument,
} from '@backpack/command-line'
import type { StoreOptions } from '../engine/options.js'
import * as z from 'zod'

const defaultRedisPort = 6379
/** host, host:port, [IPv6] or [IPv6]:port */
const addressPattern = /^(?:\[([0-9a-f:.]+)\]|([^\s:[\]]+))(?::(\d{1,5}))?$/i
const addressMessage = 'must be host:port, such as 127.0.0.1:6379'

export const redisAddressArgument = z.string(addressMessage).transform((text, context) => {
  const [, ipv6, name, port] = addressPattern.exec(text) ?? []
  const host = ipv6 ?? name
  const portNumber = port === undefined ? defaultRedisPort : Number(port)
  if (host === undefined || portNumber < 1 || portNumber > 65_535) {
    context.addIssue({ code: 'custom', message: addressMessage })
    return z.NEVER
  }
  return { host, port: portNumber }
})

/** Commands spread this into their schema. */
export const keyMapArguments = {
  redis: redisAddressArgument.optional(),
  redisPrefix: z.string().optional(),
  ...redisAccessArguments,
}

/** Returns the `keyMap` option of Store.open() for these arguments. Throws like readRedisAccess(). */
export async function keyMapOf({
  redis,
  redisPrefix: prefix = '',
  ...given
}: {
  redis?: { host: string; port: number } | undefined
  redisPrefix?: string | undefined
} & RedisAccessArguments): Promise<NonNullable<StoreOptions['keyMap']>> {
  refuseAccessAlone(redis, given)
  if (redis === undefined) return { kind: 'table' }
  const access = await readRedisAccess(given)
  return { kind: 'redis', redis: { ...redis, ...access, password: access.password?.reveal(), prefix } }
}

/** Throws CliError if there are options for logging in at Redis, but no Redis. */
export function refuseAccessAlone(
  redis: object | undefined,
  { redisUser, redisPasswordFile, redisTls, redisCaFile }: RedisAccessArguments,
): void {
  const isGiven = [redisUser, redisPasswordFile, redisTls, redisCaFile].some((each) => each !== undefined)
  if (redis === undefined && isGiven) throw usageError('redis: is required by the other Redis options')
}

/** The address of a running store: http://host:port/ */
export const storeUrlArgument = urlArgument.refine(
  ({ pathname, search }) => pathname === '/' && search === '',
  'must be the URL of a store, without a path',
)
