// `npm run bench:growth`: the same small tasks on an old server and on one with ten times as many photos.
import assert from 'node:assert/strict'
import { dirname, resolve } from 'node:path'
import { workspaceRoot } from '../../setup/commands.mjs'
import { repeat, required } from '../lists.mjs'
import { rowOptions, runBench, wholeNumber } from '../run-bench.mjs'
import { buildEngineParts, loadEngineParts } from '../store/engine/build-parts.mjs'
import { medianOf } from '../store/measure/interleave.mjs'
import { compare, single } from '../store/report/row.mjs'
import { measureOwnerJobs } from './owner-jobs.mjs'
import { measureRepairs } from './repair.mjs'
import { openSite } from './site.mjs'
/** @import { Site } from './site.mjs' */
/** @import { Line } from '../types.js' */

/** @typedef {Awaited<ReturnType<Site['measure']>>} Cost */

const hourMs = 3_600_000
/** The alarm needs a loss of more than a fifth. */
const wipedRatio = 0.21

/** Each task restores what it deletes. @type {Record<string, { work: string, measure: (site: Site, runs: number) => Promise<Cost[]> }>} */
const tasks = {
  page: {
    work: 'the first page of the trash',
    measure(site, runs) {
      const list = () => site.request('/-/ui/trash?bucket=photos', { method: 'POST', body: '{}' })
      return repeat(runs, () =>
        site.measure(async () => assert.notEqual(JSON.parse(await list()).entries.length, 0)),
      )
    },
  },
  latest: {
    work: 'the 500 latest uploads, ten times',
    measure(site, runs) {
      const list = () => site.request('/-/ui/latest?bucket=photos', { method: 'POST', body: '{}' })
      const check = async () => assert.equal(JSON.parse(await list()).length, 500)
      // One request costs too little to be told from the server's background work.
      return repeat(runs, () => site.measure(() => repeat(10, check)))
    },
  },
  search: {
    work: 'searches for ten keys, deleted keys, folders and unknown keys, and one large folder',
    measure(site, runs) {
      const keys = site.fixture.keysOf(site.shape, 'plain', 10)
      const deleted = site.fixture.keysOf(site.shape, 'deleted', 10)
      const others = [...keys.flatMap((key) => [dirname(key), `${key}.unknown`]), 'albums/']
      /** @param {string} prefix */
      const inTrash = (prefix) =>
        site.request('/-/ui/trash?bucket=photos', { method: 'POST', body: JSON.stringify({ prefix }) })
      // These are the requests of the console's search field, except each HEAD that finds nothing.
      async function search() {
        for (const key of keys) await site.request(`/photos/${key}`, { method: 'HEAD' })
        for (const key of deleted) assert.equal(JSON.parse(await inTrash(key)).entries.length, 1)
        for (const prefix of others) {
          await inTrash(prefix)
          await site.request(`/photos?list-type=2&max-keys=500&delimiter=/&prefix=${prefix}`)
        }
      }
      return repeat(runs, () => site.measure(search))
    },
  },
  recent: {
    work: 'the trash of the last hour, with ten entries',
    async measure(site, runs) {
      const time = await site.delete(site.fixture.keysOf(site.shape, 'plain', 10))
      const since = site.usedAtMs < Date.now() - hourMs ? '1h' : time
      const list = () => site.run('trash', 'list', 'photos', '--since', since)
      const costs = await repeat(runs, () =>
        site.measure(async () => assert.equal((await list()).trim().split('\n').length, 10)),
      )
      await site.run('rewind', 'photos', '--to', time, '--yes')
      return costs
    },
  },
  undelete: {
    work: 'undeleting one photo',
    measure(site, runs) {
      const keys = site.fixture.keysOf(site.shape, 'plain', 1)
      return repeat(runs, () =>
        site.delete(keys).then(() => site.measure(() => site.run('undelete', `photos/${keys[0]}`))),
      )
    },
  },
  folder: {
    work: 'rewinding a folder of 20',
    measure(site, runs) {
      const keys = site.fixture.keysOf(site.shape, 'moved', site.fixture.folderPhotos)
      return repeat(runs, () => undoWipe(site, keys, `photos/${dirname(required(keys[0]))}/`))
    },
  },
}

