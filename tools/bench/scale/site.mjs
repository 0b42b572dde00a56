// A server with the photos of a shape, and the measurement of one task on it.
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { range, sum } from '../lists.mjs'
import { defineServer, usedByChildren } from '../owned-server.mjs'
import { diskOptions } from '../rivals/backpack.mjs'
import { heldBytes } from '../room.mjs'
import { loadEngineParts } from '../store/engine/build-parts.mjs'
import { processTree } from '../store/measure/process-cpu.mjs'
import { single } from '../store/report/row.mjs'
import { startServer } from '../store/servers/child.mjs'
import { readsPerSecond, startClients } from './clients.mjs'
import { fillDisks } from './fill.mjs'
/** @import { Goal, Line, Say } from '../types.js' */

/**
 * `report` takes a line of the table. `fail` takes a wrong response, and lets the step continue.
 * @typedef {{ bin: string, partsPath: string, say: Say, report(line: Line): void, fail(reason: string): void }} Setting
 * @typedef {Awaited<ReturnType<typeof defineSite>>} Site
 */

const goals = { gigabytes: { most: 3 }, p99Ms: { most: 50 } }
/** A shorter task has too few reads for a percentile. */
const readsMin = 5_000
const sampleMs = 500
export const statsPollMs = 5_000
const shortForm = { headers: { Prefer: 'return=minimal' } }

/** The result is neither filled nor started. @param {Setting} setting @param {string} root @param {import('./photos.mjs').Shape} shape */
export async function defineSite(setting, root, shape) {
  const disks = range(shape.shards * shape.copies, 1).map((number) => join(root, `disk-${number}`))
  // The server remembers its disks, so only the first start names them.
  const server = await defineServer(setting.bin, join(root, 'data'), [])
  const site = {
    ...setting,
    ...server,
    root,
    shape,
    disks,
    stats: () => loadEngineParts(setting.partsPath).oldServer.readStoreStats(server.directory, shortForm),
    ensureRunning: async () => (server.isRunning() ? undefined : server.start()),

    async fill() {
      rmSync(root, { recursive: true, force: true })
      for (const disk of disks) mkdirSync(disk, { recursive: true, mode: 0o700 })
      const first = await defineServer(setting.bin, server.directory, diskOptions(disks, shape.copies))
      await first.start()
      await first.run('repair', '--watch')
      await first.stop()
      await fillDisks({ shape, directory: server.directory, disks, partsPath: setting.partsPath })
    },

    /** Resolves when both indexes of every store are complete. The first listing starts them. */
    async untilIndexed() {
      const isIndexed = async () => {
        await server.request('/photos?max-keys=1')
        return (await site.stats()).every(
          ({ nameIndex, changeIndex }) =>
            nameIndex.state === 'ready' &&
            nameIndex.attributes === undefined &&
            changeIndex?.state === 'ready',
        )
      }
      await server.until('the indexes', isIndexed, statsPollMs)
    },

    /** After a start, the tables of the indexes are verified, and the first compaction is due after a minute. */
    async untilSettled() {
      const hasCompacted = async () =>
        (await site.stats()).every(({ jobs }) =>
          jobs.some(({ name, lastRunAtMs }) => name === 'compaction' && lastRunAtMs !== undefined),
        )
      await server.until('the first compaction', hasCompacted, statsPollMs)
      const folders = disks.flatMap((disk) =>
        ['names', 'changes'].map((index) => join(disk, index, 'unchecked')),
      )
      await server.until('the tables', async () =>
        folders.filter(existsSync).every((folder) => readdirSync(folder).length === 0),
      )
    },

    /** Runs `repair --watch` until all shards are equal. It does not wait while the command lists every name, as `check` does. */
    async repair() {
      const command = startServer(process.execPath, [
        setting.bin,
        'repair',
        '--watch',
        '--json',
        '--file',
        server.directory,
      ])
      const results = () => command.output().match(/"finished":true.*\n/g) ?? []
      const isDone = async () => results().length === shape.shards || !command.isRunning()
      await server.until('the repair', isDone).finally(command.stop)
      assert.equal(
        results().filter((line) => line.includes('"equal":true')).length,
        shape.shards,
        command.output(),
      )
    },

    /**
     * Reports the time of a task, with the CPU time and the peak memory of the server and its commands, and the clients' latency.
     * @param {{ work: string, goal?: Goal, clients?: 'steady' | 'sparse' | 'none' }} heading @param {() => Promise<unknown>} task
     */
    async measure({ work, goal, clients = 'steady' }, task) {
      const order = { port: server.port, shape, isSparse: clients === 'sparse' }
      const stopClients = clients === 'none' ? undefined : await startClients(order)
      const [cost] = await Promise.allSettled([costOf(task)])
      const { reads = 0, p50Ms = 0, p99Ms = 0, failures = [] } = (await stopClients?.()) ?? {}
      if (cost.status === 'rejected') throw cost.reason
      const { seconds, cpuSeconds, peakBytes } = cost.value
      site.note({ work, unit: 's', goal }, seconds, `${cpuSeconds.toFixed(1)} s of CPU`)
      site.note({ work: `${work}: peak memory`, unit: 'GB', goal: goals.gigabytes }, peakBytes / 1e9)
      if (reads >= readsMin)
        site.note(
          { work: `${work}: 99 % of reads`, unit: 'ms', goal: goals.p99Ms },
          p99Ms,
          `median ${p50Ms.toFixed(1)} ms; ${reads} reads at ${readsPerSecond} a second, mostly uncached`,
        )
      if (failures.length > 0) setting.fail(`${work}: ${failures.length} failures, first ${failures[0]}`)
    },

    /** @param {Omit<import('../types.js').Heading, 'key'>} heading @param {number} value @param {string[]} notes */
    note: (heading, value, ...notes) => setting.report(single({ key: '', ...heading }, value, notes)),
  }
  return site
}

/** @param {() => Promise<unknown>} task */
export async function costOf(task) {
  let peakBytes = 0
  const sample = () =>
    (peakBytes = Math.max(peakBytes, sum(processTree([process.pid]).slice(1).map(heldBytes))))
  const timer = setInterval(sample, sampleMs)
  const [{ cpuMs }, startedMs] = [usedByChildren(), performance.now()]
  await task().finally(() => clearInterval(timer))
  const seconds = (performance.now() - startedMs) / 1e3
  return { seconds, cpuSeconds: (usedByChildren().cpuMs - cpuMs) / 1e3, peakBytes: sample() }
}
