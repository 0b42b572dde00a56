// Has stores record the names that writes replace during a repair. The repair can miss these, and their writes may fail.
// For example, A has the acknowledged v5 and B has v3. A write of v7 reaches only A, and the repair copies neither v5 nor v7.
import type { ServerNode } from '@backpack/cluster-model'
import { replacedNamesTarget } from '@backpack/protocol'
import type { NodeClient } from '@backpack/store-client'
import { randomUUID } from 'node:crypto'
import * as z from 'zod'

const recordSchema = z.object({ names: z.array(z.string()) })

/** The result ends the records and returns their names, or undefined if a node has lost its record. Both throw the errors of the nodes. */
export async function recordReplaced(
  client: Pick<NodeClient, 'post'>,
  nodes: readonly ServerNode[],
  signal: AbortSignal,
): Promise<(signal: AbortSignal) => Promise<string[] | undefined>> {
  const id = randomUUID()
  const send = (step: 'begin' | 'end', until: AbortSignal) =>
    Promise.all(nodes.map((node) => client.post(node, `${replacedNamesTarget}?step=${step}&id=${id}`, until)))
  await send('begin', signal)
  return async (later) => {
    const records = z.array(recordSchema).safeParse(await send('end', later)).data
    return records && [...new Set(records.flatMap(({ names }) => names))]
  }
}
