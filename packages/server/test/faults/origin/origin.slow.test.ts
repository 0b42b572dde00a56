// A bucket that moves in from a directory, and from the bucket of another server.
import { silentLog } from '@backpack/system'
import { runHosted } from '@backpack/test-cluster/command-host'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { key, started } from '../../start/started.js'

/** The first file takes an hour at the rate of `held`, so the copy in the background stores nothing. */
const held = ['--rate', '1kb']
const first = { '0': 'x'.repeat(4e6) }

async function site(files: Record<string, string>) {
  const root = temporaryDirectory()
  const [old, directory] = [join(root, 'old'), join(root, 'data')]
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(old, name)), { recursive: true })
    writeFileSync(join(old, name), text)
    utimesSync(join(old, name), 1e9, 1e9)
  }
  const warn = vi.fn()
  const server = await started({ directory, log: { ...silentLog, warn } })
  const run = (...words: string[]) => runHosted('backpack', [...words, '--file', directory])
  const send = (name: string, init?: RequestInit) => fetch(`${server.url}/photos/${name}`, init)
  const read = async (name: string, init?: RequestInit) => {
    const response = await send(name, init)
    return response.ok ? response.text() : response.status
  }
  const status = async () => (await run('status')).stdout
  return { root, old, directory, server, run, send, read, status, warn }
}

test('reads fetch what the bucket has never had, and its own state wins', async () => {
  const names = ['read', 'head', 'range', 'copied', 'kept', 'gone', 'replaced', 'a/b', '.htaccess']
  const { root, old, run, send, read, status } = await site({
    ...first,
    ...Object.fromEntries(names.map((name) => [name, `old ${name}`])),
  })
  writeFileSync(join(root, 'secret'), 'secret')
  symlinkSync(join(root, 'secret'), join(old, 'link'))
  symlinkSync(root, join(old, 'up'))
  expect(await run('bucket', 'origin', 'photos', old, ...held)).toMatchObject({ code: 0 })
  const before = new Date().toISOString()

  expect(await Promise.all([read('read'), read('read')])).toEqual(['old read', 'old read'])
  expect((await send('head', { method: 'HEAD' })).headers.get('last-modified')).toBe(
    new Date(1e12).toUTCString(),
  )
  expect(await read('range', { headers: { range: 'bytes=4-' } })).toBe('range')
  await send('copy', { method: 'PUT', headers: { 'x-amz-copy-source': '/photos/copied' } })
  expect(await read('copy')).toBe('old copied')
  expect(await read('kept', { method: 'PUT', body: 'new', headers: { 'if-none-match': '*' } })).toBe(412)
  await send('replaced', { method: 'PUT', body: 'new' })
  for (const name of ['gone', 'a/b']) await send(name, { method: 'DELETE' })
  const absent = [
    'gone',
    'a/b',
    'a//b',
    'a%2F.%2Fb',
    'x%2F..%2Fgone',
    '..%2Fsecret',
    'link',
    'up/secret',
    'up/old/gone',
    '.htaccess',
    'a',
    'none',
  ]
  for (const name of absent) expect(await read(name), name).toBe(404)

  const listing = await send('?list-type=2')
  expect([listing.status, await listing.text()]).toEqual([400, expect.stringContaining('still being copied')])
  await expect.poll(() => run('status', '--check')).toMatchObject({ code: 0 })
  expect((await run('doctor')).stdout).toContain('some photos are only there')
  expect((await run('bucket', 'origin', 'photos', '--off')).stderr).toContain('only in the origin')
  const rewind = ['rewind', 'photos', '--to', before]
  expect((await run(...rewind, '--json')).stdout).toMatch(/"restored": ?2,\s*"reverted": ?1/)
  expect((await run(...rewind, '--delete-newer', '--yes')).stderr).toContain('was moving in')

  renameSync(old, `${old}-away`)
  mkdirSync(old)
  expect([await read('unknown'), await read('read'), await read('gone')]).toEqual([503, 'old read', 404])
  renameSync(`${old}-away`, old)
  await run('bucket', 'origin', 'photos', old)
  await expect.poll(status).toMatch(/has left 2 files behind .*\n.*Symbolic links: 2, such as link/)
  for (const name of ['link', 'up']) rmSync(join(old, name))
  await run('bucket', 'origin', 'photos', old, '--expect-files', '9')
  expect(await run('bucket', 'origin', 'photos', '--off')).toMatchObject({ code: 0 })
  const keys = [...String(await read('?list-type=2')).matchAll(/<Key>(.*?)</g)].map(([, name]) => name)
  expect(keys).toEqual(['0', 'copied', 'copy', 'head', 'kept', 'range', 'read', 'replaced'])
  expect(await read('replaced')).toBe('new')
})

