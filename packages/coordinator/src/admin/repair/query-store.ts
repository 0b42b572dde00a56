// Queries the identity of a store before it joins the cluster.
import { detailOf, lineageTarget, type Secret } from '@backpack/protocol'
import { HttpNodeClient, type StoreNode } from '@backpack/store-client'
import * as z from 'zod'

const timeoutMs = 3_000

const epochHistorySchema = z.object({
  /** Its server id when it was last compared. */
  node: z.string().optional(),
  isEmpty: z.boolean(),
})

/**
 * 'silent': nothing responds. 'unknown': something other than a store of this release responds. 'refusing': it needs another secret.
 */
export type StoreResponse = z.output<typeof epochHistorySchema> | 'silent' | 'unknown' | 'refusing'

export async function queryStore(
  node: StoreNode,
  { signal, clusterSecret }: { readonly signal: AbortSignal; readonly clusterSecret: Secret | undefined },
): Promise<StoreResponse> {
  await using client = new HttpNodeClient({ clusterSecret })
  try {
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)])
    return epochHistorySchema.safeParse(await client.getJson(node, lineageTarget, deadline)).data ?? 'unknown'
  } catch (error) {
    signal.throwIfAborted()
    if (detailOf(error, 'status') === 403) return 'refusing'
    return detailOf(error, 'status') === undefined ? 'silent' : 'unknown'
  }
}
