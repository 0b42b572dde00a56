// Deletions during a move: a recovery keeps them, an alarm reports many of them, and a rewind undoes them.
import { silentLog } from '@backpack/system'
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { hash } from 'node:crypto'
import { mkdirSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { openServer } from '../../../src/start/open-server.js'
import { started } from '../../start/started.js'

/** The first file takes a quarter of an hour at this rate, so the copy in the background stores nothing. */
const held = ['--rate', '1kb']
const first = 'x'.repeat(1e6)

function site(names: readonly string[]) {
  const root = temporaryDirectory()
  const folder = (name: string) => {
    mkdirSync(join(root, name))
    return join(root, name)
  }
  const [old, directory] = [folder('old'), join(root, 'data')]
  writeFileSync(join(old, '0'), first)
  for (const name of names) {
    writeFileSync(join(old, name), `old ${name}`)
    utimesSync(join(old, name), 1e9, 1e9)
  }
  const run = (...words: string[]) => runHosted('backpack', [...words, '--file', directory])
  const succeed = async (...words: string[]) => {
    const result = await run(...words)
    expect(result.code, result.stdout + result.stderr).toBe(0)
    return result
  }
  const rewind = async (time: string, ...words: string[]) => {
    const { stdout, stderr } = await run('rewind', 'photos', '--to', time, ...words, '--yes', '--json')
    return stdout === '' ? stderr : (JSON.parse(stdout) as unknown)
  }
  const start = async (disks?: string[]) => {
    const { url, close } = await started({ directory, ...(disks && { disks }) })
    const send = (name: string, init?: RequestInit) => fetch(`${url}/photos/${name}`, init)
    const readOne = (name: string) => send(name).then(async (each) => (each.ok ? each.text() : each.status))
    const remove = async (...some: string[]) => {
      for (const name of some) expect((await send(name, { method: 'DELETE' })).status).toBe(204)
    }
    return { close, send, remove, read: (...some: string[]) => Promise.all(some.map(readOne)) }
  }
  return { root, old, directory, folder, run, succeed, rewind, start }
}

/** Returns a time after all earlier writes, and before all later ones. */
async function mark(): Promise<string> {
  const markMs = Date.now() + 50
  await expect.poll(Date.now).toBeGreaterThan(markMs + 50)
  return new Date(markMs).toISOString()
}

test.each([[[]], [['--split']]])(
  'recovering a shard restores its deletions, also after a backup %j',
  async (options) => {
    const fetched = ['a', 'b', 'c', 'd']
    const { root, old, directory, folder, succeed, rewind, start } = site([
      ...fetched,
      'unread',
      'reused',
      'edited',
      'kept',
    ])
    const [disk, target] = [folder('disk'), join(root, 'backup')]
    const backUp = async (expected: number) => {
      const { code, stderr } = await runHosted('backpack', [
        'backup',
        directory,
        target,
        '--force',
        ...options,
      ])
      expect(code, stderr).toBe(expected)
    }
    let server = await start([disk])
    await succeed('bucket', 'origin', 'photos', old, ...held)
    await server.remove(...fetched, 'unread', 'reused')
    await server.send('edited', { method: 'PUT', body: 'new' })
    await succeed('grow', folder('second'))
    await backUp(0)
    const beforeLoss = await mark()
    await server.close()
    rmSync(disk, { recursive: true })

    const replaced = await succeed('disk', 'replace', disk, folder('new'), '--force')
    const plan = await succeed('rewind', 'photos', '--to', 'now', '--from-backup', target)
    expect(plan.stdout).toContain('6 deleted')
    server = await start()
    await server.read(...fetched, 'edited')
    await server.send('reused', { method: 'PUT', body: 'new' })
    await backUp(3)
    expect(await rewind('now', '--from-backup', target)).toMatchObject({ deleted: 5, reverted: 1 })
    expect(await rewind('now', '--from-backup', target)).toMatchObject({ deleted: 0, reverted: 0 })
    expect(await rewind(beforeLoss)).toMatchObject({ restored: 0, reverted: 0 })
    expect(await server.read(...fetched, 'unread')).toEqual([404, 404, 404, 404, 404])
    expect(await server.read('reused', 'edited', 'kept')).toEqual(['new', 'new', 'old kept'])
    await backUp(0)
    expect(replaced.stderr).toContain('Keep clients away')
  },
)

test('a backup from within a move says what it lacks, and its writes win on another server', async () => {
  const { root, old, directory, succeed, start } = site(['gone', 'unread', 'edited'])
  const target = join(root, 'backup')
  const server = await start()
  await succeed('bucket', 'origin', 'photos', old, ...held)
  await server.remove('gone', 'unread')
  await server.send('edited', { method: 'PUT', body: 'new' })
  await runHosted('backpack', ['backup', directory, target])
  const { code, stderr } = await runHosted('backpack', ['restore', target, join(root, 'restored')])
  expect([code, stderr]).toEqual([
    3,
    expect.stringContaining(`lacks the photos of bucket photos that were only in ${old}`),
  ])

  const other = site([])
  const { read } = await other.start()
  await other.succeed('bucket', 'origin', 'photos', old, ...held)
  await read('gone', 'edited')
  await other.rewind('now', '--from-backup', target)
  expect(await read('gone', 'unread', 'edited')).toEqual([404, 404, 'new'])
})

test('a rewind and an undelete bring back what was never fetched, until the origin is removed', async () => {
  const { old, run, succeed, rewind, start } = site(['early', 'gone.txt', 'edited', 'single'])
  const { send, read, remove } = await start()
  await succeed('bucket', 'origin', 'photos', old, ...held)
  const beginning = await mark()
  await remove('early')
  const time = await mark()
  await remove('early', 'gone.txt', 'single', 'never')
  await send('edited', { method: 'PUT', body: 'new edited' })
  await send('added', { method: 'PUT', body: 'new' })
  await succeed('undelete', 'photos/single')
  expect(await run('undelete', 'photos/never')).toMatchObject({ code: 1 })
  await succeed('bucket', 'origin', 'photos', old)
  await expect.poll(async () => (await run('status', '--json')).stdout).toMatch(/"isCopied": ?true/)

  expect(await rewind(time)).toMatchObject({ restored: 1, reverted: 1, newer: 1, unavailable: 0 })
  expect(await rewind(time)).toMatchObject({ restored: 0, reverted: 0 })
  expect(await read('early', 'edited', 'single', 'added')).toEqual([404, 'old edited', 'old single', 'new'])
  expect(Object.fromEntries((await send('gone.txt', { method: 'HEAD' })).headers)).toMatchObject({
    'last-modified': new Date(1e12).toUTCString(),
    'content-type': expect.stringContaining('text/plain') as string,
    etag: `"${hash('md5', 'old gone.txt')}"`,
  })

  await succeed('bucket', 'origin', 'photos', '--off')
  const { code, stdout } = await run('rewind', 'photos', '--to', beginning, '--yes')
  expect([code, stdout]).toEqual([
    3,
    expect.stringMatching(/unavailable.*\n +early[^]*its origin has been removed/),
  ])
})

test('a rewind keeps the metadata and tags of an S3 origin', async () => {
  const source = await started()
  const headers = { 'content-type': 'image/x-cat', 'cache-control': 'max-age=7', 'x-amz-meta-owner': 'ann' }
  await fetch(`${source.url}/photos/0`, { method: 'PUT', body: first })
  await fetch(`${source.url}/photos/cat`, {
    method: 'PUT',
    body: 'cat',
    headers: { ...headers, 'x-amz-tagging': 'kind=pet' },
  })
  const { succeed, rewind, start } = site([])
  const { send, read, remove } = await start()
  await succeed('bucket', 'origin', 'photos', 's3://photos', '--s3-endpoint', source.url, ...held)
  const time = await mark()
  await remove('cat')
  expect(await rewind(time)).toMatchObject({ restored: 1 })
  expect(await rewind(time)).toMatchObject({ restored: 0, reverted: 0 })
  expect(Object.fromEntries((await send('cat', { method: 'HEAD' })).headers)).toMatchObject(headers)
  expect(await read('cat', 'cat?tagging')).toEqual(['cat', expect.stringContaining('pet')])
})

test.each([
  'retention --keep-deleted 0 --erase-after 1h --yes',
  'trash empty photos --yes',
  'bucket accept photos jpeg',
])('nothing returns from the origin after `%s`', async (command) => {
  const { old, run, succeed, rewind, start } = site(['gone'])
  const { read, remove } = await start()
  await succeed('bucket', 'origin', 'photos', old, ...held)
  const time = await mark()
  await remove('gone')
  await succeed(...command.split(' '))
  expect(await rewind(time, '--include-uncertain')).toMatchObject({ restored: 0, unavailable: 1 })
  expect(await run('undelete', 'photos/gone')).toMatchObject({ code: 1 })
  expect(await read('gone')).toEqual([404])
})

test('a mass deletion counts the objects of the origin, and no other names', async () => {
  const names = Array.from({ length: 519 }, (_, at) => `photo-${at}`)
  const { old, directory, run, succeed } = site(names)
  const server = await openServer({
    directory,
    log: silentLog,
    onFatal: (error) => expect.unreachable(error.message),
    retention: {},
    limits: { sizesEveryMs: 100, massDeletionEveryMs: 50, massDeletionRestFactor: 1 },
  })
  onTestFinished(server.close)
  await server.coordinator.listenAdmin({ host: '127.0.0.1', port: 0 })
  const bucket = server.coordinator.bucket('photos')
  await succeed('bucket', 'origin', 'photos', old, ...held)
  await expect.poll(async () => (await run('status', '--json')).stdout).toMatch(/"total": ?520/)
  for (const name of names.slice(0, 120)) await bucket.delete(`${name}-thumbnail`)
  await bucket.put('photo-200', Buffer.from('old photo-200'))
  renameSync(old, `${old}-away`)
  for (const name of names.slice(0, 100)) await bucket.delete(name)
  for (const name of names.slice(100, 110)) await bucket.put(name, Buffer.from('ransom'))
  renameSync(`${old}-away`, old)

  const check = async () => (await run('status', '--check')).stdout
  await expect.poll(check, { interval: 500 }).toContain('110 of the 520 objects')
  const [, words = ''] = /`backpack (rewind[^`]*)`/.exec(await check()) ?? []
  const { stdout } = await runHosted('backpack', [...words.split(' '), '--yes', '--json'])
  expect(JSON.parse(stdout)).toMatchObject({ restored: 100, unavailable: 0 })
  await expect.poll(check, { interval: 500 }).not.toContain('deleted or overwritten')
})
