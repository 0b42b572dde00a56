// @module-tag chromium
// A change reaches the server, and its response does not reach the page.
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { admin, answerNotice, keepPictures, loseResponses, openConsole } from './console-page.js'

async function withFolder(count: number) {
  const opened = await openConsole()
  const { page, press } = opened
  const keys = Array.from({ length: count }, (_, at) => `trip/${1_000 + at}`)
  await opened.putAll(keys.map((key) => `photos/${key}`))
  await opened.open('#bucket=photos')
  async function act(action: 'Delete' | 'Rename'): Promise<void> {
    await page.getByLabel('Select trip').click()
    await press(action)
    if (action === 'Rename') await page.getByLabel('New name').fill('tour')
    await page.getByRole('dialog').getByRole('button', { name: action }).click()
  }
  return { ...opened, keys, act }
}

test('the console learns what a delete, a restore and a move have done', async () => {
  const { page, keys, keysIn, act } = await withFolder(205)
  await loseResponses(page, 'delete')
  await loseResponses(page, 'restore')
  await act('Delete')
  await answerNotice(page, 'Deleted 205 objects.', 'Undo')
  await answerNotice(page, 'Restored 205 objects.')
  await loseResponses(page, 'move', 2)
  await act('Rename')
  await answerNotice(page, 'Moved 205 objects.', 'Undo')
  await answerNotice(page, 'Moved 205 objects.')
  expect(await keysIn()).toEqual(keys)
})

test('if the server has forgotten a batch, the console says that it cannot know, and Undo covers it', async () => {
  const { page, keys, keysIn, act } = await withFolder(5)
  for (const [action, route, verb] of [
    ['Delete', 'delete', 'Restored'],
    ['Rename', 'move', 'Moved'],
  ] as const) {
    await loseResponses(page, route)
    // As after a restart, the server does not know the request.
    await page.route(`**/-/ui/${route}?*`, (intercepted) => {
      const headers = intercepted.request().headers()
      if (headers['x-backpack-recall'] === undefined) return intercepted.fallback()
      return intercepted.continue({ headers: { ...headers, 'x-backpack-change': '0'.repeat(32) } })
    })
    await act(action)
    const notice = page.locator('[data-notice]')
    expect(await notice.textContent()).toMatch(
      /^The response was lost, so it is unknown whether 5 objects were/,
    )
    expect(await keysIn('trip/')).toEqual([])
    await keepPictures(page, 'unknown')
    await answerNotice(page, 'unknown', 'Undo')
    await answerNotice(page, `${verb} 5 objects.`)
    expect(await keysIn()).toEqual(keys)
  }
})

test.each([
  { by: 'a proxy', refusal: { status: 429, body: 'Too many requests' } },
  { by: 'the server', refusal: { status: 403, json: { code: 'AccessDenied', error: 'Access denied' } } },
])('if $by refuses to tell the outcome, that is unknown, and Undo covers the batch', async ({ refusal }) => {
  const { page, keys, keysIn, act } = await withFolder(5)
  await loseResponses(page, 'delete')
  await page.route('**/-/ui/delete?*', (intercepted) =>
    'x-backpack-recall' in intercepted.request().headers()
      ? intercepted.fulfill(refusal)
      : intercepted.fallback(),
  )
  await act('Delete')
  expect(await page.locator('[data-notice]').textContent()).toMatch(/unknown whether 5 objects were/)
  await answerNotice(page, 'unknown', 'Undo')
  await answerNotice(page, 'Restored 5 objects.')
  expect(await keysIn()).toEqual(keys)
})

test('the console asks again after the refusal of a proxy, and shows why a change has failed', async () => {
  const { page, act } = await withFolder(5)
  const statuses = [502, 429]
  await page.route('**/-/ui/delete?*', async (intercepted) => {
    const request = intercepted.request()
    if (request.postData() === '{"keys":[]}') return intercepted.continue()
    if (statuses.length === 2) await intercepted.fetch({ postData: '{}' })
    const status = statuses.shift()
    return status === undefined ? intercepted.continue() : intercepted.fulfill({ status })
  })
  await act('Delete')
  expect(await page.locator('[data-notice]').textContent()).toMatch(/^[^,]*keys/)
})

test('an upload recognises the file that it has stored, and no other one of that size', async () => {
  const { page, ask, open } = await openConsole()
  await open('#bucket=photos')
  await page.route(/\/photos\/(mine|theirs)$/, async (route) => {
    if (route.request().method() !== 'PUT') return route.continue()
    const name = route.request().url().split('/').at(-1)!
    await ask('PUT', `/photos/${name}`, { body: name === 'mine' ? 'meow' : 'woof' })
    await route.abort('connectionreset')
  })
  const files = ['mine', 'theirs'].map((name) => ({
    name,
    mimeType: 'text/plain',
    buffer: Buffer.from('meow'),
  }))
  await page.locator('input[type=file]').first().setInputFiles(files)
  expect(await page.getByText(/^Uploaded/).textContent()).toBe('Uploaded 1 of 2 files')
  await page.getByText('theirs: It exists already.').waitFor()
})

test('a browser whose clock is five minutes slow recognises its upload, and downloads', async () => {
  const { page, ask, open, signIn, press } = await openConsole(admin)
  await page.clock.setSystemTime(Date.now() - 300_000)
  await open('#bucket=photos')
  await signIn()
  await page.route(/\/photos\/mine$/, async (route) => {
    if (route.request().method() !== 'PUT') return route.continue()
    await ask('PUT', '/photos/mine', { body: 'meow' })
    await route.abort('connectionreset')
  })
  const file = { name: 'mine', mimeType: 'text/plain', buffer: Buffer.from('meow') }
  const compared = page.waitForResponse(/\/photos\/mine\?/)
  await page.locator('input[type=file]').first().setInputFiles(file)
  expect((await compared).status()).toBe(200)
  await page.getByText('Uploaded 1 of 1 file').waitFor()
  await page.getByLabel('Select mine').click()
  const download = page.waitForEvent('download')
  await press('Download')
  expect(readFileSync(await (await download).path(), 'latin1')).toMatch(/^PK.*meow/s)
})
