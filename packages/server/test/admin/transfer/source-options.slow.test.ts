// How `bucket origin` and `import` read their source.
// @module-tag linux
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { openOrigin } from '@backpack/transfer'
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { started } from '../../start/started.js'
import { type Exchange, intact, opaque, serviceWith } from './mock-s3.js'

const gif = 'GIF89a'
const { signal } = new AbortController()

async function site(files: Record<string, string> = {}) {
  const root = temporaryDirectory()
  const [old, directory] = [join(root, 'old'), join(root, 'data')]
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(old, name)), { recursive: true })
    writeFileSync(Buffer.from(join(old, name), 'latin1'), text)
  }
  const server = await started({ directory })
  const run = (...words: string[]) => runHosted('backpack', [...words, '--file', directory])
  const succeed = async (...words: string[]) => {
    const { code, stdout, stderr } = await run(...words)
    expect(code, stderr).toBe(0)
    return stdout + stderr
  }
  const origin = (...words: string[]) => succeed('bucket', 'origin', 'photos', ...words)
  const send = (name: string, init?: RequestInit) => fetch(`${server.url}/photos/${name}`, init)
  const read = async (name: string) => {
    const response = await send(name)
    return response.ok ? response.text() : response.status
  }
  return { root, old, directory, server, run, succeed, origin, send, read }
}

test('a repeated command keeps the source options', async () => {
  const { old, directory, server, run, origin, read } = await site({
    'a/witness': '',
    bär: 'bear',
    '.image': gif,
  })
  await origin(old, '--prefix', 'media/', '--name-encoding', 'latin1')
  rmSync(join(old, 'a'), { recursive: true })
  expect(await origin(old, '--hidden-images')).toContain(
    '--prefix media/ --name-encoding latin1 --hidden-images',
  )
  expect(await Promise.all(['media/bär', 'media/.image', 'bär', 'media/none'].map(read))).toEqual([
    'bear',
    gif,
    404,
    404,
  ])
  for (const option of ['--no-prefix', '--layout=rails', '--name-encoding=cp850'])
    expect((await run('bucket', 'origin', 'photos', old, option)).stderr).toContain(
      'repeat this with --force',
    )
  for (const option of ['--ignore-etags', '--layout=other', '--name-encoding=other'])
    expect(await run('bucket', 'origin', 'photos', old, option)).toMatchObject({ code: 2 })
  await server.close()

  expect(await origin(old, '--no-hidden-images')).toMatch(/--prefix media\/ --name-encoding latin1\.?\n/)
  writeFileSync(join(old, 'witness'), '')
  await origin(old, '--no-prefix', '--no-name-encoding', '--force')
  await origin(old, '--follow-links')
  await origin('--off', '--force')
  expect(readFileSync(join(directory, 'cluster.json'), 'utf8')).not.toContain('origin-options')
})

test('followed links do not lead into the data directory, a disk or a backup', async () => {
  const { root, old, directory, succeed, origin, read } = await site({ a: '', '../linked/cat': 'cat' })
  mkdirSync(join(root, 'disk'))
  await succeed('grow', join(root, 'disk'))
  expect(await runHosted('backpack', ['backup', directory, join(root, 'backup')])).toMatchObject({ code: 0 })
  symlinkSync(root, join(old, 'up'))
  symlinkSync(join(directory, 'cluster.json'), join(old, 'model'))
  await origin(old, '--follow-links', '--partial-listings')
  for (const name of [
    'model',
    'up/data/cluster.json',
    'up/disk/store.json',
    'up/backup/backup.json',
    'up/old/a',
  ])
    expect(await read(name), name).toBe(404)
  await expect.poll(() => read('?list-type=2')).toContain('<KeyCount>2<')
  expect(await read('up/linked/cat')).toBe('cat')
})

