// A small cluster with the bucket `photos` over all its shards.
import { addBucket, setShardWritable } from '@backpack/cluster-model'
import { until } from '@backpack/test-cluster/until'
import {
  type ClusterPlan,
  patientLimits,
  smallCluster,
  untilSeen,
} from '@backpack/test-cluster/small-cluster'
import { text } from 'node:stream/consumers'
import { onTestFinished } from 'vitest'
import type { Bucket, PageOptions } from '../../../src/core/bucket/objects/bucket.js'
import { Coordinator } from '../../../src/coordinator.js'

export async function bucketCluster({ shardIds, ...plan }: ClusterPlan & { shardIds?: string[] } = {}) {
  const limits = { ...patientLimits, nameIndexMs: 60_000, ...plan.limits }
  const cluster = await smallCluster({ nodesPerShard: [2, 2], ...plan, limits })
  const { tree, queue, coordinator, nodes } = cluster
  // Tests spell the names in the stores, so the namespace is not random.
  await addBucket(tree, { name: 'photos', namespace: 'photos', shardIds })
  await until(() => coordinator.snapshot.buckets.has('photos'), 'the bucket is known')
  const nodesOf = (start: string) => [...nodes.values()].filter(({ id }) => id.startsWith(start))
  return {
    ...cluster,
    photos: coordinator.bucket('photos'),
    /** The bucket through another coordinator, which always draws this number to choose a shard. */
    another: async (draw = 0) => {
      const other = await Coordinator.open({ cluster: tree, queue, limits, random: () => draw })
      onTestFinished(() => other.close())
      return other.bucket('photos')
    },
    /** The ids of the nodes that have the photo. */
    holders: async (name: string) => {
      const ids: string[] = []
      for (const node of nodes.values()) if (await node.read(`-/b/photos/${name}`)) ids.push(node.id)
      return ids
    },
    /** By the id of a shard or node. */
    stop: async (id: string) => {
      for (const node of nodesOf(id)) await node.stop()
    },
    restart: async (id: string) => {
      for (const node of nodesOf(id)) await node.restart()
      for (const node of nodesOf(id)) await untilSeen(cluster, node.id, 'up')
    },
    setWritable: async (id: string, writable: boolean) => {
      await setShardWritable(tree, { id, writable })
      await until(() => coordinator.snapshot.shards.get(id)?.readOnly === !writable, 'the change is known')
    },
  }
}

export async function textOf(
  bucket: Bucket,
  ...args: Parameters<Bucket['get']>
): Promise<string | undefined> {
  const open = await bucket.get(...args)
  return open && text(open.body)
}

/** The names and folders from all pages. */
export async function listAll(bucket: Bucket, options: PageOptions = {}) {
  const all = { names: [] as string[], prefixes: [] as string[] }
  for (let { after } = options; ;) {
    const { photos, prefixes, next } = await bucket.list({ ...options, after })
    all.names.push(...photos.map(({ name }) => name))
    all.prefixes.push(...prefixes)
    if (next === undefined) return all
    after = next
  }
}

export async function uploadOf({ uploads }: Bucket, name: string, texts: readonly string[]) {
  const upload = await uploads.begin(name, { contentType: 'text/x-test', headers: { 'x-amz-meta-a': 'b' } })
  const parts = await Promise.all(
    texts.map((text, at) => uploads.putPart({ ...upload, number: at + 1 }, Buffer.from(text))),
  )
  return { upload, parts }
}

/** The contents of the parts in all stores, and `list` for each part list. Markers are left out. */
export async function storedParts({ nodes }: Awaited<ReturnType<typeof bucketCluster>>): Promise<string> {
  const found: string[] = []
  for (const { store } of nodes.values()) {
    for await (const { info, data } of store.scan({ withData: true }))
      if (info.name.startsWith('-/p/') && !info.name.includes('/list.state.'))
        found.push(info.name.includes('/list.') ? 'list' : String(data))
  }
  return found.sort().join(' ')
}
