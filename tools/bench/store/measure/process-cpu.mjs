// Reads CPU time and device reads of processes and their descendants from /proc.
import { readdirSync, readFileSync } from 'node:fs'
import { execFileSync } from 'node:child_process'
import { basename } from 'node:path'
import { required, sum } from '../../lists.mjs'

const descendantsMax = 1000
/** In /proc/PID/stat: utime and cutime. The system time follows each. */
const [ownField, endedChildrenField] = [14, 16]
const usPerTick = 1e6 / Number(execFileSync('getconf', ['CLK_TCK'], { encoding: 'utf8' }))

/**
 * The CPU time of the given processes and all their descendants, in µs. `totalUs` is the user and system time of every thread,
 * including ended ones. `mainThreadUs` is that of the main threads.
 * @param {number[]} rootPids
 */
export function readCpu(rootPids) {
  let totalTicks = 0
  let mainTicks = 0
  for (const pid of processTree(rootPids)) {
    totalTicks += statTicks(`/proc/${pid}/stat`)
    mainTicks += statTicks(`/proc/${pid}/task/${pid}/stat`)
  }
  return { totalUs: totalTicks * usPerTick, mainThreadUs: mainTicks * usPerTick }
}

/** As `totalUs` of readCpu(), but a descendant still counts after it has ended. @param {number[]} rootPids */
export function readCpuWithEndedUs(rootPids) {
  const paths = processTree(rootPids).map((pid) => `/proc/${pid}/stat`)
  return sum(paths.map((path) => statTicks(path) + statTicks(path, endedChildrenField))) * usPerTick
}

/** The CPU time of these process trees in µs, by program. @param {number[]} rootPids */
export function readCpuByProgram(rootPids) {
  /** @type {Record<string, number>} */
  const programs = {}
  for (const pid of processTree(rootPids)) {
    const program = programOf(pid)
    programs[program] = (programs[program] ?? 0) + statTicks(`/proc/${pid}/stat`) * usPerTick
  }
  return programs
}

/** The CPU time of each thread of these process trees in µs, by `<program> <pid>/<thread id>`. @param {number[]} rootPids */
export function readCpuByThread(rootPids) {
  /** @type {Record<string, number>} */
  const threads = {}
  for (const pid of processTree(rootPids)) {
    const program = programOf(pid)
    for (const task of readdirSync(`/proc/${pid}/task`)) {
      try {
        threads[`${program} ${pid}/${task}`] = statTicks(`/proc/${pid}/task/${task}/stat`) * usPerTick
      } catch {
        // The thread has just ended.
      }
    }
  }
  return threads
}

/** A short name, such as `backpack serve` or `java`. @param {number} pid */
export function programOf(pid) {
  const words = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split(/[\0 ]/)
  const program = basename(words.find((word) => /(?<!\/launch)\.[cm]?js$/.test(word)) ?? words[0] ?? '')
  const command = words.find((word) => /^(serve|server|start|master|volume|filer)$/.test(word))
  return [program.replace(/\.[cm]?js$/, ''), command].filter(Boolean).join(' ')
}

/** The bytes that these process trees have read from a device, with read-ahead, or have written to files. @param {number[]} rootPids */
export function readDeviceBytes(rootPids, field = 'read_bytes') {
  const files = processTree(rootPids).map((pid) => readFileSync(`/proc/${pid}/io`, 'latin1'))
  return sum(files.map((text) => Number(new RegExp(`^${field}: (\\d+)$`, 'm').exec(text)?.[1] ?? 0)))
}

/** The busy CPU time of the whole machine in µs: all but idle time and waiting for a disk. */
export function readMachineBusyUs() {
  const [, user, nice, system, , , irq, softirq, steal] = readFileSync('/proc/stat', 'latin1').split(/\s+/)
  return sum([user, nice, system, irq, softirq, steal].map(Number)) * usPerTick
}

/** The processes and all their descendants. @param {number[]} rootPids */
export function processTree(rootPids) {
  const found = [...rootPids]
  for (let index = 0; index < found.length && found.length < descendantsMax; index++) {
    found.push(...childPids(required(found[index])))
  }
  return found
}

/** @param {number} pid */
function childPids(pid) {
  try {
    const lists = readdirSync(`/proc/${pid}/task`).map((task) => `/proc/${pid}/task/${task}/children`)
    return lists.flatMap((path) => readFileSync(path, 'latin1').match(/\d+/g) ?? []).map(Number)
  } catch {
    return [] // The process or one of its threads has just ended.
  }
}

/** @param {string} path */
function statTicks(path, field = ownField) {
  // The command name is in brackets and may hold blanks, so fields are counted from its end.
  const text = readFileSync(path, 'latin1')
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
  return Number(fields[field - 3]) + Number(fields[field - 2])
}
