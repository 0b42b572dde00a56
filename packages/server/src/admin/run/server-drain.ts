import {
  beginDrain,
  type ClusterTree,
  type EditOptions,
  type EditReport,
  endDrain,
  type NamedStores,
  nameOfStore,
  readCluster,
  type RepairResult,
  requestRepair,
  setShardWritable,
  type Shard,
} from '@backpack/cluster-model'
import { CliError, exitCodes, parseArguments, wholeNumberArgument } from '@backpack/command-line'
import { sleep } from '@backpack/system'
import { coreShape } from '../cluster-options.js'
import { refuseTrashLossOfServer } from '../disks/refuse-trash-loss.js'
import { requireLeader } from '../repair/find-leader.js'
import { followRepairs } from '../repair/follow-repairs.js'
import { ProgressLines, renderProgress, renderResult } from '../repair/render-repair.js'
import { untilCurrent } from '../repair/until-current.js'
import { editShape, printReport } from '../run-edit.js'
import * as z from 'zod'
import { withServer } from '../with-server.js'

/** Until every coordinator knows the new nodes of the shard, and has finished the uploads that it had begun. */
const uploadsMs = 5_000

const schema = z.object({
  id: z.string(),
  copies: wholeNumberArgument({ min: 1, max: 100 }),
  force: z.boolean(),
  ...editShape,
  ...coreShape,
})

export function runServerDrain(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { id, copies: copiesMin, ...args } = parseArguments(schema, given)
  const { dryRun, json } = args
  return withServer(args, async ({ tree }) => {
    const shard = await shardToLeave(tree, id)
    const model = await readCluster(tree)
    const { localDirectory, machine } = model.servers.get(id) ?? {}
    const isLocal = (localDirectory ?? machine) !== undefined
    // For a one-process server, a read-only shard would end all uploads. beginDrain() refuses it with the right advice.
    if (shard?.nodes.length === 1 && shard.nodes[0]?.id === id && !isLocal)
      await refuseOnly(tree, shard, { dryRun, signal })
    const planned = await beginDrain(tree, { id, copiesMin }, { dryRun: true })
    if (shard === undefined) {
      const done = [`Store ${id} is in no shard. Remove it: backpack-cluster server remove ${id}`]
      printReport({ done, warnings: [], changed: false }, args)
      return exitCodes.done
    }
    const context = { tree, shard: shard.id, signal, isQuiet: json }
    if (dryRun) {
      const compared = await compare(context, true)
      const found = renderResult(shard.id, compared, { dryRun, model })
      printReport({ ...planned, done: [...planned.done, ...found] }, args)
      return (compared?.nodesEqual ?? compared?.equal) === true ? exitCodes.done : exitCodes.failed
    }
    const survivors = shard.nodes.filter((node) => node.id !== id)
    const checkTrash = () =>
      refuseTrashLossOfServer(context, { id, shard, survivors, retention: model.retention }, args)
    const { begun, ended } = await drainServer(
      tree,
      { id, shard: shard.id, copiesMin },
      { ...context, checkTrash },
    )
    printReport(reportOf({ id, isLocal }, begun, ended), args)
    return exitCodes.done
  })
}

/** Takes the server out of its shard when the others have all of its photos. Needs a replicator. Throws CliError. */
export async function drainServer(
  tree: ClusterTree,
  { id, shard, copiesMin }: { id: string; shard: string; copiesMin: number },
  {
    signal,
    isQuiet,
    checkTrash,
  }: { signal: AbortSignal; isQuiet: boolean; checkTrash?: () => Promise<void> },
): Promise<{ begun: EditReport; ended: EditReport }> {
  const context = { tree, shard, signal, isQuiet }
  const drained = { id, shard, model: await readCluster(tree) }
  const requireComplete = async () => {
    requireEqual(await compare(context, false), drained)
    // If this is the only current store, the shard could not serve without it. If it has lost its disk, being equal to it proves nothing.
    await untilCurrent(tree, { shardIds: [shard], nodeId: undefined }, signal)
  }
  await requireComplete()
  await checkTrash?.()
  const begun = await beginDrain(tree, { id, copiesMin }, { signal })
  await sleep(uploadsMs, { signal })
  await requireComplete()
  return { begun, ended: await endDrain(tree, { id }, { signal }) }
}

/** The server has the only copy. So that it does not get even more photos, the shard takes no uploads until it has another server. */
async function refuseOnly(tree: ClusterTree, shard: Shard, options: EditOptions): Promise<never> {
  const id = shard.nodes[0]?.id ?? ''
  const { done } = await setShardWritable(tree, { id: shard.id, writable: false }, options)
  throw new CliError(
    [
      `Store ${id} cannot be removed yet: it has the only copy of shard ${shard.id}.`,
      ...(options.dryRun === true ? [] : done.map((line) => `${line}.`)),
    ].join('\n'),
    {
      advice:
        `Add another store: backpack-cluster shard add ${shard.id} ${id},<new> <size> --update\n` +
        `Then run this command again, and enable uploads to the shard: backpack-cluster shard enable ${shard.id}`,
    },
  )
}

/** Also if an earlier command was interrupted when the server had begun to leave. */
async function shardToLeave(tree: ClusterTree, serverId: string): Promise<Shard | undefined> {
  const { shards } = await readCluster(tree)
  return [...shards.values()].find(({ nodes, leaving = [] }) =>
    [...nodes, ...leaving].some(({ id }) => id === serverId),
  )
}

async function compare(
  {
    tree,
    shard,
    signal,
    isQuiet,
  }: { tree: ClusterTree; shard: string; signal: AbortSignal; isQuiet: boolean },
  dryRun: boolean,
): Promise<RepairResult | undefined> {
  await requireLeader(tree, shard, signal)
  // A repair that has begun before may not have seen the last uploads.
  const requested = await requestRepair(tree, { shard, node: undefined, dryRun }, { mayJoin: false })
  const lines = new ProgressLines()
  try {
    const [view] = await followRepairs(tree, [{ shard, ...requested }], {
      dryRun,
      signal,
      onPoll: (views) => {
        if (!isQuiet) lines.show(views.filter(({ finished }) => !finished).map(renderProgress))
      },
    })
    return view?.result
  } finally {
    lines.clear()
  }
}

function requireEqual(
  result: RepairResult | undefined,
  { id, shard, model }: { id: string; shard: string; model: NamedStores },
): void {
  // Other shards need not be reachable.
  if ((result?.nodesEqual ?? result?.equal) === true) return
  throw new CliError(
    [
      `${nameOfStore(model, 'Store', id)} cannot be removed yet.`,
      ...renderResult(shard, result, { dryRun: false, model }),
    ].join('\n'),
    { advice: 'Fix the cause, and run the command again.' },
  )
}

function reportOf(
  { id, isLocal }: { id: string; isLocal: boolean },
  begun: EditReport,
  ended: EditReport,
): EditReport {
  return {
    done: [
      ...ended.done,
      `Remove it: backpack-cluster server remove ${id}. Then ${isLocal ? 'its disk can be unmounted' : 'stop the store'}`,
    ],
    warnings: [...begun.warnings, ...ended.warnings],
    changed: begun.changed || ended.changed,
  }
}
