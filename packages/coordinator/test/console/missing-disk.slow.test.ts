// @module-tag chromium
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { mkdirSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { startBackpack } from '../../../server/src/index.js'
import { answerNotice, openConsole, photo, tile } from './console-page.js'

test('with one of two disks missing, the console browses, uploads and deletes, and names the disk', async () => {
  const [directory, disk] = [temporaryDirectory(), join(temporaryDirectory(), 'disk')]
  mkdirSync(disk)
  const buffer = await photo()
  const first = await startBackpack({ directory, disks: [join(temporaryDirectory()), disk] })
  for (const name of ['trip/a.jpg', 'trip/b.jpg'])
    await fetch(`${first.url}/photos/${name}`, { method: 'PUT', body: buffer })
  await first.close()
  renameSync(disk, `${disk}-unmounted`)
  const { page, open, press, complaints } = await openConsole({ directory })
  await open('#bucket=photos')
  await tile(page, 'trip').click()
  await tile(page, 'a.jpg').locator('img.loaded').waitFor()
  await page
    .locator('input[type=file]')
    .first()
    .setInputFiles({ name: 'c.jpg', mimeType: 'image/jpeg', buffer })
  await tile(page, 'c.jpg').locator('img.loaded').waitFor()
  await tile(page, 'b.jpg').click()
  await page.getByText(`Disk ${disk}: unreachable`).waitFor()
  await page.getByText('640 × 480').waitFor()
  await press('Delete')
  await page.getByText('Delete this object?').waitFor()
  await press('Delete')
  await answerNotice(page, 'Deleted 1 object.', 'Undo')
  await page.getByText('Restored 1 object.').waitFor()
  await page.getByRole('link', { name: 'Health' }).click()
  await page.getByText('2 copies of each photo (available now: 1 in shard 1)').waitFor()
  await page.getByRole('list', { name: 'Disks' }).getByText(`${disk} unavailable`).waitFor()
  expect(complaints).toEqual([])
})
