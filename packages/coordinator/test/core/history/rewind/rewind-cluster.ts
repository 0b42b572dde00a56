import { until } from '@backpack/test-cluster/until'
import type { Core } from '../../../../src/core/index.js'
import { text } from 'node:stream/consumers'
import { type CoreBucket, s3EtagOf } from '../../../../src/core/index.js'
import { s3ListedAtMs } from '../../../../src/core/object-attributes.js'
import { bucketCluster } from '../../bucket/bucket-cluster.js'

export const bytes = (content: string) => Buffer.from(content)

/** Like bucketCluster(). `bucket` is that of the core, which shows attributes. Stores keep their trash for a week by default. */
export async function rewindCluster(plan: Parameters<typeof bucketCluster>[0] = {}) {
  const cluster = await bucketCluster({ storeOptions: { keepDeletedMs: 7 * 86_400_000 }, ...plan })
  const bucket = (cluster.coordinator.core as Core).bucket('photos')
  return {
    ...cluster,
    bucket,
    /** A time after all earlier writes, and before all later ones, by the clock of versions. */
    mark: async () => {
      const nowMs = async () => (await bucket.planRewind({ prefix: 'none/', toMs: 0 })).startedAtMs
      const markMs = (await nowMs()) + 1
      await until(
        async () => (await nowMs()) > markMs + 1 && Date.now() > markMs + 1,
        'the time has moved on',
      )
      return markMs
    },
    compact: async () => {
      for (const { store } of cluster.nodes.values()) await store.compact({ garbageRatioMin: 0.000_1 })
    },
  }
}

/** All that S3 shows of an object. */
export async function stateOf(bucket: CoreBucket, name: string) {
  const open = await bucket.open(name)
  if (open === undefined) return undefined
  const { photo } = open
  const { contentType, headers, expiresAtMs, attributes: { checksum, tags } = {} } = photo
  const [etag, modifiedAtMs] = [s3EtagOf(photo), s3ListedAtMs(photo)]
  return {
    text: await text(open.body),
    etag,
    modifiedAtMs,
    contentType,
    headers,
    expiresAtMs,
    checksum,
    tags,
  }
}
