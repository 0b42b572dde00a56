// The name index: how long a page of a listing takes in a very large store, and what the index adds to a PUT.
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { blobName } from '../blobs.mjs'
import { indexDirectory } from '../data-sets.mjs'
import { fillOverHttp } from '../load/fill.mjs'
import { getRequest, HttpConnection, probe } from '../load/http-client.mjs'
import { percentile } from '../load/paced-load.mjs'
import { interleave, median } from '../measure/interleave.mjs'
import { measureCpu } from '../measure/run-load.mjs'
import { compare, single } from '../report/row.mjs'
import { startBackpack } from '../servers/backpack.mjs'

const pageNames = 1_000
const pagesPerRun = 100
const putsMax = 20_000
const indexedMsMax = 3_600_000
const pollMs = 1_000

/** @type {import('../report/row.mjs').Row[]} */
export const namesRows = [
  { key: 'names', programs: [], measure: measurePages },
  { key: 'names-put', programs: [], measure: measurePuts },
]

async function measurePages(context) {
  const { names, runs, say } = context
  const data = await indexDirectory(context, names, 'names')
  // The volumes have no data, which a scrub would take for damage.
  const server = await startBackpack({ data, options: ['--name-index', '--scrub-days', '0'] })
  try {
    const { cpuUs } = await measureCpu(server, () => untilIndexed(server.port).then(() => names))
    say(`  the index was complete after ${cpuUs.toFixed(1)} µs CPU for each name`)
    const timesMs = await timePages(server.port, names, runs * pagesPerRun)
    return [
      single({
        key: 'names',
        work: `a page of ${pageNames} out of ${names} names, from a random one on`,
        unit: 'ms',
        value: median(timesMs),
        goal: { most: 5 },
        notes: [`p99 ${percentile(timesMs, 0.99).toFixed(1)} ms`],
      }),
    ]
  } finally {
    await server.stop()
  }
}

async function timePages(port, names, pages) {
  const connection = await HttpConnection.open(port)
  const timesMs = []
  try {
    while (timesMs.length < pages) {
      const after = blobName(Math.floor(Math.random() * names))
      // Near the end of the names, a page may not be full.
      if (after >= 'e') continue
      const startedMs = performance.now()
      const { status, body } = await connection.send(
        getRequest(port, `-/names?limit=${pageNames}&after=${after}`),
      )
      timesMs.push(performance.now() - startedMs)
      const lines = body.toString().trimEnd().split('\n')
      if (status !== 200 || lines.length !== pageNames || JSON.parse(lines[0]).name <= after)
        throw new Error(`the page after ${after} has status ${status} and ${lines.length} lines: ${lines[0]}`)
    }
    return timesMs
  } finally {
    connection.close()
  }
}

async function measurePuts({ work, pool, blobs, runs }) {
  const count = Math.min(blobs, putsMax)
  const folder = join(work, 'names-put')
  const contenders = []
  const measure = ({ server, key }, round) =>
    measureCpu(server, async () => {
      await fillOverHttp({ port: server.port, pool, first: round * count, count })
      if (key === 'with') await untilIndexed(server.port)
      return count
    })
  try {
    for (const [key, options] of Object.entries({ with: ['--name-index'], without: [] }))
      contenders.push({ key, server: await startBackpack({ data: join(folder, key), options }) })
    const measured = await interleave({ contenders, rounds: runs + 1, measure })
    // The first round warms the servers.
    const [ours, theirs] = contenders.map(({ key }) => measured.get(key).slice(1))
    const line = { key: 'names-put', work: 'PUT with --name-index, CPU per request', unit: 'µs CPU' }
    return [
      compare(
        { ...line, field: 'cpuUs', goal: { most: 1.1 } },
        { ours, theirs, against: 'the same without' },
      ),
    ]
  } finally {
    for (const { server } of contenders) await server.stop()
    rmSync(folder, { recursive: true, force: true })
  }
}

/** A listing succeeds only when the index has all that was acknowledged. */
async function untilIndexed(port) {
  const endsMs = performance.now() + indexedMsMax
  for (;;) {
    const { status, body } = await probe(port, '-/names?limit=1')
    if (status === 200) return
    if (!body.includes('NAME_INDEX_BEHIND') || performance.now() > endsMs)
      throw new Error(`a listing answered ${status}: ${body}`)
    await delay(pollMs)
  }
}
