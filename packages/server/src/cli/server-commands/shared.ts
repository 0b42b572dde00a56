// The commands that `backpack` shares with `backpack-cluster`. Here they always work on the directory of a server.
import {
  bindSharedCommands,
  clusterSecretOption,
  fileOption,
  redisAccessOptions,
  usageError,
  type Work,
} from '@backpack/command-line'
import { importPackage } from '@backpack/system'
import { existsSync } from 'node:fs'
import { join } from 'node:path'

/** A server has no Redis, and its directory contains the cluster secret. */
const clusterOnlyOptions = { ...clusterSecretOption, ...redisAccessOptions }

export const sharedCommands = bindSharedCommands((command, name) => {
  const options = Object.entries(command.options ?? {}).filter(([option]) => !(option in clusterOnlyOptions))
  return {
    ...command,
    options: { ...fileOption, ...Object.fromEntries(options) },
    load: () => loadSharedWork(name),
  }
})

interface SharedWorkModule {
  loadSharedWork(name: string): Promise<Work>
}

/** Throws PACKAGE_MISSING. */
export async function loadSharedWork(name: string): Promise<Work> {
  const from = ['store', import.meta.url] as const
  const module = await importPackage<SharedWorkModule>({
    from,
    name: 'coordinator',
    entry: 'cli/shared-work',
  })
  const work = await module.loadSharedWork(name)
  return (given, signal) => work({ ...(given as object), program: 'backpack' }, signal)
}

interface Forms {
  readonly server: () => Promise<Work>
  readonly store: () => Promise<Work>
  /** Whether a command line that names nothing means the server of BACKPACK_FILE or ./data. */
  readonly defaultsToServer: boolean
  /** After a takeover, a directory is both. As an argument it means the store, unless this is set. --file means the server. */
  readonly prefersServer?: boolean
}

/** The work of a command that has one form for a server and another for a single store. */
export function serverOrStore({
  server,
  store,
  defaultsToServer,
  prefersServer = false,
}: Forms): Promise<Work> {
  return Promise.resolve(async (given, signal) => {
    const { file, directory, url, redis } = given as Record<string, unknown>
    const namesStore = directory !== undefined || url !== undefined || redis !== undefined
    if (file !== undefined && namesStore)
      throw usageError('file: names a server, so it cannot be combined with a directory, --url or --redis')
    if (
      typeof directory === 'string' &&
      url === undefined &&
      redis === undefined &&
      isServer(directory, prefersServer)
    )
      return (await server())({ ...(given as object), file: directory }, signal)
    const hasDefault = () => Boolean(process.env['BACKPACK_FILE']) || existsSync(join('data', 'cluster.json'))
    const isForServer = file !== undefined || (!namesStore && defaultsToServer && hasDefault())
    return (await (isForServer ? server : store)())(given, signal)
  })
}

function isServer(directory: string, mayBeStore: boolean): boolean {
  return (
    existsSync(join(directory, 'cluster.json')) && (mayBeStore || !existsSync(join(directory, 'store.json')))
  )
}
