import {
  type ClusterTree,
  type EditOptions,
  type EditReport,
  readCluster,
  replaceDisk,
  replaceServer,
  type Shard,
} from '@backpack/cluster-model'
import { CliError, parseArguments } from '@backpack/command-line'
import { type Secret, detailOf, lineageTarget } from '@backpack/protocol'
import { anySignal } from '@backpack/system'
import { existsSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { clusterAddress, clusterSecretOf, coreShape } from '../cluster-options.js'
import { entriesOf } from '../../directory/data-directory.js'
import { whyAbsent } from '../../disks/inspect-disk.js'
import { readEpochRecord } from '../../takeover/server-identity.js'
import { expectEmptyStore } from '../disks/expect-empty-store.js'
import { planReplacement } from '../disks/plan-replacement.js'
import { refuseOnlyOutdated } from '../disks/refuse-only-outdated.js'
import { findLoss, findTrashLoss, warnOfTrash } from '../disks/what-only-disk-has.js'
import {
  type ForcingArguments,
  refuseTrashLoss,
  refuseTrashLossOfServer,
} from '../disks/refuse-trash-loss.js'
import { readLeader } from '../repair/find-leader.js'
import { editShape, runEdits } from '../run-edit.js'
import { queryNodes } from '../status/query-nodes.js'
import { HttpNodeClient, type StoreNode } from '@backpack/store-client'
import * as z from 'zod'

const schema = z.object({
  id: z.string(),
  url: z.string(),
  force: z.boolean(),
  ...editShape,
  ...coreShape,
})

const timeoutMs = 3_000

const epochHistorySchema = z.object({
  /** Its server id when it was last compared. */
  node: z.string().optional(),
  isEmpty: z.boolean(),
})

/**
 * 'silent': nothing responds. 'unknown': something other than a store responds. 'refusing': it needs another secret.
 */
type StoreResponse = z.output<typeof epochHistorySchema> | 'silent' | 'unknown' | 'refusing'

export async function runServerReplace(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { id, url, ...args } = parseArguments(schema, given)
  if (/^[./]/.test(url)) {
    const request = { id, directory: resolve(url), args }
    return runEdits(args, signal, [(tree, options) => replaceLocalDisk(tree, request, options)])
  }
  const clusterSecret = await clusterSecretOf(args)
  return runEdits(args, signal, [
    (tree, options) => replace(tree, { id, url, args }, { ...options, signal, clusterSecret }),
  ])
}

async function replaceLocalDisk(
  tree: ClusterTree,
  {
    id,
    directory,
    args,
  }: { readonly id: string; readonly directory: string; readonly args: ForcingArguments },
  options: EditOptions,
): Promise<EditReport> {
  await replaceDisk(tree, { id, directory }, { dryRun: true })
  // Unlike `backpack disk replace`, this command refuses even a store without photos, which may be the old store and still in use.
  if (existsSync(directory) && statSync(directory).isDirectory() && entriesOf(directory).length > 0)
    throw new CliError(`${directory} is not empty.`, {
      advice: 'Keep its files. Give an empty directory on the new disk.',
    })
  const address = clusterAddress(args)
  const base = 'file' in address ? dirname(address.file) : '.'
  // Only the checks of a replica need the secret and the version.
  const context = { directory: base, clusterSecret: undefined, version: undefined }
  const snapshot = await readCluster(tree)
  const shard = [...snapshot.shards.values()].find(({ nodes }) => nodes.some((node) => node.id === id))
  const working = await findWorkingStores(shard?.nodes ?? [], base)
  const isLost = working.every((each) => each === id)
  await planReplacement(snapshot, { id, next: { place: directory, isLocal: true }, isLost }, context)
  const warnings: string[] = []
  // This command swaps the disk at once, without copying from it.
  if (shard !== undefined && shard.nodes.length > 1) {
    const server = { tree, snapshot, directory: base }
    // If all disks are missing, they may only be unmounted. The other disks must then have every change when they return.
    const expected = working.length > 0 ? working : shard.nodes.map((node) => node.id)
    const survivors = expected.filter((each) => each !== id)
    const lack =
      survivors.length === 0
        ? 'the other disks are missing'
        : (await findLoss(server, shard, { leaving: [id], survivors })).lack
    if (lack !== undefined)
      throw new CliError(`Store ${id} has changes that no other copy has: ${lack}.`, {
        advice:
          'Use `backpack disk replace`, which copies from a disk that works, and has --force for one that is lost.',
      })
    // The age of a missing disk is unknown, so its trash may begin later.
    if (isLost)
      warnings.push(
        `The trash is not copied. Photos that are only in the trash of store ${id} leave with its old disk`,
      )
    else {
      const trashLostUntilMs = await findTrashLoss(server, { shard, leavingId: id, survivors })
      const old = { place: `store ${id}`, shard, works: working.includes(id), trashLostUntilMs }
      await refuseTrashLoss(options, old, args)
      warnings.push(...warnOfTrash(shard, trashLostUntilMs))
    }
  }
  if (options.dryRun !== true) await expectEmptyStore(tree, id, { canBeFilled: !isLost })
  const report = await replaceDisk(tree, { id, directory }, options)
  return {
    ...report,
    done: [...report.done, `Follow the copying: backpack repair --node ${id} --watch`],
    warnings: [...report.warnings, ...warnings],
  }
}

/** Returns server ids. A store on another machine is assumed to work. */
async function findWorkingStores(nodes: Shard['nodes'], directory: string): Promise<string[]> {
  const working: string[] = []
  for (const { id, localDirectory, storeUuid } of nodes) {
    const store = localDirectory === undefined ? undefined : { directory: localDirectory, storeUuid }
    if (!store || (await whyAbsent(resolve(directory, store.directory), store)) === undefined)
      working.push(id)
  }
  return working
}

async function replace(
  tree: ClusterTree,
  { id, url, args }: { readonly id: string; readonly url: string; readonly args: ForcingArguments },
  options: EditOptions & { readonly signal: AbortSignal; readonly clusterSecret: Secret | undefined },
): Promise<EditReport> {
  const model = await readCluster(tree)
  const { setup, servers, shards, retention, dataDirectory = '.' } = model
  // Errors in the request itself are reported before any store is queried.
  const planned = await replaceServer(tree, { id, url }, { dryRun: true })
  const old = servers.get(id)
  // A one-process server stops its old store by itself.
  const isMoved = planned.changed && old !== undefined && old.localDirectory === undefined
  const shard = [...shards.values()].find(({ nodes }) => nodes.some((node) => node.id === id))
  const [newResponse, oldResponse] = await Promise.all([
    queryStore({ id, url: new URL(url).origin }, options),
    isMoved ? queryStore(old, options) : 'silent',
  ])
  if (newResponse === 'refusing') {
    throw new CliError(`The store at ${url} refused to identify its disk.`, {
      advice: 'Give its secret with --cluster-secret-file, or in BACKPACK_CLUSTER_SECRET.',
    })
  }
  const warnings: string[] = []
  if (newResponse === 'silent')
    warnings.push(`No store responds at ${url} yet: start it there with an empty directory`)
  if (newResponse === 'unknown') warnings.push(`The server at ${url} is not a store`)
  if (typeof newResponse === 'object' && !newResponse.isEmpty) {
    if (newResponse.node !== undefined && newResponse.node !== id) {
      throw new CliError(`The store at ${url} has the photos of store ${newResponse.node}.`, {
        advice: 'Keep its files, and start it with another, empty directory.',
      })
    }
    warnings.push(
      `The store at ${url} is not empty: its photos will be copied to the other stores of the shard`,
    )
  }
  const isSameDisk = typeof newResponse === 'object' && newResponse.node === id
  if (shard !== undefined && planned.changed && !isSameDisk && !args.force)
    await refuseOnlyOutdated(tree, model, { shard, stays: (node) => node.id !== id, canForce: true })
  const isWorkingDisk =
    old?.localDirectory !== undefined && (await findWorkingStores([old], dataDirectory)).length > 0
  if (shard !== undefined && (isWorkingDisk || oldResponse !== 'silent')) {
    const states = await queryNodes(shard.nodes, options.signal)
    const survivors = shard.nodes.filter((node) => node.id !== id && states.get(node.id) !== 'down')
    await refuseTrashLossOfServer(options, { id, shard, survivors, retention }, args)
  }
  if (oldResponse !== 'silent')
    warnings.push(
      `The old store still responds at ${old?.url}: stop it, and keep its disk until the stores are in sync`,
    )
  const done = shard === undefined ? [] : [`The replicators copy the photos of shard ${shard.id} to it`]
  if (shard !== undefined) {
    done.push(`Follow them: backpack-cluster repair --shard ${shard.id} --watch`)
    if ((await readLeader(tree, shard.id)) === undefined)
      warnings.push(
        `No replicator is running, so nothing is copied: ${setup === 'daemons' ? 'start one' : 'run backpack start'}`,
      )
  }
  if (options.dryRun !== true && planned.changed)
    await expectEmptyStore(tree, id, { canBeFilled: await hasIntactSibling(tree, shard, id) })
  const report = options.dryRun === true ? planned : await replaceServer(tree, { id, url }, options)
  return { ...report, done: [...report.done, ...done], warnings: [...report.warnings, ...warnings] }
}

async function hasIntactSibling(tree: ClusterTree, shard: Shard | undefined, id: string): Promise<boolean> {
  const siblings = shard?.nodes.filter((node) => node.id !== id) ?? []
  const records = await Promise.all(siblings.map((node) => readEpochRecord(tree, node.id)))
  return records.some(
    (record) => record?.run !== undefined && record.problem === undefined && record.isReplaced !== true,
  )
}

/** Queries the identity of a store before it joins the cluster. */
async function queryStore(
  node: StoreNode,
  { signal, clusterSecret }: { readonly signal: AbortSignal; readonly clusterSecret: Secret | undefined },
): Promise<StoreResponse> {
  await using client = new HttpNodeClient({ clusterSecret })
  try {
    const deadline = anySignal([signal, AbortSignal.timeout(timeoutMs)])
    return epochHistorySchema.safeParse(await client.getJson(node, lineageTarget, deadline)).data ?? 'unknown'
  } catch (error) {
    signal.throwIfAborted()
    if (detailOf(error, 'status') === 403) return 'refusing'
    return detailOf(error, 'status') === undefined ? 'silent' : 'unknown'
  }
}
