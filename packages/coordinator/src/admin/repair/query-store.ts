// Asks a store who it is, before it takes a place in the cluster.
import { detailOf, lineageTarget, type Secret } from '@backpack/protocol'
import { HttpNodeClient, type StoreNode } from '@backpack/store-client'
import * as z from 'zod'

const answerMs = 3_000

const lineageSchema = z.object({
  /** The server that it was when it was last compared. */
  node: z.string().optional(),
  isEmpty: z.boolean(),
})

/** 'silent': nothing answers. 'unknown': something else than a store of this release answers. 'refusing': it needs another secret. */
export type StoreResponse = z.output<typeof lineageSchema> | 'silent' | 'unknown' | 'refusing'

export async function queryStore(
  node: StoreNode,
  { signal, clusterSecret }: { readonly signal: AbortSignal; readonly clusterSecret: Secret | undefined },
): Promise<StoreResponse> {
  await using client = new HttpNodeClient({ clusterSecret })
  try {
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(answerMs)])
    return lineageSchema.safeParse(await client.getJson(node, lineageTarget, deadline)).data ?? 'unknown'
  } catch (error) {
    signal.throwIfAborted()
    if (detailOf(error, 'status') === 403) return 'refusing'
    return detailOf(error, 'status') === undefined ? 'silent' : 'unknown'
  }
}
