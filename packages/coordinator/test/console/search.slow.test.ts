// @module-tag chromium
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect, test } from 'vitest'
import {
  admin,
  answerNotice,
  checkPage,
  keepPictures,
  namesOn,
  openConsole,
  photo,
  tile,
  waitForFocus,
} from './console-page.js'

const phone = { width: 360, height: 740 }

test('a key, a prefix or a URL opens its photo or folder, also in another bucket and in the trash', async () => {
  const { page, origin, open, ask, signIn, press, complaints } = await openConsole(admin)
  const body = await photo(64, 48)
  await ask('PUT', '/shop')
  for (const path of [
    'photos/listings/2026/IMG%201%C3%A4.jpg',
    'photos/listings/2026/b.jpg',
    'photos/root.jpg',
    'photos/old/gone.jpg',
    'photos/old/other.jpg',
    'shop/p/1.jpg',
  ])
    await ask('PUT', `/${path}`, { body, headers: { 'content-type': 'image/jpeg' } })
  for (const name of ['gone', 'other']) await ask('DELETE', `/photos/old/${name}.jpg`)
  await open()
  await signIn()
  const field = page.getByRole('searchbox')
  const route = () => Object.fromEntries(new URLSearchParams(new URL(page.url()).hash.slice(1)))
  const found = { bucket: 'photos', folder: 'listings/2026/', object: 'listings/2026/IMG 1ä.jpg' }
  const inShop = { bucket: 'shop', folder: 'p/', object: 'p/1.jpg' }
  const trash = { view: 'trash', bucket: 'photos', folder: 'old/' }
  for (const [start, text, expected] of [
    ['', found.object, found],
    ['#bucket=photos', found.object, found],
    ['#bucket=photos', `${origin}/photos/listings/2026/IMG%201%C3%A4.jpg?w=400&X-Amz-Signature=1f`, found],
    ['#bucket=photos&view=trash', 'https://cdn.example.com/listings/2026/IMG%201%C3%A4.jpg', found],
    ['#bucket=photos', 'https://shop.s3.example.com/p/1.jpg', inShop],
    ['#bucket=photos', 'https://cdn.example.com/p/1.jpg', inShop],
    ['#bucket=photos', 'listings/2026', { bucket: 'photos', folder: 'listings/2026/' }],
    ['#bucket=photos', 'listings/2026/IM', { bucket: 'photos', folder: 'listings/2026/', search: 'IM' }],
    ['#bucket=photos', 'old/', trash],
    ['#bucket=shop', `${origin}/photos/old/gone.jpg`, { ...trash, search: 'gone.jpg' }],
  ] as const) {
    await open('#view=keys')
    await page.getByRole('heading', { level: 1, name: /keys/i }).waitFor()
    await open(start || '#')
    await field.fill(text)
    await expect.poll(route, { message: text }).toEqual(expected)
    if ('object' in expected) await page.getByRole('dialog').getByAltText(expected.object).waitFor()
  }

  // Only what the search shows is restored.
  await expect.poll(() => namesOn(page)).toEqual(['gone.jpg'])
  await field.fill('old/gone.jpg')
  await expect.poll(() => field.inputValue()).toBe('gone.jpg')
  await page.setViewportSize(phone)
  await checkPage(page)
  await tile(page, 'gone.jpg').click()
  await press('Select all')
  await press('Restore')
  await answerNotice(page, 'Restored')
  expect([
    (await ask('HEAD', '/photos/old/gone.jpg')).status,
    (await ask('HEAD', '/photos/old/other.jpg')).status,
  ]).toEqual([200, 404])

  // What is typed waits for Enter, and closing the photo shows its whole folder.
  await open('#bucket=photos&folder=listings/2026/')
  await tile(page, 'b.jpg').waitFor()
  await field.pressSequentially('listings/2026/b.jpg')
  await page.getByText('Press Enter to open it.').waitFor()
  await field.press('Enter')
  await press('Close')
  await expect.poll(() => namesOn(page)).toEqual(['IMG 1ä.jpg', 'b.jpg'])
  await field.fill('https://cdn.example.com/photos/none.jpg?signature=1f')
  await page.getByText('No object or folder has this key, prefix or URL.').waitFor()
  expect(page.url()).not.toContain('signature')
  await checkPage(page)
  await field.fill('root.jpg')
  await field.press('Enter')
  await expect.poll(route).toEqual({ bucket: 'photos', object: 'root.jpg' })
  expect(complaints).toEqual([])
})

