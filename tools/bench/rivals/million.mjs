// `npm run bench:million`: compares `backpack start` with `weed server -s3` at a million tiny photos. Each round restarts each server.
// That also empties the caches inside it, and unmaps its index, which the kernel would otherwise keep in the page cache.
import assert from 'node:assert/strict'
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { SetupError } from '../../setup/setup-error.mjs'
import { presign } from '../gateway/s3-targets.mjs'
import { bucket } from '../gateway/system.mjs'
import { required, sum } from '../lists.mjs'
import { heldBytes } from '../room.mjs'
import { runBench, wholeNumber } from '../run-bench.mjs'
import { withScope } from '../scope.mjs'
import { interleave, medianOf } from '../store/measure/interleave.mjs'
import { dropCaches, syncDisks } from '../store/measure/memory.mjs'
import { processTree, readCpu } from '../store/measure/process-cpu.mjs'
import { compare, cpu, speed } from '../store/report/row.mjs'
import { waitUntilReady } from '../store/servers/child.mjs'
import { kinds } from './contenders.mjs'
import { keptServers } from './kept-servers.mjs'
import { listingOf, nameOf, pageKeys, pageTarget } from './loads.mjs'
import { BusyRival, rowMeter, titleOf, untilSettled, warmUpObjectsOf } from './rows.mjs'
/** @import { Objects } from './loads.mjs' */
/** @import { Row } from './rows.mjs' */

/**
 * @typedef {import('./rows.mjs').Context & { photos: number, restSeconds: number }} Context
 * @typedef {keyof typeof keptServers} Key
 * @typedef {Awaited<ReturnType<typeof launch>>} Server
 */

/** A body of this size is only the two stamps of wrk-checked.lua, so all of it is checked. */
const tiny = { folder: 'tiny', bytes: 32 }
const batchPhotos = 20_000
const startMsMax = 600_000
/** SeaweedFS retries a read with growing pauses while it starts. A new request notices sooner that it is ready. */
const attemptMs = { photo: 500, page: 30_000 }
/** After some starts, SeaweedFS uses all cores for messages between its own parts, and does not stop. Such a round is repeated. */
const spin = { afterMs: 8_000, windowMs: 1_000, cpuUsMin: 1_200_000, attemptsMax: 6 }
const flags = { photos: '1000000', directory: undefined, runs: '5', seconds: '20', 'rest-seconds': '70' }

/** @satisfies {Record<string, Omit<Row, 'count'>>} */
const reads = {
  get: { ...tiny, work: 'GET, 32 at once', mode: 'get', connections: 32, sample: 4_000, warmUp: 12_000 },
  list: {
    ...tiny,
    work: 'a page of 1,000 names, 4 at once',
    mode: 'list',
    connections: 4,
    sample: 100,
    warmUp: 1_000,
  },
}
const figures = /** @type {const} */ ([
  { field: 'startSeconds', work: 'an uncached start, until a photo and a page are served', unit: 's' },
  { field: 'startCpuSeconds', work: 'the CPU time of that start', unit: 's' },
  { field: 'startedMb', work: 'anonymous memory after the start', unit: 'MB' },
  { field: 'restedMb', work: 'anonymous memory at rest', unit: 'MB' },
  { field: 'loadedMb', work: 'anonymous memory after the reads', unit: 'MB' },
])

const usage = `Usage: npm run bench:million -- [options]
SeaweedFS (weed) comes from PATH, or else micromamba installs it from conda-forge.
  --photos N        photos in each server (${flags.photos})
  --directory DIR   keep the servers here; a later run continues to fill them
  --runs N          rounds; a figure is the median over them, and 0 only fills (${flags.runs})
  --seconds N       the longest time for the ${reads.get.sample} GETs or ${reads.list.sample} pages of a run (${flags.seconds})
  --rest-seconds N  the pause after a start; Backpack's background work begins within a minute (${flags['rest-seconds']})`

