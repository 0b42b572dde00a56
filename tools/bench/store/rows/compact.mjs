// Compaction: what it costs, and whether it holds up readers. It is small whatever --blobs says: at most 800 MB on disk.
import { join } from 'node:path'
import { blobName } from '../blobs.mjs'
import { deleteOverHttp, fillOverHttp, readOverHttp, spotCheck } from '../load/fill.mjs'
import { busyNote, calmP99Ms, paceNote, percentiles, runPacedLoad } from '../load/paced-load.mjs'
import { medianOf } from '../measure/interleave.mjs'
import { syncDisks } from '../measure/memory.mjs'
import { readCpu } from '../measure/process-cpu.mjs'
import { compare, single } from '../report/row.mjs'
import { startBackpack } from '../servers/backpack.mjs'
import { range, repeat, required, sum } from '../../lists.mjs'
import { withScope } from '../../scope.mjs'
/** @import { Context, Measure, Scope, Server } from '../../types.js' */

const blobsMax = 20_000
const compactTimeoutMs = 120_000
/** The speed of a store that compacts by itself. */
const gentleBytesPerSecond = 32 * 1024 * 1024
const mebibyte = 1024 * 1024

/** @type {Measure} */
export async function measureCompaction(context) {
  const rounds = await repeat(context.runs, () => withScope((scope) => measureRound(context, scope)))
  /** @param {'cpuMs' | 'movedBytes'} field @param {string} unit @param {string} work */
  const cost = (field, unit, work) =>
    single({ key: 'compact', work, unit }, medianOf(rounds, field), ['half of the volume is garbage'])
  /** @param {'fast' | 'gentle'} speed @param {string} work */
  const reads = (speed, work) => {
    const ours = rounds.map((round) => round[speed].during)
    const theirs = rounds.map((round) => round[speed].before)
    const goal = medianOf(theirs, 'p99Ms') <= calmP99Ms ? { most: 2 } : undefined
    const line = { key: 'compact', unit: 'ms', work, goal }
    const notes = goal === undefined ? [paceNote, busyNote] : [paceNote]
    return compare({ ...line, field: 'p99Ms' }, { ours, theirs }, 'the same before it', notes)
  }
  return [
    cost('cpuMs', 'ms CPU', 'compaction, CPU for each MiB that comes back'),
    cost('movedBytes', 'bytes', 'compaction, bytes moved for each byte that comes back'),
    reads('fast', 'p99 of GETs during `backpack compact`'),
    reads('gentle', 'p99 of GETs while a store compacts by itself'),
  ]
}

/** Each compaction of a new store finds a volume of which half is garbage. @param {Context} context @param {Scope} scope */
async function measureRound({ work, pool, blobs, seconds }, scope) {
  const data = scope.directory(join(work, 'compacted'))
  const server = await scope.use(startBackpack({ data, durability: 'os' }))
  const { port } = server
  let kept = range(Math.min(blobs, blobsMax))
  const halve = async () => {
    const deleted = kept.filter((_, at) => at % 2 === 1)
    await deleteOverHttp(port, deleted)
    kept = kept.filter((_, at) => at % 2 === 0)
    await repeat(2, () => readOverHttp(port, kept))
    syncDisks()
  }
  /** The same load in turns of a second: first alone, then until the compaction ends. */
  const readBeside = async (options = {}) => {
    /** @type {[number[], number[]]} */
    const [before, during] = [[], []]
    let latenciesMs = before
    const next = () => ({
      name: blobName(required(kept[Math.floor(Math.random() * kept.length)])),
      latenciesMs,
    })
    await repeat(seconds, () => runPacedLoad(port, 1, next))
    latenciesMs = during
    const compacting = compact(port, options).finally(() => (latenciesMs = []))
    // It is awaited below. Until then, a failure must not end this process.
    compacting.catch(() => undefined)
    while (latenciesMs === during) await runPacedLoad(port, 1, next)
    await compacting
    return { before: percentiles(before), during: percentiles(during) }
  }
  await fillOverHttp({ port, pool, count: kept.length })
  await halve()
  const fast = await readBeside()
  await halve()
  const gentle = await readBeside({ bytesPerSecondMax: gentleBytesPerSecond })
  await halve()
  const cost = await costOfCompaction(server)
  for (const first of kept.slice(0, 20)) await spotCheck({ port, pool, first, count: 1, checks: 1 })
  return { fast, gentle, ...cost }
}

/** @param {Server} server */
async function costOfCompaction({ port, pids }) {
  const before = readCpu(pids)
  const { volumes, regainedBytes } = await compact(port, {})
  const cpuMs = (readCpu(pids).totalUs - before.totalUs) / 1000
  const movedBytes = sum(volumes.map((volume) => volume.movedBytes))
  return { cpuMs: cpuMs / (regainedBytes / mebibyte), movedBytes: movedBytes / regainedBytes }
}

/** Compacts the whole store. Throws when it regained nothing. @param {number} port @param {object} options */
async function compact(port, options) {
  const response = await fetch(`http://127.0.0.1:${port}/-/compact`, {
    method: 'POST',
    body: JSON.stringify(options),
    signal: AbortSignal.timeout(compactTimeoutMs),
  })
  const text = await response.text()
  /** @type {{ result?: { regainedBytes: number, volumes: { movedBytes: number }[] } }} */
  const { result } = JSON.parse(required(text.trim().split('\n').at(-1)))
  if (result === undefined || result.regainedBytes <= 0)
    throw new Error(`the compaction gave nothing back: ${text.slice(-500)}`)
  return result
}
