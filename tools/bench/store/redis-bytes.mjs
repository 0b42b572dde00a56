// Measures what a name costs in Redis. It puts a million blobs of one byte into a store. Then it opens the store with an empty
// Redis, which is filled by that. Run it by hand after a build: `node tools/bench/store/redis-bytes.mjs [count]`.
import { Store } from '@backpack/store'
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { inParallel, range } from '../lists.mjs'
import { withScope } from '../scope.mjs'
import { single } from './report/row.mjs'
import { startRedis } from './servers/original.mjs'
/** @import { Measure, Scope } from '../types.js' */

const defaultCount = 1_000_000
const putsAtOnce = 512
const nameBytes = nameOf(0).length

/** For example `photos/2026/11/0000001.jpg`: 26 bytes. @param {number} number */
function nameOf(number) {
  const day = String(1 + (number % 28)).padStart(2, '0')
  return `photos/2026/${day}/${String(number).padStart(7, '0')}.jpg`
}

/** @type {Measure} */
export async function measureRedis({ work }, scope) {
  const { bytesPerKey, fillSeconds } = await fillRedis(work, defaultCount, scope)
  const notes = [`names of ${nameBytes} bytes; filled in ${fillSeconds.toFixed(1)} s`]
  const line = { key: 'redis', work: `Redis key map at ${defaultCount / 1e6} M names`, unit: 'B/key' }
  return [single(line, bytesPerKey, notes)]
}

/** Measures the growth of used_memory. @param {string} directory @param {number} count @param {Scope} scope */
async function fillRedis(directory, count, scope) {
  const work = scope.directory(mkdtempSync(join(directory, 'redis-bytes-')))
  const settings = /** @type {const} */ ({ path: join(work, 'data'), durability: 'os', reserveBytes: 0 })
  const [store, data] = [await Store.open(settings), Buffer.from('x')]
  await inParallel(putsAtOnce, range(count), (number) => store.put(nameOf(number), data))
  await store.close()
  const { port, command } = await scope.use(startRedis(work))
  const usedBytes = async () => Number(/^used_memory:(\d+)/m.exec(await command('INFO', 'memory'))?.[1])
  const before = await usedBytes()
  const startedAtMs = performance.now()
  await scope.use(Store.open({ ...settings, keyMap: { kind: 'redis', redis: { port } } }))
  const fillSeconds = (performance.now() - startedAtMs) / 1000
  return { bytesPerKey: ((await usedBytes()) - before) / count, fillSeconds }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const count = Number(process.argv[2] ?? defaultCount)
  const { bytesPerKey, fillSeconds } = await withScope((scope) => fillRedis(tmpdir(), count, scope))
  console.log(
    `${count} keys of ${nameBytes} bytes: ${bytesPerKey.toFixed(1)} bytes of Redis memory each; ` +
      `filled in ${fillSeconds.toFixed(1)} s (${Math.round(count / fillSeconds)} keys/s)`,
  )
}
