// node write-worker.mjs DIRECTORY put|delete COUNT: stores or deletes photos until the store has COUNT photos or tombstones. It works in
// order, so it can continue after an interruption. It sends its progress to its parent.
import { range } from '../lists.mjs'
import { contentType, deletedEvery, photo } from './photos.mjs'

/** @type {typeof import('@backpack/store')} */
const { Store } = await import(new URL('../../../packages/store/dist/index.js', import.meta.url).href)
const batchPhotos = 1024
const [path = '', action, count] = process.argv.slice(2)
const end = Number(count)

const store = await Store.open({ path, durability: 'os' })
const { names, tombstones } = (await store.stats()).keyMap
// The deletes of one batch may reach the volume in any order, so the last batch is repeated.
const first = action === 'put' ? names : Math.max(0, tombstones - batchPhotos)
for (let next = first; next < end && process.connected; next += batchPhotos) {
  const numbers = range(Math.min(batchPhotos, end - next), next)
  if (action === 'put') await putBatch(numbers)
  else await Promise.all(numbers.map((number) => store.delete(photo(number * deletedEvery).name)))
  report(next + numbers.length)
}
await store.close()
if (process.connected) process.disconnect()

/** @param {number} done */
function report(done) {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage()
  const usage = { cpuUs: userCPUTime + systemCPUTime, peakBytes: maxRSS * 1024 }
  process.send?.({ done, written: done - first, ...usage }, () => undefined)
}

/** The path that the store's server takes for a batch of uploads. @param {number[]} numbers */
async function putBatch(numbers) {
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
      writes.put(name, body, { contentType, version, headers }, onPut)
    }
  })
}
