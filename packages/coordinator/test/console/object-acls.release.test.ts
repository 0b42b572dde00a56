// @module-tag chromium
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { admin, answerNotice, checkPage, openConsole, photo, tile } from './console-page.js'

test('the console shows which objects are public', async () => {
  const directory = temporaryDirectory()
  const { page, open, ask, signIn, complaints } = await openConsole({ directory, ...admin })
  await runHosted('backpack', ['bucket', 'object-acls', 'photos', '--file', directory])
  await ask('PUT', '/photos/Public', { headers: { 'x-amz-acl': 'public-read' } })
  await ask('PUT', '/photos/Private')
  await open()
  await signIn()
  await page.getByText('Partly public').waitFor()
  for (const access of ['Public', 'Private']) {
    await open(`#bucket=photos&object=${access}`)
    await expect.poll(() => page.locator('dl').textContent()).toContain(`Access${access}`)
  }
  await open('#bucket=photos&view=settings')
  await page.getByText('anybody may read the objects with the ACL public-read').waitFor()
  const section = page.getByRole('region', { name: 'Public access' })
  await page.getByLabel('Every object').check()
  for (const [answer, result] of Object.entries({
    Cancel: 'Nothing was changed',
    Change: 'Opens in bucket photos',
  })) {
    await section.getByRole('button', { name: 'Save' }).click()
    await page.getByRole('dialog').getByRole('button', { name: answer }).click()
    await section.getByText(result).waitFor()
  }
  await page.getByLabel('Objects that are public now').check()
  await section.getByRole('button', { name: 'Save' }).click()
  await section.getByText(/is public: .* from before ACLs/).waitFor()
  expect(complaints).toEqual([])
})

test('the console publishes and withdraws, keeps the ACL of a replacement, and names what stays private', async () => {
  const directory = temporaryDirectory()
  const { page, server, open, ask, signIn, press, complaints } = await openConsole({ directory, ...admin })
  await runHosted('backpack', ['bucket', 'object-acls', 'photos', '--file', directory])
  const names = ['cat.jpg', 'dog.jpg', 'shop/a.jpg']
  const visit = async (name: string) =>
    (await fetch(`${server.url}/photos/${name}`, { method: 'HEAD' })).status
  const statuses = () => Promise.all(names.map(visit))
  for (const name of names) await ask('PUT', `/photos/${name}`, { body: await photo() })
  await open('#bucket=photos')
  await signIn()
  for (const name of ['cat.jpg', 'shop']) await page.getByRole('checkbox', { name }).click()
  await press('Make public')
  await page.getByText('including any GPS position').waitFor()
  await press('Make public')
  await answerNotice(page, 'Published 2 objects.')
  await tile(page, 'cat.jpg').getByText('Public').waitFor()
  expect(await statuses()).toEqual([200, 403, 200])

  const buffer = await photo(320)
  const files = names.slice(0, 2).map((name) => ({ name, mimeType: 'image/jpeg', buffer }))
  await page.locator('input[type=file]').first().setInputFiles(files)
  await page.getByText('Its replacement will be public too').waitFor()
  await press('Replace 2 objects')
  await page.getByText('Uploaded 2 of 2 files').waitFor()
  expect(await statuses()).toEqual([200, 403, 200])

  await page.setViewportSize({ width: 390, height: 800 })
  await page.getByRole('checkbox', { name: 'cat.jpg' }).click()
  await checkPage(page)
  await press('Clear the selection')
  await tile(page, 'cat.jpg').click()
  await press('Make private')
  await page.getByText('needs a key or a signed link. Browsers').waitFor()
  await press('Make private')
  await page.getByRole('button', { name: 'Make public' }).waitFor()
  expect(await statuses()).toEqual([403, 403, 200])

  await ask('PUT', '/photos/shop/a.jpg', { body: buffer })
  await open('#bucket=photos&object=shop/a.jpg')
  await page.getByRole('heading', { name: 'shop/a.jpg' }).waitFor()
  await page.getByText('Earlier versions').click()
  await page.getByRole('button', { name: 'Restore' }).first().click()
  await page.getByRole('checkbox', { name: 'shop/a.jpg', checked: true }).waitFor()
  expect(await statuses()).toEqual([403, 403, 403])
  await press('Make public')
  await expect.poll(statuses).toEqual([403, 403, 200])
  expect(complaints).toEqual([])
})

test('the console asks before a move into a folder that has become public', async () => {
  const directory = temporaryDirectory()
  const { page, server, open, ask, signIn, press } = await openConsole({ directory, ...admin })
  await ask('PUT', '/photos/passport')
  await open('#bucket=photos')
  await signIn()
  await page.getByRole('checkbox', { name: 'passport' }).click()
  await press('Move')
  await page.getByLabel('To folder').fill('shop')
  await runHosted('backpack', ['bucket', 'allow', 'photos', '*', '--prefix', 'shop/', '--file', directory])
  await press('Move')
  await page.getByText('Opens: anybody may read what moves to "shop/passport"').waitFor()
  const isPublic = async () => (await fetch(`${server.url}/photos/shop/passport`, { method: 'HEAD' })).ok
  expect(await isPublic()).toBe(false)
  await press('Continue')
  await answerNotice(page, 'Moved 1 object.')
  expect(await isPublic()).toBe(true)
})

test('a rewind and the trash offer to publish what they leave private', async () => {
  const directory = temporaryDirectory()
  const { page, server, open, ask, signIn, press, complaints } = await openConsole({ directory, ...admin })
  await runHosted('backpack', ['bucket', 'object-acls', 'photos', '--file', directory])
  const names = ['deleted', 'renamed', 'replaced', 'withdrawn']
  const visit = async (name: string) =>
    (await fetch(`${server.url}/photos/shop/${name}`, { method: 'HEAD' })).status
  const statuses = () => Promise.all(names.map(visit))
  for (const name of names)
    await ask('PUT', `/photos/shop/${name}`, { body: name, headers: { 'x-amz-acl': 'public-read' } })
  // The field has whole seconds.
  const toMs = Math.ceil(Date.now() / 1_000) * 1_000
  await until(() => Date.now() > toMs, 'that second has begun')
  await ask('PUT', '/photos/archive', { body: 'renamed' })
  await ask('PUT', '/photos/shop/replaced', { body: 'other' })
  await ask('PUT', '/photos/shop/withdrawn', { body: 'withdrawn' })
  for (const name of ['deleted', 'renamed']) await ask('DELETE', `/photos/shop/${name}`)
  await open('#bucket=photos&folder=shop/')
  await signIn()
  await page.getByRole('link', { name: 'Trash' }).click()
  await tile(page, 'renamed').click()
  await press('Restore')
  await page.getByRole('dialog').getByRole('checkbox', { name: 'shop/renamed', checked: false }).check()
  expect(await statuses()).toEqual([403, 403, 403, 403])
  await press('Make public')
  await expect.poll(statuses).toEqual([403, 200, 403, 403])

  await press('Rewind this folder')
  await page.getByLabel('Time').fill(new Date(toMs).toISOString().slice(0, 19).replace(/:00$/, ''))
  await press('Show the plan')
  await press('Rewind')
  await page.getByRole('checkbox', { name: 'shop/withdrawn', checked: false }).waitFor()
  expect(await statuses()).toEqual([200, 200, 403, 403])
  await press('Make public')
  await expect.poll(statuses).toEqual([200, 200, 200, 403])
  expect(complaints).toEqual([])
})
