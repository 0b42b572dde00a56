// Reads the statistics of the stores, which need no secret.
import { hasFixedUuid, HttpNodeClient, type StoreNode } from '@backpack/store-client'
import { anySignal } from '@backpack/system'
import { coordinatorLimits, figuresOf, type NodeFigures } from '@backpack/coordinator/core'

export interface StoreReport {
  readonly figures: NodeFigures
  /** The whole response. */
  readonly stats: unknown
}

/** By server id. A store that does not respond in time is left out, and so is another program on the port of a missing disk. */
export async function queryStats(
  nodes: Iterable<StoreNode>,
  signal: AbortSignal,
  timeoutMs: number = coordinatorLimits.statsAnswerMs,
): Promise<ReadonlyMap<string, StoreReport>> {
  await using client = new HttpNodeClient({ connectMs: timeoutMs, idleMs: timeoutMs })
  const deadline = anySignal([signal, AbortSignal.timeout(timeoutMs)])
  const pending = [...nodes].map(async (node): Promise<[string, StoreReport][]> => {
    const requestedAtMs = Date.now()
    try {
      const stats = await client.getJson(node, '/-/stats', deadline)
      const figures = figuresOf(stats, requestedAtMs)
      if (hasFixedUuid(node) && figures?.storeUuid !== node.storeUuid) return []
      return figures === undefined ? [] : [[node.id, { figures, stats }]]
    } catch {
      return []
    }
  })
  return new Map((await Promise.all(pending)).flat())
}

export function figuresIn(reports: ReadonlyMap<string, StoreReport>): Map<string, NodeFigures> {
  return new Map([...reports].map(([id, { figures }]) => [id, figures]))
}
