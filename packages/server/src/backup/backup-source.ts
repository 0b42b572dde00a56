// The data directory that is backed up: its model, and the state of its stores. Nothing here writes to it.
import {
  type BackupRecord,
  type ClusterTree,
  copyEntryOf,
  FileTree,
  ignoreUnreadable,
  type ModelNodes,
  nameOfStore,
  type QueueAddresses,
  readCarriedRecords,
  readCluster,
  readCopyRecord,
  readDiskRecords,
  readModelNodes,
  readOwnBackupRecords,
  readRemovedBuckets,
  type ServerNode,
  shardCopiesOf,
  unansweredDoubtOf,
} from '@backpack/cluster-model'
import { describeDoubt, describeLag } from '@backpack/coordinator/core'
import { sleep } from '@backpack/system'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { dataFiles, readMember, readStoreIdentity } from '../directory/data-directory.js'
import { refuse } from './problems.js'
import { type Choice, chooseStores, type NodeState, type Preferences } from './choose-stores.js'
import { readBacklog } from './read-backlog.js'
import { readEpochRecord, readIdentity } from '../takeover/server-identity.js'
import { snapshotVolumes, type VolumeSnapshot } from './volumes/snapshot-volumes.js'
import { isStoreRunning, knowsOfComparison, readOwnHistory } from './store-facts.js'
import { readStartOptions } from '../options/start-options.js'
import { asModelOfServer, awaitsComparison, openMemberSource } from './member-source.js'

const pollMs = 250

export interface SourceShard {
  readonly id: string
  readonly nodes: readonly NodeState[]
}

export interface Source {
  readonly model: ModelNodes
  readonly shards: readonly SourceShard[]
  /** Stays the same when disks are replaced, and after a takeover. */
  readonly serverId?: string | undefined
  readonly startOptions?: string | undefined
  /** The `--erase-after` of the server. */
  readonly eraseAfterMs?: number | undefined
  /** What earlier runs have recorded in the server. */
  readonly records?: readonly BackupRecord[] | undefined
  /** The namespaces of the buckets that were removed, as far as they have a record. */
  readonly removedNamespaces?: ReadonlySet<string> | undefined
  /** Sentences about the buckets whose objects may be only in their origins. */
  readonly originNotes?: readonly string[] | undefined
  /** The ids of the buckets' object ACLs. */
  readonly aclIds?: string | undefined
  /** The directory is that of `backpack serve`, so the model is empty. */
  readonly isSingleStore?: true | undefined
  /** Only for a member: where its queue is, and why its copy may not be current although no shard has a gap. */
  readonly member?:
    | { readonly queue: QueueAddresses | undefined; readonly doubts: readonly string[] }
    | undefined
}

export interface SourceSnapshot extends Source {
  readonly createdAt: string
  readonly shards: readonly (SourceShard & Choice)[]
  /** By store directory. */
  readonly volumes: ReadonlyMap<string, readonly VolumeSnapshot[]>
}

export interface SnapshotOptions extends Preferences {
  readonly waitMs: number
  /** False: it waits only if a shard would be incomplete or would change to another disk, and not to save space. */
  readonly wantsBest: boolean
  readonly onWait: () => void
  readonly signal: AbortSignal
}

