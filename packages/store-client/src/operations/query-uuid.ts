import * as z from 'zod'
import type { NodeClient, StoreNode } from '../node-client.js'

const statsSchema = z.object({ uuid: z.string() })

/** The UUID that the store at the node's address reports now, without a proof. Throws NODE_AWAY and NODE_REFUSED. */
export async function queryUuid(
  nodes: Pick<NodeClient, 'getJson'>,
  node: StoreNode,
  signal: AbortSignal,
): Promise<string | undefined> {
  return statsSchema.safeParse(await nodes.getJson(node, '/-/stats', signal)).data?.uuid
}
