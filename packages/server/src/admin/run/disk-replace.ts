// `backpack disk replace` and `backpack disk remove`. A disk that still works leaves only when the other copies have all of its photos.
// Neither command deletes a file.
import { readCluster, replaceDisk, replaceServer, setLocalStores, type Shard } from '@backpack/cluster-model'
import { CliError, parseArguments, pathArgument } from '@backpack/command-line'
import { findWeakenings, layoutOf, type Place, withShard } from '@backpack/coordinator/internal'
import { messageOf } from '@backpack/protocol'
import { HttpNodeClient, sendHistoryGap } from '@backpack/store-client'
import { Store } from '@backpack/store/internal'
import { shellWord } from '@backpack/system'
import * as z from 'zod'
import { acceptWeakenings, applyPlaces, planPlaces, withMachinesLock } from '../../disks/add-places.js'
import { parsePlace } from '../../disks/check-places.js'
import { checkRoom } from '../../disks/check-room.js'
import { localStoresIn } from '../../disks/local-stores.js'
import { refuseMovedDisk } from '../../disks/moved-disks.js'
import {
  compareLayouts,
  type DiskContext,
  diskContextOf,
  diskShape,
  findDisk,
  printChange,
  refuseUnfinishedDrain,
  whenRunning,
} from '../disks/disk-commands.js'
import { expectEmptyStore } from '../disks/expect-empty-store.js'
import { planReplacement } from '../disks/plan-replacement.js'
import { promoteCopies } from '../disks/promote-copies.js'
import { describeLoss } from '../disks/what-only-disk-has.js'
import { commandText } from '../command-text.js'
import { withServer } from '../with-server.js'
import { refuseTrashLoss } from '../disks/refuse-trash-loss.js'
import { examine, type OldDisk, retire } from './retire-disk.js'

const removeSchema = z.object({ disk: pathArgument, ...diskShape })
const replaceSchema = removeSchema.extend({ place: pathArgument })

type DiskArguments = z.output<typeof removeSchema>

export function runDiskReplace(given: unknown, signal: AbortSignal): Promise<void> {
  const args = parseArguments(replaceSchema, given)
  return withServer(args, async (server) => {
    const context = await diskContextOf(server, args, signal)
    const old = await examine(context, findDisk(context, args.disk))
    const next = parsePlace(args.place)
    if (next.isLocal) await refuseMovedDisk(next.place, context.snapshot, context.directory)
    const { shard } = old
    const copies = layoutOf(context.snapshot, context.directory).get(shard?.id ?? '') ?? []
    // An interrupted command has added the new disk already.
    const isAdded = next.place !== old.place && copies.some(({ place }) => place === next.place)
    if (shard === undefined)
      throw new CliError(`${old.place} has no copy any more, so there is nothing to replace.`, {
        advice: `Remove it: backpack disk remove ${shellWord(old.place)}`,
      })
    if (isAdded) return remove(context, old, args)
    refuseUnfinishedDrain(context, shard)
    return (old.works ? replaceWorking : replaceFailed)(context, { ...old, shard }, next, args)
  })
}

export function runDiskRemove(given: unknown, signal: AbortSignal): Promise<void> {
  const args = parseArguments(removeSchema, given)
  return withServer(args, async (server) => {
    const context = await diskContextOf(server, args, signal)
    return remove(context, await examine(context, findDisk(context, args.disk)), args)
  })
}

async function replaceWorking(
  context: DiskContext,
  old: OldDisk & { readonly shard: Shard },
  next: Place,
  args: DiskArguments,
): Promise<void> {
  const { tree, snapshot } = context
  await refuseTrashLoss(context, old, args)
  const request = { places: [next], shard: old.shard, replaced: old.place, force: args.force }
  const plan = await planPlaces(snapshot, request, context)
  await checkRoom([{ ...next, shard: old.shard }])
  const change = await compareLayouts(context, plan.after)
  const warnings = [...plan.warnings, ...old.warnings]
  if (!args.dryRun) {
    await withMachinesLock(tree, context.signal, () =>
      applyPlaces(tree, plan, (ids) => whenRunning(context, ids)),
    )
    warnings.push(...(await retire(context, old, args)))
  }
  const done = [`${next.place} has all photos of shard ${old.shard.id}.`, describeRemoved(old)]
  printChange(change, { shard: old.shard.id, done, warnings }, args)
}

