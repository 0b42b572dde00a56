// Cold GET. Before every run the caches are dropped and both servers are restarted. No name comes twice in a run.
import { required } from '../../lists.mjs'
import { fileTree, storeDirectory } from '../data-sets.mjs'
import { probe } from '../load/http-client.mjs'
import { interleave, medianOf } from '../measure/interleave.mjs'
import { dropCaches } from '../measure/memory.mjs'
import { getLoad, measureLoad } from '../measure/run-load.mjs'
import { compare, single, speed } from '../report/row.mjs'
import { startBackpack } from '../servers/backpack.mjs'
import { startNginx } from '../servers/nginx.mjs'

const connections = 16

/** @type {import('../../types.js').Measure} */
export async function measureColdGets(context) {
  const { work, blobs, seconds } = context
  const data = await storeDirectory(context)
  const root = await fileTree(context)
  const contenders = {
    backpack: () => startBackpack({ data }),
    'nginx 2 workers': () => startNginx({ work, root, workers: 2 }),
    'nginx aio threads': () => startNginx({ work, root, sendfile: false, aioThreads: 16 }),
    'nginx 16 workers': () => startNginx({ work, root, workers: 16 }),
  }
  /** @param {{ inodes: boolean }} plan */
  const measureRounds = async ({ inodes }) => {
    const { backpack: ours, ...rest } = await interleave(contenders, context, async (start, round) => {
      const server = await start()
      let dropped = ''
      const prepare = async () => {
        dropped = dropCaches([data, root], { inodes })
        // The program itself must not be cold.
        await probe(server.port, 'no-such-file')
      }
      const load = { ...getLoad(blobs, round, 'once'), connections, seconds, prepare }
      return { ...(await measureLoad(context, server, load).finally(server.stop)), dropped }
    })
    const nginx = Object.entries(rest).map(([key, runs]) => ({
      key,
      runs,
      rate: medianOf(runs, 'perSecond'),
    }))
    const best = nginx.reduce((best, each) => (each.rate > best.rate ? each : best))
    const others = nginx
      .filter((each) => each !== best)
      .map(({ key, rate }) => `${key} ${Math.round(rate)}/s`)
    return { ours, theirs: best.runs, best, others, dropped: required(ours[0]).dropped }
  }
  const all = await measureRounds({ inodes: true })
  const pages = await measureRounds({ inodes: false })
  const reads = medianOf(all.ours, 'deviceReads')
  const [theirs, cached] = [all, pages].map(({ theirs }) => medianOf(theirs, 'deviceReads').toFixed(2))
  const [device, own] = [medianOf(all.ours, 'deviceBytes'), medianOf(all.ours, 'ownDeviceBytes')]
  const line = { key: 'cold', ...speed }
  const notes = [`${connections} connections, ${all.dropped}`, ...all.others]
  const goal = Number.isNaN(reads) ? undefined : { most: 1.1 }
  return [
    compare({ ...line, work: 'cold GET, requests/s', goal: { least: 1 } }, all, all.best.key, notes),
    compare({ ...line, work: 'cold GET, file metadata still in memory' }, pages, pages.best.key, [
      pages.dropped,
    ]),
    single({ key: 'cold', work: 'cold GET, device reads per blob', unit: 'reads', goal }, reads, [
      `${all.best.key}: ${theirs}, with metadata in memory ${cached}`,
      `per blob the device read ${(device / 1024).toFixed(1)} KiB for all programs, ${(own / 1024).toFixed(1)} KiB for the store`,
    ]),
  ]
}
