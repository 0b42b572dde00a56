// A store of the benchmark: its daemon, and the process that writes to its directory while the daemon is stopped.
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { sum } from '../lists.mjs'
import { probe } from '../store/load/http-client.mjs'
import { readCpu } from '../store/measure/process-cpu.mjs'
import { startBackpack } from '../store/servers/backpack.mjs'
import { photo } from './photos.mjs'
/** @import { Say } from '../types.js' */

/** @typedef {Awaited<ReturnType<typeof startNode>>} Node */

/** Background jobs would be counted as the cost of whichever step runs. */
const options = ['--scrub-days', '0', '--compact-garbage', '0', '--compact-grace', '1s']
const progressEveryMs = 10_000
const readEveryMs = 20

/** @param {string} data */
export async function startNode(data) {
  const startedMs = performance.now()
  const server = await startBackpack({ data, options })
  const opening = { seconds: secondsSince(startedMs), cpuUs: readCpu(server.pids).totalUs }
  const url = `http://127.0.0.1:${server.port}/`
  /** @param {string} target @param {RequestInit} [request] */
  const send = async (target, request) => {
    const response = await fetch(url + target, request)
    if (!response.ok) throw new Error(`/${target} answered ${response.status}: ${await response.text()}`)
    return response
  }
  const stats = async () =>
    /** @type {import('@backpack/store').StoreStats} */ (await (await send('-/stats')).json())
  const { keyMap } = await stats()
  return { ...server, data, opening, photos: keyMap.names, keyMapBytes: keyMap.memoryBytes, send, stats }
}

/** Runs write-worker.mjs. @param {string} data @param {'put' | 'replace'} action @param {number} count @param {Say} say */
export async function write(data, action, count, say) {
  const startedMs = performance.now()
  // With a larger young generation, the objects of a batch die young.
  const execArgv = ['--min-semi-space-size=32', '--max-semi-space-size=32']
  const child = fork(new URL('write-worker.mjs', import.meta.url), [data, action, String(count)], {
    execArgv,
  })
  let last = { done: 0, written: 0, cpuUs: 0, peakBytes: 0 }
  child.on('message', (message) => (last = /** @type {typeof last} */ (message)))
  const timer = setInterval(() => say(`  ${action}: ${last.done} of ${count}`), progressEveryMs)
  const [code, signal] = await once(child, 'close').finally(() => clearInterval(timer))
  if (code !== 0) throw new Error(`the process that writes to ${data} ended with ${code ?? signal}`)
  return { ...last, seconds: secondsSince(startedMs) }
}

/**
 * Measures work of these nodes. Meanwhile it reads photos from the first one, to see whether the work holds up requests.
 * @template T @param {[Node, ...Node[]]} nodes @param {Say} say @param {(report: (progress: string) => void) => Promise<T>} work
 */
export async function measureWork(nodes, say, work) {
  const pids = nodes.flatMap((node) => node.pids)
  const [startedMs, beforeUs] = [performance.now(), readCpu(pids).totalUs]
  let progress = 'running'
  const timer = setInterval(
    () => say(`  ${secondsSince(startedMs).toFixed(0)} s: ${progress}`),
    progressEveryMs,
  )
  const ended = new AbortController()
  const working = work((text) => (progress = text)).finally(() => ended.abort())
  const [result, latenciesMs] = await Promise.all([working, readUntil(nodes[0], ended.signal)]).finally(() =>
    clearInterval(timer),
  )
  return { result, latenciesMs, seconds: secondsSince(startedMs), cpuUs: readCpu(pids).totalUs - beforeUs }
}

/** @param {Node} node @param {AbortSignal} signal */
async function readUntil({ port, photos }, signal) {
  const latenciesMs = []
  while (!signal.aborted) {
    const { name, body } = randomPhoto(photos)
    const startedMs = performance.now()
    const response = await probe(port, name)
    latenciesMs.push(performance.now() - startedMs)
    if (!response.body.equals(body))
      throw new Error(`GET ${name} answered ${response.status} without its bytes`)
    await delay(readEveryMs)
  }
  return latenciesMs
}

/** @param {number} photos */
export function randomPhoto(photos) {
  return photo(Math.floor(Math.random() * photos))
}

/** Of the files directly in a folder, which may be missing or change meanwhile. @param {string} folder */
export function folderBytes(folder) {
  const ifPresent = { throwIfNoEntry: false }
  if (statSync(folder, ifPresent) === undefined) return 0
  return sum(readdirSync(folder).map((name) => statSync(join(folder, name), ifPresent)?.size ?? 0))
}

/** @param {number} startedMs */
function secondsSince(startedMs) {
  return (performance.now() - startedMs) / 1000
}
