// Checks the options of a first start before it creates the data directory, so that bad input changes nothing.
import { checkKey, localHost, whyReserved } from '@backpack/cluster-model'
import { ClusterError, messageOf } from '@backpack/protocol'
import { once } from 'node:events'
import { accessSync, constants, existsSync, statSync } from 'node:fs'
import { createServer } from 'node:net'
import { dirname, join, resolve, sep } from 'node:path'
import { entriesOf, refuseCommentSecret } from '../directory/data-directory.js'
import type { ServerOptions } from './server-options.js'
import { checkFirstDisks } from './set-up-copies.js'

/** Changes nothing. Throws the errors with which the start would fail later. */
export async function checkFirstStart(options: ServerOptions): Promise<void> {
  const { directory, storePort, requestLog, member } = options
  if (requestLog !== undefined) checkRequestLog(requestLog, directory)
  // A member has checks of its own, and a directory with files gets the advice that fits them.
  const entries = await Promise.try(entriesOf, directory).catch(() => [])
  if (member !== undefined || entries.length > 0) return
  await checkPort(localHost, storePort)
  await checkAccess(options)
  await checkFirstDisks(options)
}

/** Throws the errors of listen(2). */
export async function checkPort(host: string, port = 0): Promise<void> {
  if (port === 0) return
  const probe = createServer((socket) => socket.destroy()).listen({ host, port })
  await once(probe, 'listening')
  await once(probe.close(), 'close')
}

function checkRequestLog(path: string, directory: string): void {
  const folder = dirname(resolve(path))
  // The start creates the data directory and its parents.
  if (!existsSync(folder) && join(resolve(directory), sep).startsWith(join(folder, sep))) return
  try {
    const stats = statSync(path, { throwIfNoEntry: false })
    if (stats?.isFile() === false) throw new Error('it is not a regular file')
    accessSync(stats === undefined ? folder : path, constants.W_OK)
  } catch (cause) {
    const problem = `The request log ${path} cannot be opened: ${messageOf(cause)}`
    throw new ClusterError('INVALID_OPTIONS', problem, { problems: [problem], cause })
  }
}

async function checkAccess({ access, clusterSecret, declaration }: ServerOptions): Promise<void> {
  if (clusterSecret !== undefined) refuseCommentSecret(clusterSecret)
  if (access?.key !== undefined) checkKey({ user: access.key.accessKey, token: access.key.secretKey })
  const declared =
    declaration && (await (await import('../declaration/read-declaration.js')).readBucketNames(declaration))
  const reserved = [access?.bucket ?? '', ...(declared ?? [])].map(whyReserved).find(Boolean)
  if (reserved !== undefined) throw new ClusterError('EDIT_REFUSED', reserved, { reasons: [reserved] })
}
