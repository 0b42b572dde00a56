// The name index: how long a page of a listing takes in a very large store, and what the index adds to a PUT.
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { blobName } from '../blobs.mjs'
import { indexDirectory } from '../data-sets.mjs'
import { fillOverHttp } from '../load/fill.mjs'
import { HttpConnection, probe, requestHead } from '../load/http-client.mjs'
import { percentiles } from '../load/paced-load.mjs'
import { interleave, median } from '../measure/interleave.mjs'
import { measureCpu } from '../measure/run-load.mjs'
import { compare, cpu, single } from '../report/row.mjs'
import { startBackpack } from '../servers/backpack.mjs'
/** @import { Measure } from '../../types.js' */

const pageNames = 1_000
const pagesPerRun = 100
const indexedMsMax = 3_600_000
const pollMs = 1_000

/** @type {Measure} */
export async function measurePages(context, scope) {
  const { names, runs, say } = context
  const data = await indexDirectory(context, names, 'names')
  // The volumes have no data, which a scrub would take for damage.
  const server = await scope.use(startBackpack({ data, options: ['--name-index', '--scrub-days', '0'] }))
  const { cpuUs } = await measureCpu(server, () => untilIndexed(server.port).then(() => names))
  say(`  the index was complete after ${cpuUs.toFixed(1)} µs CPU for each name`)
  const connection = await HttpConnection.open(server.port)
  scope.defer(() => connection.close())
  const timesMs = []
  while (timesMs.length < runs * pagesPerRun) {
    const after = blobName(Math.floor(Math.random() * names))
    // Near the end of the names, a page may not be full.
    if (after >= 'e') continue
    const request = requestHead('GET', server.port, `-/names?limit=${pageNames}&after=${after}`)
    const startedMs = performance.now()
    const { status, body } = await connection.send(request)
    timesMs.push(performance.now() - startedMs)
    const lines = body.toString().trimEnd().split('\n')
    if (status !== 200 || lines.length !== pageNames || JSON.parse(lines[0] ?? '').name <= after)
      throw new Error(`the page after ${after} has status ${status} and ${lines.length} lines: ${lines[0]}`)
  }
  const work = `a page of ${pageNames} out of ${names} names, from a random one on`
  const notes = [`p99 ${percentiles(timesMs).p99Ms.toFixed(1)} ms`]
  return [single({ key: 'names', work, unit: 'ms', goal: { most: 5 } }, median(timesMs), notes)]
}

/** @type {Measure} */
export async function measureIndexedPuts({ work, pool, uploads: count, runs }, scope) {
  const folder = scope.directory(join(work, 'names-put'))
  const ours = await scope.use(startBackpack({ data: join(folder, 'with'), options: ['--name-index'] }))
  const theirs = await scope.use(startBackpack({ data: join(folder, 'without') }))
  const measured = await interleave({ ours, theirs }, { runs, warmUp: true }, (server, round) =>
    measureCpu(server, async () => {
      await fillOverHttp({ port: server.port, pool, first: round * count, count })
      if (server === ours) await untilIndexed(server.port)
      return count
    }),
  )
  const line = { key: 'names-put', work: 'PUT with --name-index, CPU per request', goal: { most: 1.1 } }
  return [compare({ ...line, ...cpu }, measured, 'the same without')]
}

/** A listing succeeds only when the index has all that was acknowledged. @param {number} port */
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
