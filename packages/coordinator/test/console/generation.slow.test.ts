// @module-tag chromium
import { expect, test } from 'vitest'
import { slowDrawing } from '../api/images/small-images.js'
import { checkPage, openConsole, photo } from './console-page.js'

test('the thumbnails of a folder are planned, generated and cancelled', async () => {
  const limits = { workers: 2, workMs: 600_000, waitMs: 600_000, shortWaitMs: 600_000 }
  const { page, open, ask, press, complaints } = await openConsole({ images: { limits } })
  const body = await photo()
  const files = { 'a.jpg': body, 'b.jpg': body, '<i>cut.jpg': body.subarray(0, 300), 'notes.txt': 'text' }
  for (const [name, each] of Object.entries(files))
    await ask('PUT', `/photos/2026/${encodeURIComponent(name)}`, { body: each })
  await ask('PUT', '/photos/other.jpg', { body })
  async function plan(variants: string): Promise<void> {
    await page.getByLabel('Variants').fill(variants)
    await press('Show the plan')
  }
  await open()
  await page.getByRole('link', { name: 'photos' }).click()
  await page.getByTitle('2026').click()
  await page.getByRole('heading', { name: '2026' }).waitFor()
  await press('Thumbnails')
  await plan('large')
  await page.getByText('no named sizes').waitFor()
  await plan('w=123\nw=77')
  await page.getByText('4 missing variants').waitFor()
  await checkPage(page)
  await press('Generate')
  const card = page.getByRole('region', { name: 'Thumbnails' })
  await card.getByText('Generated w=123, w=77 for photos/2026/').waitFor()
  await card.getByText('Failed: 1', { exact: true }).click()
  await card.getByText('2026/<i>cut.jpg').waitFor()
  const { headers } = await ask('GET', '/photos/2026/a.jpg?w=123', { headers: { accept: 'image/webp' } })
  expect(headers.get('x-backpack-size')).toBe('kept')

  await ask('PUT', '/photos/slow', { body: slowDrawing })
  const request = JSON.stringify({ prefix: '', variants: ['w=1999'], objects: 6 })
  await ask('POST', '/-/ui/generation?bucket=photos', { body: request })
  await card.getByText('Generating w=1999 for photos').waitFor()
  await page.setViewportSize({ width: 360, height: 700 })
  await checkPage(page)
  await press('Cancel')
  await card.getByText('Cancelled generating').waitFor()
  expect(complaints).toEqual([])
})
