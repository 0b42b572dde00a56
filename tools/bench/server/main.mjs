// `npm run bench:server`: how long startBackpack() takes in a new process, and what that process and its children use at rest.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { workspaceRoot } from '../../setup/commands.mjs'
import { sum } from '../lists.mjs'
import { median } from '../store/measure/interleave.mjs'
import { readProcBytes } from '../store/measure/memory.mjs'
import { processTree, readCpu } from '../store/measure/process-cpu.mjs'

const starts = 11
/** V8 gives back the memory of the start within this time. */
const settleMs = 60_000
const pauseMs = 60_000

const program = `
  const beganMs = performance.now()
  const { startBackpack } = await import('@backpack/coordinator/server')
  const backpack = await startBackpack()
  console.log(performance.now() - beganMs)
  process.stdin.resume().on('end', backpack.close)`

async function start() {
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], {
    cwd: workspaceRoot,
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const [line] = await once(child.stdout, 'data', { signal: AbortSignal.timeout(60_000) })
  const stop = () => {
    child.stdin.end()
    return once(child, 'exit')
  }
  return { pid: child.pid ?? 0, readyMs: Number(line), stop }
}

/** @type {number[]} */
const readyMs = []
for (let round = 0; round < starts; round++) {
  const server = await start()
  readyMs.push(server.readyMs)
  await server.stop()
}
console.log(`ready, with the import: ${median(readyMs).toFixed(0)} ms (median of ${starts})`)

const { pid, stop } = await start()
await setTimeout(settleMs)
const before = readCpu([pid]).totalUs
await setTimeout(pauseMs)
console.log(`CPU at rest: ${((readCpu([pid]).totalUs - before) / pauseMs / 10).toFixed(2)} % of a core`)
const pids = processTree([pid])
for (const field of ['VmRSS', 'RssAnon']) {
  const mebibytes = pids.map((each) => readProcBytes(`${each}/status`, field) / 2 ** 20)
  console.log(
    `${field} at rest: ${mebibytes.map(Math.round).join(' + ')} = ${Math.round(sum(mebibytes))} MiB (server + name index)`,
  )
}
await stop()
