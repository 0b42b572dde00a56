// Runs a benchmark, from its arguments to its table. A missed goal is a figure, not a failure. The exit code is 1 only when
// something could not be measured.
import { mkdirSync, mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, matchesGlob, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { sayError } from '../setup/console.mjs'
import { ensurePrograms } from '../setup/programs.mjs'
import { SetupError } from '../setup/setup-error.mjs'
import { describeUse, ensureRoom, watchRoom } from './room.mjs'
import { Scope } from './scope.mjs'
import { blobBytes, makeBodyPool } from './store/blobs.mjs'
import { machineFacts } from './store/measure/machine-facts.mjs'
import { switchOnProfiles } from './store/measure/profile.mjs'
import { formatTable } from './store/report/table.mjs'
import { killChildren } from './store/servers/child.mjs'
/** @import { Bench, Flags, Say } from './types.js' */

const usualNeeds = { memoryBytes: 1.5e9, diskBytes: 1e9 }
const commonUsage = `
  --profile         print where the CPU time of each run went; needs perf, and slows the runs
  --json            print JSON with every run instead of the table`

/** @template {object} Options @template System @param {Bench<Options, System>} bench */
export async function runBench(bench) {
  const scope = new Scope()
  for (const signal of ['SIGINT', 'SIGTERM']) {
    process.once(signal, () => {
      killChildren()
      void scope.close().finally(() => process.exit(130))
    })
  }
  try {
    await run(bench, scope).finally(() => scope.close())
  } catch (error) {
    sayError(error)
    process.exitCode = 1
  } finally {
    killChildren()
  }
}

/** @template {object} Options @template System @param {Bench<Options, System>} bench @param {Scope} scope */
async function run(bench, scope) {
  const { options, directory } = readOptions(bench)
  if (options.help) return console.log(bench.usage + commonUsage)
  if (options.profile) switchOnProfiles()
  /** @type {Say} */
  const say = (text) => (options.json ? process.stderr : process.stdout).write(`${text}\n`)
  // Debian has nginx in /usr/sbin, which is not in everybody's PATH.
  process.env['PATH'] += ':/usr/sbin:/sbin'
  const programs = bench.programs(options)
  await ensurePrograms(programs.filter((name) => name !== 'vmtouch'))
  // Without vmtouch, hot runs still work where nothing evicts idle pages. They say so.
  if (programs.includes('vmtouch')) await ensurePrograms(['vmtouch']).catch(sayError)
  const work = resolve(directory ?? scope.directory(mkdtempSync(join(tmpdir(), 'backpack-bench-'))))
  mkdirSync(work, { recursive: true })
  ensureRoom(work, bench.needs?.(options) ?? usualNeeds)
  const endWatch = watchRoom(work)
  scope.defer(killChildren)
  const session = { work, say, pool: makeBodyPool() }
  const system = /** @type {System} */ (await bench.startSystem?.(session, scope, options))
  const facts = machineFacts(work)
  const settings = bench.settings?.(options)
  for (const [name, value] of Object.entries({ ...facts, ...(settings ?? options), blobBytes }))
    say(`${name}: ${value}`)
  const report = await bench.measure({ ...options, ...session, system })
  const used = await endWatch()
  const given = settings === undefined ? { options } : { settings }
  if (options.json) console.log(JSON.stringify({ facts, ...given, ...report, used }, undefined, 2))
  else say(`\n${formatTable(report.lines)}\n\n${bench.footnote}`)
  say(describeUse(used))
  if (report.failures?.length) process.exitCode = 1
}

/** @template {object} Options @param {Pick<Bench<Options, unknown>, 'usage' | 'flags' | 'parse'>} bench */
function readOptions({ usage, flags, parse }) {
  const off = /** @type {const} */ ({ type: 'boolean', default: false })
  const own = Object.fromEntries(Object.keys(flags).map((name) => [name, { type: 'string' }]))
  try {
    const { values } = parseArgs({ options: { ...own, profile: off, json: off, help: off } })
    const { profile, json, help, ...given } = values
    /** @type {Flags} */
    const all = { ...flags, ...given }
    return { options: { profile, json, help, ...parse(all) }, directory: all['directory'] }
  } catch (error) {
    throw new SetupError(/** @type {Error} */ (error).message, usage + commonUsage, { cause: error })
  }
}

/** The options --only, which may have wildcards, and --earlier. @template {string} Key @param {Flags} values @param {Record<Key, unknown>} rows */
export function rowOptions({ only = '', earlier }, rows) {
  const patterns = only.split(',').map((key) => key.trim())
  const matching = (/** @type {string} */ pattern) =>
    Object.keys(rows).filter((key) => matchesGlob(key, pattern))
  const keys = [...new Set(patterns.flatMap(matching))]
  const unknown = patterns.filter((pattern) => matching(pattern).length === 0)
  if (unknown.length > 0)
    throw new TypeError(`--only: no row ${unknown.join(', ')}; rows are ${Object.keys(rows).join(', ')}`)
  return { only: /** @type {Key[]} */ (keys), ...(earlier !== undefined && { earlier: resolve(earlier) }) }
}

/** @param {Flags} values @param {string} name @param {number} min @param {number} max */
export function wholeNumber(values, name, min, max) {
  const number = Number(values[name])
  if (!Number.isInteger(number) || number < min || number > max)
    throw new TypeError(`--${name}: a whole number from ${min} to ${max} is needed, not ${values[name]}`)
  return number
}
