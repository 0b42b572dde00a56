// The owner's consent to disks that may have less than the server has recorded.
import {
  acceptDisks,
  type ClusterSnapshot,
  type ClusterTree,
  doubtOf,
  ignoreUnreadable,
  isRefused,
  nameOfStore,
  processActor,
  readCluster,
  readCopyRecord,
  readDiskRecords,
  type ServerNode,
  type Shard,
  unansweredDoubtOf,
  withAudit,
} from '@backpack/cluster-model'
import { CliError, requireConsent, printJson, printLine, printNote, showName } from '@backpack/command-line'
import { describeDoubt } from '@backpack/coordinator/core'
import { placeOf } from '@backpack/coordinator/internal'
import { costOfMissedWrites } from '../../takeover/operator-messages.js'
import { printReport } from '../run-edit.js'
import type { Server } from '../with-server.js'
import { type DiskContext, whenRunning } from './disk-commands.js'

interface ShardDisk {
  readonly shard: Shard
  readonly node: ServerNode
}

/** The part of `backpack machine promote` that lets refused disks serve. Returns false if there are none. */
export async function promoteRefused(
  context: DiskContext,
  args: { readonly dryRun: boolean; readonly json: boolean; readonly yes: boolean },
): Promise<boolean> {
  const { tree, snapshot, directory, signal } = context
  const { dryRun, json } = args
  const records = await readDiskRecords(tree).catch(ignoreUnreadable)
  const disks = disksOf(snapshot).filter(({ shard }) => isRefused(records, shard))
  if (disks.length === 0) return false
  const nameOf = ({ node }: ShardDisk) => nameOfStore(snapshot, 'Store', node.id)
  const warnings = [
    ...disks.flatMap((disk) => {
      const doubt = doubtOf(records, disk.node)
      return doubt === undefined ? [] : `${nameOf(disk)} ${describeDoubt(doubt)}`
    }),
    costOfMissedWrites,
    'Photos that were made private may be public again. Keep the original disk if it still exists',
  ].map(showName)
  const unseen = await requireConsent(warnings, args, signal)
  if (!dryRun) {
    await accept({ tree, snapshot }, disks, 'copy-promoted')
    await whenRunning(
      context,
      disks.map(({ node }) => node.id),
    )
  }
  const done = disks.map((disk) => showName(`${nameOf(disk)} may now serve shard ${disk.shard.id}.`))
  const promoted = disks.map(({ shard, node }) => ({
    shard: shard.id,
    place: placeOf(node, directory).place,
    outdatedSinceMs: null,
  }))
  if (json) printJson({ dryRun, promoted, done, warnings })
  else printReport({ changed: true, done, warnings: unseen }, args)
  return true
}

/** The owner has given up a disk of this shard. If all others lack writes, they serve now, so the next start must not refuse them. */
export async function acceptLastDisks(tree: ClusterTree, shardId: string): Promise<void> {
  const shard = (await readCluster(tree)).shards.get(shardId)
  const records = await readDiskRecords(tree).catch(ignoreUnreadable)
  if (shard !== undefined && isRefused(records, shard)) await acceptDisks(tree, shard.nodes)
}

/** `backpack alarm dismiss NODE_PUT_BACK`. A disk that does not serve needs a promotion instead. */
export async function dismissDoubts(server: Server, { json }: { readonly json: boolean }): Promise<void> {
  const { tree } = server
  const { snapshot } = await server.watch()
  const facts = { diskRecords: await readDiskRecords(tree), copyRecord: await readCopyRecord(tree) }
  const disks = disksOf(snapshot).filter(
    ({ shard, node }) =>
      !isRefused(facts.diskRecords, shard) && unansweredDoubtOf(facts, shard, node) !== undefined,
  )
  if (disks.length === 0)
    throw new CliError('No disk has an alarm that can be dismissed.', {
      advice: '`backpack status` shows the remedy of each alarm.',
    })
  await accept({ tree, snapshot }, disks, 'disk-accepted')
  const names = disks.map(({ node }) => nameOfStore(snapshot, 'store', node.id))
  if (json) return printJson({ stores: disks.map(({ node }) => node.id), dismissed: true })
  for (const name of names) printLine(showName(`Accepted ${name} as it is.`))
}

function disksOf({ shards }: ClusterSnapshot): ShardDisk[] {
  return [...shards.values()].flatMap((shard) =>
    [...shard.nodes, ...(shard.leaving ?? [])].map((node) => ({ shard, node })),
  )
}

function accept(
  { tree, snapshot }: { readonly tree: ClusterTree; readonly snapshot: ClusterSnapshot },
  disks: readonly ShardDisk[],
  action: string,
): Promise<void> {
  const events = disks.map(({ shard, node }) => ({
    action,
    shard: shard.id,
    details: { store: nameOfStore(snapshot, 'store', node.id) },
  }))
  const onWarning = (warning: string) => printNote(`Warning: ${warning}.`)
  return withAudit(tree, { actor: processActor('command'), events, onWarning }, () =>
    acceptDisks(
      tree,
      disks.map(({ node }) => node),
    ),
  )
}
