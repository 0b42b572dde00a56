// @module-tag chromium
// Selections beyond the loaded page, and what their actions leave behind.
import type { Health, TrafficReport } from '@backpack/console'
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { admin, answerNotice, keepPictures, openConsole, tile, waitForFocus } from './console-page.js'

const manyKeys = Array.from({ length: 520 }, (_, at) => String(1_000 + at))
const focusOf = 'document.activeElement.tagName'

test('a double click on Restore restores, and signs nobody out', async () => {
  const { page, ask, putAll, keysIn, open, signIn, press } = await openConsole(admin)
  await putAll(['photos/a', 'photos/b'])
  for (const key of ['a', 'b']) await ask('DELETE', `/photos/${key}`)
  await open('#bucket=photos&view=trash')
  await signIn()
  await tile(page, 'a').click()
  const { x, y, width, height } = (await page.getByRole('button', { name: 'Sign out' }).boundingBox())!
  await page.mouse.dblclick(x + width / 2, y + height / 2, { delay: 50 })
  await answerNotice(page, 'Restored 1 object.')
  expect(await keysIn()).toEqual(['a'])

  await page.route('**/-/ui/restore?*', () => undefined)
  await tile(page, 'b').click()
  await press('Restore')
  await expect.poll(() => page.evaluate(focusOf)).toBe('H1')
  await press('Sign out')
  await page.getByRole('dialog').getByText('Work is still in progress').waitFor()
})

test('all but one of a large folder move to a new folder, and the last of them has neighbours', async () => {
  const { page, putAll, keysIn, open, press, complaints } = await openConsole()
  await putAll([...manyKeys, 'old/a'].map((key) => `photos/${key}`))
  await open('#bucket=photos')
  await tile(page, '1000').focus()
  await page.keyboard.press('Control+a')
  await page.getByLabel('Select 1001').click()
  await page.getByText('All but 1 selected').waitFor()
  await press('Move')
  await page.getByText('Everything in photos/, except 1001').waitFor()
  await page.getByLabel('To folder').fill('old/deeper')
  await press('Move')
  await page.getByText('cannot move into itself').waitFor()
  await keepPictures(page, 'move-all')
  await page.getByLabel('To folder').fill('x'.repeat(1_100))
  await press('Move')
  await page.getByText('A key may have at most 1,024 bytes').waitFor()
  await page.getByLabel('To folder').fill('new ')
  await press('Move')
  await page.getByText('Moved 520 objects.').waitFor()
  expect(await page.evaluate(focusOf)).not.toBe('BODY')
  const moved = [...manyKeys.toSpliced(1, 1), 'old/a'].map((key) => `new/${key}`)
  expect(await keysIn()).toEqual(['1001', ...moved])

  await page.getByRole('searchbox').fill('new/1519')
  await page.getByRole('button', { name: 'Previous', disabled: false }).click()
  await page.getByRole('dialog', { name: 'new/1518' }).waitFor()
  expect(complaints).toEqual([])
})

