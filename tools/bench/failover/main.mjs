// `npm run bench:failover`: cuts the power of a data machine, and measures until S3 requests through the proxy succeed again.
import { setTimeout as delay } from 'node:timers/promises'
import { bucket } from '../gateway/system.mjs'
import { range, required } from '../lists.mjs'
import { runBench, wholeNumber } from '../run-bench.mjs'
import { withScope } from '../scope.mjs'
import {
  dataMachines,
  describeOutcomes,
  Network,
  Probes,
  proxyAddress,
  recoveryMs,
  until,
} from '../test-cluster.mjs'
import { contenders } from './contenders.mjs'
/** @import { Contender } from './contenders.mjs' */
/** @import { Line, Say, Scope } from '../types.js' */

const kinds = /** @type {const} */ (['read', 'upload'])
/** Requests must be unaffected for this long before the failure, and at the end of a run for it to count as a recovery. */
const calmMs = 10_000
const goalSeconds = 10
const flags = { contenders: Object.keys(contenders).join(','), runs: '4', seconds: '120' }

const usage = `Usage: npm run bench:failover -- [options]
Needs root, for network namespaces. SeaweedFS (weed) and Garage come from PATH, or else micromamba installs them from conda-forge.
  --contenders LIST some contenders only (all: ${flags.contenders})
  --runs N          new clusters of each contender; the machines one and two die in turn (${flags.runs})
  --seconds N       how long a run waits for the recovery (${flags.seconds})`

const footnote = `A figure is the time from the power cut to the end of the last request that failed, in the worst run.
Infinity: such requests still began in the last ${calmMs / 1000} s of a run. Five reads and five uploads of 4 KB begin each second, and time out after 20 s.`

await runBench({
  usage,
  footnote,
  flags,
  parse(values) {
    const chosen = String(values['contenders']).split(',')
    const unknown = chosen.filter((key) => !Object.hasOwn(contenders, key))
    if (unknown.length > 0)
      throw new TypeError(`--contenders: no ${unknown.join(', ')}; contenders are ${flags.contenders}`)
    return {
      chosen,
      runs: wholeNumber(values, 'runs', 1, 40),
      seconds: wholeNumber(values, 'seconds', 20, 900),
    }
  },
  programs: ({ chosen }) => [
    'namespaces',
    'haproxy',
    'curl',
    ...chosen.flatMap((key) => required(contenders[key]).programs),
  ],
  async measure({ chosen, runs, seconds, say }) {
    /** @type {Line[]} */
    const lines = []
    for (const key of chosen) {
      const contender = required(contenders[key])
      /** @type {{ failed: number, slow: number }[][]} */
      const results = []
      for (const run of range(runs)) {
        const victim = required(dataMachines[run % dataMachines.length])
        say(`\n• ${contender.label}: ${victim} dies`)
        results.push(await withScope((scope) => measureRun(contender, { victim, seconds, say }, scope)))
      }
      for (const [at, kind] of kinds.entries()) {
        const times = results.map((result) => required(result[at]))
        const [value, goal] = [
          Math.max(...times.map(({ failed }) => failed)),
          key === 'backpack' ? { most: goalSeconds } : undefined,
        ]
        const notes = [
          `with requests that took over 2 s: ${Math.max(...times.map(({ slow }) => slow)).toFixed(1)} s`,
        ]
        lines.push({ key, work: `${contender.label}: ${kind}s`, unit: 's', ours: value, value, goal, notes })
      }
    }
    return { lines }
  },
})

/**
 * Returns the seconds for each kind of request.
 * @param {Contender} contender @param {{ victim: 'one' | 'two', seconds: number, say: Say }} run @param {Scope} scope
 */
async function measureRun({ label, start }, { victim, seconds, say }, scope) {
  const network = await scope.use(Network.create())
  const key = await start(network)
  const probes = new Probes({ socketPath: await network.socketTo(proxyAddress), key, bucket, kinds })
  scope.defer(() => probes.close())
  await until(async () => {
    await delay(500)
    // SeaweedFS has no bucket yet. The others refuse this request or ignore it.
    await probes.send('PUT', '')
    return (await probes.send('PUT', 'first')) === '200'
  }, `${label} accepts an upload`)
  probes.start()
  const isCalm = async () => {
    const fromMs = performance.now()
    await delay(calmMs)
    const span = { fromMs, toMs: performance.now() }
    return (await Promise.all(kinds.map((kind) => probes.affected(kind, span)))).flat().length === 0
  }
  await until(isCalm, `${label} serves without errors`, 120_000)

  const fromMs = performance.now()
  await network.cutPower(victim)
  await delay(seconds * 1000)
  const toMs = performance.now()
  await probes.stop()
  const exited = network.exited()
  if (exited.length > 0) throw new Error(exited.join('\n'))
  const times = []
  for (const kind of kinds) {
    const affected = await probes.affected(kind, { fromMs, toMs })
    const secondsOf = (/** @type {typeof affected} */ requests) =>
      requests.some(({ startMs }) => startMs > toMs - calmMs) ? Infinity : recoveryMs(requests, fromMs) / 1000
    const time = {
      failed: secondsOf(affected.filter(({ outcome }) => outcome !== '200')),
      slow: secondsOf(affected),
    }
    say(
      `  ${kind}s: ${time.failed.toFixed(1)} s, with slow ones ${time.slow.toFixed(1)} s (${describeOutcomes(affected)})`,
    )
    times.push(time)
  }
  return times
}
