// PUT, overwrite and GET, compared with an earlier release. It shows what new features cost those who do not use them. It is small
// whatever --blobs says: at most 700 MB on disk.
import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { fillOverHttp, readOverHttp, spotCheck } from '../load/fill.mjs'
import { interleave } from '../measure/interleave.mjs'
import { measureCpu } from '../measure/run-load.mjs'
import { compare } from '../report/row.mjs'
import { startBackpack } from '../servers/backpack.mjs'

const blobsMax = 15_000
const readsEach = 4

/** @type {import('../report/row.mjs').Row} */
export const earlierRow = { key: 'earlier', programs: [], measure: measureAgainstEarlier }

async function measureAgainstEarlier(context) {
  if (context.earlier === undefined) {
    context.say('  --earlier names no checkout to compare with')
    return []
  }
  const contenders = [{ key: 'ours' }, { key: 'earlier', root: context.earlier }]
  const runs = await interleave({
    contenders,
    rounds: context.runs,
    measure: ({ root }) => measureProcess(context, root),
  })
  const [ours, theirs] = [runs.get('ours'), runs.get('earlier')]
  const line = (work, field, most = 1.03) =>
    compare(
      { key: 'earlier', work: `${work}, CPU per request`, unit: 'µs CPU', field, goal: { most } },
      { ours, theirs, against: 'the earlier release', notes: ['a new process for each run'] },
    )
  return [line('PUT', 'putUs', 0.8), line('PUT over another blob', 'overwriteUs'), line('hot GET', 'getUs')]
}

async function measureProcess({ work, pool, blobs }, root) {
  const data = join(work, 'earlier')
  rmSync(data, { recursive: true, force: true })
  mkdirSync(data)
  const server = await startBackpack({ data, durability: 'os', root })
  const { port } = server
  const count = Math.min(blobs, blobsMax)
  const numbers = Array.from({ length: count }, (_, number) => number)
  const cpuUsOf = async (requests, load) => {
    const { cpuUs } = await measureCpu(server, () => load().then(() => requests))
    return cpuUs
  }
  const fill = () => fillOverHttp({ port, pool, count })
  const read = async (times) => {
    for (let time = 0; time < times; time++) await readOverHttp({ port, numbers })
  }
  try {
    const putUs = await cpuUsOf(count, fill)
    const overwriteUs = await cpuUsOf(count, fill)
    await read(2)
    const getUs = await cpuUsOf(count * readsEach, () => read(readsEach))
    await spotCheck({ port, pool, count })
    return { putUs, overwriteUs, getUs }
  } finally {
    await server.stop()
    rmSync(data, { recursive: true, force: true })
  }
}
