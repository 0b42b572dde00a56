// PUT of new blobs. Without waiting for the disk, the store is compared with nginx WebDAV. With syncs, it is compared with one
// sync per PUT.
import { join } from 'node:path'
import { blobBytes, runStride, writePool } from '../blobs.mjs'
import { spotCheck } from '../load/fill.mjs'
import { interleave } from '../measure/interleave.mjs'
import { syncDisks } from '../measure/memory.mjs'
import { measureLoad } from '../measure/run-load.mjs'
import { compare, cpu, speed } from '../report/row.mjs'
import { startBackpack } from '../servers/backpack.mjs'
import { makeFolders } from '../servers/file-tree.mjs'
import { startNginx } from '../servers/nginx.mjs'
/** @import { Measure, Server, UploadContext } from '../../types.js' */

const osConnections = 16
const syncConnections = 64
const checksPerRun = 20

/** @type {Measure} */
export async function measureUnsyncedPuts(context, scope) {
  const { work } = context
  const [data, root] = [scope.directory(join(work, 'put-store')), scope.directory(join(work, 'put-files'))]
  makeFolders(root)
  const ours = await scope.use(startBackpack({ data, durability: 'os' }))
  const theirs = await scope.use(startNginx({ work, root, put: true }))
  const runs = await measurePuts(context, { ours, theirs }, osConnections)
  const line = { key: 'put', work: 'PUT --durability os, CPU per request', goal: { most: 0.7 } }
  const notes = [`${osConnections} connections; folders made before, nothing ever deleted`]
  return [
    compare({ ...line, ...cpu }, runs, `WebDAV, client_body_temp_path with levels, ${theirs.label}`, notes),
    compare({ key: 'put', work: 'PUT --durability os, requests/s', ...speed }, runs, 'the same nginx'),
  ]
}

/** @type {Measure} */
export async function measureGroupCommit(context, scope) {
  const ours = await scope.use(startBackpack({ data: scope.directory(join(context.work, 'sync-store')) }))
  const data = scope.directory(join(context.work, 'sync-single'))
  const theirs = await scope.use(startBackpack({ data, options: ['--batch-blobs-max', '1'] }))
  const runs = await measurePuts(context, { ours, theirs }, syncConnections)
  const line = { key: 'sync', work: 'PUT --durability sync, requests/s', goal: { least: 2 } }
  const against = 'the same with one fdatasync per PUT (--batch-blobs-max 1)'
  return [
    compare({ ...line, ...speed }, runs, against, [`${syncConnections} connections`]),
    compare({ key: 'sync', work: 'PUT --durability sync, CPU per request', ...cpu }, runs, 'the same'),
  ]
}

/** @param {UploadContext} context @param {{ ours: Server, theirs: Server }} servers @param {number} connections */
function measurePuts(context, servers, connections) {
  const { pool, runs, seconds, uploads } = context
  const poolPath = writePool(context)
  let first = 0
  const prepare = async () => {
    syncDisks()
    first += runStride
    return [first, poolPath, blobBytes, uploads]
  }
  return interleave(servers, { runs, warmUp: true }, async (server) => {
    const run = await measureLoad(context, server, { script: 'wrk-put.lua', connections, seconds, prepare })
    // wrk asks its script for one request more than it sends: the first. The last ones may be unanswered.
    const stored = { first: first + 1, count: run.requests - connections - 1 }
    await spotCheck({ port: server.port, pool, ...stored, checks: checksPerRun })
    return run
  })
}
