// `backpack machine promote` and `backpack-cluster server promote`: lets outdated or restored copies serve while no current one is reachable.
import {
  awaitedSiblingsOf,
  hasMissedWrites,
  isMachineRunning,
  nameOfStore,
  programFor,
  readLatestCopyRecord,
  type ServerNode,
  type Shard,
  shardCopiesOf,
  unverifiedProblem,
} from '@backpack/cluster-model'
import { CliError, requireConsent, parseArguments, printJson, showName } from '@backpack/command-line'
import { describeLag } from '@backpack/coordinator/core'
import { placeOf } from '@backpack/coordinator/internal'
import { pollUntil } from '@backpack/system'
import { isDeepStrictEqual } from 'node:util'
import * as z from 'zod'
import { sessionEndMsMax } from '../../member/check-member.js'
import { costOfMissedWrites } from '../../takeover/operator-messages.js'
import { readEpochRecord } from '../../takeover/server-identity.js'
import { promoteRefused } from '../disks/accept-disks.js'
import { type DiskContext, diskContextOf, diskShape, storesContextOf } from '../disks/disk-commands.js'
import {
  chooseAfterEmptying,
  choosePromotion,
  chooseRestored,
  promoteCopies,
  type Promotion,
  untilAccepted,
  untilIdentified,
} from '../disks/promote-copies.js'
import { isAvailable, surveyDisks } from '../disks/survey-disks.js'
import { printReport } from '../run-edit.js'
import { withServer } from '../with-server.js'

const schema = z.object({ ...diskShape, yes: z.boolean() })

interface Plan {
  readonly promotions: readonly Promotion[]
  /** The stores that are current, but unreachable. */
  readonly passedOver: readonly ServerNode[]
  readonly warnings: readonly string[]
}

export function runMachinePromote(given: unknown, signal: AbortSignal): Promise<void> {
  return promote(given, signal, diskContextOf)
}

export function runServerPromote(given: unknown, signal: AbortSignal): Promise<void> {
  return promote(given, signal, storesContextOf)
}

function promote(given: unknown, signal: AbortSignal, contextOf: typeof diskContextOf): Promise<void> {
  const args = parseArguments(schema, given)
  const { dryRun, json } = args
  return withServer(args, async (server) => {
    const opened = await contextOf(server, args, signal)
    if (await promoteRefused(opened, args)) return
    if (!dryRun) await untilIdentified(opened)
    const context = { ...opened, snapshot: opened.watch.snapshot }
    const plan = await planPromotions(context)
    const warnings = [
      ...plan.warnings,
      ...checkClock(plan, args.force),
      ...(await checkSplit(context, plan, args.force)),
    ].map(showName)
    const unseen = await requireConsent(warnings, args, signal)
    // The other machine may have returned while the owner was thinking.
    if (unseen.length === 0 && !isDeepStrictEqual(await planPromotions(context), plan))
      throw new CliError('The copies have changed meanwhile.', { advice: 'Repeat the command.' })
    if (!dryRun) {
      const restored = plan.promotions.filter(({ isRestored }) => isRestored)
      if (restored.length > 0) await server.openIfStopped()
      await promoteCopies(context, plan.promotions)
      for (const promotion of restored) await untilAccepted(context, promotion)
    }
    const done = plan.promotions.map(({ shard, node }) =>
      showName(
        `${nameOfStore(context.snapshot, 'Store', node.id)} is now the current copy of shard ${shard.id}.`,
      ),
    )
    if (!json) return printReport({ changed: true, done, warnings: unseen }, args)
    const promoted = plan.promotions.map(({ shard, node, sinceMs }) => ({
      shard: shard.id,
      place: placeOf(node, context.directory).place,
      outdatedSinceMs: sinceMs ?? null,
    }))
    printJson({ dryRun, promoted, done, warnings })
  })
}

