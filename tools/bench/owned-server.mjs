// `backpack start` without an access key, and what its owner does with it.
import { hash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { treeCpuMs } from '../testing/process-tree.mjs'
import { inParallel, range, required, sum } from './lists.mjs'
import { heldBytes } from './room.mjs'
import { processTree } from './store/measure/process-cpu.mjs'
import { freePort, runProgram, startServer, waitUntilReady } from './store/servers/child.mjs'

const waitMsMax = 12 * 3_600_000
const readyPollMs = 100
const deletedAtOnce = 1_000

/** The result is not started. @param {string} bin @param {string} directory @param {string[]} options */
export async function defineServer(bin, directory, options) {
  const port = await freePort()
  /** @type {import('./store/servers/child.mjs').Child | undefined} */
  let child
  const server = {
    port,
    directory,
    child: () => required(child),
    isRunning: () => child?.isRunning() === true,
    stop: async () => child?.stop(),
    anonymousBytes: () => sum(processTree([required(child).pid]).map(heldBytes)),
    /** @param {string[]} args */
    command: (...args) => runProgram(process.execPath, [bin, ...args, '--json'], waitMsMax),
    /** For the commands that take `--file`. @param {string[]} args */
    run: (...args) => server.command(...args, '--file', directory),
    /** @param {string} what @param {() => Promise<boolean>} holds */
    until: (what, holds, pollMs = 1_000) =>
      waitUntilReady(required(child), what, () => delay(pollMs).then(holds), waitMsMax),

    /** @param {string[]} further */
    launch(...further) {
      child = startServer(process.execPath, [
        bin,
        'start',
        directory,
        '--port',
        `${port}`,
        ...options,
        ...further,
      ])
    },

    async start() {
      server.launch()
      await server.until('backpack start', () => server.request('/-/ready').then(() => true), readyPollMs)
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
        return server.request('/photos?delete', {
          method: 'POST',
          body,
          headers: { 'Content-MD5': hash('md5', body, 'base64') },
        })
      })
      return time
    },
  }
  return server
}

/** The use of all processes below this one. Linux adds that of an ended process to its parent, but not to the parent's threads. */
export function usedByChildren() {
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