/** Refuses anything but a single store, or a server's directory with an available store for each shard. */
export async function readSource(directory: string): Promise<Source> {
  checkDirectory(directory)
  if (!existsSync(join(directory, dataFiles.model))) return readSingleStore(directory)
  const member = readMember(directory)
  const { tree, doubt } = member
    ? await openMemberSource(directory, member)
    : { tree: await FileTree.open({ path: join(directory, dataFiles.model) }), doubt: undefined }
  try {
    const snapshot = await readCluster(tree)
    const { servers, shards, buckets, problems } = snapshot
    if (problems.length > 0)
      refuse(
        `The cluster configuration of ${directory} is invalid: ${problems.join('; ')}`,
        'Correct it. `backpack status` shows the same problems.',
      )
    if (shards.size === 0)
      refuse(`${directory} has no shards, so there is nothing to back up`, 'Check the path.')
    // `npm start` of version 1.1 did not record which servers it runs.
    const isUnmarked = [...servers.values()].every(({ localDirectory }) => localDirectory === undefined)
    const pathOf = ({ id, localDirectory, machine }: ServerNode) => {
      if (member) return machine?.id === member.machine.id ? resolve(directory, machine.directory) : undefined
      const path = resolve(directory, localDirectory ?? `store-${id}`)
      return localDirectory !== undefined || (isUnmarked && existsSync(path)) ? path : undefined
    }
    const record = await readCopyRecord(tree)
    const facts = { copyRecord: record, diskRecords: await readDiskRecords(tree).catch(ignoreUnreadable) }
    const found: SourceShard[] = []
    for (const shard of shards.values()) {
      const { id, nodes: members, leaving = [], isWaiting } = shard
      if (isWaiting) continue
      const mayLack = await awaitsComparison(tree, snapshot, shard)
      const copies = shardCopiesOf(record, shard)
      const lagOf = (node: ServerNode) => {
        if (copies?.behind.includes(node)) return describeLag(snapshot, record, { shard, node })
        const doubt = unansweredDoubtOf(facts, shard, node)
        return doubt?.kind === 'lacking'
          ? `${nameOfStore(snapshot, 'Store', node.id)} ${describeDoubt(doubt)}`
          : undefined
      }
      const describe = async (node: ServerNode) => ({
        ...(await describeNode(tree, node, pathOf(node))),
        isLeaving: leaving.includes(node),
        mayLack,
        lag: lagOf(node),
        isUnmerged: copies?.unmerged.includes(node),
        isPromoted: copies?.current.includes(node) && copyEntryOf(record, shard, node)?.isPromoted,
      })
      const nodes = await Promise.all([...members, ...leaving].map(describe))
      if (nodes.every(({ unavailable }) => unavailable !== undefined))
        refuse(
          `Shard ${id} has no copy on this machine: ${nodes.map((node) => `${node.place} ${node.unavailable}`).join('; ')}`,
          'Mount its disk, or give it a local copy with `backpack disk add`. The previous backup is unchanged.',
        )
      found.push({ id, nodes })
    }
    const removedNamespaces = new Set((await readRemovedBuckets(tree)).map(({ namespace }) => namespace))
    for (const { namespace } of buckets.values()) removedNamespaces.delete(namespace)
    const model = { ...(await readModelNodes(tree)), ...(await readCarriedRecords(tree, 'restore')) }
    return {
      eraseAfterMs: snapshot.retention?.eraseAfterMs,
      records: await readOwnBackupRecords(tree),
      removedNamespaces,
      aclIds: [...buckets.values()].flatMap(({ objectAcls }) => objectAcls?.id ?? []).join(),
      originNotes: [...buckets.values()].flatMap(({ name, origin }) =>
        origin === undefined || origin.copiedAtMs !== undefined
          ? []
          : `Some photos of bucket ${name} are still only in ${origin.source}, so this backup lacks them`,
      ),
      model: member ? asModelOfServer(model, snapshot) : model,
      member: member && { queue: snapshot.queue, doubts: doubt === undefined ? [] : [doubt] },
      shards: found,
      startOptions: await readStartOptions(tree),
      serverId: member?.cluster ?? (await readIdentity(tree))?.history[0],
    }
  } finally {
    await tree.close()
  }
}

