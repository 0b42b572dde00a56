// The feature gate: a bucket gets a feature only while no daemon is known to lack it. A daemon that does not run, or does not respond,
// is not known to lack anything. It fails closed on the bucket when it turns up: see `requires` in schema/acl-schemas.ts.
import { ClusterError, type Feature } from '@backpack/protocol'
import type { BucketEntry } from '../schema/acl-schemas.js'
import type { ClusterTree } from '../tree/cluster-tree.js'
import { daemonCodec, modelReaderCodec, readChildren } from '../znode-codec.js'
import { treePaths } from '../znode-paths.js'
import type { ClusterModel, DaemonFeatures, ReadModel } from './read-model.js'

const namedMax = 20

/** Part of the request of every edit that can add a feature to a bucket. */
export interface GatedRequest {
  /** What the stores have just reported, by server id. Default: nothing is known about them. */
  readonly storeFeatures?: ReadonlyMap<string, readonly string[]> | undefined
}

interface FeatureUse {
  readonly feature: Feature
  readonly action: string
}

/** Adds the features of the running daemons to what `read` returns. */
export function withDaemons<Model extends ClusterModel>(
  read: (tree: ClusterTree) => Promise<ReadModel<Model>>,
): (tree: ClusterTree, request: GatedRequest) => Promise<ReadModel<Model>> {
  return async (tree, { storeFeatures = new Map<string, readonly string[]>() }) => {
    const { model, versions } = await read(tree)
    const registered = await readChildren(tree, treePaths.daemons, daemonCodec)
    // Image servers and programs without a plain port are only here. Version 1.1.0 cannot parse another kind of daemon.
    const readers = await readChildren(tree, treePaths.modelReaders, modelReaderCodec)
    const others = readers.filter(
      ({ hostname, pid }) => !registered.some((each) => each.hostname === hostname && each.pid === pid),
    )
    const daemons: DaemonFeatures[] = [
      ...registered.map(({ kind, hostname, pid, features = [] }) => ({
        name: `the ${kind} on ${hostname} (process ${pid})`,
        features,
      })),
      ...others.map(({ hostname, pid, features }) => ({ name: `process ${pid} on ${hostname}`, features })),
      ...[...storeFeatures].map(([id, features]) => ({ name: `the store of server ${id}`, features })),
    ]
    return { model: { ...model, daemons }, versions }
  }
}

/**
 * Returns the entry with the feature among its requirements. The model must come from withDaemons(). `action` begins the message.
 * Throws EDIT_REFUSED (details.feature).
 */
export function requireFeature(model: ClusterModel, entry: BucketEntry, use: FeatureUse): BucketEntry {
  requireInDaemons(model, use)
  return { ...entry, requires: [...new Set([...(entry.requires ?? []), use.feature])] }
}

/** The check of requireFeature(), for a setting outside of buckets. */
export function requireInDaemons({ daemons = [] }: ClusterModel, { feature, action }: FeatureUse): void {
  const lacking = daemons.filter(({ features }) => !features.includes(feature)).map(({ name }) => name)
  if (lacking.length === 0) return
  const more = lacking.length > namedMax ? `, and ${lacking.length - namedMax} more` : ''
  const message = `${action} requires the feature ${feature} in every daemon. First upgrade ${lacking.slice(0, namedMax).join(', ')}${more}`
  throw new ClusterError('EDIT_REFUSED', message, { feature })
}
