// @module-tag chromium
import { expect, test } from 'vitest'
import { checkPage, openConsole, photo, tile } from './console-page.js'

test('a long screenshot has a thumbnail, and can be scrolled in the details', async () => {
  const { page, ask, open, complaints } = await openConsole({
    images: { limits: { workMs: 120_000, waitMs: 120_000, shortWaitMs: 120_000 } },
  })
  expect((await ask('PUT', '/photos/chat.jpg', { body: await photo(400, 18_000) })).status).toBe(200)
  await open('#bucket=photos')
  await tile(page, 'chat.jpg').locator('img.loaded').waitFor()
  await tile(page, 'chat.jpg').click()
  const shown = page.locator('.details img.loaded')
  expect(await shown.boundingBox()).toMatchObject({ width: 364, height: 16_383 })
  await checkPage(page)
  expect(complaints).toEqual([])
})