test('a listing and an export fail if they lack the objects of an origin', async () => {
  const { root, old, server, run, origin } = await site({ cat: 'cat' })
  await server.close()
  await origin(old, '--partial-listings')
  for (const words of [
    ['list', 'photos'],
    ['export', 'photos', join(root, 'out')],
  ]) {
    const { code, stderr } = await run(...words)
    expect(stderr).toContain('is still moving in')
    expect(code).toBe(1)
  }
})

test('an export moves in with its metadata and its escaped names', async () => {
  const { old, succeed, origin, send } = await site()
  const headers = { 'content-type': 'image/x-own', 'cache-control': 'max-age=5', 'x-amz-meta-by': 'me' }
  for (const name of ['a.jpg', 'a//b']) await send(name, { method: 'PUT', body: name, headers })
  await succeed('export', 'photos', old)
  await origin(old, '--prefix', 'back/')
  for (const name of ['a.jpg', 'a//b']) {
    const response = await send(`back/${name}`)
    expect([await response.text(), Object.fromEntries(response.headers)]).toMatchObject([name, headers])
  }
})

test('both commands read the layout of Rails', async () => {
  const { old, succeed, origin, send } = await site({ '.keep': '', 'ab/cd/abcdef': gif })
  await succeed('import', old, 'photos', '--layout', 'rails', '--prefix', 'imported/')
  await origin(old, '--layout', 'rails', '--dry-run')
  await origin(old, '--layout', 'rails')
  for (const name of ['abcdef', 'imported/abcdef'])
    expect((await send(name, { method: 'HEAD' })).headers.get('content-type')).toBe('image/gif')
})

test('an S3 origin takes a prefix and ignores ETags on request', async () => {
  const { origin, read } = await site()
  const { args } = await serviceWith({
    'site/': intact(Buffer.alloc(0)),
    'site/cat': opaque(Buffer.from('cat')),
  })
  await origin('s3://old/site', ...args, '--prefix', 'media/')
  expect(await read('media/cat')).toBe(503)
  await origin('s3://old/site', ...args, '--ignore-etags')
  expect(await Promise.all(['media/cat', 'cat', 'media/'].map(read))).toEqual(['cat', 404, 404])
})

test('the page of a proxy is neither an object nor its absence', async () => {
  const html = { 'content-type': 'text/html' }
  const pages: Record<string, [status: number, headers: object]> = {
    bare: [200, {}],
    html: [200, html],
    static: [200, { ...html, etag: '"65a1b2c3-4"' }],
    placeholder: [200, { 'content-type': 'image/png', etag: '"65a1b2c3-4"' }],
    hosted: [200, { ...html, etag: `"${intact(Buffer.from('page')).etag}"`, 'x-amz-request-id': '1' }],
    missing: [404, html],
  }
  const intercept = ({ key, response }: Exchange) => {
    const page = pages[key.replace('-unlisted', '')]
    return page && response.writeHead(page[0], { ...page[1], 'content-length': 4 }).end('page')
  }
  // The ETag of a multipart upload cannot expose a wrong download.
  const photo = { body: Buffer.from('photo'), etag: `${'a'.repeat(32)}-2` }
  const genuine = {
    '/slash': photo,
    document: { ...photo, headers: html },
    quiet: { ...photo, hidesEtag: true },
  }
  const { args } = await serviceWith(
    { ...Object.fromEntries(Object.keys(pages).map((name) => [name, photo])), ...genuine },
    { intercept },
  )
  const origin = await openOrigin({ source: 's3://old/', endpoint: args[1] })
  onTestFinished(() => origin.close())
  for (const name of [...Object.keys(pages), 'html-unlisted'])
    await expect(origin.find(name, signal), name).rejects.toThrow('proxy')
  for (const name of Object.keys(genuine))
    expect(await origin.find(name, signal)).toMatchObject({ sizeBytes: 5 })
  expect(await origin.has('missing-unlisted', signal)).toBe(false)
  const { run } = await site()
  expect((await run('import', 's3://old', 'photos', ...args)).stdout).toMatch(
    /^Imported 3 photos .*, 6 failed/,
  )
})
