// Shows from memory that nodes have the same versions, even while they take writes. A node never loses a version while it runs. So if the
// sums of a group were equal at any time after the call, each node has what the others had in that group at the call.
import type { ServerNode } from '@backpack/cluster-model'
import { leaseGroupCount, leaseTarget } from '@backpack/protocol'
import type { NodeClient } from '@backpack/store-client'
import { sleep } from '@backpack/system'
import * as z from 'zod'

const reportSchema = z.object({
  sums: z.array(z.number()).length(leaseGroupCount).optional(),
  scanSteps: z.number().optional(),
})
const roundsMax = 24
/** A name that is overwritten all the time differs in most rounds. */
const fruitlessRoundsMax = 8
/** More groups than these do not differ because of writes in flight. */
const busyGroupsMax = 1_024
const pauseMs = 20

/** False also if a node has no sums yet. `onScan` gets the progress of a node that is computing them. Throws the errors of the nodes. */
export async function haveEqualSums(
  client: Pick<NodeClient, 'post'>,
  nodes: readonly ServerNode[],
  { signal, onScan }: { signal: AbortSignal; onScan: (node: ServerNode, steps: number) => void },
): Promise<boolean> {
  if (nodes.length === 1) return true
  const querySums = async (node: ServerNode) => {
    const report = reportSchema.safeParse(await client.post(node, `${leaseTarget}?term=0`, signal)).data
    if (report?.scanSteps !== undefined) onScan(node, report.scanSteps)
    return report?.sums
  }
  let differing = Array.from({ length: leaseGroupCount }, (_, group) => group)
  for (let round = 0, fruitless = 0; round < roundsMax && fruitless < fruitlessRoundsMax; round++) {
    const [first, ...others] = await Promise.all(nodes.map(querySums))
    if (first === undefined) return false
    const left = differing.filter((group) => others.some((sums) => sums?.[group] !== first[group]))
    if (left.length === 0 || left.length > busyGroupsMax) return left.length === 0
    fruitless = left.length < differing.length ? 0 : fruitless + 1
    differing = left
    await sleep(pauseMs)
  }
  return false
}
