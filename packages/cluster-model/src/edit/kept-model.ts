// The model in a file, for the day on which ZooKeeper is lost. The file has the format of an embedded cluster's, so every command can read
// it. It has only what people have decided: no daemons, no locks, and nothing that replicators know of the stores.
import { ClusterError } from '@backpack/protocol'
import type { ClusterTree } from '../tree/cluster-tree.js'
import { takeFileLock } from '../tree/file-lock.js'
import { createNode, emptyContent, type TreeContent } from '../tree/file-tree-content.js'
import { TreeFile } from '../tree/tree-file.js'
import { TreeProcesses } from '../tree/tree-processes.js'
import { operationMs } from '../tree/tree-rules.js'
import { serversMapCodec, shardsMapCodec } from '../znode-codec.js'
import { treePaths } from '../znode-paths.js'
import { applyEdit, type EditOptions, type EditReport } from './apply-edit.js'
import { type ClusterModel, readModel, type ReadModel } from './cluster-model.js'
import { type EditPlan, listIds, refuse } from './edit-plan.js'

const sizes = treePaths.shardSize('')
const acls = treePaths.shardAcl('')

/** In the order in which they are restored: nothing uses a shard before the last one is there. */
const onlyOnce = [
  treePaths.adminAcl,
  treePaths.bucketsMap,
  treePaths.queue,
  treePaths.serversMap,
  treePaths.shardsMap,
]

export interface KeptModel {
  readonly servers: number
  readonly shards: number
}

/** Replaces the file as a whole. Throws MODEL_MISSING, MODEL_INVALID, TREE_AWAY, TREE_CLOSED, NODE_TOO_LARGE. */
export async function saveModel(tree: ClusterTree, filePath: string): Promise<KeptModel> {
  const names = (await tree.children('/')) ?? []
  const ofShards = names.map((name) => `/${name}`).filter((path) => isOfShard(path))
  let content = emptyContent
  for (const path of [...ofShards, ...onlyOnce]) {
    const node = await tree.get(path)
    if (node !== undefined) content = createNode(content, path, { data: node.data, owner: undefined }).content
  }
  const kept = readKept(content)
  const processes = new TreeProcesses(filePath)
  try {
    const lock = await takeFileLock(processes, performance.now() + operationMs)
    try {
      await new TreeFile(filePath).replace(content, lock)
      processes.sweep()
    } finally {
      lock.release()
    }
  } finally {
    processes.close()
  }
  return { servers: kept.servers.size, shards: kept.shards.size }
}

/**
 * Refuses while the cluster has servers or shards that are not as in the file. What an interrupted call has written is completed. Also
 * throws what the other edits throw, and TREE_DAMAGED if the file cannot be understood.
 */
export async function restoreModel(
  tree: ClusterTree,
  filePath: string,
  options: EditOptions = {},
): Promise<EditReport> {
  const content = new TreeFile(filePath).read()
  if (content === undefined) refuse(`There is no file ${filePath}`)
  const { servers, shards } = readKept(content)
  const paths = [...[...content.nodes.keys()].filter(isOfShard), ...onlyOnce]
  const wanted = new Map(
    paths.flatMap((path) => {
      const data = content.nodes.get(path)?.data
      return data === undefined ? [] : [[path, data] as const]
    }),
  )
  const plan = (model: PresentModel): EditPlan => ({
    writes: planWrites(wanted, model),
    done: [`Restored servers ${listIds(servers.keys())} and shards ${listIds(shards.keys())}`],
    warnings: [],
  })
  return applyEdit(tree, { read: () => readPresent(tree, wanted.keys()), plan }, options)
}

interface PresentModel extends ClusterModel {
  readonly present: ReadonlyMap<string, Buffer>
}

async function readPresent(tree: ClusterTree, paths: Iterable<string>): Promise<ReadModel<PresentModel>> {
  const { model } = await readModel(tree, undefined)
  const present = new Map<string, Buffer>()
  const versions = new Map<string, number | undefined>()
  for (const path of paths) {
    const node = await tree.get(path)
    versions.set(path, node?.version)
    if (node !== undefined) present.set(path, node.data)
  }
  return { model: { ...model, present }, versions }
}

function planWrites(wanted: ReadonlyMap<string, Buffer>, { present, servers, shards }: PresentModel) {
  const isNew = (servers?.size ?? 0) === 0 && (shards?.size ?? 0) === 0
  const writes = [...wanted]
    .map(([path, data]) => ({ path, data }))
    .filter(({ path, data }) => {
      const there = present.get(path)
      // Coordinators write the sizes all the time.
      return there === undefined || (!there.equals(data) && (isNew || !path.startsWith(sizes)))
    })
  const others = writes.filter(({ path }) => present.has(path)).map(({ path }) => path)
  if (!isNew && others.length > 0)
    refuse(`The cluster has a model already, with other contents in ${others.join(', ')}`)
  return writes
}

function isOfShard(path: string): boolean {
  return path.startsWith(sizes) || path.startsWith(acls)
}

/** Throws MODEL_MISSING and MODEL_INVALID. */
function readKept({ nodes }: TreeContent) {
  const dataOf = (path: string) => {
    const data = nodes.get(path)?.data
    if (data !== undefined) return data
    throw new ClusterError('MODEL_MISSING', `The cluster is not initialised: there is no ${path}`, { path })
  }
  const servers = serversMapCodec.decode(treePaths.serversMap, dataOf(treePaths.serversMap))
  const shards = shardsMapCodec.decode(treePaths.shardsMap, dataOf(treePaths.shardsMap))
  return { servers, shards }
}