const footnote = `Both servers keep one copy, with their default indexes. They got the same uploads through S3: photos of ${tiny.bytes} bytes in one folder.
Only one runs at a time (A B A B …). A start includes any fixed waits of the server.
A stop is SIGTERM, and SIGKILL if it hangs, as SeaweedFS can after uploads. So the first round may include a recovery.
Uncached: the page cache is emptied before each run, and no run requests a name twice. Read-ahead still serves some requests.
Medians over the rounds; ratio: median of the ratios of each round.`

await runBench({
  usage,
  footnote,
  flags,
  parse: (values) => ({
    photos: wholeNumber(values, 'photos', 2 * pageKeys, 10_000_000),
    runs: wholeNumber(values, 'runs', 0, 40),
    seconds: wholeNumber(values, 'seconds', 1, 60),
    restSeconds: wholeNumber(values, 'rest-seconds', 0, 600),
  }),
  programs: () => ['wrk', 'seaweedfs'],
  needs: ({ photos }) => ({ memoryBytes: 2e9 + 500 * photos, diskBytes: 0.5e9 + 2_000 * photos }),
  async measure(context) {
    const keys = /** @type {const} */ ({ ours: 'start', theirs: 'weed' })
    for (const key of Object.values(keys)) await withScope((scope) => fill(context, key, scope))
    if (context.runs === 0) return { lines: [] }
    const rounds = await interleave(keys, context, async (key, round) => {
      for (let attempt = 1; ; attempt++) {
        try {
          return await withScope((scope) => measureRound(context, key, round, scope))
        } catch (error) {
          if (!(error instanceof BusyRival) || attempt === spin.attemptsMax) throw error
          context.say(`  ${error.message}; starting again`)
        }
      }
    })
    const against = required(kinds[keys.theirs]).label
    const rates = /** @type {const} */ (['get', 'list']).flatMap((key) => {
      const runs = {
        ours: rounds.ours.map((each) => each[key]),
        theirs: rounds.theirs.map((each) => each[key]),
      }
      const [ours, theirs] = Object.values(runs).map((own) =>
        (medianOf(own, 'ownDeviceBytes') / 1e3).toFixed(1),
      )
      const heading = { key, work: titleOf(reads[key]) }
      return [
        compare({ ...heading, ...speed }, runs, against, [
          `${ours} KB from the device each, against ${theirs}`,
        ]),
        compare({ ...heading, ...cpu }, runs, against),
      ]
    })
    return {
      lines: [...figures.map((figure) => compare({ key: 'start', ...figure }, rounds, against)), ...rates],
    }
  },
})

/** @param {Context} context @param {Key} key @param {import('../types.js').Scope} scope */
async function launch({ work }, key, scope, { isFilling = false } = {}) {
  const folder = join(work, key)
  const { port, child } = await keptServers[key].launch({ folder, isFilling }, scope)
  return { ...required(kinds[key]), folder, port, child, pids: [child.pid] }
}

/** Uploads the photos that are missing. An interrupted batch is repeated. @param {Context} context @param {Key} key @param {import('../types.js').Scope} scope */
async function fill(context, key, scope) {
  const { work, photos, say } = context
  const countPath = join(work, `${key}.count`)
  let count = existsSync(countPath) ? Number(readFileSync(countPath, 'utf8')) : 0
  if (count === photos) return
  if (count > photos)
    throw new SetupError(
      `${work} already has ${count} photos.`,
      'Raise --photos, or use another --directory.',
    )
  // Without a count, the first start may have been interrupted.
  if (count === 0) rmSync(join(work, key), { recursive: true, force: true })
  const server = await launch(context, key, scope, { isFilling: true })
  const { writeAll } = rowMeter(context)
  const warmUpObjects = warmUpObjectsOf(tiny)
  if (count === 0) await writeAll(server, warmUpObjects)
  await untilServed(server, warmUpObjects)
  while (count < photos) {
    const [batch, startedMs] = [Math.min(batchPhotos, photos - count), performance.now()]
    await writeAll(server, { ...tiny, first: count, count: batch })
    count += batch
    // No measured start should have to catch up with the uploads.
    if (count === photos) await untilServed(server, { ...tiny, count }).then(() => untilSettled(server))
    writeFileSync(`${countPath}.new`, `${count}`)
    syncDisks()
    renameSync(`${countPath}.new`, countPath)
    const minutes = ((performance.now() - startedMs) / 60_000) * ((photos - count) / batch)
    say(`  ${server.label} has ${count} photos; about ${Math.ceil(minutes)} minutes are left`)
  }
}

