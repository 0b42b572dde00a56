// A command that stores photos is a coordinator of its own. It measures them if the last `backpack start` did.
import { type Closer, type ClusterTree, treePaths } from '@backpack/cluster-model'
import type { Core } from '@backpack/coordinator/core'
import { measureWithOwnWorkers } from '@backpack/coordinator/internal'
import {
  hasPresets,
  parseStartOptions,
  readStartOptions,
  type StartOptions,
} from '../options/start-options.js'
import type { CoreArguments } from './cluster-options.js'
import { commandText } from './command-text.js'

/** Returns whether `core` measures from now on. Separate daemons and embedded servers record no options, so it does not for those. */
export async function measureLikeServer(core: Core, closers: Closer[]): Promise<boolean> {
  const record = (await readRecords(core.tree)).find(measures)
  if (record !== undefined) await measureWithOwnWorkers(core, record.images?.['limits'] ?? {}, closers)
  return record !== undefined
}

/** A command generates no presets. Returns the advice for the photos that it stores in this folder, or nothing if there are no presets. */
export async function adviseGeneration(
  tree: ClusterTree,
  args: CoreArguments,
  folder: string,
): Promise<string[]> {
  if (!(await readRecords(tree)).some(hasPresets)) return []
  return [
    `The presets of these photos are not generated yet. To generate them, run: ${commandText(args, ['generate', folder])}`,
  ]
}

/** In a cluster, the command may run on a witness, or on a machine that is no member. */
async function readRecords(tree: ClusterTree): Promise<StartOptions[]> {
  const ids = (await tree.children(treePaths.machines)) ?? []
  const machines = ids.length === 0 ? [undefined] : ids.map((id) => ({ id }))
  const texts = await Promise.all(machines.map((machine) => readStartOptions(tree, machine)))
  return texts.flatMap((text) => parseStartOptions(text) ?? [])
}

function measures(record: StartOptions): boolean {
  const describe = record.images?.['describe']
  return typeof describe === 'boolean' ? describe : hasPresets(record)
}
