// Decides whether a command line means a server or a single store. Only the arguments and the directory that they name count, so the
// target is known before the command runs.
import { CliError, type Command, nameOf, showName, usageError, type Work } from '@backpack/command-line'
import { isBucketName } from '@backpack/protocol'
import { existsSync } from 'node:fs'
import { join } from 'node:path'

export type Given = Readonly<Record<string, unknown>>

interface Forms {
  readonly server: () => Promise<Work>
  readonly store: () => Promise<Work>
  /** After a takeover, a directory is both. As an argument it means the store, unless this is set. --file means the server. */
  readonly prefersServer?: boolean
}

/** The work of a command whose argument `directory` is the data directory of a server or of a single store. */
export function serverOrStore({ server, store, prefersServer = false }: Forms): Work {
  return async (parsed, signal) => {
    const given = parsed as Given
    const { file, directory } = given
    const hasStoreOption = namesStore(given)
    if (directory === undefined || hasStoreOption)
      return (await (hasStoreOption ? store : server)())(given, signal)
    if (file !== undefined)
      throw usageError('file: names a server, so it cannot be combined with a directory')
    if (!isServer(directory) || (isStore(directory) && !prefersServer)) return (await store())(given, signal)
    return (await server())({ ...given, file: directory }, signal)
  }
}

/** The work of a command that takes either BUCKET/KEY, or a directory and a name. */
export function objectOrDirectory(forms: Forms): Work {
  return (parsed, signal) => {
    const given = parsed as Given
    const { directory, name } = given
    return serverOrStore(forms)(
      name === undefined ? { ...given, directory: undefined, name: directory } : given,
      signal,
    )
  }
}

/** For a command whose argument `directory` is a bucket or a single store. Throws a usage error if it can be neither. */
export function meansStore(given: Given, advice = ''): boolean {
  const { file, directory } = given
  if (namesStore(given)) return true
  if (file !== undefined || typeof directory !== 'string') return false
  if (isStore(directory)) return true
  if (isBucketName(directory.split('/')[0] ?? '')) return false
  throw usageError(
    `${showName(directory)} is neither the name of a bucket nor the directory of a single store.${advice}`,
  )
}

/** Makes a command for a single store refuse the data directory of a server. */
export function onlyForStore(command: Command): Command {
  const advice =
    nameOf(command) === 'serve'
      ? 'Start it with `backpack start`.'
      : 'Run the command for each of its disks, which `backpack disk list` shows.'
  return {
    ...command,
    load: async () => async (given, signal) => {
      const { directory } = given as Given
      if (isServer(directory) && !isStore(directory))
        throw new CliError(
          `${showName(String(directory))} is the data directory of a server, not of a single store.`,
          { advice },
        )
      return (await command.load())(given, signal)
    },
  }
}

/** Whether an option says that a single store is meant. */
function namesStore({ file, url, redis, from2013, store }: Given): boolean {
  const options = { url, redis, 'from-2013': from2013, store: store === true || undefined }
  const [name] = Object.entries(options).find(([, value]) => value !== undefined) ?? []
  if (name !== undefined && file !== undefined)
    throw usageError(`file: names a server, so it cannot be combined with --${name}`)
  return name !== undefined
}

function isServer(directory: unknown): boolean {
  return typeof directory === 'string' && existsSync(join(directory, 'cluster.json'))
}

function isStore(directory: unknown): boolean {
  return typeof directory === 'string' && existsSync(join(directory, 'store.json'))
}