test("a photo is found by the site's own URL, and several matches are a choice that begins with the open bucket", async () => {
  const { page, open, ask, putAll, press, complaints } = await openConsole()
  await ask('PUT', '/media')
  await putAll(['media/listings/a.jpg', 'media/listings/b.jpg', 'photos/listings/b.jpg', 'media/top.jpg'])
  await open('#bucket=media')
  const field = page.getByRole('searchbox')
  for (const start of ['https://photos.example.com', 'https://cdn.example.com/uploads']) {
    await field.fill(`${start}/listings/a.jpg?w=400`)
    await page.getByRole('dialog', { name: 'listings/a.jpg' }).waitFor()
    await press('Close')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
  }
  const choices = page.getByRole('list', { name: 'Matches' }).getByRole('link')
  // Another photo may have the same file name.
  await field.fill('https://cdn.example.com/listings/7/top.jpg')
  await expect.poll(() => choices.allTextContents()).toEqual(['media/top.jpg'])
  await field.fill('https://photos.example.com/listings/b.jpg')
  await expect
    .poll(() => choices.allTextContents())
    .toEqual(['media/listings/b.jpg', 'photos/listings/b.jpg'])
  await keepPictures(page, 'matches')
  await choices.last().click()
  await page.getByRole('dialog', { name: 'listings/b.jpg' }).waitFor()
  expect([page.url().includes('bucket=photos'), complaints]).toEqual([true, []])
})

test('the search looks in every bucket, says where it has not looked, and a late Enter keeps the photo', async () => {
  const directory = temporaryDirectory()
  const { page, open, ask, putAll, signIn, press } = await openConsole({ ...admin, directory })
  for (let at = 10; at < 51; at++) await ask('PUT', `/bucket-${at}`)
  await putAll(['photos/a.jpg', 'photos/b.jpg', 'photos/far/c.jpg'])
  await open()
  await signIn()
  const field = page.getByRole('searchbox')
  await field.fill('far/c.jpg')
  await page.getByRole('dialog', { name: 'far/c.jpg' }).waitFor()

  await open('#bucket=photos')
  await tile(page, 'a.jpg').waitFor()
  await field.fill('b.jpg')
  await page.getByRole('button', { name: 'Previous', disabled: false }).waitFor()
  await page.keyboard.press('Enter')
  expect(page.url()).toContain('object=b.jpg')
  await press('Close')

  await page.route('**/bucket-10/**', (route) => route.fulfill({ status: 503 }))
  await field.fill('far/none.jpg')
  await page.getByText('The search was incomplete. It failed in bucket-10.').waitFor()

  const words = [
    'key',
    'create',
    'reader',
    '--bucket',
    'photos',
    '--read-only',
    '--json',
    '--file',
    directory,
  ]
  const reader = JSON.parse((await runHosted('backpack', words)).stdout) as typeof admin
  await press('Sign out')
  await signIn(reader)
  await field.fill('far/none.jpg')
  await page.getByText('Your key cannot search the trash of photos.').waitFor()
  await keepPictures(page, 'incomplete')
  await field.fill('none')
  expect(await page.locator('.empty').textContent()).not.toContain('trash')
})

test('the latest uploads show the newest first, to readers but not to strangers', async () => {
  const directory = temporaryDirectory()
  const { page, open, ask, signIn, press, complaints } = await openConsole({ ...admin, directory })
  for (const key of ['z/1', 'a/2', 'gone', 'm/3', 'z/1']) {
    await ask('PUT', `/photos/${key}`, { body: key })
    const doneMs = Date.now()
    await expect.poll(() => Date.now()).toBeGreaterThan(doneMs)
  }
  await ask('DELETE', '/photos/gone')
  const run = (...args: string[]) => runHosted('backpack', [...args, '--file', directory])
  const { stdout } = await run('key', 'create', 'reader', '--bucket', 'photos', '--read-only', '--json')
  await ask('PUT', '/photos?acl', { headers: { 'x-amz-acl': 'public-read' } })
  expect((await ask('GET', '/photos', { user: undefined })).status).toBe(200)
  for (const [method, route] of [
    ['POST', 'latest'],
    ['GET', 'rules'],
  ] as const)
    expect(
      (
        await ask(method, `/-/ui/${route}?bucket=photos`, {
          user: undefined,
          ...(method === 'POST' && { body: '{}' }),
        })
      ).status,
    ).toBe(403)
  await open('#view=sign-in')
  await signIn(JSON.parse(stdout) as typeof admin)
  await page.getByRole('button', { name: 'Sign out' }).waitFor()
  await open('#bucket=photos')
  await page.getByRole('link', { name: 'Latest uploads' }).click()
  await expect.poll(() => namesOn(page)).toEqual(['z/1', 'm/3', 'a/2'])
  await ask('PUT', '/photos/new', { body: 'new' })
  await press('Refresh')
  await expect.poll(() => namesOn(page)).toEqual(['new', 'z/1', 'm/3', 'a/2'])
  await page.setViewportSize(phone)
  await checkPage(page)
  await tile(page, 'm/3').click()
  await page.getByRole('dialog', { name: 'm/3' }).waitFor()
  expect(complaints).toEqual([])
})

