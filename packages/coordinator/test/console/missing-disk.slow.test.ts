// @module-tag chromium
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { mkdirSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { startBackpack } from '../../../server/src/index.js'
import { answerNotice, keepPictures, openConsole, photo, tile } from './console-page.js'

async function withFailedDisk() {
  const [directory, disk] = [temporaryDirectory(), join(temporaryDirectory(), 'disk')]
  mkdirSync(disk)
  const buffer = await photo()
  const first = await startBackpack({ directory, disks: [join(temporaryDirectory()), disk] })
  for (const name of ['trip/a.jpg', 'trip/b.jpg'])
    await fetch(`${first.url}/photos/${name}`, { method: 'PUT', body: buffer })
  await first.close()
  renameSync(disk, `${disk}-unmounted`)
  return { directory, disk, buffer }
}

test('with one of two disks missing, the console browses, uploads and deletes, and names the disk', async () => {
  const { directory, disk, buffer } = await withFailedDisk()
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

test('Health shows a failed disk beside a critical alarm, each with its remedy', async () => {
  const { directory, disk } = await withFailedDisk()
  const { page, open, complaints } = await openConsole({ directory, store: { reserveBytes: 2 ** 50 } })
  await open('#bucket=photos')
  await page.locator('.message.critical').filter({ hasText: 'is full' }).getByText('Show remedy').click()
  await page
    .getByRole('status')
    .getByText(/^Not healthy: .* critical/)
    .waitFor()
  for (const [text, command] of [
    [`${disk} is unreachable`, 'backpack disk replace'],
    ['is full', 'backpack grow'],
  ] as const)
    await page
      .getByRole('listitem')
      .filter({ hasText: text })
      .locator('code', { hasText: command })
      .first()
      .waitFor()
  await keepPictures(page, 'failed-disk')
  expect(complaints).toEqual([])
})