test('uploads and deletes win every race with a fetch, also across shards', async () => {
  const names = Array.from({ length: 60 }, (_, at) => `photo-${at}`)
  const { root, old, run, send, read, status } = await site(
    Object.fromEntries(names.map((name) => [name, 'old'.repeat(30_000)])),
  )
  mkdirSync(join(root, 'second'))
  expect(await run('grow', join(root, 'second'))).toMatchObject({ code: 0 })
  await run('bucket', 'origin', 'photos', old, '--rate', '1mb')
  const write = (name: string, at: number) =>
    send(name, at % 2 === 0 ? { method: 'DELETE' } : { method: 'PUT', body: 'new' })
  for (const [at, name] of [...names.entries()].reverse()) {
    const [, written] = await Promise.all([read(name), write(name, at)])
    expect(written.ok).toBe(true)
  }
  await expect.poll(status).toContain('and verified')
  expect(await Promise.all(names.map((name) => read(name)))).toEqual(
    names.map((_, at) => (at % 2 === 0 ? 404 : 'new')),
  )
})

test('a dry run changes nothing, and names what would be left behind', async () => {
  const { old, directory, run, read } = await site({ 'notes.txt': 'notes', '.htaccess': 'deny' })
  copyFileSync(new URL('../../../../../docs/sample.jpg', import.meta.url), join(old, 'cat.jpg'))
  symlinkSync(old, join(old, '2023'))
  expect(await run('bucket', 'accept', 'photos', 'jpeg')).toMatchObject({ code: 0 })
  const dryRun = ['bucket', 'origin', 'photos', old, '--dry-run']
  expect((await run(...dryRun)).stdout).toMatch(
    /^link +2023: .*4 files.*add --follow-links.*The copy fits.*1 minute/s,
  )
  writeFileSync(join(old, 'film'), '')
  truncateSync(join(old, 'film'), 2 ** 31)
  const compare = async () =>
    (JSON.parse((await run(...dryRun, '--json')).stdout) as { comparison: { availableBytes: number } })
      .comparison
  expect(await compare()).toMatchObject({
    count: 5,
    uncopiedCount: 1,
    hiddenCount: 1,
    leftBehind: [{ cause: 'not-accepted', count: 2 }, { cause: 'link' }],
  })
  await run('bucket', 'accept', 'photos', '--anything')
  const { availableBytes } = await compare()
  for (let at = 0; at <= availableBytes / 2 ** 30 + 5; at++) {
    writeFileSync(join(old, `sparse-${at}`), '')
    truncateSync(join(old, `sparse-${at}`), 2 ** 30)
  }
  expect(await compare()).toMatchObject({
    fits: false,
    leftBehind: [{ cause: 'link' }],
  })
  expect(await read('cat.jpg')).toBe(404)
  expect(readFileSync(join(directory, 'cluster.json'), 'utf8')).not.toContain(old)
})

