// The znode in which coordinators tell `doctor` of uploads that asked for a private ACL and became public. See "Private uploads" in
// docs/design/formats/buckets.md.
import { parseJson } from '@backpack/system'
import * as z from 'zod'
import type { ClusterTree } from './tree/cluster-tree.js'
import { treePaths } from './znode-paths.js'

/** With keys of 1,024 bytes that JSON escapes sixfold, the znode stays below its limit of 1,000,000 bytes. */
const uploadsMax = 100
const keptMs = 30 * 86_400_000

const uploadSchema = z.object({ namespace: z.string(), key: z.string(), uploadedAtMs: z.number() })
const recordSchema = z.object({ format: z.literal(1), uploads: z.array(uploadSchema) })

export type PrivateUpload = z.output<typeof uploadSchema>

/** At most one for each bucket, from the last 30 days. Throws TREE_AWAY and TREE_CLOSED. */
export async function readPrivateUploads(tree: ClusterTree, nowMs = Date.now()): Promise<PrivateUpload[]> {
  return uploadsIn((await tree.get(treePaths.privateUploads))?.data, nowMs)
}

/** Replaces the bucket's earlier one. Throws like readPrivateUploads(), and VERSION_MISMATCH or NODE_EXISTS if another write was faster. */
export async function recordPrivateUpload(tree: ClusterTree, upload: PrivateUpload): Promise<void> {
  const node = await tree.get(treePaths.privateUploads)
  const others = uploadsIn(node?.data, upload.uploadedAtMs).filter(
    ({ namespace }) => namespace !== upload.namespace,
  )
  const data = Buffer.from(JSON.stringify({ format: 1, uploads: [upload, ...others].slice(0, uploadsMax) }))
  if (node === undefined) await tree.create(treePaths.privateUploads, data)
  else await tree.set(treePaths.privateUploads, data, node.version)
}

function uploadsIn(data: Buffer | undefined, nowMs: number): PrivateUpload[] {
  const uploads = recordSchema.safeParse(data && parseJson(data.toString())).data?.uploads ?? []
  return uploads.filter(({ uploadedAtMs }) => nowMs - uploadedAtMs < keptMs)
}
