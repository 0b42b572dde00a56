// `backpack restore --drill`: keeps the restored server from speaking for the original.
import { FileTree, processActor, readCluster, removeEvents, removeOrigin } from '@backpack/cluster-model'
import { alertVariables } from '@backpack/command-line'
import { join } from 'node:path'
import { dataFiles } from '../directory/data-directory.js'
import { markDrill } from '../directory/drill-marker.js'
import type { StartOptions } from '../options/start-options.js'

const variables: readonly string[] = Object.values(alertVariables)

/** Marks the directory, and removes the event targets and origins with their secrets. Returns sentences for whoever starts the drill. */
export async function makeDrill(directory: string): Promise<string[]> {
  await markDrill(directory)
  await using tree = await FileTree.open({ path: join(directory, dataFiles.model) })
  const notes = ['This is a drill. It sends nothing to the application, and makes no backups.']
  const options = { actor: processActor('command') }
  for (const { name, events, origin } of (await readCluster(tree)).buckets.values()) {
    if (events !== undefined) {
      await removeEvents(tree, { name }, options)
      notes.push(`The events of bucket ${name} are turned off.`)
    }
    if (origin !== undefined) {
      await removeOrigin(tree, { name, nowMs: Date.now() }, options)
      notes.push(
        `Bucket ${name} does not read from its origin, so it lacks the photos that were not copied yet.`,
      )
    }
  }
  return notes
}

/** A drill listens on a free port of loopback, where no client of the original finds it. It would ignore the other options. */
export function optionsOfDrill(record: StartOptions): StartOptions {
  return {
    ...record,
    options: [
      ...record.options.filter(
        ({ name }) => !/^(?:alert-|heartbeat-|(?:request-log|host|(?:plain-|store-)?port)$)/.test(name),
      ),
      { name: 'port', value: '0' },
    ],
    secrets: record.secrets.filter((name) => !variables.includes(name)),
    formerTarget: undefined,
    dropped: undefined,
  }
}