test('--off refuses after a trial import and late changes, until the remedies are followed', async () => {
  const names = ['same', 'stale', 'emptied', 'deleted', 'replaced', 'edited', 'removed']
  const { old, directory, run, send, read, status } = await site(
    Object.fromEntries(names.map((name) => [name, 'old'])),
  )
  const origin = (...words: string[]) => run('bucket', 'origin', 'photos', ...words)
  const leftBehind = async () =>
    (await origin('--list', '--json')).stdout
      .match(/.+/g)
      ?.map((line) => JSON.parse(line) as { cause: string; path: string })
      .map(({ cause, path }) => `${cause} ${path}`)
  const rewrite = (name: string) => {
    writeFileSync(join(old, name), 'new')
    utimesSync(join(old, name), 1e9, 1e9)
  }
  await run('import', old, 'photos')
  for (const name of ['emptied', 'deleted']) await send(name, { method: 'DELETE' })
  rewrite('stale')
  utimesSync(join(old, 'replaced'), 4e9, 4e9)
  const set = (clockAheadMs: number) =>
    runHosted('backpack', ['bucket', 'origin', 'photos', old, '--file', directory], { clockAheadMs })
  expect((await set(-600_000)).stderr).toContain('Check the clock')
  expect((await set(120_000)).stderr).toContain('already has objects')
  await send('deleted', { method: 'DELETE' })
  await send('replaced', { method: 'PUT', body: 'own' })
  await expect.poll(status).toMatch(/has left \d files behind/)
  for (const name of names) chmodSync(join(old, name), 0o640)
  for (const name of ['edited', 'late']) rewrite(name)
  expect(await leftBehind()).toEqual([
    'conflict edited',
    'bucket-changed emptied',
    'not-copied late',
    'bucket-changed replaced',
    'conflict stale',
  ])
  expect(await origin('--off')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('--replace-conflicts') as string,
  })

  expect(await origin('--replace-conflicts')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('Replaced 2') as string,
  })
  expect(await read('replaced')).toBe('own')
  await send('replaced', { method: 'PUT', body: 'own' })
  expect(await origin('--replace-conflicts', '--force')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^replaced +emptied/) as string,
  })
  expect(await status()).toContain('has left 1 file behind')
  await origin(old)
  await expect.poll(status).toContain('and verified')
  rmSync(join(old, 'removed'))
  expect((await origin('--off')).stderr).toContain('had 8 files, and now has 7')
  await origin(old, '--expect-files', '7')
  renameSync(old, `${old}-away`)
  expect(await origin('--off')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('could not be compared') as string,
  })
  renameSync(`${old}-away`, old)
  expect(await origin('--off')).toMatchObject({ code: 0 })
  expect(await Promise.all([...names, 'late'].map((name) => read(name)))).toEqual([
    'old',
    'new',
    'old',
    404,
    'own',
    'new',
    'old',
    'new',
  ])
})

test('a move keeps its highest count until the owner gives the lower one', async () => {
  const { old, run, status } = await site({ ...first, ant: 'ant', 'disk/cat': 'cat', 'disk/dog': 'dog' })
  const origin = (...words: string[]) => run('bucket', 'origin', 'photos', ...words)
  const refusesAfter = async (difference: string, ...words: string[]) => {
    expect(await origin(...words)).toMatchObject({ code: 0 })
    await expect.poll(status).toMatch(/is waiting|and verified/)
    const { code, stderr } = await origin('--off')
    expect([code, stderr], words.join(' ')).toEqual([1, expect.stringContaining(difference)])
  }
  await origin(old, ...held)
  await expect.poll(status).toContain('of 4 files copied')
  for (const name of ['cat', 'dog']) rmSync(join(old, 'disk', name))
  await refusesAfter('had 4 files, and now has 2', old, '--hidden-images')
  await refusesAfter('had 4 files, and now has 2', old)
  const moved = `${old}-moved`
  renameSync(old, moved)
  expect((await origin(moved, '--force', '--dry-run')).stdout).toContain('add --expect-files 2')
  await refusesAfter('--expect-files 2`', moved, '--force')

  rmSync(join(moved, 'ant'))
  await refusesAfter('had 2 files, and now has 1', moved, '--expect-files', '2')
  expect(await origin('--off', '--expect-files', '1')).toMatchObject({ code: 2 })
  await origin(moved, '--expect-files', '1')
  expect(await origin('--off')).toMatchObject({ code: 0 })
})

test.each([
  ['data', 'good'],
  ['header', '/cat'],
])(
  '--off refuses while a copy is known to be damaged in its %s, and the origin replaces it',
  async (_, text) => {
    const { old, directory, run, read, status } = await site({ ant: 'an ant', cat: 'the only good cat' })
    await run('bucket', 'origin', 'photos', old)
    await expect.poll(status).toContain('and verified')
    const files = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    const volume = join(directory, files.find((path) => /volumes.*\.volume$/.test(path))!)
    writeFileSync(volume, readFileSync(volume, 'latin1').replace(text, 'evil'), {
      encoding: 'latin1',
      flag: 'r+',
    })
    expect(await read('cat')).toBe(503)
    const refusal = async () => (await run('bucket', 'origin', 'photos', '--off')).stderr
    expect(await refusal()).toContain('cat: Its copy in the bucket is damaged')
    // With a new change time, the listing no longer shows that the file is the same.
    utimesSync(join(old, 'cat'), 1e9, 1e9)
    expect(await refusal()).toContain('cat: Its copy in the bucket is damaged')
    for (const option of ['--replace-conflicts', '--off'])
      expect(await run('bucket', 'origin', 'photos', option)).toMatchObject({ code: 0 })
    expect(await read('cat')).toBe('the only good cat')
  },
)

