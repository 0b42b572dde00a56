// The start of a member: it finds its cluster in ZooKeeper, creates or joins it, and applies those of its options that have changed. All
// checks come first, so a start that is refused changes nothing. After a kill, the next start continues.
import {
  addressMemberStores,
  type Closer,
  clusterIdOf,
  type ClusterSnapshot,
  type ClusterTree,
  initCluster,
  machineRecordCodec,
  type Member,
  migrateConfiguration,
  openMemberTree,
  type OwnMachine,
  readCheckpoint,
  readCluster,
  readIfValid,
  refuseOtherProtocols,
  setQueue,
  type SharedOption,
  sharedOptionKeys,
  sharedOptionLabels,
  treePaths,
  writeMemberFile,
} from '@backpack/cluster-model'
import { ClusterError, type Secret } from '@backpack/protocol'
import { type Ballast, ProcessLock, shellWord } from '@backpack/system'
import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import {
  dataFiles,
  keepClusterSecret,
  makeDataDirectory,
  readDirectorySecret,
  readMember,
  refuseBackupOrMigrated,
  refuseCommentSecret,
  refuseStart,
} from '../directory/data-directory.js'
import { keepMemberRedis } from '../directory/member-redis.js'
import { enableWaitingShards, withMachinesLock } from '../disks/add-places.js'
import type { LocalStores } from '../disks/local-stores.js'
import { recordMovedDisks } from '../disks/moved-disks.js'
import { checkAdvertised, checkNames, checkRedis } from '../member/check-addresses.js'
import {
  checkCluster,
  checkPlace,
  checkQueue,
  checkSecret,
  fingerprintsOfMachine,
  hasNewAddress,
  readModelIfAny,
  recogniseDisks,
  refuseRunningTwin,
} from '../member/check-member.js'
import { addDisks, candidatesOf, ownStoresIn, planDisks } from '../member/member-disks.js'
import {
  defaultFirstPort,
  describeServers,
  describeShared,
  type MemberOptions,
} from '../member/member-options.js'
import type { Configuration, ServerOptions, SetUpResult } from './server-options.js'
import { setUpAccess } from './set-up-access.js'
import { startOwnStores } from './set-up-copies.js'
import { applyRetention, initRetention } from './set-up-retention.js'
import { checkRestored, refuseOlderTree } from '../member/check-restored.js'
import { Membership } from '../member/membership.js'

/** A start that waits for ZooKeeper notices a signal after this time. */
const connectTimeoutMs = 5_000

type Options = ServerOptions & { readonly member: MemberOptions }

interface Start {
  readonly options: Options
  /** What the data directory has recorded before this start. */
  readonly recorded: Member | undefined
  /** The shared options against which this start finds what has changed. Undefined for a machine that joins. */
  readonly previous: Member['options']
  readonly machine: OwnMachine
  readonly secret: Secret
  /** The server ids of the replicas that the machine takes over, by directory. */
  readonly adopted: ReadonlyMap<string, string>
}

