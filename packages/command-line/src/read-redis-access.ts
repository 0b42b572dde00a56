// Reads how a command logs in to Redis: from its options, else from the environment. The commands of 2013 have no such options, so
// they use the environment only.
import { type RedisAccess, readRegularFile, reasonOfUnread } from '@backpack/system'
import * as z from 'zod'
import { pathArgument } from './arguments.js'
import { CliError, usageError } from './cli-error.js'
import { readSecretOf } from './read-credentials.js'
import { redisVariables } from './shared-options.js'

const caBytesMax = 1024 * 1024

/** To be spread into the schema of a command with `redisAccessOptions`. */
export const redisAccessArguments = {
  redisUser: z.string().min(1, 'must be the name of a user').optional(),
  redisPasswordFile: pathArgument.optional(),
  redisTls: z.boolean().optional(),
  redisCaFile: pathArgument.optional(),
}

export interface RedisAccessArguments {
  readonly redisUser?: string | undefined
  readonly redisPasswordFile?: string | undefined
  readonly redisTls?: boolean | undefined
  readonly redisCaFile?: string | undefined
}

/** Throws CliError if a file cannot be read or is not valid, or if there is a user without a password. */
export async function readRedisAccess(given: RedisAccessArguments = {}): Promise<RedisAccess> {
  const user = given.redisUser ?? variable('user')
  const password = await readSecretOf({
    file: given.redisPasswordFile,
    environment: variable('password'),
    noun: 'Redis password',
    bytesMin: 1,
  })
  if (user !== undefined && password === undefined)
    throw usageError(`redis-user: needs --redis-password-file or ${redisVariables.password}`)
  // --no-redis-tls overrides the environment.
  const caFile = given.redisCaFile ?? (given.redisTls === false ? undefined : variable('caFile'))
  const ca = caFile === undefined ? undefined : await readAuthorities(caFile)
  return { user, password, tls: given.redisTls ?? tlsOfEnvironment(), ca }
}

function variable(name: keyof typeof redisVariables): string | undefined {
  return process.env[redisVariables[name]] || undefined
}

function tlsOfEnvironment(): boolean {
  const text = variable('tls') ?? '0'
  if (text !== '0' && text !== '1') throw usageError(`${redisVariables.tls}: must be 1 or 0`)
  return text === '1'
}

async function readAuthorities(file: string): Promise<string> {
  const advice = 'It must be the certificate of the authority that signed that of Redis, as PEM.'
  let text: string
  try {
    text = (await readRegularFile(file, { bytesMax: caBytesMax })).toString('latin1')
  } catch (cause) {
    throw new CliError(`The authorities for Redis cannot be read from ${file}: ${reasonOfUnread(cause)}.`, {
      advice,
      cause,
    })
  }
  if (text.includes('-----BEGIN CERTIFICATE-----')) return text
  throw new CliError(`${file} has no certificate.`, { advice })
}