test('the settings show the lifecycle rules and the webhook, without its secrets', async () => {
  const directory = temporaryDirectory()
  const { page, open, ask, complaints } = await openConsole({ directory })
  const rules = page.getByRole('region', { name: 'Lifecycle rules' })
  const webhook = page.getByRole('region', { name: 'Webhook' })
  await open('#bucket=photos&view=settings')
  await rules.getByText('There are none').waitFor()
  await webhook.getByText('backpack bucket notify photos URL --file').waitFor()
  const rule =
    '<ID>&lt;b>drafts</ID><Status>Disabled</Status><Filter><Prefix>tmp/</Prefix></Filter><Expiration><Days>7</Days></Expiration>'
  const body = `<LifecycleConfiguration><Rule>${rule}</Rule></LifecycleConfiguration>`
  expect((await ask('PUT', '/photos?lifecycle', { body })).status).toBe(200)
  const { stdout } = await runHosted('backpack', [
    'bucket',
    'notify',
    'photos',
    'https://app.example.com/hook/t0ken',
    '--suffix',
    '.jpg',
    '--file',
    directory,
  ])
  expect(stdout).toContain('whsec_')
  await page.setViewportSize(phone)
  await page.reload()
  await expect
    .poll(() => rules.textContent())
    .toContain('<b>drafts DisabledAfter 7 days, it deletes objects whose key begins with “tmp/”.')
  await expect.poll(() => webhook.textContent()).toMatch(/https:\/\/app\.example\.comEvents.*Suffix\.jpg/)
  expect(String((await ask('GET', '/-/ui/rules?bucket=photos')).body)).toMatch(
    /^(?!.*(whsec_|t0ken)).*receiver/,
  )
  await checkPage(page)
  expect(complaints).toEqual([])
})

test('the focus follows the keys that jump, and the wheel', async () => {
  const { page, open, ask } = await openConsole()
  for (let at = 1_000; at < 1_300; at += 20)
    await Promise.all(Array.from({ length: 20 }, (_, more) => ask('PUT', `/photos/${at + more}`)))
  await open('#bucket=photos')
  await tile(page, '1000').focus()
  const focused = () => page.evaluate<number>('Number(document.activeElement.title)')
  async function expectArrowsToWork(): Promise<void> {
    await expect
      .poll(() =>
        page.evaluate(
          '(({ top, bottom }) => top >= 0 && bottom <= innerHeight + 1)(document.activeElement.getBoundingClientRect())',
        ),
      )
      .toBe(true)
    const before = await focused()
    await page.keyboard.press('ArrowLeft')
    await waitForFocus(tile(page, String(before - 1)))
  }
  await page.keyboard.press('End')
  await waitForFocus(tile(page, '1299'))
  await expectArrowsToWork()
  await page.keyboard.press('Home')
  await waitForFocus(tile(page, '1000'))
  for (const key of ['PageDown', 'PageDown', 'PageDown', 'PageUp']) {
    const before = await focused()
    await page.keyboard.press(key)
    await expect
      .poll(async () => ((await focused()) - before) * (key === 'PageUp' ? -1 : 1))
      .toBeGreaterThan(10)
  }
  await expectArrowsToWork()
  await page.evaluate('scrollBy(0, 4_000)')
  await expect.poll(focused).toBeGreaterThan(1_100)
  await expectArrowsToWork()
})

test('Sizes lists the subfolders, the largest first', async () => {
  const { page, open, ask, signIn, press } = await openConsole(admin)
  for (const [path, size] of Object.entries({ 'u/1/a': 10, 'u/2/a': 300, 'u/2/b/c': 400, 'v/a': 999 }))
    await ask('PUT', `/photos/${path}`, { body: 'x'.repeat(size) })
  await open('#bucket=photos&folder=u/')
  await signIn()
  await press('Sizes')
  const rows = page.getByRole('dialog').getByRole('cell')
  await expect
    .poll(() => rows.allTextContents(), { timeout: 20_000 })
    .toEqual(['2/', '2', '700 B', '1/', '1', '10 B'])
  await keepPictures(page, 'sizes')
})
