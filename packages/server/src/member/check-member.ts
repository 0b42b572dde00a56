// Decides whether a machine may join a cluster, or return to it. Everything here throws START_REFUSED, and changes nothing.
import {
  clusterIdOf,
  type ClusterSnapshot,
  type ClusterTree,
  isAddressOf,
  isMachineRunning,
  type Machine,
  machineRecordCodec,
  machinesOf,
  type Member,
  type OwnMachine,
  readCluster,
  readIfValid,
  type ServerNode,
  treePaths,
} from '@backpack/cluster-model'
import { codeOf, isReachable, type Secret, showAddress } from '@backpack/protocol'
import { fingerprintsOf } from '@backpack/store-client'
import { pollUntil, shellWord } from '@backpack/system'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { isStoreRunning } from '../backup/store-facts.js'
import { dataFiles, readStoreIdentity, refuseStart } from '../directory/data-directory.js'
import { isListening } from './check-addresses.js'
import { describeServers, type MemberOptions } from './member-options.js'
import { adviseRemovedMachine } from './removed-machine.js'

/** The entries of a process that was killed stay in ZooKeeper until its session has expired. */
export const sessionEndMsMax = 15_000

export type Model = Pick<ClusterSnapshot, 'servers' | 'shards' | 'daemons' | 'queue'>

/** Undefined while the root has no cluster. */
export function readModelIfAny(tree: ClusterTree): Promise<ClusterSnapshot | undefined> {
  return readCluster(tree).catch((error: unknown) => {
    if (codeOf(error) !== 'MODEL_MISSING') throw error
    return undefined
  })
}

/** `member` is what the data directory records. */
export async function checkCluster(
  model: Model | undefined,
  {
    zookeeper,
    root,
    directory,
    member,
  }: Pick<MemberOptions, 'zookeeper' | 'root'> & { directory: string; member: Member | undefined },
): Promise<void> {
  const place = `${zookeeper}${root}`
  const clusterId = model && clusterIdOf(model)
  const isEmpty = model === undefined || model.servers.size === 0
  if (member?.cluster === undefined) {
    if (isEmpty || clusterId !== undefined) return
    refuseStart(`The cluster at ${place} consists of separate daemons`, 'Choose another --root.')
  }
  const options = `Check --zookeeper and --root: the last start had ${member.zookeeper} and ${member.root}.`
  if (isEmpty) {
    const saved = join(directory, dataFiles.savedModel)
    const restore = `backpack-cluster model restore ${shellWord(saved)} --zookeeper ${zookeeper} --root ${shellWord(root)}`
    refuseStart(
      `There is no cluster at ${place}, and a new one would have neither the buckets nor the keys of ${directory}`,
      existsSync(saved)
        ? `${options} If ZooKeeper has lost its data, run this on the machine that was stopped last:\n  ${restore}`
        : options,
    )
  }
  if (clusterId !== member.cluster)
    refuseStart(`The cluster at ${place} is not the one of ${directory}`, options)
  if (!machinesOf(model).some(({ id }) => id === member.machine.id))
    refuseStart(
      `The machine of ${directory} was removed from its cluster`,
      await adviseRemovedMachine(directory),
    )
}

/**
 * The stores of the cluster in these directories, by directory. They are replicas of a server that has migrated, or the disks of one
 * member: this one, if it has an id already.
 */
export async function recogniseDisks(
  model: Model | undefined,
  paths: readonly string[],
  machineId: string | undefined,
): Promise<Map<string, ServerNode>> {
  const found = new Map<string, ServerNode>()
  let owner = machineId
  for (const path of paths) {
    const uuid = (await readStoreIdentity(path))?.uuid
    const node =
      uuid === undefined
        ? undefined
        : [...(model?.servers.values() ?? [])].find(({ storeUuid }) => storeUuid === uuid)
    if (node === undefined) continue
    owner ??= node.machine?.id
    if (node.machine !== undefined && node.machine.id !== owner)
      refuseStart(
        `${path} is the disk ${node.machine.directory} of the machine ${node.host}`,
        'Put it back into that machine. A new disk must be empty.',
      )
    if (node.machine === undefined && isStoreRunning(path))
      refuseStart(
        `${path} is still being served as a replica`,
        'Stop and disable its `backpack serve` first.',
      )
    found.set(path, node)
  }
  return found
}

