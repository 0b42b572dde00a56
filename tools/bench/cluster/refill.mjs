// The row of a node that lost its disk: a replicator fills it again from the other node of its shard. This has a cluster of its own,
// because the replicator must start when only one of the stores is full.
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { blobBody, blobBytes, blobName } from '../store/blobs.mjs'
import { HttpConnection } from '../store/load/http-client.mjs'
import { spotCheck } from '../store/load/fill.mjs'
import { medianOf } from '../store/measure/interleave.mjs'
import { syncDisks } from '../store/measure/memory.mjs'
import { readCpu } from '../store/measure/process-cpu.mjs'
import { startProfile } from '../store/measure/profile.mjs'
import { single } from '../store/report/row.mjs'
import { startBase, startReplicator, untilStored } from './daemons.mjs'

const runsMax = 3
const connections = 32
/** Comparisons leave out what is younger than five minutes. */
const ageMs = 3_600_000
const goals = { perSecond: { least: 15_000 }, cpuUs: { most: 133 } }

export async function measureRefill({ work, pool, say, runs, refill: photos }) {
  const folder = join(work, 'refill')
  const measured = []
  for (let run = 0; run < Math.min(runs, runsMax); run++) {
    const base = await startBase({
      work: folder,
      shards: { 1: [1, 2] },
      withReplicator: false,
    })
    try {
      measured.push(await refill(base, pool, photos))
    } finally {
      await base.stop()
      rmSync(folder, { recursive: true })
    }
    const { perSecond, cpuUs, parts } = measured.at(-1)
    say(`  ${perSecond.toFixed(0)} photos/s, ${cpuUs.toFixed(0)} µs CPU each (${parts})`)
  }
  const row = (work, unit, field) =>
    single({ key: 'refill', work, unit, value: medianOf(measured, field), goal: goals[field] })
  return [
    row(`a node refilled with ${photos} photos`, 'per s', 'perSecond'),
    row('a node refilled: CPU of both stores and the replicator', 'µs CPU', 'cpuUs'),
  ]
}

async function refill({ zookeeper, stores }, pool, photos) {
  const [full, empty] = stores
  await fillOld(full.port, pool, photos)
  syncDisks()
  const replicator = await startReplicator(zookeeper, ['--repair-every', '1s'])
  try {
    const processes = { source: full.pids, target: empty.pids, replicator: [replicator.pid] }
    const cpuNow = () => Object.values(processes).map((pids) => readCpu(pids).totalUs)
    const endProfile = await startProfile(Object.values(processes).flat())
    const before = cpuNow()
    await untilStored(empty.port, 1)
    const startedMs = performance.now()
    await untilStored(empty.port, photos)
    const seconds = (performance.now() - startedMs) / 1000
    const each = cpuNow().map((us, at) => (us - before[at]) / photos)
    await endProfile()
    await spotCheck({ port: empty.port, pool, count: photos })
    const parts = Object.keys(processes).map((name, at) => `${name} ${each[at].toFixed(0)}`)
    return {
      perSecond: photos / seconds,
      cpuUs: each.reduce((sum, us) => sum + us, 0),
      parts: parts.join(', '),
    }
  } finally {
    await replicator.stop()
  }
}

async function fillOld(port, pool, photos) {
  const firstMs = Date.now() - ageMs
  let next = 0
  const work = async () => {
    const connection = await HttpConnection.open(port)
    while (next < photos) {
      const number = next++
      const version = (BigInt(firstMs + number) << 16n).toString(16).padStart(16, '0')
      const head =
        `PUT /${blobName(number)} HTTP/1.1\r\nHost: 127.0.0.1:${port}\r\nContent-Length: ${blobBytes}` +
        `\r\nX-Backpack-Version: ${version}\r\n\r\n`
      const { status } = await connection.send(head, blobBody(pool, number))
      if (status !== 201) throw new Error(`PUT ${blobName(number)} answered ${status}`)
    }
    connection.close()
  }
  await Promise.all(Array.from({ length: connections }, work))
}
