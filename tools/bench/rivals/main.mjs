// `npm run bench:rivals`: compares Backpack with SeaweedFS and Garage through S3, with presigned links and through SDKs.
import { readFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { required, sum } from '../lists.mjs'
import { rowOptions, runBench, wholeNumber } from '../run-bench.mjs'
import { processTree, readCpu } from '../store/measure/process-cpu.mjs'
import { kinds, startContenders } from './contenders.mjs'
import { linesOf } from './lines.mjs'
import { pageKeys } from './loads.mjs'
import { bytesStoredMax, rowMeter, rows, stageOf, takesPart, withFreshServers } from './rows.mjs'
import { measureSdkRows, sdkBytesMax, sdkRows, sharedBytesMax } from './sdk-rows.mjs'
/** @import { Contender } from './contenders.mjs' */

const idleMs = 2_000
const flags = {
  only: Object.keys(rows).join(','),
  contenders: Object.keys(kinds).join(','),
  earlier: undefined,
  runs: '2',
  seconds: '2',
  names: '20000',
  photos: '20000',
  'rest-seconds': '0',
}

const usage = `Usage: npm run bench:rivals -- [options]
SeaweedFS (weed) and Garage come from PATH, or else micromamba installs them from conda-forge.
  --only ROWS       the rows, with * as a wildcard. By default, those of wrk: ${flags.only}
                    The SDK for JavaScript and boto3 send the rows js-NAME and boto-NAME. A row with several requests
                    at once also has NAME-serial. They compare start with weed, start-tls with weed-tls, two with
                    seaweedfs, and two-tls with seaweedfs-tls. The names: ${Object.keys(sdkRows).flatMap((key) => /^js-(.*)(?<!-serial)$/.exec(key)?.[1] ?? [])}
  --contenders LIST some contenders only (all: ${flags.contenders}):
                    with two copies, backpack start on 2 disks, on 24 disks and on two machines, separate daemons
                    with one and three shards, and their rivals; with one copy, backpack start with 1, auto, 2 and 8
                    workers and weed server, each also with TLS; and a bare store
  --earlier DIR     also run the Backpack of this checkout, which must be built
  --runs N          rounds; a figure is the median over them (${flags.runs})
  --seconds N       length of one run; uploads also end after a fixed number (${flags.seconds})
  --names N         objects in the listed folder (${flags.names})
  --photos N        objects of the uncached row; a run reads at most a tenth of them (${flags.photos})
  --rest-seconds N  also print the memory at the start, after the load, and N seconds later (0: no)`

const footnote = `The servers of the HTTP and HTTPS rows keep one copy, and all others two. Only Backpack syncs them.
Medians over the runs; ratio: median of the ratios of each round (A B C A B C …) to the rival with the higher median.
In the rows of SDKs, the ratio is their CPU time divided by ours, and the bytes written include spool files.
CPU is user and system time of all daemons by /proc, until they are quiet again, divided by requests.
Uncached: the page cache is emptied before each run, and no run requests an object twice. Mapped files and inodes stay in memory.
A projection is not measured: it assumes the same CPU per request on 8 cores, and clients on other machines.`

await runBench({
  usage,
  footnote,
  flags,
  parse(values) {
    const contenders = String(values['contenders']).split(',')
    const unknown = contenders.filter((key) => !Object.hasOwn(kinds, key))
    if (unknown.length > 0)
      throw new TypeError(`--contenders: no ${unknown.join(', ')}; contenders are ${flags.contenders}`)
    return {
      ...rowOptions(values, { ...rows, ...sdkRows }),
      contenders,
      runs: wholeNumber(values, 'runs', 1, 40),
      seconds: wholeNumber(values, 'seconds', 1, 60),
      names: wholeNumber(values, 'names', 2 * pageKeys, 200_000),
      photos: wholeNumber(values, 'photos', 500, 50_000),
      restSeconds: wholeNumber(values, 'rest-seconds', 0, 600),
    }
  },
  programs: ({ contenders, only }) => [
    ...only.map((key) => (Object.hasOwn(rows, key) ? 'wrk' : 's3-clients')),
    ...only.flatMap((key) => (sdkRows[key]?.client === 'boto' ? /** @type {const} */ ('boto3') : [])),
    ...contenders.flatMap((key) => required(kinds[key]).programs),
  ],
  needs(options) {
    const all = options.contenders.map((key) => required(kinds[key]))
    const running = [...all, ...all.filter(({ role }) => role === 'ours' && options.earlier !== undefined)]
    const stageMemory = stagesOf(options).map((own) =>
      sum(
        running
          .filter((kind) => own.some(({ row }) => takesPart(kind, row)))
          .map(({ memoryBytes }) => memoryBytes),
      ),
    )
    const stageBytes = stagesOf(options).map((own) =>
      sum(
        own.flatMap(({ row }) =>
          running
            .filter((kind) => takesPart(kind, row))
            .map((kind) => bytesStoredMax(row, kind, options.runs)),
        ),
      ),
    )
    const sdkBytes = options.only
      .flatMap((key) => sdkRows[key] ?? [])
      .map((row) => sharedBytesMax + sdkBytesMax(row, options.runs))
    const sdkCopies = Math.min(6, sum(running.map(({ copies }) => copies)))
    return {
      memoryBytes: Math.max(...stageMemory, sdkBytes.length > 0 ? 2e9 : 0),
      diskBytes: 0.5e9 + Math.max(...stageBytes, sdkCopies * Math.max(0, ...sdkBytes)),
    }
  },
  async measure(context) {
    /** @type {import('../types.js').Line[]} */
    const lines = await measureSdkRows(context)
    for (const own of stagesOf(context)) {
      const needed = Object.entries(kinds).filter(
        ([key, kind]) => context.contenders.includes(key) && own.some(({ row }) => takesPart(kind, row)),
      )
      if (needed.length === 0) continue
      /** @param {import('../types.js').Scope} scope */
      const measureStage = async (scope) => {
        context.say(`\n• Starting ${needed.map(([, { label }]) => label).join(', ')}`)
        const contenders = await startContenders(context, needed, scope)
        const { measureRow } = rowMeter(context)
        const sayMemory = (/** @type {string} */ when) =>
          context.restSeconds > 0 && context.say(`  memory ${when}: ${memoryOf(Object.values(contenders))}`)
        sayMemory('at the start')
        /** @type {typeof lines} */
        const measured = []
        for (const { key, row } of own) measured.push(...linesOf(key, row, await measureRow(contenders, row)))
        sayMemory('after the load')
        await delay(context.restSeconds * 1000)
        sayMemory(`${context.restSeconds} s later`)
        if (needed.length > 1)
          context.say(`  idle, of a core: ${await idleShares(Object.values(contenders))}`)
        return measured
      }
      lines.push(...(await withFreshServers(context, measureStage)))
    }
    return { lines: context.only.flatMap((key) => lines.filter((line) => line.key === key)) }
  },
})

/** The chosen rows, grouped by the servers that they share. @param {{ only: string[], names: number, photos: number }} options */
function stagesOf({ only, names, photos }) {
  const chosen = only.flatMap((key) => {
    const row = rows[key]
    if (row === undefined) return []
    if (row.sample !== undefined) return { key, row: { ...row, count: photos } }
    return { key, row: row.mode === 'list' ? { ...row, count: names } : row }
  })
  const stages = new Set(chosen.map(({ row }) => stageOf(row)))
  return [...stages].map((stage) => chosen.filter(({ row }) => stageOf(row) === stage))
}

/** The proportional set size of all daemons, which counts shared pages once. @param {Contender[]} contenders */
function memoryOf(contenders) {
  const kibOf = (/** @type {number} */ pid) =>
    Number(/^Pss: +(\d+)/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, 'latin1'))?.[1] ?? 0)
  return contenders
    .map(({ label, pids }) => `${label} ${Math.round(sum(processTree(pids).map(kibOf)) / 1024)} MiB`)
    .join(', ')
}

/** What the contenders take from the one that is measured. @param {Contender[]} contenders */
async function idleShares(contenders) {
  const shares = contenders.map(async ({ label, pids }) => {
    const beforeUs = readCpu(pids).totalUs
    await delay(idleMs)
    return `${label} ${((readCpu(pids).totalUs - beforeUs) / idleMs / 10).toFixed(1)} %`
  })
  return (await Promise.all(shares)).join(', ')
}
