// `backpack start` on an old server with two disks, and the cost of what it does.
import { hash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { treeCpuMs } from '../../testing/process-tree.mjs'
import { inParallel, range, sum } from '../lists.mjs'
import { readProcBytes } from '../store/measure/memory.mjs'
import { processTree } from '../store/measure/process-cpu.mjs'
import { freePort, runProgram, startServer, waitUntilReady } from '../store/servers/child.mjs'
/** @import { oldServer } from '../store/engine/engine-parts.js' */

/** @typedef {Awaited<ReturnType<typeof openSite>>} Site */

const waitMsMax = 3_600_000
const pollMs = 1_000
const readyPollMs = 100
const quietCpuMsMax = 50
const deletedAtOnce = 1_000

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
  const port = await freePort()
  /** @type {import('../store/servers/child.mjs').Child} */
  let server
  let startedAtMs = 0

  const site = {
    shape,
    fixture,
    directory,
    /** When an earlier run last changed the photos. */
    usedAtMs: statSync(marker, { throwIfNoEntry: false })?.mtimeMs ?? 0,
    /** @param {boolean} isReusable */
    mark: (isReusable) => (isReusable ? writeFileSync(marker, '') : rmSync(marker, { force: true })),
    stop: () => server.stop(),
    anonymousBytes: () =>
      sum(processTree([server.pid]).map((pid) => readProcBytes(`${pid}/status`, 'RssAnon'))),
    /** @param {string[]} args */
    run: (...args) => runProgram(process.execPath, [bin, ...args, '--json', '--file', directory], waitMsMax),
    /** @param {string} what @param {() => Promise<boolean>} holds */
    until: (what, holds) => waitUntilReady(server, what, () => delay(pollMs).then(holds), waitMsMax),
    untilIndexed: () =>
      site.until('the indexes', () =>
        site.request('/photos?max-keys=1').then(() => fixture.hasFinishedStart(directory)),
      ),

    async start() {
      startedAtMs = Date.now()
      server = startServer(process.execPath, [
        bin,
        'start',
        directory,
        '--port',
        `${port}`,
        ...disks.flatMap((disk) => ['--disk', disk]),
      ])
      const isReady = () => delay(readyPollMs).then(() => site.request('/-/ready').then(() => true))
      await waitUntilReady(server, 'backpack start', isReady, waitMsMax)
    },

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

    /** @param {string} path @param {RequestInit} [init] */
    async request(path, init) {
      const response = await fetch(`http://127.0.0.1:${port}${path}`, init)
      const text = await response.text()
      if (!response.ok || text.includes('<Error>')) throw new Error(`${path} failed: ${text.slice(0, 500)}`)
      return text
    },

    /** Returns the time before the first delete. @param {string[]} keys */
    async delete(keys) {
      await delay(100)
      const time = new Date().toISOString()
      await delay(100)
      await inParallel(2, range(Math.ceil(keys.length / deletedAtOnce)), (batch) => {
        const some = keys.slice(batch * deletedAtOnce, (batch + 1) * deletedAtOnce)
        const body = `<Delete>${some.map((key) => `<Object><Key>${key}</Key></Object>`).join('')}</Delete>`
        return site.request('/photos?delete', {
          method: 'POST',
          body,
          headers: { 'Content-MD5': hash('md5', body, 'base64') },
        })
      })
      return time
    },

    /** @param {() => Promise<unknown>} task */
    async measure(task) {
      await untilQuiet()
      const before = usedByChildren()
      await task()
      const after = usedByChildren()
      return { cpuSeconds: (after.cpuMs - before.cpuMs) / 1e3, megabytes: (after.bytes - before.bytes) / 1e6 }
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
  await site.start()
  await site.untilIndexed()
  say(`  indexed and compared in ${(Date.now() - startedAtMs) / 1e3} s`)
  await fixture.storeVariants(shape, (path) => site.request(path))
  await site.stop()
  site.mark(true)
  return site
}

/** The use of all processes below this one. Linux adds that of an ended process to its parent, but not to the parent's threads. */
function usedByChildren() {
  const bytesOf = (/** @type {string | number} */ entry) => {
    try {
      return Number(/^rchar: (\d+)/.exec(readFileSync(`/proc/${entry}/io`, 'latin1'))?.[1])
    } catch {
      return 0 // It has just ended.
    }
  }
  const allBytes = sum(processTree([process.pid]).map(bytesOf))
  const ownBytes = sum(readdirSync('/proc/self/task').map((thread) => bytesOf(`self/task/${thread}`)))
  const { user, system } = process.cpuUsage()
  return { cpuMs: treeCpuMs() - (user + system) / 1e3, bytes: allBytes - ownBytes }
}