test('a move raises no alarm and an upload counts no error, but a later wipe raises it', async () => {
  const directory = temporaryDirectory()
  const { page, ask, putAll, open, press } = await openConsole({ directory })
  const get = async <Result>(route: string) =>
    JSON.parse(String((await ask('GET', `/-/ui/${route}`)).body)) as Result
  await putAll(manyKeys.map((key, at) => `photos/${at < 150 ? 'a' : 'rest'}/${key}`))
  await open('#bucket=photos')
  for (const [from, to] of [
    ['a', 'b'],
    ['b', 'c'],
  ] as const) {
    await page.getByLabel(`Select ${from}`, { exact: true }).click()
    await press('Rename')
    await page.getByLabel('New name').fill(to)
    await press('Rename')
    await answerNotice(page, 'Moved 150 objects.')
  }
  const file = { name: 'note.txt', mimeType: 'text/plain', buffer: Buffer.from('note') }
  await page.locator('input[type=file]').first().setInputFiles(file)
  await page.getByText('Uploaded 1 of 1 file').waitFor()

  // In the second of a move, its objects count under both names, so the same wipe would be a smaller share.
  const nextSecondMs = Math.ceil(Date.now() / 1_000) * 1_000
  await until(() => Date.now() > nextSecondMs, 'the next second has begun')
  // The alarm for this wipe proves that the moves were judged. It must count only the wipe.
  const keys = manyKeys.slice(150, 280).map((key) => `rest/${key}`)
  await ask('POST', '/-/ui/delete?bucket=photos', { body: JSON.stringify({ keys }) })
  // A new threshold ends the rest between two readings.
  await runHosted('backpack', ['alarm', 'threshold', 'photos', '20%', '--file', directory])
  await ask('GET', '/photos/missing')
  const errors = async () => (await get<TrafficReport>('traffic')).buckets[0]?.clientErrors
  await expect.poll(errors).toBeGreaterThan(0)
  expect(await errors()).toBe(1)
  const messages = async () => (await get<Health>('health')).alarms.map(({ message }) => message).join()
  await expect.poll(messages).toMatch(/\b130 of the \d+ objects of bucket photos were deleted/)
})

test('the plan of a rewind names its objects, and covers only what the trash is narrowed to', async () => {
  const { page, ask, putAll, open, press } = await openConsole()
  await putAll(['photos/gone', 'photos/other'])
  // The field has whole seconds.
  const toMs = Math.ceil(Date.now() / 1_000) * 1_000
  await until(() => Date.now() > toMs, 'that second has begun')
  await ask('DELETE', '/photos/gone')
  await ask('PUT', '/photos/other', { body: 'newer' })
  async function planOf(search: string): Promise<string[]> {
    await open(`#bucket=photos&view=trash&search=${search}`)
    await page.getByRole('button', { name: /^Rewind/ }).click()
    await page.getByLabel('Time').fill(new Date(toMs).toISOString().slice(0, 19).replace(/:00$/, ''))
    await press('Show the plan')
    await page.getByText('1 restored').waitFor()
    await keepPictures(page, `plan-${search}`)
    return page.getByRole('dialog').getByRole('listitem').allTextContents()
  }
  expect(await planOf('')).toEqual(['gone: restored', 'other: reverted'])
  expect(await planOf('gone')).toEqual(['gone: restored'])
  await press('Rewind')
  await page.getByText('Rewound: 1 restored, 0 reverted').waitFor()
  await waitForFocus(page.getByRole('heading', { level: 1 }))
  expect(String((await ask('GET', '/photos/other')).body)).toBe('newer')
  await press('Rewind these objects')
  await page.getByLabel('Time').fill('1960-01-01T00:00')
  await press('Show the plan')
  await page
    .getByRole('alert')
    .getByText(/^Time: must be after 1970/)
    .waitFor()
})

test('the viewer shows a long key whole, confirms a restored version, and deselects what it deletes', async () => {
  const { page, ask, open, press } = await openConsole()
  const key = `${'a-long-name-'.repeat(15)}end`
  for (const body of ['first', 'second']) await ask('PUT', `/photos/${key}`, { body })
  await page.setViewportSize({ width: 390, height: 800 })
  await open('#bucket=photos')
  await page.getByLabel(`Select ${key}`).click()
  await tile(page, key).press('Enter')
  await page.getByRole('dialog').getByRole('heading', { name: key }).waitFor()
  const hiddenHeight =
    '(({ scrollHeight, clientHeight }) => scrollHeight - clientHeight)(document.querySelector("dialog h2"))'
  expect(await page.evaluate(hiddenHeight)).toBe(0)
  await page.getByText('Earlier versions').click()
  await press('Restore')
  await page.getByRole('dialog').getByText('The earlier version was restored.').waitFor()
  await keepPictures(page, 'viewer')
  await press('Delete')
  await page.getByText('Delete this object?').waitFor()
  await press('Delete')
  await page.getByText('Deleted 1 object.').waitFor()
  expect(await page.getByRole('region', { name: 'Selection' }).count()).toBe(0)
})
