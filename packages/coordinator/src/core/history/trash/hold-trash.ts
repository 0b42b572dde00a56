// Keeps the stores from dropping history while a rewind reads it. A hold is short and is renewed, so it ends if this process dies.
import type { Shard } from '@backpack/cluster-model'
import { sleepUnlessAborted } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import type { ClusterContext } from '../../cluster-context.js'

/** A store has time to restart, and this process to pause, before a hold ends. */
const holdMs = 120_000
const renewEveryMs = 15_000

export interface TrashHold extends AsyncDisposable {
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
  const send = (ms: number) =>
    Promise.allSettled(nodes.map((node) => client.post(node, `/-/trash/hold?holder=${holder}&ms=${ms}`)))
  const renew = () => send(holdMs)
  await renew()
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
  return { release, [Symbol.asyncDispose]: release }
}
