// A store without a cluster secret serves every bucket to whoever reaches its port, whatever the keys say.
import { isReachable } from '@backpack/protocol'
import * as z from 'zod'
import type { StoreNode } from './node-client.js'

const timeoutMs = 2_000

/** The field `openTo` in the statistics of such a store: where it listens. */
export const openToSchema = z.enum(['machine', 'network']).optional().catch(undefined)

/** A store on loopback counts too if its registered address leads to it from other machines, as that of a TLS proxy does. */
export function answersStrangers({ url }: StoreNode, openTo: z.output<typeof openToSchema>): boolean {
  return (
    openTo === 'network' ||
    (openTo === 'machine' && isReachable(new URL(url).hostname.replace(/^\[(.*)\]$/, '$1')))
  )
}

/** The ids of the stores that answer strangers. One that does not respond is left out. */
export async function findOpenStores(nodes: readonly StoreNode[]): Promise<string[]> {
  // Most commands never get here, and need not load a client.
  const { HttpNodeClient } = await import('./http-node-client.js')
  // With the secret, a client would refuse to talk to them.
  await using client = new HttpNodeClient({})
  const check = async (node: StoreNode) => {
    const stats = await client
      .getJson(node, '/-/stats', AbortSignal.timeout(timeoutMs))
      .catch(() => undefined)
    const { openTo } = z.object({ openTo: openToSchema }).safeParse(stats).data ?? {}
    return answersStrangers(node, openTo) ? [node.id] : []
  }
  return (await Promise.all(nodes.map(check))).flat()
}
