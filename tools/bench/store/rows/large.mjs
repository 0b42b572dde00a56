// Hot GET and synced PUT of photos of 200 KB and 2 MB, compared with a bare Node socket that does the same reads or writes, and
// with nginx. It is small whatever --blobs says: at most 700 MB on disk.
import { mkdirSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { dirname, join } from 'node:path'
import { blobName } from '../blobs.mjs'
import { LargePhotos, sendLarge } from '../load/large-load.mjs'
import { interleave, medianOf } from '../measure/interleave.mjs'
import { syncDisks } from '../measure/memory.mjs'
import { measureCpu, noWait } from '../measure/run-load.mjs'
import { compare, cpu } from '../report/row.mjs'
import { startBackpack } from '../servers/backpack.mjs'
import { startServer, waitUntilReady } from '../servers/child.mjs'
import { nginxHasDav, startNginx } from '../servers/nginx.mjs'
import { range } from '../../lists.mjs'
import { withScope } from '../../scope.mjs'
/** @import { Context, Line, Measure, Runs, Scope, Server } from '../../types.js' */

const sizes = [
  { label: '200 KB', photoBytes: 200_000 },
  { label: '2 MB', photoBytes: 2_000_000 },
]
const bareLabel = 'a bare Node socket with the same reads or writes and CRC-32'
const bareProgram = fileURLToPath(new URL('../servers/bare-program.mjs', import.meta.url))
const connections = 8
/** So many bytes of photos are read again and again. */
const hotBytes = 80_000_000
/** So many are stored in each run, and a tenth of them before it, to warm the server. */
const putBytes = 200_000_000
const checks = 5

/** @typedef {(context: Context, size: { label: string, photoBytes: number }, scope: Scope) => Promise<Line[]>} MeasureSize */

export const measureLargeGets = forEachSize(measureGets)
export const measureLargePuts = forEachSize(measurePuts)

/** @param {MeasureSize} measure @returns {Measure} */
function forEachSize(measure) {
  return async (context) => {
    const lines = []
    for (const size of sizes) lines.push(...(await withScope((scope) => measure(context, size, scope))))
    return lines
  }
}

/** @type {MeasureSize} */
async function measureGets({ work, pool, runs, seconds, say }, { label, photoBytes }, scope) {
  const photos = new LargePhotos(pool, photoBytes)
  const count = Math.floor(hotBytes / photoBytes)
  const { data, root, path } = placesIn(work, scope)
  writeFileSync(path, Buffer.concat(range(count).map((number) => photos.body(number))))
  for (const number of range(count)) {
    mkdirSync(dirname(join(root, blobName(number))), { recursive: true })
    writeFileSync(join(root, blobName(number)), photos.body(number))
  }
  const servers = {
    store: await scope.use(startBackpack({ data, durability: 'os' })),
    bare: await scope.use(startBare(path, photoBytes)),
    sendfile: await scope.use(startNginx({ work, root, openFiles: count })),
    read: await scope.use(startNginx({ work, root, openFiles: count, sendfile: false })),
  }
  const { port } = servers.store
  await sendLarge({ port, connections, next: photos.puts({ port, count }) })
  syncDisks()
  const results = await interleave(servers, { runs, warmUp: true }, (server, round) => {
    const endMs = performance.now() + (round === 0 ? 1_000 : seconds * 1000)
    const goOn = (/** @type {number} */ sent) => sent < count * 2 || performance.now() < endMs
    return cpuOf(server, photos.gets({ port: server.port, count, goOn }), noWait)
  })
  for (const { port } of Object.values(servers)) await photos.check(port, range(checks, count - checks))
  const best = medianOf(results.read, 'cpuUs') < medianOf(results.sendfile, 'cpuUs') ? 'read' : 'sendfile'
  const figures = Object.entries(results).map(([key, each]) => `${key} ${medianOf(each, 'cpuUs').toFixed(0)}`)
  say(`  ${label}: ${figures.join(', ')} µs`)
  const line = { key: 'large-get', work: `hot GET of ${label}, CPU per request` }
  return linesFor(line, { ...results, nginx: results[best] }, servers[best].label)
}

/** @type {MeasureSize} */
async function measurePuts({ work, pool, runs, say }, { label, photoBytes }) {
  const photos = new LargePhotos(pool, photoBytes)
  const count = Math.floor(putBytes / photoBytes)
  const warming = Math.ceil(count / 10)
  /** @typedef {(places: ReturnType<typeof placesIn>) => Promise<Server>} Start */
  /** @type {{ store: Start, bare: Start, nginx?: Start }} */
  const starts = {
    store: ({ data }) => startBackpack({ data }),
    bare: ({ path }) => startBare(path, photoBytes),
  }
  if (nginxHasDav()) starts.nginx = ({ root }) => startNginx({ work, root, put: true })
  else say('  this nginx has no WebDAV, so it is left out')
  const results = await interleave(starts, { runs }, (start) =>
    withScope(async (scope) => {
      const server = await scope.use(start(placesIn(work, scope)))
      const { port } = server
      await sendLarge({ port, connections, next: photos.puts({ port, count: warming }) })
      const run = await cpuOf(server, photos.puts({ port, first: warming, count }))
      if (start !== starts.bare) await photos.check(port, [0, warming, warming + count - 1])
      return run
    }),
  )
  const line = { key: 'large-put', work: `PUT of ${label} --durability sync, CPU per request` }
  return linesFor(line, results, 'nginx with WebDAV, which syncs nothing')
}

/** Where the store, nginx and the bare socket keep their photos. @param {string} work @param {Scope} scope */
function placesIn(work, scope) {
  const folder = scope.directory(join(work, 'large'))
  const path = join(folder, 'photos')
  writeFileSync(path, '')
  return { data: join(folder, 'store'), root: scope.directory(join(folder, 'files')), path }
}

/** @param {string} path a file of photos, to which PUTs append @param {number} photoBytes */
async function startBare(path, photoBytes) {
  const child = startServer(process.execPath, [bareProgram, path, String(photoBytes)])
  const portOf = () => Number(/^(\d+)\n/.exec(child.output())?.[1])
  await waitUntilReady(child, 'the bare socket', async () => portOf() > 0)
  return { port: portOf(), pids: [child.pid], label: bareLabel, stop: child.stop }
}

/** @param {Server} server @param {import('../load/large-load.mjs').NextRequest} next @param {typeof noWait} [settle] */
function cpuOf(server, next, settle) {
  return measureCpu(server, () => sendLarge({ port: server.port, connections, next }), settle)
}

/**
 * @param {{ key: string, work: string }} line
 * @param {{ store: Runs<'cpuUs'>, bare: Runs<'cpuUs'>, nginx?: Runs<'cpuUs'> }} runs @param {string} nginxLabel
 */
function linesFor(line, { store: ours, bare, nginx }, nginxLabel) {
  const notes = [`${connections} connections`]
  return [
    compare({ ...line, ...cpu, goal: { most: 1.4 } }, { ours, theirs: bare }, bareLabel, notes),
    ...(nginx === undefined ? [] : [compare({ ...line, ...cpu }, { ours, theirs: nginx }, nginxLabel)]),
  ]
}
