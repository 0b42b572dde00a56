// The rows of a grown server: `backpack start` with 8 shards of two disks, beside one with a single shard of two disks.
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { workspaceRoot } from '../../setup/commands.mjs'
import { range, repeat } from '../lists.mjs'
import { startOneProcess } from '../rivals/backpack.mjs'
import { loadOf } from '../rivals/loads.mjs'
import { blobBytes } from '../store/blobs.mjs'
import { runWrk, wrkFaultReason } from '../store/load/wrk.mjs'
import { syncDisks } from '../store/measure/memory.mjs'
import { readCpu } from '../store/measure/process-cpu.mjs'
import { compare, cpu, speed } from '../store/report/row.mjs'
/** @import { MeasureCluster, Scope } from '../types.js' */

export const shardedPhotos = 10_000
const getSeconds = 8
const putSecondsMax = 300

/** The servers take turns, and each round reads what it has uploaded. @type {MeasureCluster} */
export async function measureShards(context, scope) {
  const [many, one] = [await startWith(8, context.work, scope), await startWith(1, context.work, scope)]
  /** @param {typeof one} server @param {'put' | 'get'} mode @param {number} round */
  const measure = async ({ port, pids }, mode, round) => {
    const objects = { folder: 'photos', bytes: blobBytes, first: round * shardedPhotos, count: shardedPhotos }
    const plan = {
      mode,
      connections: context.connections,
      seconds: mode === 'put' ? putSecondsMax : getSeconds,
    }
    const load = loadOf(context.work, { port, role: 'ours' }, objects, plan)
    syncDisks()
    const [startedMs, beforeUs] = [performance.now(), readCpu(pids).totalUs]
    const result = await runWrk(port, { ...load, args: [...load.args] })
    const fault = wrkFaultReason(result)
    if (fault !== undefined) throw new Error(`The ${mode} requests failed: ${fault}`)
    return {
      perSecond: (1000 * result.requests) / (performance.now() - startedMs),
      cpuUs: (readCpu(pids).totalUs - beforeUs) / result.requests,
    }
  }
  let round = 0
  const measureRound = async () => {
    const put = { ours: await measure(many, 'put', round), theirs: await measure(one, 'put', round) }
    const get = { ours: await measure(many, 'get', round), theirs: await measure(one, 'get', round) }
    round++
    return { put, get }
  }
  await measureRound()
  const rounds = await repeat(context.runs, measureRound)
  return /** @type {const} */ (['get', 'put']).flatMap((mode) => {
    const runs = {
      ours: rounds.map((each) => each[mode].ours),
      theirs: rounds.map((each) => each[mode].theirs),
    }
    const line = { key: 'shards', work: `${mode.toUpperCase()} 20 KB, 8 shards` }
    const goal = { least: mode === 'get' ? 0.8 : 0.6 }
    return [
      compare({ ...line, ...speed, goal }, runs, 'one shard'),
      compare({ ...line, ...cpu }, runs, 'one shard'),
    ]
  })
}

/** @param {number} shards @param {string} work @param {Scope} scope */
function startWith(shards, work, scope) {
  const directory = scope.directory(join(work, `shards-${shards}`))
  const options = range(shards).flatMap((shard) => {
    const disks = ['a', 'b'].map((copy) => join(directory, `disk-${shard}${copy}`))
    for (const disk of disks) mkdirSync(disk, { recursive: true })
    return ['--grow', disks.join()]
  })
  return startOneProcess({ work: join(directory, 'data'), checkout: workspaceRoot, options }, scope)
}