/** @param {Context} context @param {Key} key @param {number} round @param {import('../types.js').Scope} scope */
async function measureRound(context, key, round, scope) {
  const objects = { ...tiny, count: context.photos }
  // Sorting the names is not part of the start.
  listingOf(objects)
  dropCaches([join(context.work, key)], { inodes: false })
  // This process keeps Node's binary cached, so the rival's is cached too.
  readFileSync(keptServers[key].program())
  const startedMs = performance.now()
  const server = await launch(context, key, scope)
  await untilServed(server, objects)
  const startSeconds = (performance.now() - startedMs) / 1e3
  const startCpuSeconds = readCpu(server.pids).totalUs / 1e6
  const heldMb = () => sum(processTree(server.pids).map(heldBytes)) / 1e6
  const startedMb = heldMb()
  context.say(`\n• Round ${round + 1}: ${server.label} serves after ${startSeconds.toFixed(1)} s`)
  await Promise.all([delay(context.restSeconds * 1000), refuseSpinning(server)])
  const { writeAll, warmUp, measureRun } = rowMeter(context)
  // After a restart, SeaweedFS uses a tenth of a core until its first upload.
  await writeAll(server, { ...tiny, folder: 'after-start', count: 100 })
  await untilSettled(server)
  const restedMb = heldMb()
  /** @param {Row} row */
  const measure = (row) => warmUp(server, row).then(() => measureRun(server, row, round))
  const get = await measure({ ...reads.get, ...objects })
  const list = await measure({ ...reads.list, ...objects })
  return { startSeconds, startCpuSeconds, startedMb, restedMb, loadedMb: heldMb(), get, list }
}

/** Throws BusyRival. @param {Server} server */
async function refuseSpinning({ role, pids, label }) {
  if (role !== 'rival') return
  await delay(spin.afterMs)
  const beforeUs = readCpu(pids).totalUs
  await delay(spin.windowMs)
  if (readCpu(pids).totalUs - beforeUs > spin.cpuUsMin)
    throw new BusyRival(`${label} stays busy without requests`)
}

/** Waits for the first photo and for a page. It repeats failed requests, and throws for a wrong body. @param {Server} server @param {Objects} objects */
async function untilServed({ port, child, label }, objects) {
  /** @param {string} target @param {number} timeoutMs */
  const read = async (target, timeoutMs) => {
    let body = ''
    const succeeds = async () => {
      const response = await fetch(`http://127.0.0.1:${port}${target}`, {
        signal: AbortSignal.timeout(timeoutMs),
      })
      body = await response.text()
      return response.ok
    }
    await waitUntilReady(child, label, succeeds, startMsMax)
    return body
  }
  const path = `/${bucket}/${nameOf(objects.folder, 0)}`
  assert.equal(
    await read(presign({ port, method: 'GET', path }), attemptMs.photo),
    '0000000000000001'.repeat(2),
  )
  const [after, ...expected] = listingOf(objects).slice(0, 1 + pageKeys)
  const page = await read(pageTarget(port, objects.folder, required(after)), attemptMs.page)
  assert.deepEqual(page.match(/(?<=<Key>)[^<]*/g), expected)
}
