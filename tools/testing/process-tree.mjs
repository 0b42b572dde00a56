// Reads the processes below this one from /proc. On other systems than Linux, there appear to be none.

import { readdirSync, readFileSync } from 'node:fs'

/** The unit of the times in /proc/PID/stat. Linux fixes it for all programs (USER_HZ). */
const tickMs = 10

/**
 * The CPU time of this process and of all below it, running or ended. A process that outlives its parent is not counted.
 * @returns {number}
 */
export function treeCpuMs() {
  const { user, system } = process.cpuUsage()
  const below = descendantsOf(process.pid).map(timesOf)
  const belowMs = below.reduce((sum, { ownMs, endedChildrenMs }) => sum + ownMs + endedChildrenMs, 0)
  return Math.round((user + system) / 1000 + timesOf(process.pid).endedChildrenMs + belowMs)
}

/** The CPU time of the children of a process that have ended, with all below them. @param {number} pid */
export function endedChildrenCpuMs(pid) {
  return timesOf(pid).endedChildrenMs
}

/** @param {number} pid @returns {number[]} */
function descendantsOf(pid) {
  const threads = unlessEnded(() => readdirSync(`/proc/${pid}/task`)) ?? []
  const children = threads.flatMap(
    (thread) => read(`/proc/${pid}/task/${thread}/children`).match(/\d+/g) ?? [],
  )
  return children.map(Number).flatMap((child) => [child, ...descendantsOf(child)])
}

/** See proc_pid_stat(5). The name of the program, in parentheses, can contain spaces. @param {number} pid */
function timesOf(pid) {
  const stat = read(`/proc/${pid}/stat`)
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  const [user = 0, system = 0, childrenUser = 0, childrenSystem = 0] = fields.slice(11, 15).map(Number)
  return { ownMs: (user + system) * tickMs, endedChildrenMs: (childrenUser + childrenSystem) * tickMs }
}

/** @param {string} path */
function read(path) {
  return unlessEnded(() => readFileSync(path, 'latin1')) ?? ''
}

/** @template Result @param {() => Result} readFromProc @returns {Result | undefined} */
function unlessEnded(readFromProc) {
  try {
    return readFromProc()
  } catch {
    return undefined
  }
}
