// node write-worker.mjs DIRECTORY put|replace COUNT. `put` stores photos until the store has COUNT. It works in order, so it can continue
// after an interruption. `replace` adds COUNT photos in a volume of their own, and replaces half of them. It reports to its parent.
import { range } from '../lists.mjs'
import { contentType, photo, storedBytes } from './photos.mjs'

/** @type {typeof import('@backpack/store')} */
const { Store } = await import(new URL('../../../packages/store/dist/index.js', import.meta.url).href)
const batchPhotos = 1024
const [path = '', action, count] = process.argv.slice(2)

const replaces = action === 'replace'

const volumeBytesMax = replaces ? Number(count) * storedBytes.needle : undefined
const store = await Store.open({ path, durability: 'os', volumeBytesMax })
const first = (await store.stats()).keyMap.names
const end = (replaces ? first : 0) + Number(count)
await putAll(end, 0n)
if (replaces) await putAll(first + Number(count) / 2, 1n)
await store.close()
if (process.connected) process.disconnect()

/** @param {number} until @param {bigint} versionStep is added to each photo's version */
async function putAll(until, versionStep) {
  for (let next = first; next < until && process.connected; next += batchPhotos) {
    const numbers = range(Math.min(batchPhotos, until - next), next)
    await putBatch(numbers, versionStep)
    report(next + numbers.length)
  }
}

/** @param {number} done */
function report(done) {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage()
  const usage = { cpuUs: userCPUTime + systemCPUTime, peakBytes: maxRSS * 1024 }
  process.send?.({ done, written: done - first, ...usage }, () => undefined)
}

/** The path that the store's server takes for a batch of uploads. @param {number[]} numbers @param {bigint} versionStep */
async function putBatch(numbers, versionStep) {
  const { writes } = store.batches
  await writes.begin()
  await new Promise((resolve, reject) => {
    let left = numbers.length
    /** @param {unknown} error */
    const onPut = (error) => {
      if (error !== undefined) reject(new Error('a photo was not stored', { cause: error }))
      else if (--left === 0) resolve(undefined)
    }
    for (const number of numbers) {
      const { name, body, version, etagAttribute } = photo(number)
      const headers = { 'x-amz-meta-backpack-etag': etagAttribute }
      writes.put(name, body, { contentType, version: version + versionStep, headers }, onPut)
    }
  })
}
