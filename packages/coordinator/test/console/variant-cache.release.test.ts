// @module-tag chromium
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect, test } from 'vitest'
import { slowDrawing } from '../api/images/small-images.js'
import { checkPage, openConsole } from './console-page.js'

test('the health page shows a cache that is too small, and refusals for lack of CPU', async () => {
  const { page, server, open, ask, complaints } = await openConsole({
    directory: temporaryDirectory(),
    disks: [temporaryDirectory(), temporaryDirectory()],
    store: { sizesBytesMax: 204_800 },
    images: { limits: { workers: 1, workMs: 600_000, waitMs: 100 } },
  })
  await ask('PUT', '/photos/a', { body: '<svg xmlns="http://www.w3.org/2000/svg" width="200" height="10"/>' })
  await ask('PUT', '/photos/slow', { body: slowDrawing })
  for (let count = 0; count < 100; count++) await ask('GET', `/photos/a?w=${Math.max(1, count - 39)}&fm=png`)
  const leaving = new AbortController()
  const slow = [1_998, 1_999].map((width) =>
    fetch(`${server.url}/photos/slow?w=${width}`, { signal: leaving.signal }).catch(() => undefined),
  )
  expect((await Promise.race(slow))?.status).toBe(503)
  leaving.abort()
  // This job interrupts the slow one, which nobody waits for any more.
  await expect.poll(async () => (await ask('GET', '/photos/a?w=99&fm=png')).status).toBe(200)
  await open()
  await page.getByRole('link', { name: 'Health' }).click()
  const card = page.getByRole('region', { name: 'Variant cache' })
  await card.getByText('The cache is too small for the traffic').waitFor()
  await card.getByText('Hit rate 39 %').waitFor()
  await expect.poll(() => card.getByText(/of 200 KB used, .* evicted after/).count()).toBe(2)
  await page.getByText('Working, with 1 notice').waitFor()
  await page.getByText('The image processes had no time for').waitFor()
  await checkPage(page)
  expect(complaints).toEqual([])
})
