// The start of a server: it locks its data directory, and opens the configuration and the queue in it.
import {
  type Closer,
  FileTree,
  initCluster,
  judgeCopyRecord,
  migrateConfiguration,
} from '@backpack/cluster-model'
import type { Ballast } from '@backpack/system'
import { join } from 'node:path'
import {
  ballastBytes,
  dataFiles,
  keepClusterSecret,
  readDirectorySecret,
} from '../directory/data-directory.js'
import { openLockedQueue, openQueueForServer } from '../directory/directory-lock.js'
import { prepareDirectory } from '../directory/prepare-directory.js'
import type { LocalStores } from '../disks/local-stores.js'
import { type CopyOptions, setUpCopies, startKnownCopies } from './set-up-copies.js'
import { applyRetention, initRetention } from './set-up-retention.js'
import { refuseReplacedServer } from '../takeover/refuse-replaced.js'
import { readIdentity } from '../takeover/server-identity.js'
import type { Configuration, ServerOptions } from './server-options.js'
import { setUpAccess } from './set-up-access.js'
import { noteLostTasks } from './check-copy-record.js'

/** Throws START_REFUSED. */
export async function openOwnConfiguration(
  options: ServerOptions,
  ballast: Ballast,
  closers: Closer[],
): Promise<Configuration> {
  const { directory, isCommand = false } = options
  await prepareDirectory(directory)
  const queue = await (isCommand
    ? openLockedQueue(directory, ballast)
    : openQueueForServer(directory, ballast, options))
  closers.push(() => queue.close())
  // The server can do without changes of the model, but not without the lock of its next start.
  const modelBallast = await ballast.upperHalf(ballastBytes)
  const tree = await FileTree.open({ path: join(directory, dataFiles.model), ballast: modelBallast })
  closers.push(() => tree.close())
  // A command leaves the formats on disk as they are, until it edits the configuration.
  await (isCommand ? judgeCopyRecord(tree) : migrateConfiguration(tree))
  await noteLostTasks(tree, queue)
  const knownSecret = options.clusterSecret ?? (await readDirectorySecret(directory))
  await refuseReplacedServer(tree, { directory, clusterSecret: knownSecret })
  const clusterSecret = isCommand ? knownSecret : await keepClusterSecret(directory, knownSecret)
  await initCluster(tree, { queueKey: 'backpack-queue', queueServers: [], skipsRetention: true })

  const setUp = async (stores: LocalStores) => {
    const { disks = [], replicas = [], growth = [], storePort = 0 } = options
    const version = await readIdentity(tree)
    const copies: CopyOptions = {
      directory,
      clusterSecret,
      version,
      disks,
      replicas,
      growth,
      storePort,
    }
    const warnings: string[] = []
    if (isCommand) await startKnownCopies(tree, stores)
    else {
      if (options.retention !== undefined) await initRetention(tree, options.retention, { directory, disks })
      warnings.push(...(await setUpCopies(tree, stores, copies)))
      warnings.push(...(await setUpAccess(tree, options.access, clusterSecret)))
    }
    const applied = await applyRetention(tree, stores, options.retention)
    return { ...applied, warnings: [...warnings, ...applied.warnings] }
  }
  return { tree, queue, clusterSecret, setUp }
}
