import { pollUntil } from '../../../src/cluster/poll-until.js'
import type { FaultyCluster } from './faulty-cluster.js'
import { type Client, keysOf, type OpenUpload, type Workload } from './workload.js'

/** An overlapping fault can keep uploads away from the shard for longer. The history then continues with the last attempt. */
const attemptsMsMax = 15_000

/**
 * Begins multipart uploads until one has parts in shard 1. A single attempt often fails: the coordinator may still be recovering from an
 * earlier fault, and simultaneous uploads all go to the same shard.
 */
export async function beginUploadsInFirstShard(
  { cluster, volumes }: FaultyCluster,
  workload: Workload,
  client: Client,
): Promise<OpenUpload[]> {
  const deadlineMs = performance.now() + attemptsMsMax
  const isInShard = ({ id }: OpenUpload) => cluster.nodesOf('1').some((node) => volumes.hasPartOn(node, id))
  let uploads: OpenUpload[] = []
  await pollUntil(async () => {
    const attempts = keysOf(client.bucket, 'spread').map((key) => workload.beginUpload(client, key))
    uploads = (await Promise.all(attempts)).filter((upload) => upload !== undefined)
    return uploads.some(isInShard) || performance.now() > deadlineMs
  }, 'an upload has parts in shard 1')
  return uploads
}
