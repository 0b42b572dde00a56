// `backpack restore --drill`: keeps the restored server from speaking for the original.
import { FileTree, processActor, readCluster, removeEvents } from '@backpack/cluster-model'
import { alertVariables } from '@backpack/command-line'
import { join } from 'node:path'
import { dataFiles } from '../directory/data-directory.js'
import type { StartOptions } from '../options/start-options.js'

const variables: readonly string[] = Object.values(alertVariables)

/** Removes the event targets with their secrets. Returns sentences for whoever starts the drill. */
export async function turnEventsOff(directory: string): Promise<string[]> {
  await using tree = await FileTree.open({ path: join(directory, dataFiles.model) })
  const notes = [
    `This is a drill. Start it without ${variables.join(' and ')}, at an address that no client of the original uses.`,
  ]
  for (const { name, events } of (await readCluster(tree)).buckets.values()) {
    if (events === undefined) continue
    await removeEvents(tree, { name }, { actor: processActor('command') })
    notes.push(`The events of bucket ${name} are turned off.`)
  }
  return notes
}

/** The heartbeat of a drill would hide an outage of the original. */
export function withoutAlerts(record: StartOptions): StartOptions {
  return {
    ...record,
    options: record.options.filter(({ name }) => !/^(?:alert|heartbeat)-/.test(name)),
    secrets: record.secrets.filter((name) => !variables.includes(name)),
    formerTarget: undefined,
    dropped: undefined,
  }
}
