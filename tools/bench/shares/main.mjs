// `npm run bench:shares`: the rates of a refill, a backup and the scrub on a spinning disk, and what its clients notice.
import { rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { spinningDisk } from '../../../test-cluster/src/helpers/disk-head.mjs'
import { workspaceRoot } from '../../setup/commands.mjs'
import { required } from '../lists.mjs'
import { rowOptions, runBench, wholeNumber } from '../run-bench.mjs'
import { single } from '../store/report/row.mjs'
import { waitUntilReady } from '../store/servers/child.mjs'
import { bytesIn, greedyClients, openSite, steadyReadsPerSecond, waitMsMax } from './site.mjs'
/** @import { Clients, Site } from './site.mjs' */

/**
 * Work that has begun on a running server. Without `doneBytes`, it has done what the disk has not read for clients.
 * @typedef {{ doneBytes?: () => number, command?: ReturnType<Site['command']>, end: () => Promise<void> }} Work
 * @typedef {{ label: string, copies: number, begin: (site: Site) => Promise<Work> }} Job
 * @typedef {{ job: Job, clients: Clients, megabytesMin: number }} Row
 */

const pollMs = 100
/** The store needs this long to notice its clients. */
const rampMs = 1_500
const latencyMsMax = 250

/** @type {Job} */
const refill = {
  label: 'a refill',
  copies: 2,
  async begin(site) {
    const [dead, fresh] = [required(site.disks.at(-1)), site.newDisk()]
    rmSync(dead, { recursive: true })
    await site.start()
    await site.run('disk', 'replace', dead, fresh)
    return {
      doneBytes: () => bytesIn(join(fresh, 'volumes')),
      end: () => site.run('repair', '--watch').then(site.stop),
    }
  },
}

/** @type {Job} */
const backup = {
  label: 'a backup',
  copies: 1,
  async begin(site) {
    const target = join(site.root, 'backup')
    await site.start()
    const command = site.command('backup', site.directory, target, '--quiet', '--no-require-existing')
    async function end() {
      await command.stop()
      await site.stop()
      rmSync(target, { recursive: true })
    }
    return { command, doneBytes: () => bytesIn(join(target, 'segments')), end }
  },
}

/** @type {Job} */
const scrub = {
  label: 'a late scrub',
  copies: 1,
  async begin(site) {
    const file = join(required(site.disks[0]), 'scrub.json')
    writeFileSync(
      file,
      JSON.stringify({ startedAtMs: 0, volumeId: 0, offsetBytes: 0, readBytes: 0, damagedNeedles: 0 }),
    )
    await site.start()
    return { end: () => site.stop().then(() => rmSync(file)) }
  },
}

/** The scrub must read 16 TB in 30 days, and a backup 100 GB in a night of eight hours. @type {Record<string, Row>} */
const rows = {
  refill: { job: refill, clients: 'steady', megabytesMin: 50 },
  'refill-idle': { job: refill, clients: 'none', megabytesMin: (0.8 * spinningDisk.bytesPerSecond) / 1e6 },
  'refill-full': { job: refill, clients: 'greedy', megabytesMin: 40 },
  backup: { job: backup, clients: 'steady', megabytesMin: 3.5 },
  'backup-full': { job: backup, clients: 'greedy', megabytesMin: 3.5 },
  scrub: { job: scrub, clients: 'steady', megabytesMin: 6.2 },
  'scrub-full': { job: scrub, clients: 'greedy', megabytesMin: 6.2 },
}
const flags = {
  only: Object.keys(rows).join(','),
  slowdown: '1',
  photos: '4000',
  'photo-bytes': '400000',
  seconds: '20',
  checkout: workspaceRoot,
}

await runBench({
  usage: `Usage: npm run bench:shares -- [options]
  --only ROWS       some rows only (all: ${flags.only})
  --slowdown N      slows the disk, the clients and the goals down by this factor; raise it if the cores are the limit (${flags.slowdown})
  --photos N        photos on the disk; clients read none twice (${flags.photos})
  --photo-bytes N   the size of a photo (${flags['photo-bytes']})
  --seconds N       how long a rate is measured, unless the work ends first (${flags.seconds})
  --checkout DIR    measure this built checkout instead`,
  footnote: `Before --slowdown, the simulated disk takes ${spinningDisk.seekMs} ms for a seek and reads ${spinningDisk.bytesPerSecond / 1e6} MB/s. It has no readahead.
Steady clients read ${steadyReadsPerSecond} photos a second, at random times. The ${greedyClients} greedy clients never leave the disk idle.
The new disk and the target of the backup are as fast as the machine's own disk. The mass deletion alarm is off.`,
  flags,
  parse: (values) => ({
    ...rowOptions(values, rows),
    // The store would regard a slower disk as faulty.
    slowdown: wholeNumber(values, 'slowdown', 1, 5),
    photos: wholeNumber(values, 'photos', 100, 1e6),
    photoBytes: wholeNumber(values, 'photo-bytes', 1_000, 1e8),
    seconds: wholeNumber(values, 'seconds', 1, 600),
    checkout: resolve(String(values['checkout'])),
  }),
  programs: () => [],
  needs: ({ photos, photoBytes }) => ({ memoryBytes: 1e9, diskBytes: 1e9 + 4 * photos * photoBytes }),
  startSystem: async (_, scope) => scope,
  async measure(context) {
    const { slowdown, say } = context
    /** @type {Map<number, Site>} */
    const sites = new Map()
    const lines = []
    for (const key of context.only) {
      const row = required(rows[key])
      const { job, clients, megabytesMin } = row
      const site = sites.get(job.copies) ?? (await openSite(context, job.copies, context.system))
      sites.set(job.copies, site)
      const { megabytes, notes, reads } = await measureRow(site, row, context)
      const work = `${job.label} ${clients === 'none' ? 'without' : `beside ${clients}`} clients`
      say(`  ${work}: ${megabytes.toFixed(1)} MB/s; ${notes.join('; ')}`)
      lines.push(
        single(
          { key, work, unit: 'MB/s', goal: { least: Number((megabytesMin / slowdown).toFixed(2)) } },
          megabytes,
          notes,
        ),
      )
      if (clients === 'none') continue
      const errors = reads.flatMap(({ error }) => error ?? [])
      const times = reads.map(({ tookMs }) => tookMs).sort((one, other) => one - other)
      const goal = clients === 'steady' ? { goal: { most: latencyMsMax * slowdown } } : {}
      lines.push(
        single(
          { key, work: `${work}, 99 % of reads`, unit: 'ms', ...goal },
          required(times[Math.ceil(0.99 * times.length) - 1]),
          [`${times.length} reads`],
        ),
        single({ key, work: `${work}, failed reads`, unit: 'errors', goal: { most: 0 } }, errors.length, [
          ...new Set(errors),
        ]),
      )
    }
    return { lines }
  },
})

/** @param {Site} site @param {Row} row @param {{ seconds: number, photoBytes: number }} settings */
async function measureRow(site, { job, clients }, { seconds, photoBytes }) {
  const bytesBefore = site.head('readBytes')
  const { command = site.server(), doneBytes, end } = await job.begin(site)
  const progress = doneBytes ?? (() => site.head('readBytes') - bytesBefore)

  await waitUntilReady(command, job.label, async () => progress() >= photoBytes, waitMsMax)
  const stop = new AbortController()
  const startedMs = performance.now()
  const reading = site.read(clients, stop.signal).finally(() => clients === 'none' || stop.abort())
  const sample = () => ({
    ms: performance.now() - startedMs,
    bytes: progress(),
    busyMs: site.head('busyMs'),
    seeks: site.head('seeks'),
  })
  await delay(rampMs)
  const first = sample()
  let last = first
  while (last.ms - first.ms < 1000 * seconds && last.bytes < 0.97 * site.totalBytes && !stop.signal.aborted)
    last = await delay(pollMs).then(sample)
  stop.abort()
  const reads = await reading
  await end()
  const tookMs = last.ms - first.ms
  if (tookMs < 1000) throw new Error(`${job.label} or its clients ended too soon: raise --photos`)
  const readCount = reads.filter(({ endedMs }) => endedMs >= first.ms && endedMs < last.ms).length
  const perSecond = (/** @type {number} */ count) => ((1000 * count) / tookMs).toFixed(1)
  const bytes = last.bytes - first.bytes - (doneBytes === undefined ? readCount * photoBytes : 0)
  const notes = [
    `${(tookMs / 1000).toFixed(0)} s`,
    `${perSecond(readCount)} reads and ${perSecond(last.seeks - first.seeks)} seeks a second`,
    `the disk was ${Math.round((100 * (last.busyMs - first.busyMs)) / tookMs)} % busy`,
  ]
  return { megabytes: bytes / tookMs / 1000, notes, reads }
}