test('the log names an object whose metadata cannot be stored', async () => {
  const { old, run, read, warn } = await site({ ...first, future: 'future', usual: 'usual' })
  const nextYear = new Date(Date.now() + 365 * 86_400_000)
  utimesSync(join(old, 'future'), nextYear, nextYear)
  await run('bucket', 'origin', 'photos', old, ...held)
  expect([await read('usual'), await read('future')]).toEqual(['usual', 'future'])
  expect(warn.mock.calls.filter(([, message]) => String(message).includes('metadata'))).toEqual([
    [
      { bucket: 'photos', key: 'future', reason: 'a bucket cannot store its modification time' },
      'an object from the origin was stored without some of its metadata',
    ],
  ])
})

test('repeating the command does not break off a fetch', async () => {
  const source = await started({ accessKey: key.accessKeyId, secretKey: key.secretAccessKey })
  for (const [name, text] of Object.entries({ ...first, cat: 'cat', dog: 'dog' }))
    await source.request('PUT', `/photos/${name}`, text)
  let resume: (() => void) | undefined
  const proxy = await TcpProxy.start(
    () => Number(new URL(source.url).port),
    (client, server) => {
      server.pipe(client)
      client.on('data', (chunk: Buffer) => {
        if (chunk.includes('GET /photos/cat ')) resume = () => server.write(chunk)
        else server.write(chunk)
      })
    },
  )
  const { directory, read } = await site({})
  const words = ['bucket', 'origin', 'photos', 's3://photos', '--s3-endpoint', proxy.url, '--yes', ...held]
  const env = { AWS_ACCESS_KEY_ID: key.accessKeyId, AWS_SECRET_ACCESS_KEY: key.secretAccessKey }
  const setOrigin = () => runHosted('backpack', [...words, '--file', directory], { env })
  expect(await setOrigin()).toMatchObject({ code: 0 })

  const reading = read('cat')
  await expect.poll(() => resume).toBeDefined()
  expect(await setOrigin()).toMatchObject({ code: 0 })
  expect(await read('dog')).toBe('dog')
  resume?.()
  expect(await reading).toBe('cat')
})

test('an S3 origin keeps metadata, and its key stays secret', async () => {
  const source = await started({ accessKey: key.accessKeyId, secretKey: key.secretAccessKey })
  for (const [name, text] of Object.entries({
    'site/0': first[0],
    'site/cat': 'cat',
    'site/a//b': 'odd',
    outside: 'outside',
  }))
    expect((await source.request('PUT', `/photos/${name}`, text)).status).toBe(200)
  const { directory, run, send, read } = await site({})
  const origin = (secret: string) =>
    runHosted(
      'backpack',
      [
        'bucket',
        'origin',
        'photos',
        's3://photos/site',
        '--s3-endpoint',
        source.url,
        '--yes',
        ...held,
        '--file',
        directory,
      ],
      {
        env: { AWS_ACCESS_KEY_ID: key.accessKeyId, AWS_SECRET_ACCESS_KEY: secret },
      },
    )
  expect((await origin('a wrong secret')).stderr).toContain('cannot be an origin')
  expect(await origin(key.secretAccessKey)).toMatchObject({ code: 0 })
  const etag = (await source.request('HEAD', '/photos/site/cat')).headers.get('etag')
  expect([(await send('cat')).headers.get('etag'), await read('a//b')]).toEqual([etag, 'odd'])
  expect([await read('..%2Foutside'), await read('a/b')]).toEqual([404, 404])
  for (const words of [['audit'], ['status', '--json'], ['bucket', 'show', 'photos', '--json']])
    expect((await run(...words)).stdout).not.toContain(key.secretAccessKey)
  expect((await run('bucket', 'show')).stdout).toMatch(/ CORS [^]*origin\nphotos +s3:\/\/photos\/site/)
  await source.close()
  expect([await read('cat'), await read('dog')]).toEqual(['cat', 503])
})