/** Chooses the stores, and fixes how much of their volumes is copied. While the server runs, it waits for stores that lag. */
export async function snapshotSource(directory: string, options: SnapshotOptions): Promise<SourceSnapshot> {
  const { wantsBest, signal } = options
  const deadlineMs = performance.now() + options.waitMs
  while (true) {
    const createdAt = new Date().toISOString()
    const { shards: all, ...source } = await readSource(directory)
    const paths = all.flatMap(({ nodes }) => nodes.flatMap((node) => (node.unavailable ? [] : [node.place])))
    // A task is queued before its request is acknowledged, and may be done at any time. So the queue counts before and after the snapshot.
    const before = await readBacklog(directory, source.member?.queue)
    const snapshots = await snapshotVolumes(paths)
    const after = await readBacklog(directory, source.member?.queue)
    // If a public bucket has got ACLs meanwhile, its earlier grant would publish the private objects in these volumes.
    const isCutOff = (source.member?.doubts.length ?? 0) > 0
    if (!isCutOff && (await readSource(directory)).aclIds !== source.aclIds) continue
    const backlog = {
      tasks: new Map([...before.tasks, ...after.tasks]),
      needRepair: new Set([...before.needRepair, ...after.needRepair]),
    }
    const withHistory = (node: NodeState) =>
      node.unavailable ? node : { ...node, historySinceMs: readOwnHistory(node.place)?.keptSinceMs }
    const shards = all.map((shard) => ({
      ...shard,
      ...chooseStores(shard.nodes.map(withHistory), backlog, options),
    }))
    const isGood = shards.every(
      ({ isBest, gap, isPreferredCatchingUp, stores, nodes }) =>
        !isPreferredCatchingUp &&
        stores.some(({ lag }) => lag === undefined) &&
        !nodes.some(({ isUnmerged, unavailable }) => isUnmerged && unavailable === undefined) &&
        (wantsBest ? isBest : gap === undefined),
    )
    const doubts = [...new Set([...(source.member?.doubts ?? []), before.doubt, after.doubt])].filter(
      (doubt) => doubt !== undefined,
    )
    if (isGood || doubts.length > 0 || performance.now() >= deadlineMs || !paths.some(isStoreRunning))
      return {
        ...source,
        member: source.member && { ...source.member, doubts },
        createdAt,
        shards,
        volumes: new Map(paths.map((path, at) => [path, snapshots[at] ?? []])),
      }
    options.onWait()
    await sleep(pollMs, { signal })
  }
}

function checkDirectory(directory: string): void {
  const has = (file: string) => existsSync(join(directory, file))
  if (has(dataFiles.backup))
    refuse(
      `${directory} is a backup, not a data directory`,
      'The order is: backpack backup <directory> <target>',
    )
  if (has(dataFiles.migrated))
    refuse(
      `The cluster configuration of ${directory} has moved to ZooKeeper`,
      'Back up a cluster with `backpack-rsync` and `backpack-cluster model save`.',
    )
  if (has(dataFiles.model) || has(dataFiles.store)) return
  refuse(
    `${directory} is neither a server nor a store: it has no ${dataFiles.model} or ${dataFiles.store}`,
    'Check the path, and that its disk is mounted. The previous backup is unchanged.',
  )
}

async function readSingleStore(directory: string): Promise<Source> {
  const { uuid } = (await readStoreIdentity(directory)) ?? {}
  if (uuid === undefined)
    refuse(
      `${directory} has no readable UUID`,
      'Start the store once with `backpack serve`, which assigns it.',
    )
  const node = { id: '1', place: resolve(directory), uuid, unavailable: undefined, isLeaving: false }
  return { model: {}, shards: [{ id: '1', nodes: [{ ...node, lineage: 'new' }] }], isSingleStore: true }
}

async function describeNode(
  tree: ClusterTree,
  { id, url, host, storeUuid, machine }: ServerNode,
  path: string | undefined,
): Promise<Omit<NodeState, 'isLeaving'>> {
  const { run, problem } = (await readEpochRecord(tree, id)) ?? {}
  const recorded =
    problem === undefined && run !== undefined ? 'compared' : (problem ?? 'new') === 'new' ? 'new' : 'behind'
  if (path === undefined && machine !== undefined)
    return {
      id,
      place: `${host}:${machine.directory}`,
      machine: host,
      uuid: storeUuid,
      unavailable: 'is on another machine',
      lineage: recorded,
    }
  if (path === undefined)
    return { id, place: url, uuid: storeUuid, unavailable: 'is a replica', lineage: recorded }
  const identity = await readStoreIdentity(path)
  const uuid = storeUuid ?? identity?.uuid
  const createdAtMs = Date.parse(identity?.createdAt ?? '') || 0
  const node = { id, place: path, uuid, lineage: recorded, createdAtMs } as const
  if (identity === undefined) return { ...node, unavailable: 'has no store' }
  if (identity.uuid === undefined)
    return { ...node, unavailable: 'has no readable UUID, which the server assigns when it starts' }
  if (identity.uuid !== uuid || problem === 'misplaced') return { ...node, unavailable: 'has another store' }
  // The model may still have the record of the store that this one replaces.
  const lineage = recorded === 'compared' && !knowsOfComparison(path) ? 'behind' : recorded
  return { ...node, unavailable: undefined, lineage }
}