/** Whether the cluster has yet to record this address for the machine. */
export function hasNewAddress(model: Model | undefined, machine: OwnMachine): boolean {
  const nodes = model && machinesOf(model).find(({ id }) => id === machine.id)?.nodes
  return nodes === undefined || !nodes.every((node) => isAddressOf(machine, node))
}

export function checkPlace(model: Model | undefined, { id, host, firstPort }: OwnMachine): void {
  for (const other of model === undefined ? [] : machinesOf(model)) {
    if (other.id === id) continue
    if (other.host === host && other.nodes.some(({ port }) => port === firstPort))
      refuseStart(
        `The cluster has another machine at ${showAddress({ host, port: firstPort })}, with the disks ${other.nodes.map(({ machine }) => machine?.directory).join(', ')}`,
        `If this is that machine, mount its disks. If it replaces that machine, first run this on another one: backpack machine remove ${shellWord(host)}`,
      )
    if (isReachable(other.host) !== isReachable(host))
      refuseStart(
        `The machines ${other.host} and ${host} cannot reach each other, because one of these is a loopback address`,
        'Give --advertise on each machine the name or address by which the others reach it.',
      )
  }
}

/** Such as the original of a virtual machine that was cloned with its disks. */
export async function refuseRunningTwin(
  tree: ClusterTree,
  id: string,
  signal: AbortSignal | undefined,
): Promise<void> {
  let host: string | undefined
  const isAlone = async () => {
    const model = await readModelIfAny(tree)
    host = model && machinesOf(model).find((machine) => machine.id === id)?.host
    return model === undefined || !isMachineRunning(model, id)
  }
  if (await pollUntil(isAlone, { everyMs: 500, withinMs: sessionEndMsMax, signal })) return
  refuseStart(
    `The data directory or the disks are a copy of those of ${host}, which is running`,
    'A further machine needs an empty data directory and empty disks. Keep these files, and give it other directories.',
  )
}

export function fingerprintsOfMachine(secret: Secret): string[] {
  return fingerprintsOf(secret, { history: ['machine'] })
}

/**
 * With different secrets, each machine would take the other for unreachable, and accept writes alone. A machine that has joined need not
 * agree with those that are stopped, so that all can be given a new secret at once.
 */
export async function checkSecret(
  tree: ClusterTree,
  model: Model | undefined,
  { id, secret, hasJoined }: { readonly id: string; readonly secret: Secret; readonly hasJoined: boolean },
): Promise<void> {
  if (model === undefined) return
  const own = fingerprintsOfMachine(secret)
  for (const other of machinesOf(model)) {
    if (other.id === id) continue
    const { secrets } =
      (await readIfValid(tree, `${treePaths.machines}/${other.id}`, machineRecordCodec)) ?? {}
    if (secrets === undefined || (secrets.includes(own[0] ?? '') && own.includes(secrets[0] ?? ''))) continue
    if (hasJoined && !(await isStarted(tree, model, other))) continue
    refuseStart(
      `The cluster secret differs from that of ${other.host}`,
      hasJoined
        ? 'Give both machines the same secret, and start this one again. To replace the secret in one step, first stop all machines.'
        : 'Copy its secret to this machine. If this is another cluster, check --zookeeper and --root.',
    )
  }
}

/** A machine that is still starting has no daemons yet, and one that is paused or cut off from ZooKeeper has no session. */
async function isStarted(tree: ClusterTree, model: Model, { id, nodes }: Machine): Promise<boolean> {
  return (
    isMachineRunning(model, id) ||
    (await tree.get(`${treePaths.runningMachines}/${id}`)) !== undefined ||
    (await Promise.all(nodes.map(isListening))).includes(true)
  )
}

/** For a machine that joins. */
export function checkQueue(model: Model | undefined, { redis }: Pick<MemberOptions, 'redis'>): void {
  if (model?.queue === undefined || model.servers.size === 0) return
  const present = describeServers(model.queue.servers)
  if (present === describeServers(redis)) return
  refuseStart(
    `The cluster has its queue on ${present}, and --redis names ${describeServers(redis)}`,
    'Give the same servers. To change them, restart a machine of the cluster with the new --redis first.',
  )
}
