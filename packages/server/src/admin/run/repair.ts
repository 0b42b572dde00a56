import { requestRepair, type ClusterSnapshot, type ClusterTree, readCluster } from '@backpack/cluster-model'
import {
  CliError,
  exitCodes,
  parseArguments,
  printJson,
  printLine,
  printNote,
  showName,
} from '@backpack/command-line'
import type { Core } from '@backpack/coordinator/core'
import { coreShape } from '../cluster-options.js'
import { checkBuckets, damageAdvice, isSound, renderCheck } from '../repair/check-buckets.js'
import { requireLeader } from '../repair/find-leader.js'
import { type RequestedShard, followRepairs, type ShardRepairView } from '../repair/follow-repairs.js'
import { ProgressLines, renderProgress, renderResult } from '../repair/render-repair.js'
import { untilCurrent } from '../repair/until-current.js'
import * as z from 'zod'
import { type Server, withServer } from '../with-server.js'

/** A repair that ends sooner is reported at once, also without --watch. */
const shortMs = 3_000

const optionalId = z.string('is given without a value').min(1, 'needs a value').optional()

const schema = z.object({
  shard: optionalId,
  node: optionalId,
  dryRun: z.boolean(),
  watch: z.boolean(),
  json: z.boolean(),
  ...coreShape,
})

type RepairArguments = z.output<typeof schema>

export function runRepair(given: unknown, signal: AbortSignal): Promise<number> {
  const args = parseArguments(schema, given)
  return withServer(args, (server) => repair(server, args, signal), { signal })
}

async function repair(server: Server, args: RepairArguments, signal: AbortSignal): Promise<number> {
  const { tree } = server
  const { node, dryRun } = args
  // The replicator of a stopped server runs in this process, so the command stays until the repair has ended.
  const isHere = (await server.openIfStopped()) !== undefined
  const model = await readCluster(tree)
  const shards = shardsToRepair(model, args)
  for (const shard of shards) await requireLeader(tree, shard, signal)
  const run = async (ids: readonly string[]) => {
    const requested: RequestedShard[] = []
    for (const shard of ids)
      requested.push({ shard, ...(await requestRepair(tree, { shard, node, dryRun })) })
    return follow(tree, requested, { ...args, isHere }, signal)
  }
  const waits = !dryRun && (args.watch || isHere)
  const untilAllCurrent = () => untilCurrent(tree, { shardIds: shards, nodeId: node }, signal)
  let views = await run(shards)
  const uncompared = views.flatMap(({ shard, result }) => (result?.equal ? [] : shard))
  // The shards are repaired at the same time, and a restored store cannot be compared with other shards until its own repair has ended.
  if (
    waits &&
    uncompared.length > 0 &&
    shards.length > 1 &&
    views.every(({ result }) => result?.nodesEqual)
  ) {
    // The report comes before that error.
    await untilAllCurrent().catch(() => signal.throwIfAborted())
    const again = await run(uncompared)
    views = views.map((view) => withRepetition(view, again))
  }
  const exitCode = report(views, args, model)
  if (exitCode === exitCodes.done && waits) await untilAllCurrent()
  const buckets = [...model.buckets.values()].flatMap((bucket) =>
    bucket.shards.some(({ id }) => shards.includes(id)) ? bucket.name : [],
  )
  if (buckets.length === 0 || views.some(({ finished }) => !finished)) return exitCode
  return (await verifyParts(await server.core(), buckets, args, signal)) ? exitCode : exitCodes.failed
}

/** The outcome of the shard's second repair, if it had one, with the changes of both. */
function withRepetition(first: ShardRepairView, again: readonly ShardRepairView[]): ShardRepairView {
  const second = again.find(({ shard }) => shard === first.shard)
  if (second?.result === undefined) return second ?? first
  const result = { ...second.result }
  for (const count of ['copied', 'deleted', 'superseded'] as const)
    result[count] = (result[count] ?? 0) + (first.result?.[count] ?? 0)
  return { ...second, result }
}

