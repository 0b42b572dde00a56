// @module-tag firefox-esr
// @module-tag python3
import { openFirefox } from '@backpack/test-cluster/browser'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { admin, answerNotice, namesOn, openConsole, photo, tile, unzip } from './console-page.js'

test('in Firefox: sign in, upload, view, download, move, delete, restore from the trash, and see the health', async () => {
  const downloads = temporaryDirectory()
  const { page, ask, open, signIn, press } = await openConsole(admin, '127.0.0.1', () =>
    openFirefox(downloads),
  )
  const errors: string[] = []
  page.on('pageerror', ({ message }) => errors.push(message))
  const body = await photo()
  const files = ['a.jpg', 'b.jpg', 'c.jpg'].map((name) => join(temporaryDirectory(), name))
  for (const file of files) writeFileSync(file, body)
  await open('#bucket=photos')
  await signIn()
  await page.locator('input[type=file]').first().setInputFiles(files)
  await tile(page, 'c.jpg').locator('img.loaded').waitFor()
  await tile(page, 'a.jpg').click()
  await page.getByText('640 × 480').waitFor()
  await page.keyboard.press('ArrowRight')
  await page.getByRole('dialog', { name: 'b.jpg' }).locator('img.loaded').waitFor()
  await press('Close')

  await page.getByLabel('Select a.jpg').click()
  await tile(page, 'b.jpg').click({ modifiers: ['Shift'] })
  await press('Download')
  await expect.poll(() => Object.keys(unzip(join(downloads, 'photos.zip')))).toEqual(['a.jpg', 'b.jpg'])
  await press('Move')
  await page.getByLabel('To folder').fill('best')
  await press('Move')
  await answerNotice(page, 'Moved 2 objects.')
  await page.getByLabel('Select best').click()
  await press('Delete')
  await page.getByText('Delete these objects?').waitFor()
  await press('Delete')
  await answerNotice(page, 'Deleted 2 objects.')
  await expect.poll(() => namesOn(page)).toEqual(['c.jpg'])
  await page.getByRole('link', { name: 'Trash' }).click()
  await tile(page, 'best/a.jpg').locator('img.loaded').click()
  await press('Restore')
  await page.getByText('Restored 1 object.').waitFor()
  expect((await ask('GET', '/photos/best/a.jpg')).body).toEqual(body)
  await page.getByRole('link', { name: 'Health' }).click()
  await page.getByText('1 copy of each photo').waitFor()
  expect(errors).toEqual([])
})
