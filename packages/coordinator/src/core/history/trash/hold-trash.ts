// Keeps the stores from dropping history while a rewind reads it. A hold is short and is renewed, so it ends if this process dies.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import { sleepUnlessAborted } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import * as z from 'zod'
import type { ClusterContext } from '../../cluster-context.js'

/** A store has time to restart, and this process to pause, before a hold ends. */
const holdMs = 120_000
const renewEveryMs = 15_000

const responseSchema = z.object({ wasHeld: z.boolean() })

export interface TrashHold extends AsyncDisposable {
  /**
   * Renews the hold now. Returns the nodes that may have dropped history since holdTrash() resolved: their hold has lapsed, they do
   * not respond, or they run 1.2.0. Never rejects.
   */
  unheldNodes(): Promise<ServerNode[]>
  /** Idempotent. Never rejects: a hold that is not released ends by itself. */
  release(): Promise<void>
}

/** Holds the trash on all nodes of the shards until it is released. Erasure deadlines still apply. Never rejects. */
export async function holdTrash(
  { nodes: client }: Pick<ClusterContext, 'nodes'>,
  shards: readonly Shard[],
): Promise<TrashHold> {
  const holder = randomBytes(8).toString('hex')
  const nodes = shards.flatMap((shard) => shard.nodes)
  /** For each node, whether it had the hold already. Undefined if it has not taken it. */
  const send = (ms: number) =>
    Promise.all(
      nodes.map(async (node) => {
        try {
          const response = await client.post(node, `/-/trash/hold?holder=${holder}&ms=${ms}`)
          return responseSchema.parse(response).wasHeld
        } catch {
          return undefined
        }
      }),
    )
  const first = await send(holdMs)
  const lapsed = new Set(nodes.filter((_, at) => first[at] === undefined))
  const renew = async () => {
    const results = await send(holdMs)
    for (const [at, node] of nodes.entries()) if (results[at] === false) lapsed.add(node)
    return nodes.filter((node, at) => lapsed.has(node) || results[at] === undefined)
  }
  const stop = new AbortController()
  const renewing = (async () => {
    const options = { signal: stop.signal, ref: false }
    while (await sleepUnlessAborted(renewEveryMs, options)) await renew()
  })()
  let released: Promise<void> | undefined
  const release = () => {
    stop.abort()
    return (released ??= renewing.then(async () => void (await send(0))))
  }
  return {
    unheldNodes: () => (released === undefined ? renew() : Promise.resolve(nodes)),
    release,
    [Symbol.asyncDispose]: release,
  }
}
