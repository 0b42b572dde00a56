// The row of a rewind: `backpack start` gets photos through S3, they are deleted, and `backpack rewind` brings them back.
import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { workspaceRoot } from '../../setup/commands.mjs'
import { presign } from '../gateway/s3-targets.mjs'
import { bucket } from '../gateway/system.mjs'
import { repeat } from '../lists.mjs'
import { startOneProcess } from '../rivals/backpack.mjs'
import { loadOf } from '../rivals/loads.mjs'
import { withScope } from '../scope.mjs'
import { blobBytes } from '../store/blobs.mjs'
import { runWrk, wrkFaultReason } from '../store/load/wrk.mjs'
import { syncDisks } from '../store/measure/memory.mjs'
import { readCpu } from '../store/measure/process-cpu.mjs'
import { compare } from '../store/report/row.mjs'
import { runProgram } from '../store/servers/child.mjs'
/** @import { MeasureCluster, Scope } from '../types.js' */

const secondsMax = 1_800
const tickUs = 10_000

/** Each round has a new server, so uploads and rewinds take turns. @type {MeasureCluster} */
export async function measureRewind(context) {
  const rounds = await repeat(context.runs, () => withScope((scope) => measureRound(context, scope)))
  const runs = { ours: rounds.map(({ rewind }) => rewind), theirs: rounds.map(({ upload }) => upload) }
  const line = { key: 'rewind', work: `rewinding ${context.rewound} deleted photos of 20 KB` }
  return [
    compare({ ...line, unit: 's', field: 'seconds', goal: { most: 3 } }, runs, 'uploading them'),
    compare({ ...line, unit: 'µs CPU', field: 'cpuUs' }, runs, 'uploading them'),
  ]
}

/** @param {Parameters<MeasureCluster>[0]} context @param {Scope} scope */
async function measureRound({ work, say, connections, rewound: count }, scope) {
  const directory = scope.directory(join(work, 'rewind'))
  const { port, pids } = await startOneProcess({ work: directory, checkout: workspaceRoot }, scope)
  /** @param {() => Promise<void>} step */
  const measure = async (step) => {
    syncDisks()
    const cpuUs = () => readCpu(pids).totalUs + cpuOfEndedChildrenUs()
    const [startedMs, beforeUs] = [performance.now(), cpuUs()]
    await step()
    return { seconds: (performance.now() - startedMs) / 1000, cpuUs: (cpuUs() - beforeUs) / count }
  }
  const objects = { folder: 'photos', bytes: blobBytes, count }
  const load = loadOf(work, { port, role: 'ours' }, objects, {
    mode: 'put',
    connections,
    seconds: secondsMax,
  })
  const upload = await measure(async () => {
    const result = await runWrk(port, { ...load, args: [...load.args] })
    const fault = wrkFaultReason(result)
    if (fault !== undefined || result.requests !== count) throw new Error(`The uploads failed: ${fault}`)
  })
  await delay(100)
  const time = new Date().toISOString()
  await delay(100)
  await emptyBucket(port)
  const rewind = await measure(async () => {
    const bin = join(workspaceRoot, 'packages/store/bin/backpack.cjs')
    const args = [bin, 'rewind', bucket, '--to', time, '--yes', '--json', '--file', directory]
    const output = await runProgram(process.execPath, args, secondsMax * 1000)
    if (JSON.parse(output).restored !== count) throw new Error(`The rewind reported ${output}`)
  })
  say(`  uploaded in ${upload.seconds.toFixed(1)} s, rewound in ${rewind.seconds.toFixed(1)} s`)
  return { upload, rewind }
}

/** @param {number} port */
async function emptyBucket(port) {
  /** @param {string} method @param {Record<string, string>} query @param {RequestInit} [init] */
  const request = async (method, query, init) => {
    const target = presign({ port, method, path: `/${bucket}`, query })
    const response = await fetch(`http://127.0.0.1:${port}${target}`, { method, ...init })
    const text = await response.text()
    if (!response.ok || text.includes('<Error>')) throw new Error(`${method} failed: ${text}`)
    return text
  }
  for (let marker = ''; ;) {
    const keys = (await request('GET', { marker })).match(/(?<=<Key>).*?(?=<\/Key>)/g) ?? []
    if (keys.length === 0) return
    const body = `<Delete>${keys.map((key) => `<Object><Key>${key}</Key></Object>`).join('')}</Delete>`
    await request('POST', { delete: '' }, { body, headers: { 'Content-MD5': hash('md5', body, 'base64') } })
    marker = keys.at(-1) ?? ''
  }
}

/** That of wrk and of the command: the fields cutime and cstime. */
function cpuOfEndedChildrenUs() {
  const fields = readFileSync('/proc/self/stat', 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ')
  return (Number(fields[13]) + Number(fields[14])) * tickUs
}