/** It comes last, because the first erasure starts the jobs that overwrite bytes. @type {typeof tasks} */
const lastTasks = {
  erase: {
    work: 'erasing a folder of 100',
    measure: (site, runs) =>
      repeat(runs, async () => {
        const folder = `photos/albums/${crypto.randomUUID()}/`
        for (let photo = 0; photo < 100; photo++)
          await site.request(`/${folder}${photo}`, { method: 'PUT', body: 'photo' })
        return site.measure(async () =>
          assert.equal(JSON.parse(await site.run('erase', folder, '--yes')).objects, 100),
        )
      }),
  },
}

const rows = {
  restart: true,
  memory: true,
  ...tasks,
  repair: true,
  jobs: true,
  wipe: true,
  ...lastTasks,
  alarm: true,
}
const flags = {
  only: Object.keys(rows).join(','),
  small: '300000',
  large: '3000000',
  wiped: '10000',
  runs: '3',
  after: '600',
  'block-records': '1000',
  directory: undefined,
  checkout: workspaceRoot,
}

await runBench({
  usage: `Usage: npm run bench:growth -- [options]
  --only ROWS       some rows only (all: ${flags.only})
  --small N         photos of the smaller server (${flags.small})
  --large N         photos of the larger server (${flags.large})
  --wiped N         the row wipe undoes the deletion of N and of 10 N photos on the larger server (${flags.wiped})
  --runs N          runs of each small task; a figure is their median (${flags.runs})
  --after S         the row restart counts the reads until S seconds after the larger server is ready (${flags.after})
  --block-records N records in an index block; a site that grew slowly has 1, which the row restart also measures (${flags['block-records']})
  --directory DIR   keep the filled servers here, and reuse them; after the rows erase and alarm they are filled again
  --checkout DIR    measure this built checkout instead`,
  footnote: `Each server has two disks. A tenth of its photos was deleted two days ago.
The figures are those of the server, its child processes and the command together.
Bytes read include the page cache and sockets, but not the files that LevelDB maps into memory.`,
  flags,
  parse: (values) => ({
    only: /** @type {string[]} */ (rowOptions(values, rows).only),
    small: wholeNumber(values, 'small', 1_000, 1e8),
    large: wholeNumber(values, 'large', Number(values['small']) + 1, 1e8),
    wiped: wholeNumber(values, 'wiped', 1, 1e6),
    runs: wholeNumber(values, 'runs', 1, 100),
    afterMs: 1_000 * wholeNumber(values, 'after', 0, 86_400),
    blockRecords: wholeNumber(values, 'block-records', 1, 10_000),
    checkout: resolve(String(values['checkout'])),
  }),
  programs: () => [],
  needs: ({ only, small, large }) => ({
    memoryBytes: 1e9 + 500 * large,
    diskBytes: 1_500 * (small + (only.includes('restart') ? 2 : 1) * large),
  }),
  async measure(context) {
    const { only, small, large, wiped, runs, blockRecords, say } = context
    const parts = loadEngineParts(await buildEngineParts(context.work))
    const fixture = parts.oldServer
    /** @type {Line[]} */
    const lines = []
    /** @type {Map<string, Cost[]>} */
    const ofSmall = new Map()
    for (const each of new Set(only.includes('restart') ? [blockRecords, 1] : [])) {
      say(`\n• ${large} photos in index blocks of ${each}`)
      lines.push(
        ...(await measureRestarts(await openSite({ ...context, fixture }, shapeOf(large, each)), context)),
      )
    }
    for (const photos of only.some((key) => key !== 'restart') ? [small, large] : []) {
      say(`\n• ${photos} photos`)
      const site = await openSite({ ...context, fixture }, shapeOf(photos, blockRecords))
      /** @param {import('../types.js').Heading} heading @param {number} value @param {string[]} notes */
      const report = (heading, value, notes = []) => {
        say(`  ${heading.work}: ${Math.round(value)} ${heading.unit}`)
        lines.push(single(heading, value, [`${photos} photos`, ...notes]))
      }
      if (only.some((key) => key !== 'alarm' && key !== 'restart')) {
        await site.start()
        await site.finishStart()
        if (only.includes('memory'))
          report(
            { key: 'memory', work: 'anonymous memory after the work of a start', unit: 'MiB' },
            site.anonymousBytes() / 2 ** 20,
          )
        site.mark(false)
        /** @param {typeof tasks} some */
        async function measureTasks(some) {
          for (const [key, { work, measure }] of Object.entries(some).filter(([key]) => only.includes(key))) {
            const ours = await measure(site, runs)
            say(
              `  ${work}: ${ours.map((run) => `${run.cpuSeconds.toFixed(2)} s, ${run.megabytes.toFixed(1)} MB`).join('; ')}`,
            )
            const theirs = ofSmall.get(key)
            if (theirs === undefined) ofSmall.set(key, ours)
            else lines.push(...linesOf({ key, work, goal: { most: 2 } }, { ours, theirs }, `${small} photos`))
          }
        }
        await measureTasks(tasks)
        if (only.includes('repair')) await measureRepairs(site, parts, report)
        if (only.includes('jobs')) await measureOwnerJobs(site, report)
        if (only.includes('wipe') && photos === large) lines.push(...(await compareWipes(site, wiped)))
        await measureTasks(lastTasks)
        await site.stop()
        site.mark(!only.includes('erase'))
      }
      if (only.includes('alarm'))
        report(
          {
            key: 'alarm',
            work: 'from a wipe just after a start to its alarm',
            unit: 's',
            goal: { most: 180 },
          },
          await secondsUntilAlarm(site),
        )
    }
    return { lines }
  },
})

