// Photos are deleted while their variants are requested.
// @module-tag nginx
import { signLink } from '../../src/client/sign-link.js'
import { StoredVariants, StoreRequests } from '@backpack/store-client'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { send } from '@backpack/test-cluster/http-request'
import { setTimeout } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { parseVariantText } from '../../src/api/images/parse-variant.js'
import { keyOf } from '../../src/api/images/variant-key.js'
import { startTier } from '../../../server/test/admin/nginx/start-tier.js'
import { jpegOf, smallImages } from '../api/images/small-images.js'

const cacheValidSeconds = 2
const atOnce = 5

test('no node or tier serves a variant of a deleted photo, except the cache until its entry expires', async () => {
  const count = faultCount('photos deleted while their sizes are asked for', { short: 10, full: 1_000 })
  const { coordinator, photos, nodes, get, images } = await smallImages()
  const cache = await startTier({
    tier: 'cache',
    images: [{ host: '127.0.0.1', port: images.port }],
    cacheValidSeconds,
  })
  const cached = (target: string) => send(cache.port, 'GET', target)
  const requests = new StoreRequests({ connectionsPerNodeMax: 8, connectMs: 30_000, silenceMsMax: 30_000 })
  onTestFinished(() => requests.close())
  const kept = new StoredVariants(requests)
  const photo = await jpegOf(120, 80)
  const goneByPath = new Map<string, number>()
  const live = async (number: number) => {
    const inBucket = number % 2 === 0
    const key = String(number)
    const [path, name, gone] = inBucket
      ? [`/photos/${key}`, `-/b/photos/${key}`, 404]
      : [`/1:${key}`, key, 410]
    const link = signLink({ method: 'GET', path, user: 'any', token: 'any', expiresAtSeconds: 2 ** 32 })
    const { version } = await (inBucket ? photos : coordinator).put(key, photo)
    const holders = async (size: string) => {
      const address = { name, version, key: keyOf(parseVariantText(size)) }
      return (await Promise.all([...nodes.values()].map((node) => kept.get(node, address)))).filter(Boolean)
        .length
    }
    for (const target of [`${path}?w=10`, `${link}&w=10`]) expect((await cached(target)).status).toBe(200)
    expect(await holders('w=10')).toBe(2)
    const meanwhile = Promise.all([get(`${path}?w=20`), cached(`${path}?w=30`)])
    await setTimeout((number * 7) % 23)
    await (inBucket ? photos.delete(key) : coordinator.delete('1', key))
    const after = await Promise.all([get(`${path}?w=10`), get(`${path}?w=20`), cached(`${link}&w=10`)])
    expect(after.map(({ status }) => status)).toEqual([gone, gone, gone])
    for (const { status } of await meanwhile) expect([200, gone]).toContain(status)
    expect(await Promise.all(['w=10', 'w=20', 'w=30'].map(holders))).toEqual([0, 0, 0])
    goneByPath.set(path, gone)
  }
  for (let first = 0; first < count; first += atOnce)
    await Promise.all(Array.from({ length: atOnce }, (_, at) => live(first + at)))
  // This is the guaranteed time.
  await setTimeout(cacheValidSeconds * 1000)
  for (const [path, gone] of goneByPath)
    for (const size of ['w=10', 'w=30']) expect((await cached(`${path}?${size}`)).status).toBe(gone)
})
