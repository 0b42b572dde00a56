// `backpack start` on an old server with two disks, and the cost of what it does.
import { existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { sum } from '../lists.mjs'
import { defineServer, usedByChildren } from '../owned-server.mjs'
import { diskOptions } from '../rivals/backpack.mjs'
/** @import { oldServer } from '../store/engine/engine-parts.js' */

/** @typedef {Awaited<ReturnType<typeof openSite>>} Site */

const quietCpuMsMax = 50

/**
 * Fills a directory and lets a server index it, unless an earlier run has left one. The result is not started.
 * @param {import('../types.js').Session & { checkout: string, fixture: typeof oldServer }} context @param {oldServer.OldServerShape} shape
 */
export async function openSite({ work, say, checkout, fixture }, shape) {
  const root = join(work, `growth-${shape.photos}-${shape.blockRecords}`)
  const directory = join(root, 'data')
  const disks = [join(root, 'disk-1'), join(root, 'disk-2')]
  /** Exists while every photo of the fixture is in place. */
  const marker = join(root, 'reusable')
  const bin = join(checkout, 'packages/store/bin/backpack.cjs')
  const server = await defineServer(bin, directory, diskOptions(disks, disks.length))

  const site = {
    ...server,
    shape,
    fixture,
    /** When an earlier run last changed the photos. */
    usedAtMs: statSync(marker, { throwIfNoEntry: false })?.mtimeMs ?? 0,
    /** @param {boolean} isReusable */
    mark: (isReusable) => (isReusable ? writeFileSync(marker, '') : rmSync(marker, { force: true })),
    untilIndexed: () =>
      site.until('the indexes', () =>
        site.request('/photos?max-keys=1').then(() => fixture.hasFinishedStart(directory)),
      ),

    /** Returns the CPU time until the server is ready, and what it reads until `afterMs` later. @param {number} afterMs */
    async restart(afterMs) {
      await site.stop()
      const before = usedByChildren()
      await site.start()
      const ready = usedByChildren()
      await delay(afterMs)
      return { readyCpuMs: ready.cpuMs - before.cpuMs, bytes: usedByChildren().bytes - before.bytes }
    },

    /** The index logs of all disks together. */
    async logs() {
      const volumes = (await fixture.readStoreStats(directory)).flatMap((stats) => stats.volumes)
      return {
        bytes: sum(volumes.map(({ indexBytes }) => indexBytes)),
        records: disks.length * fixture.recordCount(shape),
      }
    },

    /** The work after a start ends with the first compaction, which is due after a minute. */
    async finishStart() {
      await site.untilIndexed()
      await site.until('the first compaction', async () => {
        const jobs = (await fixture.readStoreStats(directory)).flatMap((stats) => stats.jobs)
        return jobs.every(({ name, lastRunAtMs }) => name !== 'compaction' || lastRunAtMs !== undefined)
      })
      await untilQuiet()
    },

    /** @param {() => Promise<unknown>} task */
    async measure(task) {
      await untilQuiet()
      const [before, startedMs] = [usedByChildren(), performance.now()]
      await task()
      const after = usedByChildren()
      return {
        seconds: (performance.now() - startedMs) / 1e3,
        cpuSeconds: (after.cpuMs - before.cpuMs) / 1e3,
        megabytes: (after.bytes - before.bytes) / 1e6,
      }
    },
  }

  function untilQuiet() {
    let { cpuMs } = usedByChildren()
    return site.until('the background work', () => {
      const beforeMs = cpuMs
      cpuMs = usedByChildren().cpuMs
      return Promise.resolve(cpuMs - beforeMs <= quietCpuMsMax)
    })
  }

  if (existsSync(marker)) return site
  rmSync(root, { recursive: true, force: true })
  for (const disk of disks) mkdirSync(disk, { recursive: true, mode: 0o700 })
  await site.start()
  await site.untilIndexed()
  await site.stop()
  const fillingAtMs = Date.now()
  fixture.writeOldServer({ directory, disks }, shape)
  say(`  filled in ${(Date.now() - fillingAtMs) / 1e3} s`)
  const startedAtMs = Date.now()
  await site.start()
  await site.untilIndexed()
  say(`  indexed and compared in ${(Date.now() - startedAtMs) / 1e3} s`)
  await fixture.storeVariants(shape, (path) => site.request(path))
  await site.stop()
  site.mark(true)
  return site
}
