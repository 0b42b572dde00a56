import { type ClusterSnapshot } from '@backpack/cluster-model'
import { parseArguments, printJson, printLine } from '@backpack/command-line'
import { countOf, formatBytes } from '@backpack/system'
import * as z from 'zod'
import { clusterShape } from '../cluster-options.js'
import { readConfiguration } from '../with-server.js'

const schema = z.object({ json: z.boolean(), ...clusterShape })

export async function runStats(given: unknown): Promise<number | void> {
  const { json, ...args } = parseArguments(schema, given)
  const totals = totalsOf(await readConfiguration(args))
  if (json) return printJson(totals)
  for (const line of describeTotals(totals)) printLine(line)
}

type Totals = ReturnType<typeof totalsOf>

/** All sizes count each photo once, except `diskBytes`, which includes the copies. */
function totalsOf({ servers, shards, daemons }: ClusterSnapshot) {
  const all = [...shards.values()]
  const sum = (of: (shard: (typeof all)[number]) => number) =>
    all.reduce((total, shard) => total + of(shard), 0)
  const capacityBytes = sum((shard) => shard.capacityBytes ?? 0)
  const usedBytes = sum((shard) => shard.currentBytes)
  return {
    servers: servers.size,
    shards: all.length,
    writableShards: all.filter(({ readOnly }) => !readOnly).length,
    capacityBytes,
    usedBytes,
    availableBytes: sum((shard) => Math.max(0, (shard.capacityBytes ?? 0) - shard.currentBytes)),
    writableBytes: sum((shard) =>
      shard.readOnly ? 0 : Math.max(0, (shard.capacityBytes ?? 0) - shard.currentBytes),
    ),
    usedRatio: capacityBytes === 0 ? 0 : usedBytes / capacityBytes,
    diskBytes: sum((shard) => shard.currentBytes * shard.nodes.length),
    coordinators: daemons.filter(({ kind }) => kind === 'coordinator').length,
    replicators: daemons.filter(({ kind }) => kind === 'replicator').length,
  }
}

function describeTotals(totals: Totals): string[] {
  const percent = Math.round(totals.usedRatio * 100)
  return [
    `${countOf(totals.shards, 'shard')}, ${totals.writableShards} of them writable, on ${countOf(totals.servers, 'store')}`,
    `${formatBytes(totals.usedBytes)} of ${formatBytes(totals.capacityBytes)} used (${percent} %), ${formatBytes(totals.diskBytes)} with all copies`,
    `${formatBytes(totals.availableBytes)} free, ${formatBytes(totals.writableBytes)} of that in writable shards`,
    `${countOf(totals.coordinators, 'coordinator')} and ${countOf(totals.replicators, 'replicator')} registered`,
  ]
}
