// Numbers the versions of a server's model, and builds the copy that its stores hold. See docs/design/formats/model-copy.md.
import {
  type ClusterTree,
  type CopyRecord,
  loadModel,
  epochRecordCodec,
  ignoreUnreadable,
  jsonCodec,
  readCarriedRecords,
  readCopyRecord,
  readIfValid,
  readModelNodes,
  readNode,
  treePaths,
  writeNode,
} from '@backpack/cluster-model'
import type { Secret } from '@backpack/protocol'
import { fingerprintsOf, type ModelCopy, modelVersionSchema } from '@backpack/store-client'
import { createHash, randomUUID } from 'node:crypto'
import * as z from 'zod'
import { readStartOptions } from '../options/start-options.js'

const identitySchema = modelVersionSchema.extend({
  changedAtMs: z.int(),
  retiredSecrets: z.array(z.string()),
})

const identityCodec = jsonCodec(identitySchema)

export type ServerIdentity = z.output<typeof identitySchema>

/** Undefined until the first copy was made. Throws MODEL_INVALID. */
export function readIdentity(tree: ClusterTree): Promise<ServerIdentity | undefined> {
  return readNode(tree, treePaths.serverIdentity, identityCodec)
}

/**
 * The present copy. If it differs from the last one, its new sequence number is durable on return. Only the holder of the data
 * directory's lock may call it. Throws MODEL_INVALID, so that a model which cannot be used never replaces a good copy.
 */
export async function buildModelCopy(
  tree: ClusterTree,
  secret: Secret,
  { isMigrated = false } = {},
): Promise<ModelCopy> {
  const nodes = { ...(await readModelNodes(tree)), ...(await readCarriedRecords(tree, 'takeover')) }
  const { servers, shards } = loadModel(nodes)
  // An unreadable record must not keep a revoked key on the stores. But any store may be outdated then.
  const copies = await readCopyRecord(tree).catch(ignoreUnreadable)
  const incompleteStores: string[] = []
  for (const { nodes: members, leaving = [] } of shards.values()) {
    for (const id of [...members, ...leaving]) {
      const record = await readEpochRecord(tree, id)
      const isOnlyCopy = record === undefined && members.length + leaving.length === 1
      const isComplete =
        !leaving.includes(id) && (isOnlyCopy || (record?.run !== undefined && record.problem === undefined))
      const uuid = servers.get(id)?.store_uuid
      if ((!isComplete || copies === undefined) && uuid !== undefined) incompleteStores.push(uuid)
    }
  }
  const outdatedStores = copies && outdatedStoresIn(copies)
  const unmergedStores = copies && unmergedStoresIn(copies)
  let identity = (await readIdentity(tree)) ?? {
    history: [randomUUID()],
    sequence: 0,
    digest: '',
    changedAtMs: 0,
    retiredSecrets: [],
  }
  const secrets = fingerprintsOf(secret, identity)
  const startOptions = isMigrated ? undefined : await readStartOptions(tree)
  const compared = isMigrated
    ? null
    : [
        Object.entries(nodes).filter(([path]) => isCompared(path)),
        secrets,
        incompleteStores,
        ...(startOptions === undefined ? [] : [startOptions]),
        ...(outdatedStores === undefined ? [] : [outdatedStores]),
        ...(unmergedStores === undefined ? [] : [unmergedStores]),
      ]
  const digest = createHash('sha256').update(JSON.stringify(compared)).digest('hex')
  if (digest !== identity.digest) {
    identity = { ...identity, sequence: identity.sequence + 1, digest, changedAtMs: Date.now() }
    await writeNode(tree, treePaths.serverIdentity, identityCodec.encode(identity))
  }
  const content = {
    secrets,
    incompleteStores,
    outdatedStores,
    unmergedStores,
    nodes: isMigrated ? null : nodes,
    startOptions,
  }
  return { format: 'backpack-model-copy', formatVersion: 1, ...identity, ...content }
}

/** Undefined if there is none. */
function outdatedStoresIn({ stores }: CopyRecord): ModelCopy['outdatedStores'] {
  const entries = Object.values(stores).flatMap(({ uuid, sinceMs }) =>
    uuid === undefined || sinceMs === undefined ? [] : [[uuid, sinceMs] as const],
  )
  return entries.length === 0 ? undefined : Object.fromEntries(entries)
}

/** Undefined if there is none. */
function unmergedStoresIn({ stores }: CopyRecord): ModelCopy['unmergedStores'] {
  const uuids = Object.values(stores).flatMap(({ uuid, isUnmerged }) => (isUnmerged ? (uuid ?? []) : []))
  return uuids.length === 0 ? undefined : uuids
}

/** The sizes of shards change with every upload, so they make no new version. */
export function isCompared(path: string): boolean {
  return !path.startsWith(treePaths.shardSize(''))
}

export function epochRecordPathOf(serverId: string): string {
  return `${treePaths.lineage}/${serverId}`
}

/** Undefined if it is missing or unreadable. The store then counts as never compared. */
export function readEpochRecord(tree: ClusterTree, serverId: string) {
  return readIfValid(tree, epochRecordPathOf(serverId), epochRecordCodec)
}
