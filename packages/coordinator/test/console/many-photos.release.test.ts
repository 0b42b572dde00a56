// @module-tag chromium
// @module-tag ffmpeg
// @module-tag python3
// What the owner does with many photos, and what the console says about their safety.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import sharp from 'sharp'
import { describe, expect, test } from 'vitest'
import {
  admin,
  answerNotice,
  checkPage,
  namesOn,
  openConsole,
  type Page,
  photo,
  tile,
  unzip,
} from './console-page.js'

const exif = {
  IFD0: { Make: 'NIKON', Model: 'COOLPIX P6000' },
  IFD2: { DateTimeOriginal: '2008:10:22 16:28:39' },
  IFD3: { GPSLatitudeRef: 'N', GPSLatitude: '43/1 28/1 2/1' },
}

async function swipe(page: Page, across: number): Promise<void> {
  const session = await page.context().newCDPSession(page)
  const points = { touchStart: [{ x: 200, y: 150 }], touchMove: [{ x: 200 + across, y: 155 }], touchEnd: [] }
  for (const type of ['touchStart', 'touchMove', 'touchEnd'] as const)
    await session.send('Input.dispatchTouchEvent', { type, touchPoints: points[type] })
}

describe.each([
  ['a desk', { width: 1_280, height: 800 }, '127.0.0.1'],
  ['a phone', { width: 390, height: 800 }, 'console.test'],
])('on %s', (device, size, host) => {
  const isPhone = device === 'a phone'

  async function signedIn(files: Record<string, Buffer | string>, fragment = '#bucket=photos') {
    const opened = await openConsole(admin, host)
    const { page, ask } = opened
    for (const [key, body] of Object.entries(files)) await ask('PUT', `/photos/${key}`, { body })
    await page.setViewportSize(size)
    await opened.open(fragment)
    await opened.signIn()
    const select = (name: string) =>
      page.getByLabel(`Select ${name}`, { exact: true })[isPhone ? 'tap' : 'click']()
    const keys = async () => (await ask('GET', '/photos')).body.toString().match(/(?<=<Key>)[^<]*/g) ?? []
    const shows = (names: string[]) => expect.poll(() => namesOn(page)).toEqual(names)
    return { ...opened, select, keys, shows }
  }

  test('upload a folder, select, download, move, rename, delete and restore', async () => {
    const { page, ask, press, select, keys, shows, complaints } = await signedIn({ 'best/c.jpg': 'taken' })
    const body = await photo()
    const directory = join(temporaryDirectory(), 'trip')
    mkdirSync(join(directory, 'sub'), { recursive: true })
    for (const name of ['a.jpg', 'b.jpg', 'c.jpg', 'd.jpg', 'sub/e.jpg', '.DS_Store', 'sub/._e.jpg'])
      writeFileSync(join(directory, name), body)
    let refusals = 0
    await page.route('**/trip/b.jpg', (route) =>
      route.request().method() === 'PUT' && refusals++ === 0
        ? route.fulfill({ status: 503 })
        : route.continue(),
    )
    const chooser = page.waitForEvent('filechooser')
    await press('Upload folder')
    await (await chooser).setFiles(directory)
    await page
      .getByRole('region', { name: 'Uploads' })
      .filter({ hasText: /Uploaded 5 of 5.*Skipped 2 hidden or system files/ })
      .waitFor()
    expect(refusals).toBe(2)
    await page.getByRole('region', { name: 'Uploads' }).waitFor({ state: 'detached' })

    await tile(page, 'trip').click()
    await select('sub')
    if (isPhone) for (const name of ['a.jpg', 'b.jpg', 'c.jpg']) await tile(page, name).tap()
    else {
      await tile(page, 'b.jpg').click({ modifiers: ['Shift'] })
      await page.keyboard.press('Shift+ArrowRight')
      for (const key of ['ArrowRight', 'Space']) await page.keyboard.press(key)
      await page.getByText('5 selected').waitFor()
      await page.keyboard.press('Space')
    }
    await page.getByText('4 selected').waitFor()
    await checkPage(page)
    const downloading = page.waitForEvent('download')
    await press('Download')
    const download = await downloading
    const content = body.toString('latin1')
    expect([download.suggestedFilename(), unzip(await download.path())]).toEqual([
      'trip.zip',
      { 'a.jpg': content, 'b.jpg': content, 'c.jpg': content, 'sub/e.jpg': content },
    ])

    const all = await keys()
    await press('Move')
    await page.getByLabel('To folder').fill('trip/sub/deeper')
    await press('Move')
    await page.getByText('cannot move into itself').waitFor()
    await page.getByLabel('To folder').fill('best')
    await press('Move')
    await page.getByText('trip/c.jpg: best/c.jpg exists already.').waitFor()
    await checkPage(page)
    expect(await keys()).toEqual([
      'best/a.jpg',
      'best/b.jpg',
      'best/c.jpg',
      'best/sub/e.jpg',
      'trip/c.jpg',
      'trip/d.jpg',
    ])
    await answerNotice(page, 'Moved 3 objects. Could not move 1.', 'Undo')
    await shows(['sub', 'a.jpg', 'b.jpg', 'c.jpg', 'd.jpg'])
    expect(await keys()).toEqual(all)

    await select('sub')
    await press('Rename')
    await page.getByLabel('New name').fill('more')
    await press('Rename')
    await answerNotice(page, 'Moved 1 object.')
    await select('d.jpg')
    await press('Select all')
    await press('Delete')
    await page.getByText('4 objects, and everything in 1 folder').waitFor()
    await press('Delete')
    await page.getByText('No photos yet').waitFor()
    await ask('PUT', '/photos/trip/a.jpg', { body: 'newer' })
    await answerNotice(page, 'Deleted 5 objects.', 'Undo')
    await page.getByText('trip/a.jpg: It was written again meanwhile.').waitFor()
    await answerNotice(page, 'Restored 4 objects.')
    expect((await ask('GET', '/photos/trip/a.jpg')).body.toString()).toBe('newer')

    for (const name of ['b.jpg', 'd.jpg']) {
      await select(name)
      await press('Delete')
      await page.getByText('Delete this object?').waitFor()
      await press('Delete')
      await answerNotice(page, 'Deleted 1 object.')
    }
    await page.getByRole('link', { name: 'Trash' }).click()
    await shows(['d.jpg', 'b.jpg', 'sub/e.jpg'])
    await tile(page, 'b.jpg').locator('img[src^="data:image/webp"]').waitFor()
    await tile(page, 'b.jpg').click()
    await checkPage(page)
    await press('Restore')
    await shows(['d.jpg', 'sub/e.jpg'])
    expect((await ask('GET', '/photos/trip/b.jpg')).body).toEqual(body)
    expect(complaints).toEqual([])
  })

  test('search, sort, view a photo and a video, share, and go back to an earlier version', async () => {
    const video = join(temporaryDirectory(), 'clip.webm')
    execFileSync('ffmpeg', [
      '-v',
      'error',
      '-f',
      'lavfi',
      '-i',
      'testsrc=d=1:s=64x48',
      '-c:v',
      'libvpx',
      video,
    ])
    const located = await sharp(await photo(2_000, 1_500))
      .withExif(exif)
      .jpeg()
      .toBuffer()
    const files = { 'DSCN0010.jpg': located, 'beach.jpg': await photo(), 'clip.webm': readFileSync(video) }
    const { page, ask, press, shows, complaints } = await signedIn(files)
    await shows(['DSCN0010.jpg', 'beach.jpg', 'clip.webm'])
    await page.getByRole('searchbox').fill('scn00')
    await shows(['DSCN0010.jpg'])
    await page.getByRole('searchbox').fill('')
    await page.getByLabel('Order').selectOption('Largest first')
    await press('Show as a list')
    await shows(
      Object.entries(files)
        .sort(([, one], [, other]) => other.length - one.length)
        .map(([name]) => name),
    )
    expect(await tile(page, 'beach.jpg').textContent()).toMatch(/^beach\.jpg [\d.]+ KB\w+ \d+, \d{4}/)
    await checkPage(page)
    await page.getByLabel('Order').selectOption('By name')
    await shows(['DSCN0010.jpg', 'beach.jpg', 'clip.webm'])

    await tile(page, 'DSCN0010.jpg').click()
    for (const text of [/Oct 22, 2008, 4:28\sPM/, 'NIKON COOLPIX P6000', 'contains a GPS position'])
      await page.getByText(text).waitFor()
    const link = page.getByRole('textbox', { name: 'Presigned link' })
    const fetched = async (url: string) => {
      const { pathname, search, host: signedHost } = new URL(url)
      return ask('GET', pathname + search, { user: undefined, headers: { host: signedHost } })
    }
    const shared = await link.inputValue()
    const { width, exif: kept } = await sharp((await fetched(shared)).body).metadata()
    expect([width, kept, (await fetched(shared.replace('&w=1600', ''))).status]).toEqual([
      1_600,
      undefined,
      403,
    ])
    await page.getByLabel('Share').selectOption('The original, with its metadata')
    await page.getByText('can see where it was taken').waitFor()
    expect(await page.getByRole('textbox').count()).toBe(0)
    await checkPage(page)
    await press('Link it anyway')
    expect((await fetched(await link.inputValue())).body).toEqual(located)

    await press('Full screen')
    expect((await page.locator('.details > .frame').boundingBox())?.width).toBe(size.width)
    await checkPage(page)
    const step = (across: number) =>
      isPhone ? swipe(page, across) : page.keyboard.press(across < 0 ? 'ArrowRight' : 'ArrowLeft')
    await step(-120)
    await page.getByRole('img', { name: 'beach.jpg' }).waitFor()
    await step(-120)
    await page.locator('video').evaluate((player) => (player as unknown as { play(): Promise<void> }).play())
    await expect.poll(() => page.evaluate(`document.querySelector('video').ended`)).toBe(true)
    await checkPage(page)
    await ask('PUT', '/photos/beach.jpg', { body: await photo(90, 60) })
    await step(120)
    await press('Show the details')
    await page.getByText('90 × 60').waitFor()
    await page.getByText('Earlier versions').click()
    await page.locator('.versions img').waitFor()
    await checkPage(page)
    await press('Restore')
    await page.getByText('640 × 480').waitFor()
    expect(complaints).toEqual([])
  })

  test('Health begins with copies, backup, rewind and space, and its commands name the directory', async () => {
    const { page, complaints } = await signedIn({ 'a.jpg': 'a' }, '#view=health')
    await page.getByRole('status').getByText('Healthy: no problems found. See 3 risks below.').waitFor()
    // Further cards follow as soon as the first scrub has begun.
    expect(await page.locator('.safety').first().locator('> section').allTextContents()).toEqual([
      expect.stringMatching(
        /^Copies1 copy of each photoPhotos are lost if (\/\S+)\/\S+ fails\..*backpack disk add \S+ --file \1$/,
      ),
      expect.stringMatching(/^BackupNo backup.*backpack start \/\S+ --backup-to /),
      expect.stringMatching(/^RewindNot guaranteed.*backpack retention --default --file /),
      expect.stringMatching(/^SpaceThe fullest disk is at \d+ %.*\/\S+ Shard 1: .* used, .* free$/),
    ])
    expect(await page.locator('main').innerText()).not.toMatch(/fully replicated|store 1|node-statistics/i)
    await checkPage(page)
    expect(complaints).toEqual([])
  })
})

test('an upload does not replace one that arrives just before it, and a waiting thumbnail shows that it is loading', async () => {
  const { page, ask, open } = await openConsole()
  await open('#bucket=photos')
  const buffer = await photo()
  await page.route('**/photos/cat.jpg', async (route) => {
    if (route.request().method() === 'PUT') await ask('PUT', '/photos/cat.jpg', { body: await photo(10, 10) })
    await route.continue()
  })
  await page.route(/[?&]w=/, () => undefined)
  await page
    .locator('input[type=file]')
    .first()
    .setInputFiles({ name: 'cat.jpg', mimeType: 'image/jpeg', buffer })
  await page.getByText('It exists already.').waitFor()
  expect((await ask('GET', '/photos/cat.jpg')).body).toEqual(await photo(10, 10))
  await tile(page, 'cat.jpg').locator('img.loading').waitFor()
  expect(
    await page.evaluate(`getComputedStyle(document.querySelector('.frame'), '::after').animationName`),
  ).toBe('turn')
})
