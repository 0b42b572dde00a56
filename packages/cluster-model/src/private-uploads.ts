// The znode in which coordinators tell `doctor` of uploads that asked for a private ACL and became public. See "Private uploads" in
// docs/design/formats/buckets.md.
import * as z from 'zod'
import { changeNode } from './change-node.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { jsonCodec, readIfValid } from './znode-codec.js'
import { treePaths } from './znode-paths.js'

/** With keys of 1,024 bytes that JSON escapes sixfold, the znode stays below its limit of 1,000,000 bytes. */
const uploadsMax = 100
const keptMs = 30 * 86_400_000

const uploadSchema = z.object({ namespace: z.string(), key: z.string(), uploadedAtMs: z.number() })
export const privateUploadsCodec = jsonCodec(
  z.object({ format: z.literal(1), uploads: z.array(uploadSchema) }),
)

export type PrivateUpload = z.output<typeof uploadSchema>

/** At most one for each bucket, from the last 30 days. Throws TREE_AWAY and TREE_CLOSED. */
export async function readPrivateUploads(tree: ClusterTree, nowMs = Date.now()): Promise<PrivateUpload[]> {
  return recentOf(
    (await readIfValid(tree, treePaths.privateUploads, privateUploadsCodec))?.uploads ?? [],
    nowMs,
  )
}

/** Replaces the bucket's earlier one. Throws like changeNode(). */
export async function recordPrivateUpload(tree: ClusterTree, upload: PrivateUpload): Promise<void> {
  await changeNode(tree, treePaths.privateUploads, privateUploadsCodec, (present) => {
    const others = recentOf(present?.uploads ?? [], upload.uploadedAtMs).filter(
      ({ namespace }) => namespace !== upload.namespace,
    )
    return { format: 1 as const, uploads: [upload, ...others].slice(0, uploadsMax) }
  })
}

function recentOf(uploads: readonly PrivateUpload[], nowMs: number): PrivateUpload[] {
  return uploads.filter(({ uploadedAtMs }) => nowMs - uploadedAtMs < keptMs)
}
