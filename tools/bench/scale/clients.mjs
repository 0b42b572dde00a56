// The clients that use the site during a step. They check every response. They have their own thread, so that the step adds no latency.
import { once } from 'node:events'
import { randomBytes, randomInt, randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { parentPort, Worker, workerData } from 'node:worker_threads'
import { HttpConnection, requestHead } from '../store/load/http-client.mjs'
import { percentiles, runPacedLoad } from '../store/load/paced-load.mjs'
import { bodyOf, isDeleted, isForSteps, keyOf, uploadCount } from './photos.mjs'

/**
 * With `isSparse`, the clients read for only ten seconds of every two minutes.
 * @typedef {{ port: number, shape: import('./photos.mjs').Shape, isSparse?: boolean, perSecond?: number }} Order
 * @typedef {{ reads: number, p50Ms: number, p99Ms: number, failures: string[] }} Outcome
 */

export const readsPerSecond = 500
const uploadEveryMs = 500
const sparse = { seconds: 10, pauseMs: 110_000 }
const daySeconds = 86_400

/** Returns a function that stops them. @param {Order} clients @returns {Promise<() => Promise<Outcome>>} */
export async function startClients(clients) {
  const worker = new Worker(new URL(import.meta.url), { workerData: { clients } })
  await once(worker, 'message')
  return async () => {
    worker.postMessage('stop')
    return (await once(worker, 'message'))[0]
  }
}

/** @param {Order} order @param {AbortSignal} signal @returns {Promise<Outcome>} */
async function useSite({ port, shape, isSparse, perSecond = readsPerSecond }, signal) {
  /** @type {number[]} */
  const latenciesMs = []
  /** @type {string[]} */
  const failures = []
  const next = () => {
    const drawn = randomInt(uploadCount(shape))
    const number = isForSteps(drawn) ? drawn - 1 : drawn
    const status = isDeleted(number) ? 404 : 200
    return { name: `photos/${keyOf(number)}`, status, body: bodyOf(shape, number), latenciesMs }
  }
  /** @param {number} pauseMs @param {() => Promise<void>} work */
  const repeat = async (pauseMs, work) => {
    while (!signal.aborted) {
      await work().catch((error) => failures.push(String(error)))
      await delay(pauseMs, undefined, { signal }).catch(() => undefined)
    }
  }
  const { seconds, pauseMs } = isSparse ? sparse : { seconds: daySeconds, pauseMs: 1_000 }
  await Promise.all([
    repeat(pauseMs, () => runPacedLoad(port, seconds, next, { perSecond, signal })),
    repeat(uploadEveryMs, () => upload(port)),
  ])
  return { reads: latenciesMs.length, ...percentiles(latenciesMs), failures }
}

/** Uploads a photo, and reads it back. @param {number} port */
async function upload(port) {
  const [name, body] = [`photos/new/${randomUUID()}.jpg`, randomBytes(2_000)]
  const connection = await HttpConnection.open(port)
  try {
    const put = await connection.send(
      requestHead('PUT', port, name, `Content-Length: ${body.length}\r\n`),
      body,
    )
    if (put.status !== 200) throw new Error(`PUT ${name} got ${put.status}: ${put.body.toString()}`)
    const got = await connection.send(requestHead('GET', port, name))
    if (!got.body.equals(body)) throw new Error(`GET ${name} got ${got.status} and other bytes`)
  } finally {
    connection.close()
  }
}

if (parentPort !== null && workerData?.clients !== undefined) {
  const stop = new AbortController()
  parentPort.once('message', () => stop.abort()).postMessage('started')
  parentPort.postMessage(await useSite(workerData.clients, stop.signal))
}
