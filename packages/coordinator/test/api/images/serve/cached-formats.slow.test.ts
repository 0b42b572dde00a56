// The image server behind a real nginx.
// @module-tag nginx
import { send } from '@backpack/test-cluster/http-request'
import { expect, test } from 'vitest'
import { startTier } from '../../../../../server/test/admin/nginx/start-tier.js'
import { smallS3 } from '../../s3/small-s3.js'
import { jpegOf, shown, smallImages, takesAvif, takesWebp } from '../small-images.js'

test('the generated tiers cache each format of a variant separately', async () => {
  const { coordinator, get, images } = await smallImages()
  await coordinator.put('cat.jpg', await jpegOf(400, 200))
  await expect.poll(() => shown(get('/1:cat.jpg?w=100', takesAvif))).toBe('avif 100x50')
  const cache = await startTier({ tier: 'cache', images: [{ host: '127.0.0.1', port: images.port }] })
  const { port } = await startTier({ tier: 'frontend', caches: [cache.address] })
  for (const [state, more] of [
    ['MISS', ''],
    ['HIT', ',text/plain'],
  ]) {
    for (const [format, { Accept }] of Object.entries({
      avif: takesAvif,
      webp: takesWebp,
      jpeg: { Accept: '*/*' },
    })) {
      const response = await send(port, 'GET', '/1:cat.jpg?w=100', { headers: { Accept: Accept + more } })
      const { vary, 'x-backpack-cache': said } = response.headers
      expect([await shown(response), vary, said]).toEqual([`${format} 100x50`, 'Accept', state])
    }
  }
})

test('the cache does not serve an object of one virtual-hosted bucket for another', async () => {
  const { photos, images } = await smallImages({}, { options: { s3Domains: ['s3.test'] } })
  await photos.put('cat.jpg', await jpegOf(40, 20))
  await photos.put('photos/cat.jpg', await jpegOf(10, 10))
  const cache = await startTier({ tier: 'cache', images: [{ host: '127.0.0.1', port: images.port }] })
  const { port } = await startTier({ tier: 'frontend', caches: [cache.address] })
  const at = (Host: string) => shown(send(port, 'GET', '/photos/cat.jpg', { headers: { Host } }))
  expect([await at('photos.s3.test'), await at('s3.test'), await at('other.s3.test')]).toEqual([
    'jpeg 10x10',
    'jpeg 40x20',
    '404 BUCKET_UNKNOWN',
  ])
})

test('a link that was presigned for the port of the frontend passes both tiers', async () => {
  const { ask, coordinator } = await smallS3()
  await ask('PUT /photos/cat.jpg', { body: await jpegOf(40, 20) })
  const images = await coordinator.listenImages({ host: '127.0.0.1', port: 0 })
  const cache = await startTier({ tier: 'cache', images: [{ host: '127.0.0.1', port: images.port }] })
  const { port } = await startTier({ tier: 'frontend', caches: [cache.address] })
  const sent = { port, expiresIn: 600, headers: { host: `photos.example:${port}` } }
  expect((await ask('GET /photos/cat.jpg', sent)).outcome).toBe('200')
  expect((await ask('GET /photos/cat.jpg', { ...sent, token: 'wrong' })).outcome).toBe('403')
})