/** @param {number} photos @param {number} blockRecords */
function shapeOf(photos, blockRecords) {
  return {
    photos,
    photoBytes: 0,
    movedRatio: 0.1,
    deletedRatio: 0.1,
    specialEvery: 2_000,
    volumeNeedles: 10_000,
    blockRecords,
  }
}

/** The figures include what an empty server costs, so the goals are for millions of photos. @param {Site} site @param {{ runs: number, afterMs: number }} options */
async function measureRestarts(site, { runs, afterMs }) {
  await site.start()
  await site.finishStart()
  const logs = await site.logs()
  const first = await site.restart(afterMs)
  const cpuMs = medianOf([first, ...(await repeat(runs - 1, () => site.restart(0)))], 'readyCpuMs')
  await site.stop()
  const kind = site.shape.blockRecords === 1 ? 'grown slowly' : 'filled at once'
  return [
    single(
      { key: 'restart', work: `until ready, for each record, ${kind}`, unit: 'µs CPU', goal: { most: 1 } },
      (1e3 * cpuMs) / logs.records,
      [`${(cpuMs / 1e3).toFixed(2)} s for ${logs.records} records`],
    ),
    single(
      {
        key: 'restart',
        work: `read until ${afterMs / 1e3} s later, ${kind}`,
        unit: '× the logs',
        goal: { most: 5 },
      },
      first.bytes / logs.bytes,
      [`${Math.round(first.bytes / 1e6)} MB with logs of ${Math.round(logs.bytes / 1e6)} MB`],
    ),
  ]
}

/** @param {Omit<import('../types.js').Heading, 'unit'>} heading @param {{ ours: Cost[], theirs: Cost[] }} runs @param {string} against */
function linesOf(heading, runs, against) {
  return [
    compare({ ...heading, unit: 's CPU', field: 'cpuSeconds' }, runs, against),
    compare({ ...heading, unit: 'MB read', field: 'megabytes' }, runs, against),
  ]
}

/** @param {Site} site @param {string[]} keys */
async function undoWipe(site, keys, folder = 'photos') {
  const time = await site.delete(keys)
  return site.measure(async () =>
    assert.equal(JSON.parse(await site.run('rewind', folder, '--to', time, '--yes')).restored, keys.length),
  )
}

/** @param {Site} site @param {number} count */
async function compareWipes(site, count) {
  const keys = site.fixture.keysOf(site.shape, 'plain', 11 * count)
  assert.equal(keys.length, 11 * count, 'The larger server has too few photos for --wiped')
  const runs = {
    theirs: [await undoWipe(site, keys.slice(0, count))],
    ours: [await undoWipe(site, keys.slice(count))],
  }
  return linesOf(
    { key: 'wipe', work: `undoing a wipe of ${10 * count}`, goal: { most: 12 } },
    runs,
    `a wipe of ${count}`,
  )
}

/** Counted from the last delete. @param {Site} site */
async function secondsUntilAlarm(site) {
  const { photos, deletedRatio } = site.shape
  const hasAlarm = async () => (await site.request('/-/cluster')).includes('"MASS_DELETION"')
  const keys = site.fixture.keysOf(site.shape, 'plain', wipedRatio * (1 - deletedRatio) * photos)
  await site.start()
  assert.equal(await hasAlarm(), false, 'An earlier wipe has raised the alarm already: lower --wiped')
  site.mark(false)
  await site.delete(keys)
  const wipedAtMs = performance.now()
  await site.until('the alarm', hasAlarm)
  const seconds = (performance.now() - wipedAtMs) / 1e3
  await site.stop()
  return seconds
}
