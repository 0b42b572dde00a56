// The row of a node that lost its disk: a replicator fills it again from the other node of its shard. This has a cluster of its own,
// because the replicator must start when only one of the stores is full.
import { join } from 'node:path'
import { repeat, required, sum } from '../lists.mjs'
import { withScope } from '../scope.mjs'
import { fillOverHttp, spotCheck } from '../store/load/fill.mjs'
import { medianOf } from '../store/measure/interleave.mjs'
import { syncDisks } from '../store/measure/memory.mjs'
import { readCpu } from '../store/measure/process-cpu.mjs'
import { startProfile } from '../store/measure/profile.mjs'
import { single } from '../store/report/row.mjs'
import { startBase, untilStored } from './daemons.mjs'
/** @import { MeasureCluster, Scope, Session } from '../types.js' */

const runsMax = 3
/** Comparisons leave out what is younger than five minutes. */
const ageMs = 3_600_000

/** @type {MeasureCluster} */
export async function measureRefill(context) {
  const { runs, refill: photos } = context
  const all = await repeat(Math.min(runs, runsMax), () =>
    withScope((scope) => refill(context, photos, scope)),
  )
  const speed = { work: `a node refilled with ${photos} photos`, unit: 'per s', goal: { least: 15_000 } }
  const work = 'a node refilled: CPU of both stores and the replicator'
  return [
    single({ key: 'refill', ...speed }, medianOf(all, 'perSecond')),
    single({ key: 'refill', work, unit: 'µs CPU', goal: { most: 133 } }, medianOf(all, 'cpuUs')),
  ]
}

/** @param {Session} session @param {number} photos @param {Scope} scope */
async function refill({ work, pool, say }, photos, scope) {
  const folder = scope.directory(join(work, 'refill'))
  const base = await startBase({ work: folder, shards: { 1: [1, 2] }, withReplicator: false }, scope)
  const [full, empty] = [required(base.stores[0]), required(base.stores[1])]
  const firstMs = Date.now() - ageMs
  const headerOf = (/** @type {number} */ number) =>
    `X-Backpack-Version: ${(BigInt(firstMs + number) << 16n).toString(16).padStart(16, '0')}\r\n`
  await fillOverHttp({ port: full.port, pool, count: photos, headerOf })
  syncDisks()
  const replicator = [await base.startReplicator('--repair-every', '1s')]
  const processes = Object.entries({ source: full.pids, target: empty.pids, replicator })
  const endProfile = await startProfile(processes.flatMap(([, pids]) => pids))
  const before = processes.map(([name, pids]) => ({ name, pids, us: readCpu(pids).totalUs }))
  await untilStored(empty.port, 1)
  const startedMs = performance.now()
  await untilStored(empty.port, photos)
  const perSecond = photos / ((performance.now() - startedMs) / 1000)
  const each = before.map(({ name, pids, us }) => ({ name, us: (readCpu(pids).totalUs - us) / photos }))
  await endProfile()
  await spotCheck({ port: empty.port, pool, count: photos })
  const cpuUs = sum(each.map(({ us }) => us))
  const parts = each.map(({ name, us }) => `${name} ${us.toFixed(0)}`).join(', ')
  say(`  ${perSecond.toFixed(0)} photos/s, ${cpuUs.toFixed(0)} µs CPU each (${parts})`)
  return { perSecond, cpuUs }
}
