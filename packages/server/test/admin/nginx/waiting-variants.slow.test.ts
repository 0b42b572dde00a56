// @module-tag nginx
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { createServer, type ServerResponse } from 'node:http'
import { expect, test } from 'vitest'
import { imageLimits } from '../../../../coordinator/src/core/image-options.js'
import { requestBlob } from './blob-requests.js'
import { startTier } from './start-tier.js'

test('the tiers still wait for a variant when they have given up on an original', async () => {
  const held: ServerResponse[] = []
  const port = await listenOnFreePort(createServer((_, response) => held.push(response)))
  const longSeconds: number[] = []
  const hasten = (text: string) =>
    text.replaceAll(/proxy_read_timeout (\d+)s/g, (line, seconds) => {
      if (Number(seconds) <= 60) return 'proxy_read_timeout 1s'
      longSeconds.push(Number(seconds))
      return line
    })
  const cache = await startTier({ tier: 'cache', images: [{ host: '127.0.0.1', port }] }, undefined, hasten)
  const frontend = await startTier({ tier: 'frontend', caches: [cache.address] }, undefined, hasten)
  expect(Math.min(...longSeconds) * 1000).toBeGreaterThan(imageLimits.waitMs + imageLimits.workMs)

  const targets = ['/photos/a?w=10', '/photos/a?w=10&X-Amz-Signature=1']
  const variants = Promise.all(targets.map((target) => requestBlob(frontend.port, target)))
  await expect.poll(() => held.length).toBe(2)
  expect((await requestBlob(frontend.port, '/photos/a')).status).toBe(504)
  for (const response of held) response.end(response.req.url)
  expect((await variants).map(({ status, body }) => `${status} ${String(body)}`)).toEqual(
    targets.map((target) => `200 ${target}`),
  )
})
