// `backpack migrate`: moves the model and the queue of a stopped server to ZooKeeper and Redis. The server stays usable until
// migrated.json is written, or for a member cluster.json, and everything before that can be repeated.
import { closeAll, type Closer, FileTree, LocalQueue } from '@backpack/cluster-model'
import { actAsOwner, clusterError, parseArguments, usageError } from '@backpack/command-line'
import { codeOf, detailOf } from '@backpack/protocol'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { dataFiles, readMember } from '../directory/data-directory.js'
import { refuse } from '../takeover/operator-messages.js'
import { refuseReplacedServer } from '../takeover/refuse-replaced.js'
import { refuseInDrill } from '../directory/drill-marker.js'
import { becomeDaemons } from './become-daemons.js'
import { becomeMember, reportMember } from './become-member.js'
import { migrateSchema } from './migrate-options.js'
import type { Source } from './move-server.js'

export async function runMigrate(given: unknown, signal: AbortSignal): Promise<void> {
  const options = parseArguments(migrateSchema, given)
  const { directory, advertise } = options
  const closers: Closer[] = []
  if (advertise === undefined ? options.storePort !== undefined : options.store.length > 0)
    throw usageError(
      'Give --advertise, perhaps with --store-port, for `backpack start`, or --store for separate daemons.',
    )
  try {
    refuseInDrill(directory, 'joins no cluster')
    if (readMember(directory) !== undefined) return reportMember(options)
    const source = await openSource(directory, closers)
    if (advertise === undefined) await becomeDaemons(source, options, { closers, signal })
    else await becomeMember(source, { ...options, advertise }, { closers, signal })
  } catch (error) {
    throw clusterError(error)
  } finally {
    await closeAll(closers)
  }
}

/** The lock of the queue keeps the server from starting meanwhile. */
async function openSource(directory: string, closers: Closer[]): Promise<Source> {
  const path = join(directory, dataFiles.model)
  if (existsSync(join(directory, dataFiles.backup)))
    refuse(`${directory} is a backup`, 'Restore it first: backpack restore --help')
  if (!existsSync(path))
    refuse(`${directory} is not the data directory of a server`, 'Give the directory of `backpack start`.')
  actAsOwner(directory)
  const queue = await LocalQueue.open({ directory: join(directory, dataFiles.queue) }).catch(
    (error: unknown) => {
      if (codeOf(error) !== 'QUEUE_LOCKED') throw error
      refuse(
        `${directory} is in use by process ${String(detailOf(error, 'pid'))}`,
        'Stop and disable the server first.',
      )
    },
  )
  closers.push(() => queue.close())
  const tree = await FileTree.open({ path })
  closers.push(() => tree.close())
  await refuseReplacedServer(tree, { directory })
  return { tree, queue }
}
