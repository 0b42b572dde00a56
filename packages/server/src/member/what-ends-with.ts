// Backups, alerts and the heartbeat are options of a single machine, so they can end when it is removed.
import { type ClusterTree, type Machine, readBackupRecords } from '@backpack/cluster-model'
import { countOf } from '@backpack/system'
import { featuresOf } from '../options/record-options.js'
import { parseStartOptions, readStartOptions } from '../options/start-options.js'

/** Returns warnings. Call it before the records of `leaving` are removed. */
export async function whatEndsWith(
  tree: ClusterTree,
  leaving: Machine,
  machines: readonly Machine[],
): Promise<string[]> {
  const { id, host } = leaving
  const warnings: string[] = []
  const records = await readBackupRecords(tree)
  const own = records.filter(({ machine }) => machine?.id === id)
  const isScheduled = records.some((record) => !own.includes(record) && record.scheduledSinceMs !== undefined)
  const rest = isScheduled ? '' : '. No other machine has a nightly backup, so restart one with --backup-to'
  if (own.length > 0)
    warnings.push(`The backups of ${host} to ${own.map(({ target }) => target).join(' and ')} end${rest}`)
  for (const { target, vanishedObjects = 0 } of own)
    if (vanishedObjects > 0)
      warnings.push(
        `Keep ${target} of ${host}. It has the only copy of ${countOf(vanishedObjects, 'object')}`,
      )

  const optionsOf = async (machine: Machine) =>
    featuresOf(parseStartOptions(await readStartOptions(tree, machine)))
  const ending = await optionsOf(leaving)
  const staying = (await Promise.all(machines.filter((each) => each.id !== id).map(optionsOf))).flat()
  for (const option of ['--alert-url', '--heartbeat-url'])
    if (ending.includes(option) && !staying.includes(option))
      warnings.push(
        `Only ${host} has ${option}, so nothing is sent there any more. Restart another machine with it`,
      )
  return warnings
}
