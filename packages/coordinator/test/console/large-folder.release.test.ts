// @module-tag chromium
import pMap from 'p-map'
import { expect, test } from 'vitest'
import { answerNotice, namesOn, openConsole, photo } from './console-page.js'

const count = 10_000

test('a folder of 10,000 photos is searched, deleted and restored from the page, and a delete can be cancelled', async () => {
  const { page, origin, ask, open, press, complaints } = await openConsole({
    store: { keepDeletedMs: 86_400_000 },
  })
  const body = await photo(16, 16)
  const put = (name: string) => ask('PUT', `/photos/big/${name}`, { body })
  const names = Array.from({ length: count }, (_, at) => `IMG_${10_000 + at}.jpg`)
  await pMap(names, put, { concurrency: 16 })
  async function stored(after = ''): Promise<string[]> {
    const text = await (await fetch(`${origin}/photos?prefix=big/&marker=${after}`)).text()
    const keys = text.match(/(?<=<Key>big\/)[^<]*/g) ?? []
    return keys.length === 0 ? [] : [...keys, ...(await stored(`big/${keys.at(-1)}`))]
  }
  async function deleteFolder(): Promise<void> {
    await page.getByLabel('Select big').click()
    await press('Delete')
    await page.getByText('Everything in photos/big/').waitFor()
    await press('Delete')
    await page.getByText('Deleting 10,000 objects').waitFor()
  }

  await open('#bucket=photos&folder=big/&search=9999.')
  await expect.poll(() => namesOn(page)).toEqual(['IMG_19999.jpg'])
  await put('one%20more')
  await page.reload()
  await page.getByText('the search goes by prefix only').waitFor()
  await page.getByRole('searchbox').fill('IMG_19999')
  await expect.poll(() => namesOn(page)).toEqual(['IMG_19999.jpg'])
  await ask('DELETE', '/photos/big/one%20more')

  await open('#bucket=photos')
  let release = () => {}
  const released = new Promise<void>((resolve) => (release = resolve))
  await page.route('**/-/ui/delete?*', (route) => released.then(() => route.continue()), { times: 1 })
  const sending = page.waitForRequest('**/-/ui/delete?*')
  await deleteFolder()
  await sending
  await press('Cancel')
  release()
  await page.getByText('Cancelled. Deleted 200 objects.').waitFor()
  await answerNotice(page, 'Cancelled.', 'Undo')
  await page.getByText('Restored 200 objects.').waitFor()
  expect(await stored()).toEqual(names)

  // On an idle machine, the delete takes 10 s and the restore 25 s. Beside other tests they can take more than ten times as long.
  page.setDefaultTimeout(600_000)
  await deleteFolder()
  await answerNotice(page, 'Deleted 10,000 objects.')
  expect(await stored()).toEqual([])
  await page.getByRole('link', { name: 'Trash' }).click()
  await page.getByText(/^At least [\d,]+ deleted objects/).waitFor()
  await page.locator('img.loaded').first().waitFor()
  await page.keyboard.press('Control+a')
  await press('Restore')
  await page.getByText('Restored 10,001 objects.').waitFor()
  expect(await stored()).toEqual([...names, 'one more'])
  expect(complaints).toEqual([])
})
