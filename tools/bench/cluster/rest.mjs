// The row of a cluster that nobody uses: the CPU time and the memory of all daemons of `npm run cluster`.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { workspaceRoot } from '../../setup/commands.mjs'
import { readProcBytes } from '../store/measure/memory.mjs'
import { processTree, readCpu } from '../store/measure/process-cpu.mjs'
import { compare, single } from '../store/report/row.mjs'
import { startServer, waitUntilReady } from '../store/servers/child.mjs'
import { required, sum } from '../lists.mjs'

const readyMs = 180_000
/** Replicators slow down after a minute without tasks, and V8 gives memory back about as late. */
const calmingMs = 120_000
const watchedMs = 60_000
/** What the command line of each kind of daemon has. */
const kinds = {
  stores: /backpack\.cjs/,
  coordinators: /backpack-coordinator/,
  replicators: /backpack-replicator/,
  'image servers': /backpack-images/,
  ZooKeeper: /^[^\0]*java\0/,
  Redis: /^[^\0]*redis-server/,
}

const cpu = /** @type {const} */ ({ work: 'at rest: CPU', unit: '% of a core', field: 'percent' })
const memory = /** @type {const} */ ({ work: 'at rest: memory (PSS)', unit: 'MiB', field: 'mebibytes' })

/** @type {import('../types.js').MeasureCluster} */
export async function measureRest({ earlier, say }, scope) {
  say(`  this takes ${(calmingMs + watchedMs) / 60_000} minutes`)
  const clusters = [workspaceRoot, earlier ?? []]
    .flat()
    .map((checkout) =>
      startServer(process.execPath, [join(checkout, 'test-cluster', 'bin', 'test-cluster.cjs')]),
    )
  for (const { stop } of clusters) scope.defer(stop)
  for (const each of clusters)
    await waitUntilReady(each, 'cluster', async () => each.output().includes('Ctrl-C stops it.'), readyMs)
  await delay(calmingMs)
  const [first, theirs] = await Promise.all(clusters.map(({ pid }) => watch(pid)))
  const ours = required(first)
  const alone = [{ ...cpu, goal: { most: 0.5 } }, memory].map((line) =>
    single({ key: 'rest', ...line }, ours[line.field], [byKind(ours, line.field)]),
  )
  if (theirs === undefined) return alone
  const runs = { ours: [ours], theirs: [theirs] }
  const beside = [cpu, { ...memory, goal: { most: 0.7 } }].map((line) =>
    compare({ key: 'rest', ...line }, runs, `the other checkout: ${byKind(theirs, line.field)}`),
  )
  return [...alone, ...beside]
}

/** @param {number} clusterPid */
async function watch(clusterPid) {
  const daemons = processTree([clusterPid]).filter((pid) => processTree([pid]).length === 1)
  const parts = await Promise.all(
    Object.entries(kinds).map(async ([kind, pattern]) => {
      const pids = daemons.filter((pid) => pattern.test(readFileSync(`/proc/${pid}/cmdline`, 'latin1')))
      // Version 1.0.0 has no image server.
      if (pids.length === 0 && kind !== 'image servers') throw new Error(`the cluster has no ${kind}`)
      const beforeUs = readCpu(pids).totalUs
      await delay(watchedMs)
      const percent = (100 * (readCpu(pids).totalUs - beforeUs)) / (watchedMs * 1000)
      const bytes = sum(pids.map((pid) => readProcBytes(`${pid}/smaps_rollup`, 'Pss')))
      return { kind: `${pids.length} ${kind}`, percent, mebibytes: bytes / 2 ** 20 }
    }),
  )
  const total = (/** @type {'percent' | 'mebibytes'} */ field) => sum(parts.map((part) => part[field]))
  return { parts, percent: total('percent'), mebibytes: total('mebibytes') }
}

/** @param {Awaited<ReturnType<typeof watch>>} watched @param {'percent' | 'mebibytes'} field */
function byKind({ parts }, field) {
  return parts.map((part) => `${part.kind} ${part[field].toFixed(field === 'percent' ? 2 : 0)}`).join(', ')
}
