// @module-tag chromium
// What a new user does in the console, from the first sign-in.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import {
  admin,
  answerNotice,
  checkPage,
  drop,
  openConsole,
  photo,
  tile,
  waitForFocus,
  withLogo,
} from './console-page.js'

const markup = `<img src=x onerror=alert(1)>"'&amp;.jpg`
const hostileNames = [markup, '100% a+b #1?w=2;.jpg', 'ünï 猫 \u202egpj.jpg', 'back\\slash.jpg']
const encoded = (key: string) => encodeURIComponent(key).replaceAll('%2F', '/')

test.each([
  ['a desk', { width: 1_280, height: 800 }, '127.0.0.1'],
  ['a phone, over plain HTTP', { width: 390, height: 800 }, 'console.test'],
])(
  'on %s: sign in, create a bucket and a key, drop photos, open one, delete and restore it',
  async (_, size, host) => {
    const { page, origin, complaints, ask, signIn, open, press } = await openConsole(admin, host)
    await page.setViewportSize(size)
    await open()
    await signIn({ ...admin, secretKey: 'wrong' })
    await page.getByRole('alert').getByText('secret key is wrong').waitFor()
    await checkPage(page)
    await signIn()

    await press('Create bucket')
    await page.getByLabel('Name').fill('trips')
    await checkPage(page)
    await press('Create')
    await page.getByText('No photos yet').waitFor()

    const directory = temporaryDirectory()
    const body = await photo()
    mkdirSync(join(directory, '<b>2026', 'may'), { recursive: true })
    for (const name of [...hostileNames, '<b>2026/may/lake.jpg']) writeFileSync(join(directory, name), body)
    await drop(
      page,
      [...hostileNames, '<b>2026'].map((name) => join(directory, name)),
    )
    await page.getByText('Uploaded 5 of 5 files').waitFor()
    for (const name of hostileNames) {
      await tile(page, name).locator('img.loaded').waitFor()
      const { headers, ...stored } = await ask('GET', `/trips/${encoded(name)}`)
      expect([stored.body, headers.get('content-type'), headers.get('cache-control')]).toEqual([
        body,
        'image/jpeg',
        undefined,
      ])
    }
    await checkPage(page)

    await tile(page, '<b>2026').click()
    await tile(page, 'may').click()
    await tile(page, 'lake.jpg').waitFor()
    await page.getByRole('heading').getByRole('link', { name: 'trips' }).click()
    await tile(page, markup).waitFor()
    await page.getByRole('searchbox').fill('100% a+')
    await expect.poll(() => page.locator('.tile .name').allTextContents()).toEqual([hostileNames[1]])
    await page.getByRole('searchbox').fill('')

    await tile(page, markup).click()
    const details = page.getByRole('dialog', { name: markup })
    await details.getByText('640 × 480').waitFor()
    await details.getByText(/^Disk \/.+: stored$/).waitFor()
    await details.locator('img.loaded').waitFor()
    await checkPage(page)
    const local = (url: string) =>
      page.evaluate<number>(`fetch(${JSON.stringify(url)}).then(({ status }) => status)`)
    const url = await details.getByRole('textbox', { name: 'URL' }).inputValue()
    expect(await local(url)).toBe(403)
    expect(await local(await details.getByRole('textbox', { name: 'Presigned link' }).inputValue())).toBe(200)
    expect(await details.getByRole('textbox', { name: 'HTML with srcset' }).inputValue()).toMatch(
      /^<img src="[^"<>' ]+" srcset="[^"<>']+ 1600w" sizes="100vw" alt="">$/,
    )
    await press('Copy URL')
    await details.getByRole('button', { name: 'Copied URL' }).waitFor()

    await press('Delete')
    await page.getByText('Delete this object?').waitFor()
    await checkPage(page)
    expect((await ask('HEAD', `/trips/${encoded(markup)}`)).status).toBe(200)
    await press('Delete')
    await tile(page, markup).waitFor({ state: 'detached' })
    expect((await ask('HEAD', `/trips/${encoded(markup)}`)).status).toBe(404)
    await answerNotice(page, 'Deleted 1 object.', 'Undo')
    await tile(page, markup).locator('img.loaded').waitFor()
    expect((await ask('GET', `/trips/${encoded(markup)}`)).body).toEqual(body)

    await page.getByRole('link', { name: 'Buckets' }).click()
    await page.getByRole('link', { name: /^trips Private 5 objects · [\d.]+ KB$/ }).waitFor()
    await checkPage(page)

    await page.getByRole('link', { name: 'Keys' }).click()
    await press('Create key')
    await page.getByLabel('Name').fill('site')
    await page.getByLabel('Read only').check()
    await page.getByLabel('trips').check()
    await checkPage(page)
    await press('Create')
    const token = await page.getByRole('textbox', { name: 'Secret key' }).inputValue()
    expect(await page.getByRole('textbox', { name: 'Environment variables' }).inputValue()).toContain(
      `=${token}\nAWS_ENDPOINT_URL=${origin}`,
    )
    await checkPage(page)
    await press('Done')
    await waitForFocus(page.getByRole('button', { name: 'Create key' }))
    await page.getByText('trips (read only)').waitFor()
    await page.getByRole('textbox', { name: 'Secret key' }).waitFor({ state: 'detached' })
    const statusOf = async (method: string) =>
      (await ask(method, `/trips/${encoded(markup)}`, { user: 'site', token })).status
    expect([await statusOf('GET'), await statusOf('DELETE')]).toEqual([200, 403])

    await press('Sign out')
    await signIn({ accessKey: 'site', secretKey: token })
    await page.getByRole('link', { name: 'Buckets' }).click()
    await page.getByRole('link', { name: /^trips/ }).click()
    await tile(page, markup).locator('img.loaded').waitFor()
    expect((await page.getByRole('button').allTextContents()).filter(Boolean)).toEqual(['Sign out', 'Sizes'])
    expect(await page.getByRole('link', { name: 'Trash' }).count()).toBe(0)
    expect(await page.getByRole('navigation').textContent()).toBe('Buckets')

    await press('Sign out')
    await signIn()
    await page.getByRole('link', { name: 'Keys' }).click()
    await press('Revoke site')
    await page.getByText('Revoke key site?').waitFor()
    await press('Revoke')
    await page.getByRole('heading', { name: 'site', exact: true }).waitFor({ state: 'detached' })
    await waitForFocus(page.getByRole('heading', { name: 'Keys' }))
    expect(await statusOf('GET')).toBe(403)

    await page.getByRole('link', { name: 'Health' }).click()
    await page.getByText('Details', { exact: true }).click()
    await page.getByRole('row', { name: /^node-statistics ok/ }).waitFor()
    await checkPage(page)
    expect(complaints).toEqual([])
  },
)

