// Decides whether a command line means a server or a single store.
import { usageError, type Work } from '@backpack/command-line'
import { existsSync } from 'node:fs'
import { join } from 'node:path'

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
    const isForServer = file !== undefined || (!namesStore && defaultsToServer && hasDefaultServer())
    return (await (isForServer ? server : store)())(given, signal)
  })
}

export function defaultServer(): string {
  return process.env['BACKPACK_FILE'] || 'data'
}

export function hasDefaultServer(): boolean {
  return Boolean(process.env['BACKPACK_FILE']) || existsSync(join('data', 'cluster.json'))
}

export function isServer(directory: string, mayBeStore: boolean): boolean {
  return (
    existsSync(join(directory, 'cluster.json')) && (mayBeStore || !existsSync(join(directory, 'store.json')))
  )
}
