// Runs the application of docs/applications/gallery.md as printed, with Chromium as its users.
// @module-tag chromium
// @module-tag openssl
// @module-tag s3-clients
// @module-tag test-frameworks
import { webhookSignatureOf } from '@backpack/protocol'
import { openBrowser } from '@backpack/test-cluster/browser'
import { findCommand } from '@backpack/test-cluster/page-commands'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { until } from '@backpack/test-cluster/until'
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { workspaceRoot } from '../../setup/commands.mjs'
import { readManifest } from '../../setup/workspace.mjs'
import { frameworksFolder, s3ClientsFolder } from '../../setup/programs.mjs'
import { Reader } from './reader.js'

const guide = 'applications/gallery.md'
const sample = readFileSync(join(workspaceRoot, 'docs/sample.jpg'))
const markup = '"><img src=x onerror=alert(1)> Kätzchen & 100%.jpg'
const patiently = { timeout: 60_000 }

async function readGuide() {
  const port = await freePort()
  const reader = await Reader.start(guide, {}, { ':3000': `:${port}`, '(3000': `(${port}` })
  mkdirSync(join(reader.home, 'app/node_modules'))
  symlinkSync(workspaceRoot, join(reader.home, 'app/node_modules/backpack'))
  await reader.follow('Running it', guide, /^export /)
  return { reader, port }
}

/** `app/test-site.mts` starts a server of its own. */
async function startGallery(file = 'app/server.mts') {
  const { reader, port } = await readGuide()
  // Unlike npx, this is one process, which a signal ends.
  const command = `'${process.execPath}' --import '${join(frameworksFolder, 'node_modules/tsx/dist/loader.mjs')}' ${file}`
  const startApp = async () => {
    const app = reader.launch(command)
    await app.printed(/^Open /m)
    return app
  }
  const ask = (user: string, path: string, method = 'GET') =>
    fetch(`http://127.0.0.1:${port}${path}`, {
      method,
      headers: { authorization: `Basic ${btoa(`${user}:${user}-password`)}` },
    })
  const keysOf = async (user: string) =>
    [...(await (await ask(user, '/photos')).text()).matchAll(/<button value="(.*?)">/g)].map(([, key]) => key)
  /** `code` can use `s3`, `Bucket` and the photo `Body`. */
  function withSdk(code: string) {
    const head = `import { readFileSync } from 'node:fs'; import { S3 } from '@aws-sdk/client-s3'; import { config } from './s3.mjs'`
    reader.write(
      'change.mjs',
      `${head}; const s3 = new S3(config), Bucket = 'photos', Body = readFileSync('cat.jpg'); ${code}`,
    )
    return reader.type(`'${process.execPath}' change.mjs`)
  }
  return { reader, port, app: await startApp(), startApp, ask, keysOf, withSdk }
}

async function logIn(user: string, port: number) {
  const context = await (await openBrowser()).newContext()
  // Playwright's own credentials would disable the cache.
  const login = await context.newPage()
  await login.goto(`http://${user}:${user}-password@localhost:${port}/photos`)
  await login.close()

  /** Opens the gallery in a new tab. `downloads` are the responses of images that did not come from a cache. */
  return async () => {
    const page = await context.newPage()
    const downloads: string[] = []
    const cached = new Set<string>()
    const session = await context.newCDPSession(page)
    session.on('Network.requestServedFromCache', ({ requestId }) => cached.add(requestId))
    session.on('Network.responseReceived', ({ requestId, type, response: { url, fromDiskCache } }) => {
      if (type === 'Image' && url.startsWith('http') && !fromDiskCache && !cached.has(requestId))
        downloads.push(url)
    })
    await session.send('Network.enable')
    await page.goto(`http://localhost:${port}`)
    const upload = (files: Record<string, Buffer>) =>
      page
        .locator('input[type=file]')
        .first()
        .setInputFiles(
          Object.entries(files).map(([name, buffer]) => ({ name, mimeType: 'image/jpeg', buffer })),
        )
    const loaded = () =>
      page.evaluate<string[]>(
        "[...document.querySelectorAll('main img')].filter((img) => img.naturalWidth > 0).map((img) => img.alt).sort()",
      )
    return { page, downloads, upload, loaded }
  }
}

