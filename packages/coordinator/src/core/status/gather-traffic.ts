// Adds up the daily traffic of this machine and the other members. They respond on the ports of their stores, as for their alarms.
import { type Machine, machinesOf, ownMachineId } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import { within } from '@backpack/system'
import * as z from 'zod'
import type { CoreContext } from '../core-context.js'
import { summarySchema, type TrafficQuery, type TrafficSummary } from '../traffic/traffic-summary.js'

export type TrafficContext = Pick<CoreContext, 'watch' | 'nodes' | 'health' | 'served' | 'dailyTraffic'>

const responseMsMax = 10_000
const responseSchema = z.object({ format: z.literal(1), traffic: summarySchema })

/** Throws like summarizeTraffic(). */
export async function gatherTraffic(context: TrafficContext, query: TrafficQuery) {
  const { snapshot } = context.watch
  const ownId = ownMachineId(snapshot)
  const asked = (ownId === undefined ? [] : machinesOf(snapshot)).map(async (machine) => ({
    host: machine.host,
    result: machine.id === ownId ? undefined : await queryMachine(context, machine, query),
  }))
  const summary = await summarizeTraffic(context, query)
  const results = await Promise.all(asked)
  for (const { result } of results) if (typeof result === 'object') summary.addMachine(result)
  const counted = results.flatMap(({ host, result }) => (typeof result === 'string' ? [] : host))
  const missing = results.flatMap(({ host, result }) => (typeof result === 'string' ? host : []))
  return { summary, machines: { counted, missing } }
}

/** The traffic of this machine, up to this moment. Throws COORDINATOR_BUSY. */
export async function summarizeTraffic(
  { served, dailyTraffic }: TrafficContext,
  query: TrafficQuery,
): Promise<TrafficSummary> {
  await Promise.all([served.workers?.group.collect(), dailyTraffic.updateSizes()])
  const summary = await within(responseMsMax, dailyTraffic.summarize(query))
  if (summary === undefined)
    throw new ClusterError('COORDINATOR_BUSY', 'The daily figures could not be read in time: try again')
  return summary
}

/** Never rejects. */
async function queryMachine({ nodes, health }: TrafficContext, machine: Machine, query: TrafficQuery) {
  const store = machine.nodes.find(({ id }) => health.downSinceMs(id) === undefined)
  if (store === undefined) return 'unreachable' as const
  const target = `/-/machine?traffic=${encodeURIComponent(JSON.stringify(query))}`
  const json = await nodes.getJson(store, target, AbortSignal.timeout(responseMsMax)).catch(() => undefined)
  return responseSchema.safeParse(json).data?.traffic ?? ('unreachable' as const)
}
