// Runs in its own process (node --expose-gc). Fills the embedded key map name by name. Prints as JSON, for each given count, the
// bytes per name and how long the longest publication took. Arguments: the bundle of engine parts, counts in ascending order.
import { createRequire } from 'node:module'
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { blobName } from '../blobs.mjs'
import { required } from '../../lists.mjs'

const [bundlePath = '', ...counts] = process.argv.slice(2)
/** @type {typeof import('./engine-parts.js')} */
const { NameHash, TableKeyMap } = createRequire(import.meta.url)(bundlePath)
const lengthBytes = 20_536
const blobsPerVolume = 170_000
const namesPerLook = 256

const heldBefore = heldBytes()
const table = new TableKeyMap(new NameHash(randomBytes(8)))
const results = []
let next = 0
let pauseMs = 0
let waitedMs = waitedForCoreMs()
for (const count of counts.map(Number)) {
  for (; next < count; next++) publish(next)
  results.push({
    count,
    tableBytes: table.stats().memoryBytes / count,
    heldBytes: (heldBytes() - heldBefore) / count,
    pauseMs,
  })
}
process.stdout.write(JSON.stringify(results))

/** @param {number} number */
function publish(number) {
  const name = Buffer.from(blobName(number), 'latin1')
  const volumeId = 1 + Math.floor(number / blobsPerVolume)
  const offsetBytes = 64 + (number % blobsPerVolume) * lengthBytes
  const entry = { volumeId, offsetBytes, lengthBytes, tombstone: false }
  const publications = [{ name, entry, version: 0n, replaces: undefined }]
  const startedAtMs = performance.now()
  table.publish(publications)
  const tookMs = performance.now() - startedAtMs
  // Subtracts the time spent waiting for a core since the last look: a busy machine causes that, not the table.
  if (tookMs > pauseMs) pauseMs = Math.max(pauseMs, tookMs - (waitedForCoreMs() - waitedMs))
  if (number % namesPerLook === 0) waitedMs = waitedForCoreMs()
}

/** How long the main thread was ready to run, but had no core. */
function waitedForCoreMs() {
  return Number(readFileSync('/proc/self/schedstat', 'latin1').split(' ')[1]) / 1e6
}

/** Heap and array buffers after a garbage collection: what this process really holds. */
function heldBytes() {
  required(globalThis.gc)()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return heapUsed + arrayBuffers
}