test('the guide installs the packages that this test uses', () => {
  const names = findCommand(guide, 'npm install').split(' ').slice(2)
  const dependencies = {
    ...readManifest(s3ClientsFolder).dependencies,
    ...readManifest(frameworksFolder).dependencies,
  }
  for (const [name = '', major = ''] of names.map((each) => each.split(/(?<=.)@/)))
    expect(dependencies[name], name).toMatch(new RegExp(`^\\^${major}`))
})

test('the code passes the strict type check, and its test passes', async () => {
  const { reader } = await readGuide()
  const tsc = join(workspaceRoot, 'node_modules/.bin/tsc')
  await reader.type(
    `'${tsc}' --noEmit --strict --skipLibCheck --module nodenext --target esnext --types node app/*.mts`,
  )
  const command = findCommand(guide, 'npx tsx --test').replace(
    'npx tsx --test',
    `'${join(frameworksFolder, 'node_modules/.bin/tsx')}' --test --test-reporter=tap`,
  )
  expect(await reader.type(command)).toContain('# pass 1\n')
})

test.each(['app/server.mts', 'app/test-site.mts'])(
  'with %s, users upload photos, see only their own, and download each thumbnail once',
  async (file) => {
    const { reader, port, ask, keysOf } = await startGallery(file)
    const visitAsAnn = await logIn('ann', port)
    const first = await visitAsAnn()
    const film = { name: 'film.mp4', mimeType: 'video/mp4', buffer: Buffer.from('film') }
    await first.page.locator('input[type=file]').first().setInputFiles(film)
    await first.page.getByText('You can only upload').first().waitFor()
    const put = first.page.waitForRequest((request) => request.method() === 'PUT')
    await first.upload({ [markup]: sample, 'fish.jpg': readFileSync(join(reader.home, 'cat.jpg')) })
    expect(new URL((await put).url()).host === reader.here.get('127.0.0.1:12002')).toBe(
      file === 'app/server.mts',
    )
    await first.page.waitForSelector('.uppy-StatusBar.is-complete')
    await expect.poll(first.loaded, patiently).toEqual([markup, 'fish.jpg'])
    expect(await first.page.locator('main img').count()).toBe(2)
    expect(await first.page.locator('figcaption').allTextContents()).toContain(`${markup} Delete`)
    expect(new Set(first.downloads).size).toBe(2)
    const html = await (await ask('ann', '/photos')).text()
    expect(html.match(/width="\d+" height="\d+" style="background: url\(data:image\/png/g)).toHaveLength(2)

    // A signature of the current second would be the same until then.
    const seenAtMs = Date.now()
    await until(() => Date.now() > seenAtMs + 1_000, 'another second has begun')
    await first.page.close()
    const second = await visitAsAnn()
    await expect.poll(second.loaded, patiently).toEqual([markup, 'fish.jpg'])
    expect(second.downloads).toEqual([])

    const [thumbnail = ''] = first.downloads
    expect(thumbnail).toContain('&w=400&')
    expect((await fetch(thumbnail)).headers.get('content-type')).toBe('image/webp')
    for (const url of [thumbnail.replace(/&(?:w|fm)=\w+/g, ''), thumbnail.replace(/\?.*/, '?w=400')])
      expect((await fetch(url)).status, url).toBe(403)

    const bob = await (await logIn('bob', port))()
    await bob.upload({ 'fake.jpg': Buffer.from('not a photo'), '../ann/mine.jpg': sample })
    await bob.page.waitForSelector('.uppy-Dashboard-Item.is-error')
    await expect.poll(bob.loaded, patiently).toEqual(['../ann/mine.jpg'])
    expect(await keysOf('bob')).toEqual([expect.stringMatching(/^users\/bob\//)])
    const keys = await keysOf('ann')
    expect(keys).toHaveLength(2)
    expect((await ask('bob', `/photos/${encodeURIComponent(keys[0] ?? '')}`, 'DELETE')).status).toBe(404)
    expect((await ask('eve', '/photos')).status).toBe(401)

    await second.page.locator('figure', { hasText: 'fish.jpg' }).getByRole('button').click()
    await expect.poll(second.loaded, patiently).toEqual([markup])
  },
)

test('the table follows the bucket through a restart, and through late and dropped events', async () => {
  const { reader, port, app, startApp, keysOf, withSdk } = await startGallery()
  await app.stop()
  await withSdk(
    `for (const Key of ['users/ann/1', 'users/ann/2', 'users/ann/3']) await s3.putObject({ Bucket, Key, Body })`,
  )
  await startApp()
  await expect.poll(() => keysOf('ann'), patiently).toEqual(['users/ann/3', 'users/ann/2', 'users/ann/1'])
  await withSdk(`await s3.deleteObject({ Bucket, Key: 'users/ann/3' })`)
  await expect.poll(() => keysOf('ann'), patiently).toEqual(['users/ann/2', 'users/ann/1'])
  await reader.type('npx backpack bucket notify photos --test')

  const printed = readFileSync(join(reader.home, 'events.secret'), 'utf8').trim()
  async function send(message: object, secret = printed) {
    const signed = {
      id: 'msg_1',
      timestamp: String(Math.floor(Date.now() / 1000)),
      body: JSON.stringify(message),
    }
    const headers = {
      'webhook-id': signed.id,
      'webhook-timestamp': signed.timestamp,
      'webhook-signature': webhookSignatureOf(secret, signed),
    }
    return (await fetch(`http://127.0.0.1:${port}/events`, { method: 'POST', headers, body: signed.body }))
      .status
  }
  const eventTime = new Date().toISOString()
  const userMetadata = { 'X-Amz-Meta-Image-Width': '4', 'X-Amz-Meta-Image-Height': '3' }
  const creationOf = (key: string) => ({
    Records: [
      {
        eventName: 'ObjectCreated:Put',
        eventTime,
        s3: { bucket: { name: 'photos' }, object: { key, sequencer: '0', eTag: 'a', userMetadata } },
      },
    ],
  })
  expect([
    await send(creationOf('users/ann/3')),
    await send(creationOf('users/ann/forged'), 'whsec_AAAA'),
  ]).toEqual([204, 400])
  expect(await keysOf('ann')).toEqual(['users/ann/2', 'users/ann/1'])

  // Backpack drops events only after a very long backlog, so the test withholds some, and sends the notice itself.
  await reader.type('npx backpack bucket notify photos --off')
  await withSdk(
    `await s3.deleteObject({ Bucket, Key: 'users/ann/1' }); await s3.putObject({ Bucket, Key: 'users/ann/4', Body })`,
  )
  expect(await keysOf('ann')).toEqual(['users/ann/2', 'users/ann/1'])
  const notice = {
    Event: 'backpack:EventsDropped',
    Bucket: 'photos',
    Since: eventTime,
    Time: new Date().toISOString(),
  }
  expect(await send(notice)).toBe(204)
  expect(await keysOf('ann')).toEqual(['users/ann/4', 'users/ann/2'])
  expect(await send(creationOf('users/ann/deleted-in-the-gap'))).toBe(204)
  expect(await keysOf('ann')).toEqual(['users/ann/4', 'users/ann/2'])
})

test('deleting an account erases the photos of that user only', async () => {
  const { reader, keysOf, withSdk } = await startGallery()
  await withSdk(`for (const Key of ['users/ann/1', 'users/bob/1']) await s3.putObject({ Bucket, Key, Body })`)
  const both = async () => [await keysOf('ann'), await keysOf('bob')]
  await expect.poll(both, patiently).toEqual([['users/ann/1'], ['users/bob/1']])
  await reader.follow('Deleting an account', guide)
  const tsx = join(frameworksFolder, 'node_modules/.bin/tsx')
  reader.write('delete.mts', `await (await import('./app/accounts.mjs')).deleteAccount('ann')`)
  await reader.type(`'${tsx}' delete.mts`)
  await expect.poll(both, patiently).toEqual([[], ['users/bob/1']])
  expect(await reader.type('npx backpack trash list photos')).not.toContain('users/ann/')
})