/** Throws START_REFUSED, and TREE_AWAY or QUEUE_AWAY if it is worth trying again. */
export async function openMember(
  options: Options,
  ballast: Ballast,
  closers: Closer[],
): Promise<Configuration> {
  const { directory, member, log } = options
  await refuseBackupOrMigrated(directory)
  const recorded = readMember(directory)
  if (recorded === undefined && existsSync(join(directory, dataFiles.model)))
    refuseStart(
      `${directory} is the data directory of a server, whose buckets and keys the cluster does not have`,
      `To make a cluster of it, stop it, and run: backpack migrate ${shellWord(directory)} --advertise ${member.advertise} --zookeeper … --redis …`,
    )
  const secret = options.clusterSecret ?? (await readDirectorySecret(directory))
  if (secret === undefined)
    refuseStart(
      'A machine of a cluster needs the cluster secret',
      'Create one with `openssl rand -hex 32`, copy the file to every machine, and give it with --cluster-secret-file.',
    )
  refuseCommentSecret(secret)
  const lock = async () => {
    const taken = await ballast.retry(() => lockMember(directory))
    closers.push(() => taken.release())
  }
  if (recorded !== undefined) await lock()
  const { start, warnings } = await checkStart(options, { recorded, secret })

  await makeDataDirectory(directory)
  if (recorded === undefined) await lock()
  const { zookeeper, root } = member
  const redis = await keepMemberRedis(directory, member.redisAccess)
  const file: Member = {
    ...recorded,
    machine: start.machine,
    zookeeper,
    root,
    redis,
    options: start.previous,
  }
  // Another secret replaces it when ZooKeeper admits that one: see restrictTree().
  await keepClusterSecret(directory, (await readDirectorySecret(directory)) ?? secret)
  await writeMemberFile(join(directory, dataFiles.model), file)
  const createsRoot = recorded?.cluster === undefined
  const onOlder = (olderThan: string) => membership.noteOlderTree(olderThan)
  const tree = await openMemberTree(file, directory, {
    clusterSecret: secret.revealAll(),
    log,
    connectTimeoutMs,
    createsRoot,
    onOlder,
  })
  closers.push(() => tree.close())
  const membership: Membership = new Membership(tree, { ...file, directory, secret, onNote: options.onNote })
  closers.push(() => membership.close())
  const setUp = async (stores: LocalStores) => {
    const result = await setUpMember(tree, stores, { ...start, file, membership })
    return { ...result, warnings: [...warnings, ...result.warnings] }
  }
  return { tree, clusterSecret: secret, redis: member.redisAccess, membership, setUp }
}

function lockMember(directory: string): Promise<ProcessLock> {
  return ProcessLock.take({
    directory,
    prefix: dataFiles.memberLock,
    lockedError: (pid) =>
      new ClusterError(
        'START_REFUSED',
        `${directory} is in use by process ${pid}.\nStop that process, or choose another directory.`,
      ),
  })
}

/** Only reads, except that it marks an older ZooKeeper, and migrates the configuration after the last check. */
async function checkStart(
  options: Options,
  { recorded, secret }: Pick<Start, 'recorded' | 'secret'>,
): Promise<{ start: Start; warnings: string[] }> {
  const { directory, member, log, signal } = options
  const hasJoined = recorded?.cluster !== undefined
  if (!hasJoined) await checkNames(member)
  const address = { host: member.advertise, firstPort: options.storePort || defaultFirstPort }
  const openAs = (id: string) =>
    openMemberTree({ ...member, machine: { id, ...address } }, directory, {
      clusterSecret: secret.revealAll(),
      log,
      connectTimeoutMs,
    })
  const newId = randomUUID()
  const self = { id: recorded?.machine.id ?? newId, ...address }
  const checkpoint = await readCheckpoint(directory, self)
  await using tree = await openAs(self.id)
  // This comes first, because a ZooKeeper from before the machine joined would make it look removed.
  await refuseOlderTree(tree, { ...member, machine: self, directory }, checkpoint)
  const model = await readModelIfAny(tree)
  await checkCluster(model, { ...member, directory, member: recorded })
  const found = await recogniseDisks(model, candidatesOf(options), recorded?.machine.id)
  // A machine that has lost its data directory is recognised by its disks.
  const knownId = recorded?.machine.id ?? [...found.values()].find(({ machine }) => machine)?.machine?.id
  const machine = { id: knownId ?? newId, ...address }
  const adopted = new Map(
    [...found].flatMap(([path, node]) => (node.machine ? [] : [[path, node.id] as const])),
  )
  const previous = await previousOptionsOf(tree, model, { recorded, machine })
  const start = { options, recorded, previous, machine, secret, adopted }
  await checkJoining(tree, model, start)
  if (!hasJoined || hasNewAddress(model, machine)) {
    if (knownId !== undefined) await refuseRunningTwin(tree, knownId, signal)
    await checkAdvertised(machine)
  }
  await using view = machine.id === tree.machine?.id ? undefined : await openAs(machine.id)
  const own = (await readModelIfAny(view ?? tree)) ?? { servers: new Map(), shards: new Map() }
  const stores = new Map([
    ...ownStoresIn(own, directory),
    ...[...found].map(([path, { id }]) => [path, id] as const),
  ])
  await planDisks(own, stores, options)
  const hasNewQueue = !hasJoined || changedOptions(start).has('redis')
  const ofRedis = hasNewQueue ? await checkRedis(member) : []
  const ofModel =
    hasJoined && model ? await checkRestored(tree, model, { ...member, machine, directory }) : []
  // The data directory is migrated after this. So a machine that is refused here can still run its former version.
  if (model !== undefined) await migrateConfiguration(tree, { signal })
  await refuseOtherProtocols(tree, { signal })
  return { start, warnings: [...ofRedis, ...ofModel] }
}

