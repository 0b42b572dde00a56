// @module-tag redis
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { mkdirSync, readFileSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { runDaemon } from '../helpers/daemon.js'
import { openStore } from '../helpers/open-store.js'
import { startRedis } from '../helpers/redis-server.js'
import { Store2013 } from '../transfer/from-2013/store-2013.js'
import { backpack } from './backpack.js'

function makeTree(): string {
  const root = temporaryDirectory()
  mkdirSync(join(root, 'pets'))
  writeFileSync(join(root, 'pets', '1.jpg'), 'photo')
  writeFileSync(join(root, 'a.txt'), 'text')
  writeFileSync(join(root, 'large.bin'), Buffer.alloc(2_000_000, 7))
  return root
}

test('a tree is imported, compared and reported; a second import finds it all there', async () => {
  const root = makeTree()
  symlinkSync('a.txt', join(root, 'link'))
  const directory = temporaryDirectory()
  const report = join(temporaryDirectory(), 'report.ndjson')
  const first = await backpack([
    'import',
    '--store',
    root,
    directory,
    '--prefix',
    'p/',
    '--verify',
    '--report',
    report,
  ])
  expect(first.stderr).toBe('skipped: link: a symbolic link; `import --follow-links` follows it\n')
  expect(first.stdout).toBe('Imported 3 blobs (1.9 MB), 1 skipped\nRead back 3 blobs: 0 differ.\n')
  expect(first.code).toBe(0)
  const lines = readFileSync(report, 'utf8').trimEnd().split('\n')
  const results = lines.map((line) => JSON.parse(line) as { origin: string })
  expect(results.find(({ origin }) => origin === 'pets/1.jpg')).toEqual({
    name: 'p/pets/1.jpg',
    origin: 'pets/1.jpg',
    sizeBytes: 5,
    crc32: crc32('photo').toString(16).padStart(8, '0'),
    outcome: 'imported',
    reason: null,
  })
  expect(results).toHaveLength(4)
  const second = await backpack(['import', root, directory, '--prefix', 'p/', '--json'])
  expect(JSON.parse(second.stdout)).toMatchObject({
    counts: { imported: 0, present: 3, skipped: 1, failed: 0 },
  })
  const store = await openStore({ path: directory })
  expect((await store.get('p/pets/1.jpg'))?.data.toString()).toBe('photo')
  expect((await store.head('p/pets/1.jpg'))?.contentType).toBe('image/jpeg')
})

test('a file whose name cannot be stored makes the exit code 1, the rest is imported', async () => {
  const root = makeTree()
  writeFileSync(Buffer.concat([Buffer.from(`${root}/bad-`), Buffer.from([0xff])]), 'x')
  writeFileSync(join(root, 'esc\u001b[31m'), 'x')
  const { code, stdout, stderr } = await backpack(['import', '--store', root, temporaryDirectory()])
  expect(stdout).toBe('Imported 3 blobs (1.9 MB), 2 failed\n')
  expect(stderr).toContain('failed: bad-\\xff: its name is not UTF-8; ')
  expect(stderr).toContain('failed: esc\\u001b[31m: ')
  expect(code).toBe(1)
})

test('symlinks are followed on request, but not in a cycle', async () => {
  const root = makeTree()
  const elsewhere = makeTree()
  symlinkSync(elsewhere, join(root, 'more'))
  symlinkSync(join(elsewhere, 'a.txt'), join(root, 'b.txt'))
  symlinkSync(root, join(root, 'pets', 'circle'))
  const directory = temporaryDirectory()
  const { code, stdout, stderr } = await backpack([
    'import',
    '--store',
    root,
    directory,
    '--follow-links',
    '--verify',
  ])
  expect(stderr).toBe('failed: pets/circle: this link leads to one of its parent folders\n')
  expect(stdout).toContain('Imported 7 blobs')
  expect(code).toBe(1)
  const { stdout: names } = await backpack(['list', directory])
  expect(names.split('\n')).toEqual(expect.arrayContaining(['b.txt', 'more/a.txt', 'more/pets/1.jpg']))
})

test('failures are shown before skipped files', async () => {
  const root = temporaryDirectory()
  for (let link = 0; link < 30; link++) symlinkSync('z', join(root, `link-${link}`))
  writeFileSync(join(root, 'z\u001b'), 'x')
  const { stderr } = await backpack(['import', '--store', root, temporaryDirectory()])
  const lines = stderr.trimEnd().split('\n')
  expect(lines[0]).toContain('failed: z\\u001b: ')
  expect(lines).toHaveLength(21)
  expect(lines.at(-1)).toContain('and 11 more')
})

test('a prefix that would only lengthen the names is pointed out', async () => {
  const root = makeTree()
  const { code, stderr } = await backpack([
    'import',
    '--store',
    root,
    temporaryDirectory(),
    '--prefix',
    'photos',
  ])
  expect(stderr).toContain('--prefix photos/')
  expect(code).toBe(0)
})

test('while a daemon runs, the directory is refused with its pid, and --url goes through the daemon', async () => {
  const root = makeTree()
  const { path: directory, url } = await runDaemon()
  const refused = await backpack(['import', root, directory])
  expect(refused.stderr).toContain(`process ${process.pid}`)
  expect(refused.stderr).toContain('--url http://')
  expect(refused.code).toBe(1)
  const uploaded = await backpack(['import', root, '--url', url, '--verify'])
  expect(uploaded.stdout).toContain('Imported 3 blobs')
  expect(uploaded.stdout).toContain('Read back 3 blobs: 0 differ.')
  expect(uploaded.code).toBe(0)
  expect(await (await fetch(`${url}pets/1.jpg`)).text()).toBe('photo')
})

test('photos keep the times of their files, unless the name was used later', async () => {
  const root = makeTree()
  const taken = new Date('2019-05-04T03:02:01Z')
  for (const name of ['a.txt', 'pets/1.jpg', 'large.bin']) utimesSync(join(root, name), taken, taken)
  const { url } = await runDaemon()
  // Last-Modified has whole seconds.
  const startedAtMs = Math.floor(Date.now() / 1_000) * 1_000
  const put = await fetch(`${url}a.txt`, { method: 'PUT', body: 'from before' })
  expect(put.status).toBe(201)
  expect((await fetch(`${url}a.txt`, { method: 'DELETE' })).status).toBe(204)
  expect(await backpack(['import', root, '--url', url])).toMatchObject({ code: 0, stderr: '' })
  const timeOf = async (name: string) =>
    (await fetch(`${url}${name}`, { method: 'HEAD' })).headers.get('last-modified')
  expect(await timeOf('pets/1.jpg')).toBe(taken.toUTCString())
  expect(await timeOf('large.bin')).toBe(taken.toUTCString())
  expect(Date.parse((await timeOf('a.txt')) ?? '')).toBeGreaterThanOrEqual(startedAtMs)

  const directory = temporaryDirectory()
  expect(await backpack(['import', '--store', root, directory])).toMatchObject({ code: 0, stderr: '' })
  const store = await openStore({ path: directory, readOnly: true })
  expect((await store.head('a.txt'))?.modifiedAtMs).toBe(taken.getTime())
})

test('a 2013 directory is imported with its Redis, and by its logs', async () => {
  const redis = await startRedis()
  const original = new Store2013(temporaryDirectory(), redis.client)
  await original.addFile()
  await original.put('a%20b.jpg', 'photo')
  await original.put('lost.jpg', 'Redis does not know it', { inRedis: false })
  const address = `127.0.0.1:${redis.port}`
  const withRedis = temporaryDirectory()
  const first = await backpack(['import', '--from-2013', original.directory, '--redis', address, withRedis])
  expect(first).toMatchObject({ code: 0, stderr: '', stdout: 'Imported 1 blob (5 B)\n' })
  const byLogs = await backpack([
    'import',
    '--from-2013',
    original.directory,
    temporaryDirectory(),
    '--verify',
  ])
  expect(byLogs.stdout).toBe('Imported 2 blobs (27 B)\nRead back 2 blobs: 0 differ.\n')
  const store = await openStore({ path: withRedis })
  expect((await store.get('a b.jpg'))?.data.toString()).toBe('photo')
})

test('wrong arguments and unreachable targets are told apart by exit codes, never by a stack trace', async () => {
  const root = makeTree()
  const port = await freePort()
  const cases: [string[], number, string][] = [
    [['import'], 2, 'source'],
    [['import', root], 2, '--url'],
    [['import', root, 'data', '--url', `http://127.0.0.1:${port}`], 2, 'not both'],
    [['import', root, 'data', '--redis', `127.0.0.1:${port}`], 2, '--from-2013'],
    [['import', '--from-2013', root, 'one', 'two'], 2, 'one path'],
    [['import', '--from-2013', root, temporaryDirectory()], 1, 'no data of a 2013 store'],
    [['import', '--store', join(root, 'missing'), 'data'], 1, 'no such file'],
    [['import', '--store', root, join(root, 'data')], 1, 'imported into itself'],
    [['import', '--store', root, temporaryDirectory(), '--report', join(root, 'r')], 1, 'somewhere else'],
    [['import', root, '--url', `http://127.0.0.1:${port}`], 1, 'cannot be reached'],
  ]
  for (const [args, code, message] of cases) {
    const result = await backpack(args)
    expect([args, result.code, result.stderr]).toEqual([args, code, expect.stringContaining(message)])
    expect(result.stderr).not.toContain('    at ')
  }
})