test('an open server needs no sign-in, and its first key closes it without locking the user out', async () => {
  const { page, setupCode, complaints, ask, open, press } = await openConsole()
  await open('#view=keys')
  await page.getByText('No keys').waitFor()
  await press('Create key')
  await page.getByLabel('Name').fill('first')
  await page.getByLabel('Setup code').fill('a guess')
  await press('Create')
  await page.getByRole('alert').getByText('The setup code is missing or wrong').waitFor()
  await page.getByLabel('Setup code').fill(setupCode)
  await press('Create')
  await page.getByRole('button', { name: 'Done' }).click()
  await page.getByText('Signed in', { exact: true }).waitFor()
  await page.reload()
  await page.getByRole('link', { name: 'Buckets' }).click()
  await page.getByRole('link', { name: /^photos Private/ }).waitFor()
  expect([(await ask('GET', '/photos')).status, complaints]).toEqual([403, []])
})

test('the keyboard reaches a photo, its neighbour and its metadata, and a name with dots deletes only its own object', async () => {
  const { page, complaints, ask, open, press } = await openConsole()
  const headers = {
    'x-amz-meta-note': '<script>alert(1)</script>',
    'x-backpack-expires-at': 'Fri, 15 Jun 2035 12:00:00 GMT',
  }
  for (const key of ['b', 'a/../..', 'a/../b'])
    await ask('PUT', `/photos/${key}`, { body: await photo(), headers })
  await open('#bucket=photos&folder=a/../')
  await tile(page, '..').locator('img.loaded').waitFor()
  await page.getByRole('button', { name: 'Upload', exact: true }).focus()
  for (const key of ['Tab', 'ArrowRight', 'Enter']) await page.keyboard.press(key)
  await page.getByRole('dialog', { name: 'a/../b' }).getByText(headers['x-amz-meta-note']).waitFor()
  await page.getByText('Jun 15, 2035').waitFor()
  await page.keyboard.press('ArrowLeft')
  await page.getByRole('dialog', { name: 'a/../..' }).waitFor()
  await page.keyboard.press('Escape')
  await waitForFocus(tile(page, '..'))
  for (const key of ['ArrowRight', 'Enter']) await page.keyboard.press(key)
  await page.getByRole('dialog', { name: 'a/../b' }).getByRole('button', { name: 'Delete' }).click()
  await page.getByText('Delete this object?').waitFor()
  await press('Delete')
  await tile(page, 'b').waitFor({ state: 'detached' })
  await waitForFocus(tile(page, '..'))
  expect([(await ask('HEAD', '/photos/a/../b')).status, (await ask('HEAD', '/photos/b')).status]).toEqual([
    404, 200,
  ])

  await page.getByText('Deleted 1 object.').waitFor()
  await page.keyboard.press('Control+z')
  await tile(page, 'b').waitFor()
  expect(complaints).toEqual([])
})