/** Throws CliError unless a shard waits for a current copy, and has an outdated or restored one that is available. */
async function planPromotions(context: DiskContext): Promise<Plan> {
  const { tree, snapshot } = context
  const available = (await surveyDisks(context)).flatMap((disk) => (isAvailable(disk) ? (disk.id ?? []) : []))
  const record = await readLatestCopyRecord(tree)
  const program = programFor(snapshot)
  const lagging: { shard: Shard; current: readonly ServerNode[]; promotion: Promotion | undefined }[] = []
  for (const shard of snapshot.shards.values()) {
    const copies = shardCopiesOf(record, shard)
    const present = shard.nodes.filter(({ id }) => available.includes(id))
    const lags =
      copies === undefined
        ? awaitedSiblingsOf(record, shard, present).length > 0 ||
          (await awaitsComparison(context, shard, present))
        : copies.behind.length > 0
    if (!lags) continue
    const promotion =
      choosePromotion(record, shard, available) ??
      (await chooseAfterEmptying(tree, record, { shard, availableIds: available })) ??
      (await chooseRestored(tree, shard, available))
    lagging.push({ shard, current: copies?.current ?? [], promotion })
  }
  if (lagging.length === 0)
    throw new CliError('No copy is recorded as outdated, so there is nothing to promote.', {
      advice: `If requests fail, \`${program} status\` says why.`,
    })
  const waiting = lagging.filter(({ current }) => !current.some(({ id }) => available.includes(id)))
  if (waiting.length === 0)
    throw new CliError('A current copy is reachable, so there is nothing to promote.', {
      advice: `Outdated copies catch up by themselves. To wait for that: ${program} repair --watch`,
    })
  const promotions = waiting.flatMap(({ promotion }) => promotion ?? [])
  const unserved = waiting.flatMap(({ shard, promotion }) =>
    promotion === undefined ? `Shard ${shard.id} has no available copy that has been current` : [],
  )
  if (promotions.length === 0)
    throw new CliError(`${unserved.join('.\n')}.`, {
      advice: `Bring back one of its disks. If they are lost, give them up with ${snapshot.setup === 'daemons' ? '`backpack-cluster server replace`' : '`backpack machine remove` or `backpack disk replace`'}.`,
    })
  const passedOver = waiting.flatMap(({ current, promotion }) => (promotion === undefined ? [] : current))
  const siblingsOfRestored = promotions.flatMap(({ shard, node, isRestored }) =>
    isRestored ? shard.nodes.filter((each) => each !== node) : [],
  )
  const describe = ({ shard, node, isRestored, mayBeEmpty }: Promotion) => {
    const name = nameOfStore(snapshot, 'Store', node.id)
    if (mayBeEmpty)
      return `Shard ${shard.id} was started without its data. It will serve only the photos that its stores have now`
    return isRestored && !hasMissedWrites(record, shard, node)
      ? `${name} may be a copy or snapshot, and then lacks any writes since that was made`
      : describeLag(snapshot, record, { shard, node })
  }
  const warnings = [
    ...promotions.map(describe),
    costOfMissedWrites,
    ...[...new Set([...passedOver, ...siblingsOfRestored])].map(
      ({ id }) =>
        `Until ${nameOfStore(snapshot, 'store', id)} is merged or removed, rewinds and lifecycle deletions are refused, and backups are uncertain. If it returns, the newest version of each name wins`,
    ),
    ...unserved,
  ]
  return { promotions, passedOver, warnings }
}

/** For a shard to which the record does not apply: whether a restored store cannot be compared, and no sibling serves in its place. */
async function awaitsComparison(
  { tree }: DiskContext,
  { nodes }: Shard,
  available: readonly ServerNode[],
): Promise<boolean> {
  const problems = await Promise.all(
    available.map(async ({ id }) => (await readEpochRecord(tree, id))?.problem),
  )
  return (
    available.length < nodes.length && problems.includes(unverifiedProblem) && !problems.includes(undefined)
  )
}

/** The promoted copy has not seen the missed versions, so only the clock can put new ones above them. Returns warnings, or throws CliError. */
function checkClock({ promotions }: Plan, force: boolean): string[] {
  if (promotions.every(({ sinceMs = 0 }) => sinceMs <= Date.now())) return []
  const problem =
    'The clock of this machine shows a time before the missed writes, so they would replace newer ones in a merge'
  if (force) return [problem]
  throw new CliError(`${problem}.`, {
    advice: 'Correct the clock. If it is right, repeat this with --force.',
  })
}

/** A machine that keeps its ZooKeeper session is alive, and may be serving clients. Returns warnings, or throws CliError. */
async function checkSplit(
  { tree, watch, signal }: DiskContext,
  { passedOver }: Plan,
  force: boolean,
): Promise<string[]> {
  const findRunning = () =>
    passedOver.find(
      ({ machine }) =>
        machine && machine.id !== tree.machine?.id && isMachineRunning(watch.snapshot, machine.id),
    )
  // The session of a machine that has just died has yet to expire.
  if (!force)
    await pollUntil(() => findRunning() === undefined, { everyMs: 200, withinMs: sessionEndMsMax, signal })
  const running = findRunning()
  if (running === undefined) return []
  const warning = `The machine ${running.host} is still connected to ZooKeeper, so it may be serving clients. A promotion makes it return 503, and hides its latest writes`
  if (force) return [warning]
  throw new CliError(`${showName(warning)}.`, {
    advice:
      'Nothing was changed. Repair the network, or send the clients to that machine. If they cannot reach it, or its disk has failed, repeat this with --force.',
  })
}
