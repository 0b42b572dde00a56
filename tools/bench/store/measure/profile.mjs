// With --profile, says for each measured run where the CPU time of each process went: in the kernel, in Node and in JavaScript.
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { SetupError } from '../../../setup/setup-error.mjs'
import { processTree, programOf } from './process-cpu.mjs'

const functionsShown = 14
/** A process with less of all samples is left out. */
const shareMin = 0.03
const attachMs = 500
/** The first that fits `library function` counts. */
const parts = {
  kernel: /^\[kernel/,
  'CRC-32': /crc32/,
  compiler: /compiler::|baseline::/,
  'garbage collector': /Scaveng|Marking|MarkCompact|Sweep|Evacuat|Heap::/,
  JavaScript: /^\[JIT\]| Builtins_/,
  libc: /^libc/,
  'rest of Node': /./,
}

/** @typedef {{ pid: string, part: string, name: string }} Sample */

let isOn = false

/** Call it before any daemon starts. */
export function switchOnProfiles() {
  if (spawnSync('perf', ['--version']).status !== 0)
    throw new SetupError('--profile needs perf', 'On Debian: apt install linux-perf')
  isOn = true
}

/** With these, Node tells perf the names of functions, in /tmp/perf-PID.map. */
export function profileFlags() {
  return isOn
    ? ['--perf-basic-prof', '--no-logfile-per-isolate', `--logfile=${join(tmpdir(), 'backpack-v8.log')}`]
    : []
}

/** Returns the function that ends the profile, and prints it. @param {number[]} pids */
export async function startProfile(pids) {
  if (!isOn) return async () => {}
  const folder = mkdtempSync(join(tmpdir(), 'backpack-profile-'))
  const file = join(folder, 'perf.data')
  const record = ['record', '-N', '-q', '-e', 'cpu-clock', '-o', file, '-p', processTree(pids).join()]
  const perf = spawn('perf', record, { stdio: ['ignore', 'ignore', 'inherit'] })
  const ended = once(perf, 'exit')
  await delay(attachMs)
  return async () => {
    perf.kill('SIGINT')
    await ended
    try {
      const samples = readSamples(file)
      for (const [pid, count] of ranked(samples, 'pid')) {
        if (count < shareMin * samples.length) break
        const own = samples.filter((sample) => sample.pid === pid)
        process.stderr.write(
          `  ${programOf(Number(pid))}, ${percent(count, samples)} of all: ${describe(own)}\n`,
        )
      }
    } finally {
      rmSync(folder, { recursive: true })
    }
  }
}

/** @param {string} file */
function readSamples(file) {
  const options = /** @type {const} */ ({ encoding: 'utf8', maxBuffer: 2 ** 28 })
  const text = execFileSync('perf', ['script', '-i', file, '-F', 'pid,ip,sym,dso'], options)
  return [...text.matchAll(/^ *(\d+) +\w+ (.*) \((.*)\)$/gm)].map(([, pid = '', symbol = '', path = '']) => {
    const library = path.endsWith('.map') ? '[JIT]' : basename(path)
    const [part = ''] =
      Object.entries(parts).find(([, pattern]) => pattern.test(`${library} ${symbol}`)) ?? []
    const name = symbol === '[unknown]' ? library : symbol.replace(/ \S*\//, ' ')
    return { pid, part, name: name.slice(0, 70) }
  })
}

/** @param {Sample[]} samples */
function describe(samples) {
  const shares = (/** @type {keyof Sample} */ field) =>
    ranked(samples, field).map(([key, count]) => `${percent(count, samples)} ${key}`)
  return [shares('part').join(', '), ...shares('name').slice(0, functionsShown)].join('\n    ')
}

/** @param {Sample[]} samples @param {keyof Sample} field */
function ranked(samples, field) {
  /** @type {Map<string, number>} */
  const counts = new Map()
  for (const { [field]: key } of samples) counts.set(key, (counts.get(key) ?? 0) + 1)
  return [...counts].sort((a, b) => b[1] - a[1])
}

/** @param {number} count @param {Sample[]} samples */
function percent(count, samples) {
  return `${((100 * count) / samples.length).toFixed(1)} %`
}