/** What can change while another machine starts at the same time. */
async function checkJoining(
  tree: ClusterTree,
  model: ClusterSnapshot | undefined,
  start: Start,
): Promise<void> {
  const { options, recorded, machine, secret } = start
  const hasJoined = recorded?.cluster !== undefined
  await checkSecret(tree, model, { id: machine.id, secret, hasJoined })
  checkPlace(model, machine)
  if (!hasJoined) checkQueue(model, options.member)
  options.checkAccess?.((await isUnused(tree, recorded)) ? undefined : model)
}

/** Whether this start is the one that gives the cluster its first bucket, key and retention. */
async function isUnused(tree: ClusterTree, recorded: Member | undefined): Promise<boolean> {
  return recorded?.cluster === undefined && (await tree.get(treePaths.bucketsMap)) === undefined
}

async function setUpMember(
  tree: ClusterTree,
  stores: LocalStores,
  start: Start & { readonly file: Member; readonly membership: Membership },
): Promise<SetUpResult> {
  const { options, recorded, machine, secret, adopted, file } = start
  const { directory, signal } = options
  const shared = sharedOptionsOf(options)
  const isFirst = await withMachinesLock(tree, signal, async () => {
    await checkJoining(tree, await readModelIfAny(tree), start)
    await initMachines(tree, options.member)
    const record = {
      format: 1,
      secrets: fingerprintsOfMachine(secret),
      options: shared,
    } as const
    await start.membership.register(record)
    await addressMemberStores(tree, machine, new Map([...adopted].map(([path, id]) => [id, path])))
    return isUnused(tree, recorded)
  })
  const warnings = await recordMovedDisks(tree, candidatesOf(options), { directory, version: undefined })
  // Large stores take minutes to open, and other machines must not wait for that.
  await startOwnStores(tree, stores)
  return withMachinesLock(tree, signal, async () => {
    await checkJoining(tree, await readModelIfAny(tree), start)
    const creates = isFirst && (await isUnused(tree, recorded))
    if (creates) await initRetention(tree, options.retention ?? {}, { directory, disks: [] })
    warnings.push(...(await addDisks(tree, stores, options)))
    if (recorded?.cluster === undefined) warnings.push(...(await enableWaitingShards(tree)))
    const applied = await applyOptions(tree, stores, { ...start, creates })
    const cluster = clusterIdOf(await readCluster(tree))
    await writeMemberFile(join(directory, dataFiles.model), { ...file, cluster, options: shared })
    return { ...applied, warnings: [...warnings, ...applied.warnings] }
  })
}

/** Each cluster has a queue key of its own, so that several can share the Redis servers. */
async function initMachines(tree: ClusterTree, { redis }: MemberOptions): Promise<void> {
  const model = await readModelIfAny(tree)
  if (model !== undefined && model.servers.size > 0) return
  const key = `backpack-queue-${randomUUID().slice(0, 8)}`
  await initCluster(tree, { queueKey: key, queueServers: redis, skipsRetention: true })
  // A start that was killed may have left the queue of its own options.
  await setQueue(tree, { key: model?.queue?.key ?? key, servers: redis })
}

