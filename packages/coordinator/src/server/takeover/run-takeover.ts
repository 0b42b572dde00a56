// `backpack takeover`: turns a store with a copy of the model into the data directory of a new server.
import { loadModel, type ModelNodes, writeModelForStores } from '@backpack/cluster-model'
import {
  formatTime,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  printNote,
  Progress,
  shellWord,
} from '@backpack/command-line'
import { detailOf, Secret } from '@backpack/protocol'
import type * as StorePackage from '@backpack/store'
import { type ModelCopy, modelCopyFile, readModelCopy, writeModelCopy } from '@backpack/store-client'
import { randomBytes, randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import * as z from 'zod'
import { dataFiles, importStore, keepClusterSecret } from '../data-directory.js'
import { recordOrigin } from '../server-tree.js'
import { refuse, requireOwner } from './operator-messages.js'
import type { ServerIdentity } from './server-identity.js'

const schema = z.object({ directory: pathArgument, dryRun: z.boolean(), json: z.boolean() })

export async function runTakeover(given: unknown, signal: AbortSignal): Promise<void> {
  const { directory, dryRun, json } = parseArguments(schema, given)
  await requireCopy(directory)
  if (!dryRun) requireOwner(directory)
  await using store = await openStopped(directory, { readOnly: dryRun })
  // The copy may have changed until the store was locked.
  const copy = await requireCopy(directory)
  const storeUuid = store.uuid ?? ''
  const { shardId, copies } = findShard(copy.nodes, { directory, storeUuid })
  const { node, isUnverified } = store.lineage.report()
  const isComplete =
    !copy.incompleteStores.includes(storeUuid) && !isUnverified && (copies === 1 || node !== undefined)
  signal.throwIfAborted()
  if (!dryRun) {
    await (isComplete ? store.historyBounds.noteAlone() : store.historyBounds.noteWiped())
    await takeOver(directory, copy, { shardId, storeUuid })
    const details = { configurationAsOf: formatTime(copy.changedAtMs) }
    await recordOrigin(directory, { action: 'takeover', details })
  }
  if (json) return printJson({ directory, modelChangedAtMs: copy.changedAtMs, isComplete, changed: !dryRun })
  printLine(`${directory} ${dryRun ? 'can become' : 'is now'} the data directory of a server.`)
  printLine(
    `Its buckets and keys are as of ${formatTime(copy.changedAtMs)}. If a key was revoked after that, revoke it again.`,
  )
  if (!isComplete)
    printNote(
      'Warning: this store was still being filled or compared, so it may lack photos. Keep the other disks and the backup.',
    )
  if (dryRun) return
  printLine(
    `It has one copy of each photo, and a new cluster secret in ${join(directory, dataFiles.clusterSecret)}.`,
  )
  printLine(
    `Start it with the --host, --port and TLS options of the old server: backpack start ${shellWord(directory)}`,
  )
}

/** The last write is the one that counts. After a kill before it, the command can be repeated. */
async function takeOver(
  directory: string,
  copy: UsableCopy,
  store: { shardId: string; storeUuid: string },
): Promise<void> {
  const identity: ServerIdentity = {
    history: [...copy.history, randomUUID()],
    sequence: 0,
    digest: '',
    changedAtMs: copy.changedAtMs,
    retiredSecrets: [...new Set([...copy.retiredSecrets, ...copy.secrets])],
  }
  // From here on, the old server and its secret are refused.
  await writeModelCopy(directory, { ...copy, ...identity })
  await keepClusterSecret(directory, new Secret(randomBytes(32).toString('hex')))
  const stores = [{ ...store, directory: '.' }]
  await writeModelForStores({
    source: copy.nodes,
    target: join(directory, dataFiles.model),
    stores,
    identity,
  })
}

type UsableCopy = ModelCopy & { readonly nodes: ModelNodes }

async function requireCopy(directory: string): Promise<UsableCopy> {
  const has = (file: string) => existsSync(join(directory, file))
  const restore = 'Use another copy, or restore a backup: backpack restore --help'
  if ([directory, join(directory, '..')].some((each) => existsSync(join(each, dataFiles.backup))))
    refuse(`${directory} belongs to a backup`, 'Restore it instead: backpack restore --help')
  if (has(dataFiles.model))
    refuse(
      `${directory} is already the data directory of a server`,
      `Start it: backpack start ${shellWord(directory)}`,
    )
  if (!has(dataFiles.store))
    refuse(
      `${directory} is not a store`,
      'Give the directory of `backpack serve`, or one of --disk. Is its disk mounted?',
    )
  const copy = await readModelCopy(directory)
  if (copy === undefined)
    refuse(
      `${directory} has no copy of a server's buckets and keys (${modelCopyFile}), so its photos would have no access rules`,
      restore,
    )
  if (copy === 'invalid')
    refuse(`${join(directory, modelCopyFile)} is damaged, or was written by a newer version`, restore)
  const { nodes } = copy
  if (nodes === null)
    refuse(
      `The server of ${directory} has moved to ZooKeeper`,
      'Run backpack-coordinator on another machine instead: see docs/operations/recovery.md.',
    )
  return { ...copy, nodes }
}

function findShard(nodes: ModelNodes, { directory, storeUuid }: { directory: string; storeUuid: string }) {
  const { servers, shards } = loadModel(nodes)
  const advice = 'Restore a backup instead: backpack restore --help'
  const [shardId, shard] =
    [...shards].find(([, { nodes, leaving = [] }]) =>
      [...nodes, ...leaving].some((id) => servers.get(id)?.store_uuid === storeUuid),
    ) ?? []
  if (shardId === undefined || shard === undefined)
    refuse(`${directory} is in no shard of its server, so it has not received its photos`, advice)
  const others = [...shards.keys()].filter((id) => id !== shardId)
  if (others.length > 0)
    refuse(
      `${directory} has only shard ${shardId}, and the server also has shard ${others.join(', ')}`,
      advice,
    )
  return { shardId, copies: shard.nodes.length }
}

/** The lock of a store that is opened for writing keeps `backpack serve` out. */
async function openStopped(path: string, { readOnly }: { readOnly: boolean }): Promise<StorePackage.Store> {
  const { Store } = await importStore()
  using _progress = new Progress({ label: `opening ${path}`, enabled: true })
  try {
    return await Store.open({ path, readOnly })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'DIRECTORY_LOCKED') throw error
    refuse(
      `${path} is being served by process ${String(detailOf(error, 'pid'))}`,
      'Stop and disable that service first.',
    )
  }
}
