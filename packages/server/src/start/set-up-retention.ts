// Records the retention options of `backpack start` in the configuration, and gives the setting to the local stores.
import {
  adoptRetention,
  changeRetention,
  type ClusterTree,
  describeShortening,
  processActor,
  readCluster,
  readRetention,
  type RetentionChange,
  setRetention,
} from '@backpack/cluster-model'
import { defaultRetention, type Retention } from '@backpack/protocol'
import { isDiskFull } from '@backpack/system'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { dataFiles } from '../directory/data-directory.js'
import type { LocalStores } from '../disks/local-stores.js'

/**
 * Gives a new server the default retention, unless `change` has another. Call it before any store is created: a server counts as new
 * until it has a store, so a first start that is killed at any point still gets the default. A directory that was restored or taken
 * over has stores from the beginning.
 */
export async function initRetention(
  tree: ClusterTree,
  change: RetentionChange,
  { directory, disks }: { readonly directory: string; readonly disks: readonly string[] },
): Promise<void> {
  const { servers } = await readCluster(tree)
  const hasStore = [join(directory, 'store-1'), ...disks].some((path) =>
    existsSync(join(path, dataFiles.store)),
  )
  if (servers.size > 0 || hasStore || (await readRetention(tree)) !== undefined) return
  const first = change.keepDeletedMs === undefined ? { ...change, ...defaultRetention } : change
  await setRetention(tree, first, { actor: processActor('start') })
}

/**
 * Call it when the stores are open and the other options have been accepted, so that a refused start shortens nothing. The stores drop
 * nothing until then. Returns the setting that they have now.
 */
export async function applyRetention(
  tree: ClusterTree,
  stores: LocalStores,
  change: RetentionChange = {},
): Promise<{ retention: Retention | undefined; warnings: readonly string[] }> {
  const options = { actor: processActor('start') }
  const hasChange = change.keepDeletedMs !== undefined || change.eraseAfterMs !== undefined
  const configured = await readRetention(tree)
  // After a takeover, the store may have received a change that its copy of the configuration has missed.
  const [newest] = [configured, ...stores.retentionSettings]
    .filter((setting) => setting !== undefined)
    .sort((one, other) => other.revision - one.revision)
  let retention: Retention | undefined
  let warnings: readonly string[] = []
  try {
    if (newest !== undefined && newest !== configured) await adoptRetention(tree, newest, options)
    if (hasChange) ({ warnings } = await setRetention(tree, change, options))
    retention = await readRetention(tree)
  } catch (error) {
    if (!isDiskFull(error)) throw error
    // A server must start on a full disk. The coordinator adopts the setting from the stores when there is space again.
    retention = hasChange ? changeRetention(newest, change, Date.now()) : newest
    warnings = ['The disk is full, so the retention applies to the local stores, but is not saved yet']
  }
  await stores.offerRetention(retention)
  const shortening = hasChange ? describeShortening(newest, change) : undefined
  return { retention, warnings: shortening === undefined ? warnings : [shortening, ...warnings] }
}
