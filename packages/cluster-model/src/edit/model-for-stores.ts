// Builds the model of a new one-process server from a saved model, for `backpack restore` and `backpack takeover`.
import { existsSync } from 'node:fs'
import { rulesOfZnode } from '../carry-records.js'
import type { ServerEntry, ShardEntry } from '../schema/znode-schemas.js'
import { serversMapCodec, shardsMapCodec } from '../znode-codec.js'
import { treePaths } from '../znode-paths.js'
import { refuse } from './plans/edit-plan.js'
import { localEntry } from './plans/servers.js'
import { contentOf, loadModel, type ModelNodes, writeTreeFile } from './saved-model.js'

export interface ShardStore {
  readonly shardId: string
  /** Absolute, or relative to the directory of the new file. */
  readonly directory: string
  readonly storeUuid: string
  /** Its server id. Default: its position, from 1. */
  readonly id?: string | undefined
}

export interface ModelForStores {
  /** A file of saveModel(), a `cluster.json`, or the results of readModelNodes() and readCarriedRecords(). */
  readonly source: string | ModelNodes
  /** The file to create. Its directory must exist. */
  readonly target: string
  /** Exactly one for each shard. */
  readonly stores: readonly ShardStore[]
  /** For a takeover: the content of the znode that identifies the server. Without it, the server is unrelated to the source's. */
  readonly identity?: object | undefined
  /** The content of the znode with the options that the server is expected to start with. */
  readonly startOptions?: string | undefined
}

/**
 * Creates `target` with one atomic write. znode-table.ts says what it keeps of the source.
 * Throws EDIT_REFUSED if `target` exists or the stores do not match the shards, and MODEL_INVALID,
 * TREE_DAMAGED, TREE_AWAY.
 */
export async function writeModelForStores({
  source,
  target,
  stores,
  identity,
  startOptions,
}: ModelForStores): Promise<void> {
  const saved = loadModel(source)
  const servers = new Map<string, ServerEntry>()
  const shards = new Map<string, ShardEntry>()
  for (const [at, { shardId, directory, storeUuid, id = String(at + 1) }] of stores.entries()) {
    const shard = saved.shards.get(shardId)
    if (shard === undefined) refuse(`The model has no shard ${shardId}`)
    if (shards.has(shardId)) refuse(`Shard ${shardId} was given two stores`)
    servers.set(id, { ...localEntry(servers, directory), store_uuid: storeUuid })
    shards.set(shardId, { ...shard, nodes: [id], leaving: undefined })
  }
  const missing = [...saved.shards.keys()].filter((id) => !shards.has(id))
  if (missing.length > 0) refuse(`There is no store for these shards of the model: ${missing.join(', ')}`)
  if (existsSync(target)) refuse(`${target} exists already`)
  const operation = identity === undefined ? 'restore' : 'takeover'
  const nodes: [string, string | Buffer][] =
    typeof source === 'string' ? [...saved.nodes] : Object.entries(source)
  const content = contentOf({
    ...Object.fromEntries(nodes.filter(([path]) => rulesOfZnode(path)?.[operation] !== 'drop')),
    [treePaths.serversMap]: serversMapCodec.encode(servers),
    [treePaths.shardsMap]: shardsMapCodec.encode(shards),
    ...(identity && { [treePaths.serverIdentity]: JSON.stringify(identity) }),
    ...(startOptions !== undefined && { [treePaths.startOptions]: startOptions }),
  })
  await writeTreeFile(target, content)
}