/** The new store gets the id of the failed one, and with it the copies that are queued for that. */
async function replaceFailed(
  context: DiskContext,
  { node, place, shard, survivors, isUnreachable, lack, ...old }: OldDisk & { readonly shard: Shard },
  next: Place,
  args: DiskArguments,
): Promise<void> {
  const { tree, snapshot, signal, isRunning } = context
  const isLost = survivors.length === 0
  const revivals = [...snapshot.buckets.values()]
    .filter(
      ({ origin, shards }) => isLost && origin !== undefined && shards.some(({ id }) => id === shard.id),
    )
    .map(({ name, origin }) =>
      origin?.copiedAtMs !== undefined
        ? `Keep the origin of bucket ${name}. After the rewind, repeat the command that has set it, to copy the photos that no backup has`
        : `Bucket ${name} is moving in, so it can serve deleted and overwritten photos from its origin until it is rewound. Keep clients away until then, for example by starting the server with another --port`,
    )
  if (isLost && !args.force)
    throw new CliError(
      `${[`No copy of shard ${shard.id} is available, so ${next.place} would stay empty`, ...revivals].join('. ')}.`,
      {
        advice:
          'Mount one of its disks. If all are lost, repeat this with --force, and then restore the photos: backpack rewind BUCKET --to now --from-backup TARGET',
      },
    )
  if (isUnreachable && lack === undefined && !args.force)
    throw new CliError(
      `${place} does not respond${old.isCovered === true ? '' : ', and may have photos that no other copy has'}.`,
      {
        advice: 'If it can be started again, do that first. If it has failed, repeat this with --force.',
      },
    )
  const has = old.isUncertain === true ? 'may have' : 'has'
  if (lack !== undefined && !args.force)
    throw new CliError(`${place} ${has} changes that no other copy has: ${lack}.`, {
      advice:
        'Mount or start it, and wait for `backpack repair --watch`. If it is lost, repeat this with --force, and then restore what the backup has: backpack rewind BUCKET --to now --from-backup TARGET',
    })
  const plan = await planReplacement(snapshot, { id: node.id, next, isLost }, context)
  const before = layoutOf(snapshot, context.directory)
  acceptWeakenings(findWeakenings(before, shard.id, plan.after.get(shard.id) ?? []), args.force)
  const change = await compareLayouts(context, plan.after)
  const request = { id: node.id, force: true }
  const options = { dryRun: args.dryRun, signal }
  if (!args.dryRun) await expectEmptyStore(tree, node.id, { canBeFilled: !isLost })
  const report = await (next.isLocal
    ? replaceDisk(tree, { ...request, directory: next.place }, options)
    : replaceServer(tree, { ...request, url: next.place }, options))
  if (!args.dryRun && old.promotion !== undefined) await promoteCopies(context, [old.promotion])
  if (!args.dryRun) await whenRunning(context, [node.id])
  const ofHistory = shard.nodes.length === 1 && !args.dryRun ? await endHistory(context, node.id, next) : []
  const done = isLost
    ? [
        `${next.place} has replaced ${place}, and is empty.`,
        ...(shard.nodes.length > 1
          ? ['Replace the other disks of the shard in the same way, because it waits for them.']
          : []),
        `Restore the photos of shard ${shard.id}, for each bucket: backpack rewind BUCKET --to now --from-backup TARGET`,
      ]
    : [
        `${next.place} has replaced ${place}. It is filled ${isRunning ? 'in the background' : 'when the server starts'}.`,
        `To wait until it is complete: ${commandText(args, ['repair', '--watch'])}`,
      ]
  const warnings = [
    ...(lack === undefined ? [] : [`The changes that only ${place} ${has} are given up: ${lack}`]),
    ...revivals,
    ...ofHistory,
    ...plan.warnings,
    ...old.warnings,
    ...report.warnings,
  ]
  printChange(change, { shard: shard.id, done, warnings }, args)
}

/**
 * A new store claims a complete history, and no repair corrects that for a shard's only one. A rewind would then take the recovered objects
 * for new ones, and delete them or replace them with those of an origin. Returns a warning if the store cannot be told.
 */
async function endHistory(
  { tree, isRunning, clusterSecret, signal }: DiskContext,
  id: string,
  { place, isLocal }: Place,
): Promise<string[]> {
  try {
    if (!isRunning && isLocal) {
      await using store = await Store.open({ path: place, ballast: false })
      await store.historyBounds.noteWiped()
      const entry = localStoresIn({ snapshot: await readCluster(tree) }).find((each) => each.id === id)
      if (entry !== undefined) await setLocalStores(tree, [{ ...entry, storeUuid: store.uuid }])
      return []
    }
    const node = (await readCluster(tree)).servers.get(id)
    await using client = new HttpNodeClient({ clusterSecret })
    if (node !== undefined) await sendHistoryGap(client, node, 'wiped', signal)
    return []
  } catch (error) {
    return [
      `The loss of the shard's history could not be recorded, so rewind to an earlier time only from a backup. ${messageOf(error)}`,
    ]
  }
}

async function remove(context: DiskContext, old: OldDisk, args: DiskArguments): Promise<void> {
  const { shard, place, works, survivors } = old
  const before = layoutOf(context.snapshot, context.directory)
  const copies = before.get(shard?.id ?? '')?.filter((copy) => copy.place !== place) ?? []
  const warnings = [...old.warnings]
  if (shard !== undefined && !shard.isWaiting) {
    if (context.tree.machine !== undefined && !copies.some(({ isLocal }) => isLocal))
      throw new CliError(
        `${place} has this machine's only copy of shard ${shard.id}, and every machine holds every shard.`,
        {
          advice: `Replace it with \`backpack disk replace\`, or run this on another machine: backpack machine remove ${shellWord(context.tree.machine.host)}`,
        },
      )
    if (survivors.length === 0)
      throw new CliError(`No other copy of shard ${shard.id} is available, so ${place} cannot be removed.`, {
        advice: `Photos never move between shards. To retire the disk: backpack disk replace ${shellWord(place)} <empty directory>`,
      })
    // First, because the --force for another refusal would give up the trash too.
    await refuseTrashLoss(context, old, args)
    const sentence = describeLoss(old)
    const risks = works ? [] : [{ planned: sentence, accepted: sentence }]
    warnings.push(...acceptWeakenings([...risks, ...findWeakenings(before, shard.id, copies)], args.force))
  }
  const change = await compareLayouts(
    context,
    shard && !shard.isWaiting ? withShard(before, shard.id, copies) : before,
  )
  if (!args.dryRun) warnings.push(...(await retire(context, old, args)))
  printChange(change, { shard: shard?.id ?? null, done: [describeRemoved(old)], warnings }, args)
}

function describeRemoved({ node, place }: OldDisk): string {
  const next = node.localDirectory === undefined ? 'Stop its `backpack serve`' : 'It can be unmounted'
  return `Removed ${place}. ${next}; its files were not deleted.`
}
