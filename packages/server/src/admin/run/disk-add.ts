// `backpack grow`, `backpack disk add` and `backpack disk list`.
import { confirmEdits, readCluster, type Shard } from '@backpack/cluster-model'
import {
  CliError,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  showName,
} from '@backpack/command-line'
import { layoutOf } from '@backpack/coordinator/internal'
import * as z from 'zod'
import { applyPlaces, type PlaceRequest, planPlaces, withMachinesLock } from '../../disks/add-places.js'
import { parsePlace } from '../../disks/check-places.js'
import { checkRoom } from '../../disks/check-room.js'
import { type ClusterArguments, clusterShape } from '../cluster-options.js'
import { renderDisks, spaceIn, surveyDisks } from '../disks/survey-disks.js'
import {
  compareLayouts,
  describeLayout,
  type DiskContext,
  diskContextOf,
  diskShape,
  printChange,
  refuseUnfinishedDrain,
  summarise,
  whenRunning,
} from '../disks/disk-commands.js'
import { commandText } from '../command-text.js'
import { withServer } from '../with-server.js'

const growSchema = z.object({ places: z.array(pathArgument).min(1), ...diskShape })

export function runGrow(given: unknown, signal: AbortSignal): Promise<void> {
  const args = parseArguments(growSchema, given)
  const request = { places: args.places.map(parsePlace), force: args.force }
  return withServer(args, async (server) => {
    const context = await diskContextOf(server, args, signal)
    return addPlaces(context, request, args)
  })
}

const addSchema = z.object({ place: pathArgument, shard: z.string().optional(), ...diskShape })

export function runDiskAdd(given: unknown, signal: AbortSignal): Promise<void> {
  const args = parseArguments(addSchema, given)
  return withServer(args, async (server) => {
    const context = await diskContextOf(server, args, signal)
    const request = {
      places: [parsePlace(args.place)],
      shard: chooseShard(context, args.shard),
      force: false,
    }
    return addPlaces(context, request, args)
  })
}

async function addPlaces(
  context: DiskContext,
  request: PlaceRequest,
  args: ClusterArguments & { readonly dryRun: boolean; readonly json: boolean },
): Promise<void> {
  const { tree, signal, isRunning } = context
  const add = async () => {
    const snapshot = await readCluster(tree)
    const plan = await planPlaces(snapshot, request, context)
    const shard = snapshot.shards.get(plan.shardId)
    if (shard !== undefined) await checkRoom(plan.places.map((place) => ({ ...place, shard })))
    const change = await compareLayouts({ ...context, snapshot }, plan.after)
    const applied = args.dryRun ? [] : await applyPlaces(tree, plan, (ids) => whenRunning(context, ids))
    return { plan, change, warnings: [...plan.warnings, ...applied] }
  }
  const { plan, change, warnings } = await (args.dryRun ? add() : withMachinesLock(tree, signal, add))
  if (!args.dryRun) warnings.push(...(await confirmEdits(tree, { signal })))
  const places = request.places.map(({ place }) => place).join(', ')
  const done = plan.isNewShard
    ? [`Added shard ${plan.shardId}, with a copy in each of: ${places}`]
    : [
        `Added ${places} to shard ${plan.shardId}. It is filled ${isRunning ? 'in the background' : 'when the server starts'}.`,
        `To wait until it is complete: ${commandText(args, ['repair', '--watch'])}`,
      ]
  printChange(change, { shard: plan.shardId, done, warnings }, args)
}

function chooseShard(context: DiskContext, id: string | undefined): Shard {
  const { shards } = context.snapshot
  const [only] = shards.size === 1 ? shards.values() : []
  const shard = id === undefined ? only : shards.get(id)
  if (shard === undefined)
    throw new CliError(
      id === undefined ? 'This server has several shards.' : `There is no shard ${showName(id)}.`,
      {
        advice: `Say which one gets the copy with --shard: ${[...shards.keys()].join(', ')}. For more space instead of a copy, use \`backpack grow\`.`,
      },
    )
  refuseUnfinishedDrain(context, shard)
  return shard
}

const listSchema = z.object({ json: z.boolean(), ...clusterShape })

export function runDiskList(given: unknown, signal: AbortSignal): Promise<void> {
  const args = parseArguments(listSchema, given)
  return withServer(args, async (server) => {
    const context = await diskContextOf(server, args, signal)
    const layout = layoutOf(context.snapshot, context.directory)
    const disks = await surveyDisks(context)
    const summary = summarise(layout, spaceIn(layout, disks, context.snapshot))
    if (args.json) return printJson({ disks, ...summary })
    for (const line of [...renderDisks(disks), describeLayout(layout, summary, disks)])
      printLine(showName(line))
  })
}
