// Applies the key, the bucket and the public access of a start.
import {
  type ClusterTree,
  describeAccessChanges,
  processActor,
  provisionAccess,
  readCluster,
  treePaths,
} from '@backpack/cluster-model'
import { isNamespaceFor, type Secret } from '@backpack/protocol'
import { describeUnused, surveyNamespaces } from './survey-namespaces.js'
import type { ServerAccess } from './server-options.js'

export const defaultBucket = 'photos'
/** A store may have to build its name index first. */
const surveyTimeoutMs = 30_000

/** Returns warnings. */
export async function setUpAccess(
  tree: ClusterTree,
  access: ServerAccess | undefined,
  clusterSecret: Secret | undefined,
): Promise<readonly string[]> {
  const { key, publicRead } = access ?? { publicRead: false }
  const bucket =
    access?.bucket ??
    ((await needsFirstBucket(tree, key !== undefined)) ? (access?.firstBucket ?? defaultBucket) : undefined)
  if (access === undefined && bucket === undefined) return []
  const earlier = bucket === undefined ? undefined : await findEarlierPhotos(tree, bucket, clusterSecret)
  const request = {
    ...(key && { key }),
    ...(bucket !== undefined && { bucket }),
    namespace: earlier?.namespace,
    publicRead,
  }
  const { warnings, access: changes = [] } = await provisionAccess(tree, request, {
    actor: processActor('start'),
  })
  // A new server closes its shards before it listens, and a server without a key has a notice of its own.
  const notable = changes.filter(({ shard, opens }) => shard === undefined && opens[0]?.kind !== 'write')
  for (const sentence of describeAccessChanges(notable)) access?.onChange?.(sentence)
  return [...warnings, ...(earlier?.warnings ?? [])]
}

/**
 * Looks for photos of a bucket that is about to be created. If the model has never had a bucket, it was lost, and the bucket takes
 * over its only earlier namespace. Otherwise a bucket may have been deleted on purpose, so the operator decides.
 */
async function findEarlierPhotos(
  tree: ClusterTree,
  name: string,
  clusterSecret: Secret | undefined,
): Promise<{ namespace?: string; warnings: string[] }> {
  const snapshot = await readCluster(tree)
  if (snapshot.buckets.has(name)) return { warnings: [] }
  const { namespaces, unlistedShards } = await surveyNamespaces(snapshot, {
    clusterSecret,
    timeoutMs: surveyTimeoutMs,
    waitsForIndexes: true,
  })
  const unused = namespaces.filter(({ bucket }) => bucket === undefined)
  const [own, second] = unused.filter(({ namespace }) => isNamespaceFor(name, namespace))
  const isLost = (await tree.get(treePaths.bucketsMap)) === undefined
  const taken = isLost && second === undefined ? own : undefined
  const warnings = unused.filter((each) => each !== taken).map((each) => describeUnused(each, snapshot))
  if (unlistedShards.length > 0)
    warnings.push(
      `Bucket ${name} was created, but the stores did not list their names. If photos are missing, run: backpack bucket namespaces`,
    )
  if (taken === undefined) return { warnings }
  warnings.push(
    `Bucket ${name} was missing from the configuration, and serves the photos in the stores again`,
  )
  return { namespace: taken.namespace, warnings }
}

/** Without a key, a model with access lists gets none: an open bucket would let everybody write to its disks. */
async function needsFirstBucket(tree: ClusterTree, hasKey: boolean): Promise<boolean> {
  if ((await tree.get(treePaths.bucketsMap)) !== undefined) return false
  const { shards, adminAccess } = await readCluster(tree)
  return (
    hasKey ||
    [adminAccess, ...[...shards.values()].map(({ access }) => access)].every((each) => each === 'open')
  )
}
