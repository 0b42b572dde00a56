// Turns the options --disk and --grow of a member into copies of the cluster's shards. The cluster is the only record of them, so leaving an
// option out removes nothing.
import { type ClusterSnapshot, type ClusterTree, readCluster } from '@backpack/cluster-model'
import { placeOf } from '@backpack/coordinator/internal'
import { makeDirectory, privateDirectoryMode } from '@backpack/system'
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { dataFiles, refuseStart } from '../directory/data-directory.js'
import { applyPlaces, planPlaces } from '../disks/add-places.js'
import { checkEmptyPlaces, parsePlace } from '../disks/check-places.js'
import { checkRoom } from '../disks/check-room.js'
import type { LocalStores } from '../disks/local-stores.js'
import { type OptionPlan, planPlaceOptions } from '../disks/plan-place-options.js'

export interface DiskOptions {
  readonly directory: string
  readonly disks?: readonly string[] | undefined
  readonly growth?: readonly (readonly string[])[] | undefined
}

type Model = Pick<ClusterSnapshot, 'servers' | 'shards'>

/** The directories in which the machine may have stores already. */
export function candidatesOf({ directory, disks = [], growth = [] }: DiskOptions): string[] {
  return [
    ...new Set(
      [...disks, ...growth.flat(), directory, defaultDiskOf(directory)].map((path) => resolve(path)),
    ),
  ]
}

function defaultDiskOf(directory: string): string {
  return resolve(directory, 'store-1')
}

export interface DiskPlan extends Omit<OptionPlan, 'newPlaces'> {
  /** The new directories for each shard, in the order of the shards. */
  readonly groups: readonly (readonly string[])[]
  /** Set if the first group has further copies of a shard that the machine holds already. */
  readonly shardId?: string | undefined
}

/** `own` has the server id of each store of this machine, by its directory. Changes nothing. Throws START_REFUSED. */
export async function planDisks(
  model: Model,
  own: ReadonlyMap<string, string>,
  options: DiskOptions,
): Promise<DiskPlan> {
  const { directory, disks = [], growth = [] } = options
  const shards = [...model.shards.values()]
  const shardOf = (id: string | undefined) =>
    shards.find(({ nodes, leaving = [] }) => [...nodes, ...leaving].some((node) => node.id === id))
  const held = new Set([...own.values()].flatMap((id) => shardOf(id) ?? []))
  const { newPlaces, ...plan } = await planPlaceOptions(
    [disks, ...growth].map((group) => group.map((path) => resolve(path))),
    { directory, inUse: [...own.keys()].filter((path) => shardOf(own.get(path)) !== undefined) },
  )
  const [first = []] = newPlaces
  if (!own.has(resolve(directory)) && existsSync(resolve(directory, dataFiles.store)))
    await checkEmptyPlaces([parsePlace(directory)], model, contextOf(directory))
  const groups = newPlaces.filter((group) => group.length > 0)
  if (held.size + groups.length === 0) groups.push([defaultDiskOf(directory)])
  const isFurtherCopy = held.size > 0 && first.length > 0
  if (isFurtherCopy && shards.length > 1)
    refuseStart(
      'This cluster has several shards, so --disk cannot say which one gets the copy',
      'Start without the new option, and run: backpack disk add <directory> --shard <shard>',
    )
  const inUse = shards.filter(({ isWaiting }) => !isWaiting)
  if (held.size === 0 && groups.length < inUse.length)
    refuseStart(
      `Every machine holds every shard, and the cluster has ${inUse.length}`,
      'Give --disk for the first shard, and one --grow with a directory for each further shard.',
    )
  const toCheck = groups.flat().filter((path) => path !== defaultDiskOf(directory) || existsSync(path))
  await checkEmptyPlaces(toCheck.map(parsePlace), model, contextOf(directory))
  // In this order, planPlaces() gives the groups their shards.
  const targets = isFurtherCopy ? shards : inUse.filter((shard) => !held.has(shard))
  await checkRoom(
    targets.flatMap((shard, at) => (groups[at] ?? []).map((path) => ({ ...parsePlace(path), shard }))),
  )
  return { ...plan, groups, shardId: isFurtherCopy ? shards[0]?.id : undefined }
}

/** By directory. */
export function ownStoresIn({ servers }: Pick<Model, 'servers'>, directory: string): Map<string, string> {
  const local = [...servers.values()].filter(({ localDirectory }) => localDirectory !== undefined)
  return new Map(local.map((node) => [placeOf(node, directory).place, node.id]))
}

/** Call it with the lock of the machines. Returns warnings. */
export async function addDisks(
  tree: ClusterTree,
  stores: LocalStores,
  options: DiskOptions,
): Promise<string[]> {
  const { directory } = options
  const before = await readCluster(tree)
  const { groups, shardId, warnings, recordAdded } = await planDisks(
    before,
    ownStoresIn(before, directory),
    options,
  )
  if (groups.flat().includes(defaultDiskOf(directory)))
    await makeDirectory(defaultDiskOf(directory), privateDirectoryMode)
  for (const [at, group] of groups.entries()) {
    const snapshot = await readCluster(tree)
    const shard = at === 0 && shardId !== undefined ? snapshot.shards.get(shardId) : undefined
    const request = { places: group.map(parsePlace), shard, force: false }
    const places = await planPlaces(snapshot, request, contextOf(directory))
    warnings.push(
      ...places.warnings,
      ...(await applyPlaces(tree, places, (ids) => stores.startRecorded(ids))),
    )
  }
  await recordAdded()
  return warnings
}

/** A member has no replicas, so their checks need neither a secret nor a version. */
function contextOf(directory: string) {
  return { directory, clusterSecret: undefined, version: undefined }
}