test('an upload replaces an object only on request, and a refusal names its cause', async () => {
  const { page, setupCode, ask, open, press } = await openConsole()
  await ask('PUT', '/photos/cat.jpg', { body: 'old' })
  await ask('POST', '/-/ui/setting?bucket=photos&name=accept', {
    body: JSON.stringify({ types: ['jpeg'], anything: false }),
    headers: { 'x-backpack-setup-code': setupCode },
  })
  await open('#bucket=photos')
  const buffer = await photo()
  await page
    .locator('input[type=file]')
    .first()
    .setInputFiles([
      { name: 'cat.jpg', mimeType: 'image/jpeg', buffer },
      { name: 'notes.txt', mimeType: 'text/plain', buffer: Buffer.from('text') },
    ])
  await page.getByText('Uploaded 0 of 2 files').waitFor()
  await page.getByText('accepts only image/jpeg').waitFor()
  await checkPage(page)
  expect((await ask('GET', '/photos/cat.jpg')).body.toString()).toBe('old')
  await press('Replace 1 object')
  await page.getByText('Uploaded 1 of 2 files').waitFor()
  expect((await ask('GET', '/photos/cat.jpg')).body).toEqual(buffer)
})

test('a placeholder stands in until an allowed variant arrives, also if the clock of the browser is wrong', async () => {
  const { page, ask, open, signIn } = await openConsole({
    ...admin,
    images: { describe: true, widths: [100, 640, 900] },
  })
  await ask('PUT', '/photos/cat.jpg', { body: await photo(2_000, 1_000) })
  await page.clock.setFixedTime(Date.now() - 86_400_000)
  let release = () => {}
  const released = new Promise<void>((resolve) => (release = resolve))
  await page.route(/[?&]w=/, (route) => released.then(() => route.continue()))
  await open('#bucket=photos')
  await signIn()
  const placeholder = (await page.locator('img.placeholder').getAttribute('src')) ?? ''
  const { dominant } = await sharp(Buffer.from(placeholder.split(',')[1]!, 'base64')).stats()
  expect(dominant.g - dominant.r).toBeGreaterThan(80)
  release()
  expect(
    await page.locator('img.loaded').evaluate((image) => (image as { naturalWidth?: number }).naturalWidth),
  ).toBe(640)
})

test('every form of the settings changes the bucket, and shows the result after a reload', async () => {
  const { page, complaints, ask, open, signIn, press } = await openConsole({ ...admin, images: withLogo() })
  await ask('PUT', '/photos/public/cat.jpg', { body: await photo() })
  await ask('POST', '/-/ui/keys', {
    body: JSON.stringify({ accessKey: 'ops', buckets: [], readOnly: false, admin: true }),
  })
  const anonymously = async (target: string) => (await ask('GET', target, { user: undefined })).status
  async function save(title: string, result: string): Promise<void> {
    const section = page.getByRole('region', { name: title })
    await section.getByRole('button', { name: 'Save' }).click()
    await section.getByText(result).waitFor()
  }
  await open('#view=settings&bucket=photos')
  await signIn()

  await page.getByLabel('Some folders').check()
  await page.getByLabel('Public folders').fill('public/*')
  await save('Public access', 'Opens in bucket photos: anybody may read "public/*"')
  expect([await anonymously('/photos/public/cat.jpg'), await anonymously('/photos/other')]).toEqual([
    200, 403,
  ])
  await page.getByLabel('Nothing').check()
  await save('Public access', 'grants no anonymous access')

  await page.getByLabel('Variants in some sizes').check()
  await page.getByLabel('Widths').fill('wide')
  await save('Public access', 'widths: must be whole numbers')
  await page.getByLabel('Widths').fill('400, 800')
  await save('Public access', 'the originals are private')
  expect([
    await anonymously('/photos/public/cat.jpg?w=400'),
    await anonymously('/photos/public/cat.jpg'),
  ]).toEqual([200, 403])

  await page.getByLabel('Watermark').selectOption('logo')
  await save('Public access', 'with the watermark logo: widths 400 800')
  await page.getByLabel('Widths').fill('400, 900')
  await save('Public access', 'with the watermark logo: widths 400 900')
  await page.getByLabel('Widths').fill('400, 800')
  await page.getByLabel('Watermark').selectOption('')
  await save('Public access', 'requires no watermark')

  await page.getByRole('region', { name: 'Access of keys' }).getByRole('combobox').selectOption('ops')
  await save('Access of keys', 'User "ops" of bucket photos may')
  await page.getByLabel('Only images').check()
  await page.getByLabel('Largest file').fill('2mb')
  await save('Accepted files', 'up to 2mb')
  await page.getByLabel('Allowed origins').fill('https://example.com')
  await save('Cross-origin requests', 'Web pages from https://example.com')
  await page.getByLabel('An opaque ETag').check()
  await save('ETags', 'get opaque ETags')
  await checkPage(page)

  await page.reload()
  const values = ['Widths', 'Largest file', 'Allowed origins'].map((label) =>
    page.getByLabel(label).inputValue(),
  )
  expect(await Promise.all(values)).toEqual(['400, 800', '2mb', 'https://example.com'])
  expect(await page.getByLabel('An opaque ETag').isChecked()).toBe(true)
  await press('Delete bucket')
  await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
  await page.getByRole('alert').getByText('is not empty').waitFor()
  expect(complaints).toEqual([])
})
