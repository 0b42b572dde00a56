// Reads the secrets of a command. A secret comes from a file that an option names, or from the environment. It is never an
// argument, because everybody on the machine can see arguments.
import * as z from 'zod'
import type { Secret } from '@backpack/protocol'
import {
  readSecret,
  SecretError,
  type SecretSource,
  type RedisAccess,
  readRegularFile,
  reasonOfUnread,
} from '@backpack/system'
import { stat } from 'node:fs/promises'
import { CliError, usageError } from './cli-error.js'
import { printNote } from './output.js'
import { clusterSecretVariable, redisVariables } from './shared-options.js'
import { pathArgument } from './arguments.js'

/** The mode bits that let the group of a file, or everybody, read it. */
const readableByOthers = 0o044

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

/** Returns undefined if there is no secret. Throws CliError if the secret cannot be read or is not valid. */
export function readClusterSecret(file: string | undefined): Promise<Secret | undefined> {
  const environment = process.env[clusterSecretVariable]
  // An empty value means no secret, but it is also what `$(cat FILE)` gives for a file that cannot be read.
  if (file === undefined && environment === '')
    printNote(`Warning: ${clusterSecretVariable} is set but empty, so there is no cluster secret.`)
  return readSecretOf({ file, environment, noun: 'cluster secret' })
}

/** Like readClusterSecret(), for a secret that can only be in a file. `noun` is its name in messages: `redirect token`. */
export function readSecretFile(file: string | undefined, noun: string): Promise<Secret | undefined> {
  return readSecretOf({ file, environment: undefined, noun })
}

/** Like readClusterSecret(), for any secret. */
export async function readSecretOf(
  source: SecretSource,
  advice = 'Put the secret in a separate file that only its owner can read. `openssl rand -hex 32` generates one.',
): Promise<Secret | undefined> {
  try {
    const secret = await readSecret(source)
    if (source.file !== undefined) await warnWhenReadable(source.file)
    if (secret?.isQuoted === true) {
      printNote(
        `Warning: the ${source.noun} is enclosed in quotes. The quotes count as part of it wherever it is used.`,
      )
    }
    return secret
  } catch (cause) {
    if (!(cause instanceof SecretError)) throw cause
    throw new CliError(`${cause.message}.`, { advice, cause })
  }
}

/** This is only a warning, because others may need to read the file, such as a group of daemons. The secret is used anyway. */
async function warnWhenReadable(file: string): Promise<void> {
  // Windows has access lists, and reports the same mode for everybody.
  if (process.platform === 'win32') return
  // The file may have been removed since it was read.
  const stats = await stat(file).catch(() => undefined)
  if (stats !== undefined && (stats.mode & readableByOthers) !== 0)
    printNote(`Warning: ${file} is readable by others: chmod 600 ${file}`)
}

/**
 * Reads how a command logs in to Redis: from its options, else from the environment. The commands of 2013 have no such options,
 * so they use the environment only. Throws CliError if a file cannot be read or is not valid, or if there is a user without a
 * password.
 */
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
  const advice =
    'The file must contain the PEM certificate of the authority that signed the Redis certificate.'
  let text: string
  try {
    text = (await readRegularFile(file, { bytesMax: caBytesMax })).toString('latin1')
  } catch (cause) {
    throw new CliError(
      `The CA certificates for Redis cannot be read from ${file}: ${reasonOfUnread(cause)}.`,
      {
        advice,
        cause,
      },
    )
  }
  if (text.includes('-----BEGIN CERTIFICATE-----')) return text
  throw new CliError(`${file} has no certificate.`, { advice })
}
