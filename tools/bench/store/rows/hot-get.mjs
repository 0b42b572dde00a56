// Hot GET: every blob is in memory, and names are random. Compared with nginx with one worker, and with the 2013 package.
import { range } from '../../lists.mjs'
import { fileTree, originalDirectory, storeDirectory } from '../data-sets.mjs'
import { readOverHttp } from '../load/fill.mjs'
import { interleave, medianOf } from '../measure/interleave.mjs'
import { holdInMemory, volumesOf } from '../measure/lock-pages.mjs'
import { listFiles } from '../measure/memory.mjs'
import { getLoad, measureLoad } from '../measure/run-load.mjs'
import { compare, cpu, speed } from '../report/row.mjs'
import { startBackpack } from '../servers/backpack.mjs'
import { openFilesMax, startNginx } from '../servers/nginx.mjs'
import { startOriginal } from '../servers/original.mjs'
/** @import { Context, Measure, Server } from '../../types.js' */

const connections = 16
const trialSeconds = 3
const cpuLine = { work: 'hot GET, CPU per request', ...cpu }
const speedLine = { work: 'hot GET, requests/s', ...speed }

/** @type {Measure} */
export async function measureHotGets(context, scope) {
  const data = await storeDirectory(context)
  const root = await fileTree(context)
  const hot = await holdInMemory(scope, {
    work: context.work,
    files: [...volumesOf(data), ...listFiles(root)],
  })
  const settings = await bestNginx(context, root, hot)
  const ours = await scope.use(startBackpack({ data }))
  const theirs = await scope.use(startNginx(settings))
  const runs = await measureTogether(context, { ours, theirs }, hot)
  const notes = [`${connections} connections; pages ${hot}`]
  return [
    compare({ key: 'hot', ...cpuLine, goal: { most: 1.3 } }, runs, theirs.label, notes),
    compare({ key: 'hot', ...speedLine }, runs, 'the same nginx'),
  ]
}

/** @type {Measure} */
export async function measureAgainstOriginal(context, scope) {
  const data = await storeDirectory(context)
  const original = await originalDirectory(context)
  const files = [...volumesOf(data), ...listFiles(original.data, /^data_\d+$/)]
  const hot = await holdInMemory(scope, { work: context.work, files })
  const ours = await scope.use(startBackpack({ data }))
  const theirs = await scope.use(startOriginal(original))
  const runs = await measureTogether(context, { ours, theirs }, hot)
  const notes = [`${connections} connections; pages ${hot}`]
  return [
    compare({ key: 'original', ...speedLine, goal: { least: 4.5 } }, runs, theirs.label, notes),
    compare({ key: 'original', ...cpuLine }, runs, 'the same, with its Redis'),
  ]
}

/**
 * Reads every blob once from each server, then measures them in turn.
 * @template {string} Key @param {Context} context @param {Record<Key, Server>} servers @param {'locked' | 'cached'} hot
 */
async function measureTogether(context, servers, hot) {
  const { blobs, seconds } = context
  await interleave(servers, { runs: 1 }, ({ port }) => readOverHttp(port, range(blobs)))
  return interleave(servers, context, (server, round) =>
    measureLoad(context, server, { ...getLoad(blobs, round), connections, seconds, hot }),
  )
}

/** The settings with the least CPU per request. @param {Context} context @param {string} root @param {'locked' | 'cached'} hot */
async function bestNginx(context, root, hot) {
  const trial = { ...context, runs: 1, seconds: Math.min(trialSeconds, context.seconds) }
  const trials = []
  for (const openFiles of [0, Math.min(context.blobs, openFilesMax())]) {
    for (const sendfile of [true, false]) {
      const settings = { work: context.work, root, sendfile, openFiles }
      const nginx = await startNginx(settings)
      const runs = await measureTogether(trial, { nginx }, hot).finally(nginx.stop)
      const cpuUs = medianOf(runs.nginx, 'cpuUs')
      trials.push({ settings, cpuUs })
      context.say(`  ${nginx.label}: ${cpuUs.toFixed(1)} µs CPU per GET`)
    }
  }
  return trials.reduce((best, each) => (each.cpuUs < best.cpuUs ? each : best)).settings
}
