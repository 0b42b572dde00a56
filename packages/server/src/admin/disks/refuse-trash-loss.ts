// Copies get only current objects, so the trash from before a store has joined leaves with the older stores.
import {
  type ClusterSnapshot,
  type EditOptions,
  readRemovedBuckets,
  type ServerNode,
  type Shard,
} from '@backpack/cluster-model'
import { CliError, showName } from '@backpack/command-line'
import { effectiveRetention } from '@backpack/protocol'
import { historyReportSchema, HttpNodeClient } from '@backpack/store-client'
import * as z from 'zod'
import { type Server, type ServerArguments, withServer } from '../with-server.js'
import { diskResponseMs } from './survey-disks.js'

interface LeavingStore {
  readonly place: string
  readonly shard: Shard | undefined
  readonly works: boolean
  /** What was deleted or overwritten until this time is in the trash of no other copy. */
  readonly trashLostUntilMs: number | undefined
}

export type ForcingArguments = ServerArguments & { readonly force: boolean }

/** Throws CliError if a disk that works may have the last copy of a version that can be restored now. */
export async function refuseTrashLoss(
  { signal }: Pick<EditOptions, 'signal'>,
  { place, shard, works, trashLostUntilMs }: LeavingStore,
  args: ForcingArguments,
): Promise<void> {
  if (!works || shard === undefined || trashLostUntilMs === undefined || args.force) return
  const findVersion = async (server: Server) => {
    const core = await server.core()
    const untilMs = (await core.versionTimes()).versionMsAt(trashLostUntilMs)
    const present = [...core.snapshot().buckets.values()].filter(({ shards }) =>
      shards.some(({ id }) => id === shard.id),
    )
    for (const [name, bucket] of [
      ...present.map(({ name }) => [name, core.bucket(name)] as const),
      ...(await readRemovedBuckets(server.tree)).map(
        (each) => [each.name, core.removedBucket(each)] as const,
      ),
    ])
      for await (const entry of await bucket.listTrash({ untilMs, signal })) return `${name}/${entry.name}`
    return undefined
  }
  const found = await withServer(args, findVersion, { signal })
  if (found === undefined) return
  throw new CliError(
    `The trash is not copied, and ${place} may have the last copy of deleted or overwritten photos, such as ${showName(found)}.`,
    {
      advice: `Nothing was changed. Keep it in shard ${shard.id} until they have left the trash. A new one can be added meanwhile. To give them up, repeat this with --force.`,
    },
  )
}

/** Like refuseTrashLoss(), for a store that works. It asks the `survivors`, which must run. */
export async function refuseTrashLossOfServer(
  options: Pick<EditOptions, 'signal'>,
  {
    id,
    shard,
    survivors,
    retention,
  }: Pick<ClusterSnapshot, 'retention'> & {
    readonly id: string
    readonly shard: Shard
    readonly survivors: readonly ServerNode[]
  },
  args: ForcingArguments,
): Promise<void> {
  const { keepDeletedMs } = effectiveRetention(retention)
  if (keepDeletedMs === undefined || args.force) return
  const sinceMs = await queryTrashSinceMs(survivors)
  const trashLostUntilMs = sinceMs > Date.now() - keepDeletedMs ? sinceMs : undefined
  await refuseTrashLoss(options, { place: `store ${id}`, shard, works: true, trashLostUntilMs }, args)
}

/** Since when one of these running stores has the trash. A repair must have compared them, because it tells them their gaps. */
export async function queryTrashSinceMs(nodes: readonly ServerNode[]): Promise<number> {
  await using client = new HttpNodeClient({})
  const sinceMsOf = async (node: ServerNode) => {
    const stats = await client.getJson(node, '/-/stats', AbortSignal.timeout(diskResponseMs))
    const { keptSinceMs, missed } = z.object({ history: historyReportSchema }).parse(stats).history
    // A gap without a beginning is that of a store that has joined later.
    return Math.max(
      keptSinceMs,
      ...Object.values(missed).map(({ fromMs, untilMs }) => (fromMs === 0 ? untilMs : 0)),
    )
  }
  return Math.min(Date.now(), ...(await Promise.all(nodes.map(sinceMsOf))))
}
