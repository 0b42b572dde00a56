// Sends GETs at a fixed rate, whatever the server does. Latency counts from the moment a request was due, so that a stall shows
// in every request that it held up.
import { range, required } from '../../lists.mjs'
import { blobBytes } from '../blobs.mjs'
import { HttpConnection, requestHead } from './http-client.mjs'

const connections = 64
const usualPerSecond = 2_000
const backlogMax = 10_000
/** If p99 is above this without any disturbance, other programs decide the latencies. */
export const calmP99Ms = 10
export const busyNote = 'no verdict: other programs keep the machine too busy for latencies'
export const paceNote = `${usualPerSecond} requests/s on ${connections} connections`

/** @typedef {{ name: string, status?: number, body?: Buffer, latenciesMs: number[] }} PacedRequest its latency is appended to `latenciesMs` */

/**
 * Throws on a wrong response, or when the server falls far behind.
 * @param {number} port @param {number} seconds @param {(sequence: number) => PacedRequest} next
 * @param {{ perSecond?: number, signal?: AbortSignal }} options the signal ends the load early, after the requests that are due
 */
export async function runPacedLoad(port, seconds, next, { perSecond = usualPerSecond, signal } = {}) {
  const all = await Promise.all(range(connections).map(() => HttpConnection.open(port)))
  const idle = [...all]
  /** @type {(PacedRequest & { dueMs: number })[]} */
  const waiting = []
  const startedMs = performance.now()
  let total = Math.floor(perSecond * seconds)
  let due = 0
  let answered = 0
  /** @type {NodeJS.Timeout | undefined} */
  let timer
  await new Promise((resolve, reject) => {
    const send = async () => {
      const [connection, { name, status: wantedStatus = 200, body: wanted, latenciesMs, dueMs }] = [
        required(idle.shift()),
        required(waiting.shift()),
      ]
      const { status, body } = await connection.send(requestHead('GET', port, name))
      const isRight = wanted === undefined ? body.length === blobBytes : body.equals(wanted)
      if (status !== wantedStatus || (status === 200 && !isRight))
        throw new Error(`GET ${name} answered ${status}`)
      latenciesMs.push(performance.now() - dueMs)
      idle.push(connection)
      if (++answered === total) resolve(undefined)
      else dispatch()
    }
    const dispatch = () => {
      while (idle.length > 0 && waiting.length > 0) send().catch(reject)
    }
    const tick = async () => {
      if (signal?.aborted) total = Math.min(total, due + 1)
      const dueNow = Math.min(total, Math.floor(((performance.now() - startedMs) / 1000) * perSecond))
      while (due < dueNow) waiting.push({ ...next(due), dueMs: startedMs + (due++ / perSecond) * 1000 })
      if (waiting.length > backlogMax) throw new Error(`${waiting.length} requests wait: too slow`)
      dispatch()
    }
    timer = setInterval(() => tick().catch(reject), 1)
  }).finally(() => {
    clearInterval(timer)
    for (const connection of all) connection.close()
  })
}

/** The median and the 99th percentile; 0 without values. @param {number[]} latenciesMs */
export function percentiles(latenciesMs) {
  const sorted = Float64Array.from(latenciesMs).sort()
  const below = (/** @type {number} */ share) => sorted[Math.floor(sorted.length * share)] ?? 0
  return { p50Ms: below(0.5), p99Ms: below(0.99) }
}
