// The znode in which coordinators tell `doctor` of uploads whose ACL their bucket has ignored. Those asked for a private ACL although anybody
// could read them or their variants, or for a public ACL although strangers could not read the original.
import * as z from 'zod'
import { changeNode } from './change-node.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { jsonCodec, readIfValid } from './znode-codec.js'
import { treePaths } from './znode-paths.js'

/** With keys of 1,024 bytes that JSON escapes sixfold, the znode stays below its limit of 1,000,000 bytes. */
const uploadsMax = { uploads: 100, publicUploads: 50 }
const keptMs = 30 * 86_400_000

const uploadSchema = z.object({ namespace: z.string(), key: z.string(), uploadedAtMs: z.number() })
export const privateUploadsCodec = jsonCodec(
  // `uploads` has those that asked for a private ACL.
  z.object({
    format: z.literal(1),
    uploads: z.array(uploadSchema),
    publicUploads: z.array(uploadSchema).optional(),
  }),
)

type Upload = z.output<typeof uploadSchema>

export interface IgnoredAcl extends Upload {
  /** What the upload asked for. */
  readonly acl: 'private' | 'public'
}

/** At most one for each bucket and ACL, from the last 30 days. Throws TREE_AWAY and TREE_CLOSED. */
export async function readIgnoredAcls(tree: ClusterTree, nowMs = Date.now()): Promise<IgnoredAcl[]> {
  const record = await readIfValid(tree, treePaths.privateUploads, privateUploadsCodec)
  return [
    ...recentOf(record?.uploads, nowMs).map((each) => ({ ...each, acl: 'private' as const })),
    ...recentOf(record?.publicUploads, nowMs).map((each) => ({ ...each, acl: 'public' as const })),
  ]
}

/** Replaces the bucket's earlier one with that ACL. Throws like changeNode(). */
export async function recordIgnoredAcl(tree: ClusterTree, { acl, ...upload }: IgnoredAcl): Promise<void> {
  const list = acl === 'private' ? 'uploads' : 'publicUploads'
  await changeNode(tree, treePaths.privateUploads, privateUploadsCodec, (present) => {
    const others = recentOf(present?.[list], upload.uploadedAtMs).filter(
      ({ namespace }) => namespace !== upload.namespace,
    )
    return {
      format: 1 as const,
      uploads: [],
      ...present,
      [list]: [upload, ...others].slice(0, uploadsMax[list]),
    }
  })
}

function recentOf(uploads: readonly Upload[] | undefined, nowMs: number): Upload[] {
  return (uploads ?? []).filter(({ uploadedAtMs }) => nowMs - uploadedAtMs < keptMs)
}
