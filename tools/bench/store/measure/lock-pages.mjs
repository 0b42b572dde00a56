// Keeps files in the page cache during a hot run, with Debian's vmtouch (mmap and mlock). Some kernels evict file pages that look
// idle even when memory is free (DAMON with action "pageout", seen in virtual machines). Random reads over a few GiB look idle to
// them, and "hot" would silently mean "from disk". Locked pages always stay. The files of every contender are locked alike.
import { spawnSync } from 'node:child_process'
import { rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { runProgram, startServer } from '../servers/child.mjs'
import { listFiles, readProcBytes } from './memory.mjs'
import { sum } from '../../lists.mjs'
/** @import { Scope } from '../../types.js' */

/** Below vm.max_map_count (65,530 by default), because vmtouch maps every file. */
const filesPerProcessMax = 50_000
const lockTimeoutMs = 300_000
const readTimeoutMs = 600_000
const pollMs = 200
const filesPerReadMax = 1_000

/** @param {string} data the directory of a store */
export const volumesOf = (data) => listFiles(data, /\.volume$/).sort()

/** @typedef {{ work: string, files: string[], bytesEach?: number }} HeldFiles `bytesEach` limits it to the start of each file */

/** Brings files into memory, and locks them for the scope if it can. @param {Scope} scope @param {HeldFiles} held */
export async function holdInMemory(scope, held) {
  if (process.getuid?.() === 0 && spawnSync('vmtouch', ['-h']).error === undefined) {
    await lockPages(scope, held)
    return 'locked'
  }
  const { files } = held
  for (let first = 0; first < files.length; first += filesPerReadMax) {
    const some = files.slice(first, first + filesPerReadMax)
    await runProgram('sh', ['-c', 'cat -- "$@" >/dev/null', 'sh', ...some], readTimeoutMs)
  }
  return 'cached'
}

/** @param {Scope} scope @param {HeldFiles} held */
async function lockPages(scope, { work, files, bytesEach }) {
  const wholeBytes = sum(files.map((file) => statSync(file).size))
  const bytes = bytesEach === undefined ? wholeBytes : bytesEach * files.length
  const range = bytesEach === undefined ? [] : ['-p', `0-${bytesEach}`]
  const processes = []
  for (let first = 0; first < files.length; first += filesPerProcessMax) {
    const listPath = join(work, `vmtouch-${process.pid}-${Date.now()}-${first}.list`)
    writeFileSync(listPath, `${files.slice(first, first + filesPerProcessMax).join('\n')}\n`)
    scope.defer(() => rmSync(listPath))
    const vmtouch = startServer('vmtouch', ['-l', '-q', '-m', '64G', ...range, '-b', listPath])
    scope.defer(vmtouch.stop)
    processes.push(vmtouch)
  }
  const deadlineMs = Date.now() + lockTimeoutMs
  while (sum(processes.map(({ pid }) => residentFileBytes(pid))) < bytes) {
    const ended = processes.find((process) => !process.isRunning())
    if (ended) throw new Error(`vmtouch ended: ${ended.output()}`)
    if (Date.now() > deadlineMs)
      throw new Error(`vmtouch did not lock ${bytes} bytes in ${lockTimeoutMs / 1000} s`)
    await delay(pollMs)
  }
}

/** How much of its mapped files a process has in memory. 0 after it has ended. @param {number} pid */
function residentFileBytes(pid) {
  try {
    return readProcBytes(`${pid}/status`, 'RssFile')
  } catch {
    return 0
  }
}
