// Reads the secrets of a command. A secret comes from a file that an option names, or from the environment. It is never an
// argument, because everybody on the machine can see arguments.
import type { Secret } from '@backpack/protocol'
import { readSecret, SecretError, type SecretSource } from '@backpack/system'
import { stat } from 'node:fs/promises'
import { CliError } from './cli-error.js'
import { printNote } from './output.js'
import { clusterSecretVariable } from './shared-options.js'

/** The mode bits that let the group of a file, or everybody, read it. */
const readableByOthers = 0o044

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
export async function readSecretOf(source: SecretSource): Promise<Secret | undefined> {
  try {
    const secret = await readSecret(source)
    if (source.file !== undefined) await warnWhenReadable(source.file)
    if (secret?.isQuoted === true) {
      printNote(`Warning: the ${source.noun} stands in quotes. They are part of it, everywhere it is used.`)
    }
    return secret
  } catch (cause) {
    if (!(cause instanceof SecretError)) throw cause
    throw new CliError(`${cause.message}.`, {
      advice:
        'A secret is a file of its own, such as `openssl rand -hex 32` makes, that only its user can read.',
      cause,
    })
  }
}

/** This is only a warning, because others may need to read the file, such as a group of daemons. The secret is used anyway. */
async function warnWhenReadable(file: string): Promise<void> {
  // The file may have been removed since it was read.
  const stats = await stat(file).catch(() => undefined)
  if (stats !== undefined && (stats.mode & readableByOthers) !== 0)
    printNote(`Warning: ${file} is readable by others: chmod 600 ${file}`)
}
