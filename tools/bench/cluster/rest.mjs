// The row of a cluster that nobody uses: the CPU time and the memory of all daemons of `npm run cluster`.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { workspaceRoot } from '../../setup/commands.mjs'
import { readPssBytes } from '../store/measure/memory.mjs'
import { processTree, readCpu } from '../store/measure/process-cpu.mjs'
import { compare, single } from '../store/report/row.mjs'
import { startServer, waitUntilReady } from '../store/servers/child.mjs'

const readyMs = 180_000
/** Replicators slow down after a minute without tasks, and V8 gives memory back about as late. */
const calmingMs = 120_000
const watchedMs = 120_000
/** What the command line of each kind of daemon has. */
const kinds = {
  stores: /backpack\.cjs/,
  coordinators: /backpack-coordinator/,
  replicators: /backpack-replicator/,
  'image servers': /backpack-images/,
  ZooKeeper: /^[^\0]*java\0/,
  Redis: /^[^\0]*redis-server/,
}

export async function measureRest({ earlier, say }) {
  say(`  this takes ${(calmingMs + watchedMs) / 60_000} minutes`)
  const clusters = [workspaceRoot, earlier]
    .filter(Boolean)
    .map((checkout) =>
      startServer(process.execPath, [join(checkout, 'test-cluster', 'bin', 'test-cluster.cjs')]),
    )
  try {
    for (const cluster of clusters) {
      const isReady = async () => cluster.output().includes('Ctrl-C stops it.')
      await waitUntilReady(cluster, isReady, { timeoutMs: readyMs, what: 'cluster' })
    }
    await delay(calmingMs)
    const [ours, theirs] = await Promise.all(clusters.map(watch))
    const cpu = { key: 'rest', work: 'at rest: CPU', unit: '% of a core', field: 'percent' }
    const memory = { key: 'rest', work: 'at rest: memory (PSS)', unit: 'MiB', field: 'mebibytes' }
    const alone = (line) => single({ ...line, value: ours[line.field], notes: [byKind(ours, line)] })
    const beside = (line) =>
      compare(line, {
        ours: [ours],
        theirs: [theirs],
        against: `the earlier release: ${byKind(theirs, line)}`,
      })
    return [
      ...[{ ...cpu, goal: { most: 0.5 } }, memory].map(alone),
      ...(theirs === undefined ? [] : [cpu, { ...memory, goal: { most: 0.7 } }].map(beside)),
    ]
  } finally {
    for (const cluster of clusters) await cluster.stop()
  }
}

async function watch(cluster) {
  const daemons = processTree([cluster.pid]).filter((pid) => processTree([pid]).length === 1)
  const parts = await Promise.all(
    Object.entries(kinds).map(async ([kind, pattern]) => {
      const pids = daemons.filter((pid) => pattern.test(readFileSync(`/proc/${pid}/cmdline`, 'latin1')))
      // Earlier releases have no image server.
      if (pids.length === 0 && kind !== 'image servers') throw new Error(`the cluster has no ${kind}`)
      const beforeUs = readCpu(pids).totalUs
      await delay(watchedMs)
      const percent = (100 * (readCpu(pids).totalUs - beforeUs)) / (watchedMs * 1000)
      return { kind: `${pids.length} ${kind}`, percent, mebibytes: sum(pids.map(readPssBytes)) / 2 ** 20 }
    }),
  )
  const total = (field) => sum(parts.map((part) => part[field]))
  return { parts, percent: total('percent'), mebibytes: total('mebibytes') }
}

function byKind({ parts }, { field }) {
  return parts.map((part) => `${part.kind} ${part[field].toFixed(field === 'percent' ? 2 : 0)}`).join(', ')
}

function sum(values) {
  return values.reduce((total, value) => total + value, 0)
}
