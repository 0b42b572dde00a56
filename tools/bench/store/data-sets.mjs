// Fills each system with the same blobs: once per work folder, and again only when a fill was cut short.
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { blobBytes } from './blobs.mjs'
import { buildEngineParts, loadEngineParts } from './engine/build-parts.mjs'
import { writeIndexDirectory } from './engine/index-directory.mjs'
import { fillOverHttp, spotCheck } from './load/fill.mjs'
import { syncDisks } from './measure/memory.mjs'
import { startBackpack } from './servers/backpack.mjs'
import { writeFileTree } from './servers/file-tree.mjs'
import { startOriginal } from './servers/original.mjs'
/** @import { Context, Server } from '../types.js' */

/** The 2013 package stops writing to a data file beyond 3,500 MiB. */
const originalFileBytes = 3500 * 2 ** 20

/** A store with blobs 0 … blobs − 1, in about that order. Returns its directory. @param {Context} context */
export function storeDirectory(context) {
  return prepareOnce(context, 'store', async (data) =>
    fillAndStop(context, await startBackpack({ data, durability: 'os' })),
  )
}

/** The same blobs as files xx/yy/name. Returns their root. @param {Context} context */
export function fileTree(context) {
  return prepareOnce(context, 'files', (root) =>
    writeFileTree({ root, pool: context.pool, count: context.blobs }),
  )
}

/** The same blobs in a data directory of 2013. Returns what startOriginal() needs. @param {Context} context */
export async function originalDirectory(context) {
  const settings = {
    work: context.work,
    dataFiles: Math.ceil((context.blobs * blobBytes * 1.05) / originalFileBytes),
  }
  const data = await prepareOnce(context, 'original', async (path) => {
    const server = await startOriginal({ ...settings, data: path })
    await fillAndStop(context, { ...server, stop: () => server.save().finally(server.stop) })
  })
  return { ...settings, data }
}

/** A store of `count` blobs with index logs but no data. Returns its directory. @param {Context} context @param {number} count */
export function indexDirectory(context, count, kind = 'index', prefix = '') {
  return prepareOnce({ ...context, blobs: count }, kind, async (directory) => {
    const parts = loadEngineParts(await buildEngineParts(context.work))
    writeIndexDirectory(parts, directory, count, prefix)
  })
}

/** @param {Context} context @param {Server} server */
async function fillAndStop({ pool, blobs }, server) {
  try {
    await fillOverHttp({ port: server.port, pool, count: blobs })
    await spotCheck({ port: server.port, pool, count: blobs })
  } finally {
    await server.stop()
  }
}

/** @param {Context} context @param {string} kind @param {(path: string) => Promise<void>} fill */
async function prepareOnce({ work, blobs, say }, kind, fill) {
  const path = join(work, `${kind}-${blobs}`)
  const complete = `${path}.complete`
  if (existsSync(complete)) return path
  say(`• Filling ${kind} with ${blobs} blobs of ${blobBytes} bytes`)
  const startedAtMs = performance.now()
  rmSync(path, { recursive: true, force: true })
  mkdirSync(path, { recursive: true })
  await fill(path)
  syncDisks()
  writeFileSync(complete, '')
  say(`  done in ${((performance.now() - startedAtMs) / 1000).toFixed(1)} s`)
  return path
}
