// @module-tag chromium
// The console when the user or the server does something unusual.
import { expect, test } from 'vitest'
import { admin, openConsole, photo, tile } from './console-page.js'

test('a secret key is shown until Done, whatever was pressed meanwhile, and a revoked key is signed out', async () => {
  const { page, ask, open, signIn, press } = await openConsole(admin)
  await open()
  await signIn()
  await page.getByRole('link', { name: 'Keys' }).click()
  await press('Create key')
  await page.getByLabel('Name').fill('site')
  await press('Create')
  await page.getByRole('alert').getByText('Select at least one bucket').waitFor()
  await page.getByLabel('photos').check()
  let release = () => {}
  const released = new Promise<void>((resolve) => (release = resolve))
  await page.route('**/-/ui/keys', (route) => released.then(() => route.continue()))
  await press('Create')
  await page.keyboard.press('Escape')
  await page.goBack()
  release()
  const secret = page.getByRole('textbox', { name: 'Secret key' })
  await secret.waitFor()
  for (let count = 0; count < 3; count++) await page.keyboard.press('Escape')
  const secretKey = await secret.inputValue()
  await press('Done')

  await press('Sign out')
  await signIn({ accessKey: 'site', secretKey })
  await page.getByRole('link', { name: /^photos/ }).waitFor()
  await ask('POST', '/-/ui/revoke', { body: JSON.stringify({ accessKey: 'site' }) })
  // Opening a folder makes the console notice it at once. If it has noticed it already, the page is being loaded again.
  await page.evaluate(`location.hash = 'bucket=photos'`).catch(() => undefined)
  await page.getByText('no longer accepts key site').waitFor()
  await page.getByRole('heading', { name: 'Sign in' }).waitFor()
})

test('a folder and its thumbnail appear although their first requests fail', async () => {
  const { page, ask, open } = await openConsole()
  await ask('PUT', '/photos/cat.jpg', { body: await photo() })
  const refused = new Set<string>()
  await page.route(/\/photos[/?]/, (route) => {
    const request = `${route.request().method()} ${new URL(route.request().url()).pathname}`
    if (refused.has(request)) return route.continue()
    refused.add(request)
    return route.fulfill({ status: 503 })
  })
  await open('#bucket=photos')
  await tile(page, 'cat.jpg').locator('img.loaded').waitFor()
  expect([...refused]).toEqual(['GET /photos', 'HEAD /photos/cat.jpg', 'GET /photos/cat.jpg'])
})

test('of two files with one name, the second does not replace the first', async () => {
  const { page, ask, open } = await openConsole()
  await open('#bucket=photos')
  const files = ['', 'second'].map((text) => ({
    name: 'a.txt',
    mimeType: 'text/plain',
    buffer: Buffer.from(text),
  }))
  await page.locator('input[type=file]').first().setInputFiles(files)
  const status = await page.getByText(/^Uploaded/).textContent()
  const { headers } = await ask('HEAD', '/photos/a.txt')
  expect([status, headers.get('content-length')]).toEqual(['Uploaded 1 of 2 files', '0'])
})

test('blank names are visible, Back leaves a folder after its details, and a marker alone can be opened', async () => {
  const { page, ask, open, press } = await openConsole()
  for (const key of ['%20%20', '%0Aa', 'empty/', 'full/', 'full//b'])
    await ask('PUT', `/photos/${key}`, { body: '' })
  const names = () => page.locator('.tile .name').allTextContents()
  await open('#bucket=photos')
  await expect.poll(names).toEqual(['empty', 'full', '↵a', '␣␣'])
  await tile(page, 'empty').click()
  await tile(page, '(folder marker)').click()
  await page.getByRole('button', { name: 'Delete' }).waitFor()
  await press('Close')
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  await page.goBack()
  await tile(page, 'full').click()
  await expect.poll(names).toEqual(['(no name)'])
})