function sharedOptionsOf({
  access,
  retention,
  member,
  images,
  startOptions,
  s3Domains,
}: Options): Record<string, string> {
  const imageSettings = [
    images?.presets,
    startOptions?.images && { ...startOptions.images, tokenFile: undefined },
  ]
  return describeShared({ ...access, retention, redis: member.redis, images: imageSettings, s3Domains })
}

async function previousOptionsOf(
  tree: ClusterTree,
  model: ClusterSnapshot | undefined,
  { recorded, machine }: Pick<Start, 'recorded' | 'machine'>,
): Promise<Member['options']> {
  // The cluster remembers them for a machine that has lost its data directory.
  if (recorded === undefined)
    return (await readIfValid(tree, `${treePaths.machines}/${machine.id}`, machineRecordCodec))?.options
  if (recorded.options !== undefined || recorded.cluster === undefined) return recorded.options
  // `migrate` has set only the queue. The other options apply as at every start of the server that this was.
  return { [sharedOptionKeys.redis]: describeServers(model?.queue?.servers ?? []) }
}

/** Empty for the first start of a machine, because joining changes nothing. */
function changedOptions({ options, previous }: Start): Set<SharedOption> {
  const now = sharedOptionsOf(options)
  const before = previous ?? now
  const names = Object.keys(sharedOptionKeys) as SharedOption[]
  return new Set(names.filter((name) => now[sharedOptionKeys[name]] !== before[sharedOptionKeys[name]]))
}

async function applyOptions(
  tree: ClusterTree,
  stores: LocalStores,
  start: Start & { readonly creates: boolean },
): Promise<SetUpResult> {
  const { options, secret, creates } = start
  const { key, bucket, publicRead } = options.access ?? {}
  const changed = changedOptions(start)
  const applies = (name: SharedOption) => creates || changed.has(name)
  const { adminAccess, queue } = await readCluster(tree)
  const token =
    typeof adminAccess === 'object' && key ? adminAccess.users.get(key.accessKey)?.token : undefined
  const isKnownKey = token?.reveal() === key?.secretKey.reveal()
  const warnings: string[] = []
  if (applies('key') || applies('bucket') || applies('publicRead')) {
    const access = {
      onChange: options.access?.onChange,
      firstBucket: options.access?.firstBucket,
      key: applies('key') || isKnownKey ? key : undefined,
      bucket,
      publicRead: applies('publicRead') || applies('bucket') ? publicRead : undefined,
    }
    warnings.push(...(await setUpAccess(tree, access, secret)))
  }
  if (!applies('key') && !isKnownKey)
    warnings.push(
      `The key ${key?.accessKey} with this secret is not one of the cluster's, and is ignored. Give every machine the same key`,
    )
  if (changed.has('redis') && queue !== undefined)
    warnings.push(...(await setQueue(tree, { key: queue.key, servers: options.member.redis })).warnings)
  const { keepDeletedMs, eraseAfterMs } = options.retention ?? {}
  const applied = await applyRetention(tree, stores, {
    keepDeletedMs: applies('keepDeletedMs') ? keepDeletedMs : undefined,
    eraseAfterMs: applies('eraseAfterMs') ? eraseAfterMs : undefined,
  })
  for (const name of ['keepDeletedMs', 'eraseAfterMs'] as const) {
    const givenMs = options.retention?.[name]
    if (givenMs !== undefined && !applies(name) && givenMs !== (applied.retention?.[name] ?? 0))
      warnings.push(
        `${sharedOptionLabels[name]} differs from the setting of the cluster, and is ignored. Change that with \`backpack retention\``,
      )
  }
  if (bucket !== undefined && !(await readCluster(tree)).buckets.has(bucket))
    warnings.push(
      `The cluster has no bucket ${bucket}, and BACKPACK_BUCKET is ignored. Create it with \`backpack bucket add\``,
    )
  return { ...applied, warnings: [...warnings, ...applied.warnings] }
}
