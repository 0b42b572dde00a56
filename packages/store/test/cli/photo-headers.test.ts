import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runDaemon } from '../helpers/daemon.js'
import { openStore } from '../helpers/open-store.js'
import { backpack } from './backpack.js'

function makeTree(): string {
  const root = temporaryDirectory()
  fs.writeFileSync(join(root, 'a.jpg'), 'photo')
  fs.writeFileSync(join(root, 'empty'), '')
  return root
}

const yearly = ['--header', 'Cache-Control: max-age=31536000']
const named = ['--header=Content-Disposition: attachment; filename="Fähre 日本 à"']
const disposition = Buffer.from('attachment; filename="Fähre 日本 à"').toString('latin1')

test('import gives every photo the same headers and expiry, including photos that already exist', async () => {
  const root = makeTree()
  const path = temporaryDirectory()
  expect((await backpack(['import', '--store', root, path])).stdout).toContain('Imported 2 blobs')
  const about = [...yearly, ...named, '--expire-after', '30d']
  expect((await backpack(['import', ...about, root, path])).stdout).toContain('Imported 2 blobs')
  expect((await backpack(['import', ...about, root, path])).stdout).toContain('2 already present')
  // The metadata that was set earlier still applies.
  const note = ['--header', 'X-Amz-Meta-Note: later', '--expire-after', '60d']
  expect((await backpack(['import', ...note, root, path])).stdout).toContain('Imported 2 blobs')
  expect((await backpack(['import', root, path])).stdout).toContain('2 already present')
  const store = await openStore({ path, readOnly: true })
  for (const name of ['a.jpg', 'empty']) {
    const { headers, expiresAtMs = 0 } = (await store.head(name)) ?? {}
    expect(headers).toEqual({
      'cache-control': 'max-age=31536000',
      'content-disposition': disposition,
      'x-amz-meta-note': 'later',
    })
    expect(Math.abs(expiresAtMs - Date.now() - 30 * 86_400_000)).toBeLessThan(600_000)
  }
  expect((await store.head('a.jpg'))?.contentType).toBe('image/jpeg')
})

const secret = 'correct horse battery staple'

test.each([
  ['a store', {}],
  ['a store that takes signed requests only', { clusterSecret: secret, refuseUnsignedReads: true }],
])('upload and import send them to %s, and get prints them', async (_name, options) => {
  const root = makeTree()
  const { url, store } = await runDaemon(options)
  const secretFile = join(temporaryDirectory(), 'secret')
  fs.writeFileSync(secretFile, secret, { mode: 0o600 })
  const signed = 'clusterSecret' in options ? ['--cluster-secret-file', secretFile] : []
  const photo = join(root, 'a.jpg')
  const uploaded = await backpack([
    'upload',
    photo,
    '--url',
    url,
    ...signed,
    ...yearly,
    ...named,
    '--expire-after',
    '90m',
  ])
  expect(uploaded).toMatchObject({ code: 0, stderr: '' })
  expect((await store.head('a.jpg'))?.headers).toEqual({
    'cache-control': 'max-age=31536000',
    'content-disposition': disposition,
  })
  const end = new Date((await store.head('a.jpg'))?.expiresAtMs ?? 0).toISOString()
  const got = await backpack([
    'get',
    'a.jpg',
    '--url',
    url,
    '--output',
    join(temporaryDirectory(), 'out'),
    ...signed,
  ])
  expect(got.stderr).toContain('  cache-control: max-age=31536000\n')
  expect(got.stderr).toContain('  content-disposition: attachment; filename="Fähre 日本 à"\n')
  expect(got.stderr).toContain(`It expires at ${end}\n`)
  const imported = await backpack([
    'import',
    root,
    '--url',
    url,
    '--prefix',
    'p/',
    ...signed,
    ...yearly,
    '--expire-after',
    '7d',
  ])
  expect(imported).toMatchObject({ code: 0, stderr: '' })
  expect(await store.head('p/empty')).toMatchObject({
    sizeBytes: 0,
    headers: { 'cache-control': 'max-age=31536000' },
    expiresAtMs: expect.any(Number) as number,
  })
})

test('info and list show the metadata of a photo', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  const expiresAtMs = Date.parse('2090-01-02T03:04:05Z')
  const headers = { 'content-disposition': disposition, 'x-amz-meta-a': '1' }
  await store.put('a', Buffer.from('a'), { headers, expiresAtMs, contentType: 'text/plain' })
  await store.put('b', Buffer.from('b'))
  const info = await backpack(['info', path, 'a'])
  expect(info.stdout).toContain('expires at    2090-01-02T03:04:05.000Z\n')
  expect(info.stdout).toContain(
    'headers\n  content-disposition: attachment; filename="Fähre 日本 à"\n  x-amz-meta-a: 1\n',
  )
  const about = { headers, expiresAt: '2090-01-02T03:04:05.000Z', contentType: 'text/plain' }
  expect(JSON.parse((await backpack(['info', path, 'a', '--json'])).stdout)).toMatchObject(about)
  const listed = async (...options: string[]) =>
    (await backpack(['list', path, '--json', ...options])).stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as object)
  const [a, b] = await listed()
  expect(a).toMatchObject({ expiresAt: about.expiresAt })
  expect(Object.keys(b ?? {})).not.toContain('expiresAt')
  expect((await listed('--headers'))[0]).toMatchObject(about)
})

test('invalid headers and expiry times are refused before anything is stored', async () => {
  const root = makeTree()
  const path = join(temporaryDirectory(), 'store')
  const { url, store } = await runDaemon()
  const cases: [string[], string][] = [
    [['--header', 'max-age=3600'], "header: must be 'Name: value', such as"],
    [['--header', 'Cache-Control:'], "header: must be 'Name: value', such as"],
    [
      ['--header', 'Content-Type: image/png'],
      'header: A blob cannot store the header "content-type". The supported headers are cache-control',
    ],
    [
      ['--header', 'Expires: a\u0007'],
      'header: The value of expires contains characters that are not allowed in a header',
    ],
    [[...yearly, '--header', 'cache-control: no-cache'], 'header: cache-control is given more than once'],
    [[...yearly, '--header', 'nothing'], "header: must be 'Name: value', such as"],
    [['--expire-after', 'soon'], 'expire-after: must be a duration such as 30m, 6h or 1d'],
    [['--expire-after', '0'], 'expire-after: must be longer than 0'],
    [['--expire-after', '100000d'], 'expire-after: the expiry time must not be later than the year 2106'],
  ]
  for (const [options, message] of cases) {
    for (const command of [
      ['import', '--store', root, path],
      ['upload', join(root, 'a.jpg'), '--url', url],
    ]) {
      const { code, stderr } = await backpack([...command, ...options])
      expect([options, code, stderr]).toEqual([options, 2, expect.stringContaining(message)])
    }
  }
  expect(fs.existsSync(path)).toBe(false)
  expect(await store.head('a.jpg')).toBeUndefined()
})