/** Prints only problems. A repair needs no cluster secret, so without one it warns instead of failing. */
async function verifyParts(
  core: Core,
  buckets: readonly string[],
  args: RepairArguments,
  signal: AbortSignal,
): Promise<boolean> {
  let areSound = true
  let damaged = 0
  for await (const check of checkBuckets(core, buckets, { signal, json: args.json })) {
    if (check.needsSecret) {
      printNote(`Warning: the parts of multipart objects were not verified. ${check.error}.`)
      break
    }
    if (isSound(check)) continue
    if (args.json) printJson(check)
    else for (const line of renderCheck(check)) printLine(line)
    areSound = false
    damaged += check.damaged
  }
  if (damaged > 0) printNote(damageAdvice)
  return areSound
}

/** Throws CliError for ids that are not in the model. */
function shardsToRepair({ shards, servers }: ClusterSnapshot, { shard, node }: RepairArguments): string[] {
  if (shard !== undefined && !shards.has(shard)) throw new CliError(`There is no shard ${showName(shard)}.`)
  if (node !== undefined) {
    if (!servers.has(node)) throw new CliError(`There is no store ${showName(node)}.`)
    const own = [...shards.values()].find(({ nodes }) => nodes.some(({ id }) => id === node))?.id
    if (own === undefined) throw new CliError(`Store ${node} is in no shard: there is nothing to repair.`)
    if (shard !== undefined && shard !== own)
      throw new CliError(`Store ${node} is in shard ${own}, not in ${shard}.`)
    return [own]
  }
  if (shards.size === 0) throw new CliError('The cluster has no shards.')
  return shard === undefined ? [...shards.keys()] : [shard]
}

async function follow(
  tree: ClusterTree,
  requested: readonly RequestedShard[],
  { dryRun, watch, json, isHere }: RepairArguments & { readonly isHere: boolean },
  signal: AbortSignal,
): Promise<readonly ShardRepairView[]> {
  const isToTheEnd = watch || dryRun || isHere
  const lines = new ProgressLines()
  let shown = ''
  const show = (views: readonly ShardRepairView[]) => {
    if (!json) {
      if (isToTheEnd) lines.show(views.filter(({ finished }) => !finished).map(renderProgress))
      return
    }
    const running = views.filter(({ finished, state }) => !finished && state !== undefined)
    const text = JSON.stringify(running)
    if (watch && text !== shown) for (const view of running) printJson(view)
    shown = text
  }
  try {
    return await followRepairs(tree, requested, {
      dryRun,
      signal,
      onPoll: show,
      ...(isToTheEnd ? {} : { waitMsMax: shortMs }),
    })
  } catch (error) {
    if (signal.aborted)
      printNote(
        isHere ? 'The server continues the repair when it starts.' : 'The replicators continue the repair.',
      )
    throw error
  } finally {
    lines.clear()
  }
}

function report(
  views: readonly ShardRepairView[],
  { dryRun, json, program }: RepairArguments,
  model: ClusterSnapshot,
): number {
  const running = views.filter(({ finished }) => !finished)
  for (const view of views) {
    const { shard, finished, result } = view
    if (json) printJson(finished ? { shard, finished, result } : view)
    else if (finished)
      for (const line of renderResult(shard, result, { dryRun, model })) printLine(showName(line))
    else printLine(renderProgress(view))
  }
  if (running.length > 0 && !json) {
    const [only, ...others] = running
    const which = others.length === 0 && only !== undefined ? ` --shard ${only.shard}` : ''
    const isBegun = running.some(({ state }) => state !== undefined && state.phase !== 'done')
    printNote(
      `The repair ${isBegun ? 'has begun' : 'will begin soon'}. Follow it: ${program ?? 'backpack-cluster'} repair${which} --watch`,
    )
  }
  return views.every(({ finished, result }) => !finished || result?.equal === true)
    ? exitCodes.done
    : exitCodes.failed
}
