// `backpack machine remove`. A machine that still works leaves only when the others have all of its photos. No file is deleted.
import {
  changeBackupRecords,
  type ClusterTree,
  type Machine,
  machinesOf,
  treePaths,
} from '@backpack/cluster-model'
import { CliError, parseArguments, showName } from '@backpack/command-line'
import { copiesIn, describeCopies, layoutOf, placeOf } from '@backpack/coordinator/internal'
import { codeOf } from '@backpack/protocol'
import * as z from 'zod'
import { enableWaitingShards } from '../../disks/add-places.js'
import { whatEndsWith } from '../../member/what-ends-with.js'
import {
  compareLayouts,
  type DiskContext,
  diskContextOf,
  diskShape,
  printChange,
} from '../disks/disk-commands.js'
import { describeLoss } from '../disks/what-only-disk-has.js'
import { withServer } from '../with-server.js'
import { refuseTrashLoss } from '../disks/refuse-trash-loss.js'
import { examine, type OldDisk, retire } from './retire-disk.js'

const schema = z.object({ machine: z.string().min(1), ...diskShape })

export function runMachineRemove(given: unknown, signal: AbortSignal): Promise<void> {
  const args = parseArguments(schema, given)
  return withServer(args, async (server) => {
    const context = await diskContextOf(server, args, signal)
    const { tree, snapshot, directory } = context
    const machine = findMachine(context, args.machine)
    const disks = await Promise.all(machine.nodes.map((node) => examine(context, node, machine.nodes)))
    const places = machine.nodes.map((node) => placeOf(node, directory).place)
    const after = new Map(
      [...layoutOf(snapshot, directory)].map(([id, copies]) => [
        id,
        copies.filter(({ place }) => !places.includes(place)),
      ]),
    )
    const risks = findRisks(machine, disks)
    if (risks.length > 0 && !args.force)
      throw new CliError(risks.map((risk) => `${showName(risk)}.`).join('\n'), {
        advice:
          'Nothing was changed. If the machine can be started again, do that first. If it is lost, repeat this with --force.',
      })
    for (const disk of disks) await refuseTrashLoss(context, disk, args)
    if (copiesIn(after) === 1 && !args.force)
      throw new CliError(`Without ${machine.host}, the cluster has ${describeCopies(after)}.`, {
        advice: 'Nothing was changed. Start a further machine first, or accept this with --force.',
      })
    const change = await compareLayouts(context, after)
    const warnings = [...risks, ...disks.flatMap((disk) => disk.warnings)]
    warnings.push(...(await whatEndsWith(tree, machine, machinesOf(snapshot))))
    if (!args.dryRun) {
      for (const disk of disks) warnings.push(...(await retire(context, disk, args)))
      await forgetMachine(tree, machine)
      warnings.push(...(await enableWaitingShards(tree)))
    }
    const done = [
      `Removed the machine ${machine.host}. Disable its service; its files were not deleted.`,
      ...(disks.some(({ lack }) => lack !== undefined)
        ? ['Keep its disks: `backpack export` can read the photos that only they have.']
        : []),
      'Unless a new machine gets its name, take it out of --zookeeper and --redis on the other machines.',
    ]
    printChange(change, { shard: null, done, warnings: [...new Set(warnings)] }, args)
  })
}

function findMachine({ tree, snapshot }: DiskContext, name: string): Machine {
  const machines = machinesOf(snapshot)
  if (tree.machine === undefined)
    throw new CliError('This is a server, not a machine of a cluster.', {
      advice: 'Remove a replica with `backpack disk remove`.',
    })
  const named = machines.filter(({ id, host }) => id === name || host === name.toLowerCase())
  const [found, second] = named.filter(({ id }) => id !== tree.machine?.id)
  if (found !== undefined && second === undefined) return found
  if (named.length > 0 && found === undefined)
    throw new CliError(`${showName(name)} is this machine.`, {
      advice: 'Run the command on one that stays in the cluster.',
    })
  throw new CliError(
    `The cluster has ${found === undefined ? 'no machine' : 'several machines at'} ${showName(name)}.`,
    {
      advice: `Give one of these names or ids: ${machines.map(({ host, id }) => `${host} (${id})`).join(', ')}`,
    },
  )
}

/** Throws CliError if a shard would have no copy that works. */
function findRisks({ host }: Machine, disks: readonly OldDisk[]): string[] {
  return disks.flatMap(({ shard, survivors, works, ...loss }) => {
    if (shard === undefined || shard.isWaiting) return []
    if (survivors.length === 0)
      throw new CliError(`No other copy of shard ${shard.id} is available, so ${host} cannot be removed.`, {
        advice: `Bring back a disk of that shard on another machine, or add one with \`backpack disk add DIRECTORY --shard ${shard.id}\`.`,
      })
    return works ? [] : describeLoss(loss)
  })
}

/** Its backups would be reported as late for ever. */
async function forgetMachine(tree: ClusterTree, machine: Machine): Promise<void> {
  await changeBackupRecords(tree, () => [], machine)
  const record = `${treePaths.machines}/${machine.id}`
  for (const path of [`${record}${treePaths.startOptions}`, record])
    await tree.remove(path).catch((error: unknown) => {
      if (codeOf(error) !== 'NODE_MISSING') throw error
    })
}
