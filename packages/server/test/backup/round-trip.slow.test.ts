// Backups of a running server, and the servers that are restored from them.
import { addShard, FileTree, readCluster, revokeKey, setLocalStores } from '@backpack/cluster-model'
import { silentLog } from '@backpack/system'
import { Store } from '@backpack/store'
import { otherModes } from '@backpack/test-cluster/modes-below'
import { readProcedures, runAsTyped } from '@backpack/test-cluster/page-commands'
import { startCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { runHosted } from '@backpack/test-cluster/command-host'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import aws4 from 'aws4'
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { openServer } from '../../src/index.js'
import { filesBelow, hashesBelow, Machine, serve } from './machine.js'

const hasText = (directory: string, text: string) =>
  filesBelow(directory).some((path) => readFileSync(path).includes(text))

test('backups under uploads, overwrites, deletes, compaction and erasure have everything acknowledged', async () => {
  const machine = new Machine()
  const { directory, disks } = machine
  // The runs under load must stay with the disk of this run, although changes are sometimes queued for it.
  await machine.put({ first: 'first' }, { disks })
  expect((await machine.backUp()).stores).toEqual([disks[0]])
  // An automatic compaction would make the store refuse those of this test.
  const store = { eraseAfterMs: 2_000, compactGraceMs: 0, compactGarbageRatio: undefined }
  const { send } = await serve({ directory, disks, store })
  await untilSettled(directory)
  const bodyOf = (round: number, sizeBytes: number) => `${round} `.padEnd(sizeBytes, 'x')
  const acknowledged = new Map<string, number>()
  const deleted = new Set<string>()
  const stop = new AbortController()
  async function repeat(key: string, write: (round: number) => Promise<unknown>) {
    for (let round = 1; !stop.signal.aborted; round++) {
      await write(round)
      acknowledged.set(key, round)
    }
  }
  async function putInParts(round: number) {
    const uploadId = /<UploadId>([^<]*)/.exec((await send('POST', 'parts?uploads')).text)![1]!
    const { etag } = await send('PUT', `parts?partNumber=1&uploadId=${uploadId}`, bodyOf(round, 1_200_000))
    const list = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part></CompleteMultipartUpload>`
    await send('POST', `parts?uploadId=${uploadId}`, list)
    await until(() => stop.signal.aborted || acknowledged.get('small')! > round * 30, 'other uploads')
  }
  async function compact() {
    await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
    const { url } = (await readCluster(tree)).servers.get('1')!
    const args = [
      '--url',
      url,
      '--min-garbage',
      '1',
      '--cluster-secret-file',
      join(directory, 'cluster-secret'),
    ]
    const { code, stderr } = await runHosted('backpack', ['compact', ...args])
    expect(code, stderr).toBe(0)
  }
  const load = Promise.all([
    repeat('small', (round) => send('PUT', 'small', bodyOf(round, 9_000))),
    repeat('parts', putInParts),
    repeat('deletes', async (round) => {
      await send('PUT', `gone-${round}`, 'gone')
      await send('DELETE', `gone-${round}`)
      deleted.add(`gone-${round}`)
    }),
    repeat('compactions', compact),
  ])
  const restored: { path: string; rounds: Map<string, number>; gone: Set<string> }[] = []
  try {
    // On an overloaded machine, the first round can take more than a minute.
    await Promise.race([load, until(() => acknowledged.size === 4, 'the load', 240_000)])
    for (let run = 0; run < 3; run++) {
      const before = { rounds: new Map(acknowledged), gone: new Set(deleted) }
      expect((await machine.backUp()).stores).toEqual([disks[0]])
      restored.push({ ...before, path: await machine.restore() })
    }
  } finally {
    stop.abort()
    await load
  }
  for (const { path, rounds, gone } of restored) {
    await using server = await serve({ directory: path })
    const { small = '', parts = '', ...others } = await server.objects()
    expect([small.length, parts.length]).toEqual([9_000, 1_200_000])
    expect(Number.parseInt(small, 10)).toBeGreaterThanOrEqual(rounds.get('small')!)
    expect(Number.parseInt(parts, 10)).toBeGreaterThanOrEqual(rounds.get('parts')!)
    expect(Object.keys(others).filter((key) => gone.has(key))).toEqual([])
  }
})

test('a later run writes only what is new or erased, and frees what is gone', async () => {
  const machine = new Machine()
  const { directory, target } = machine
  const photos = Array.from(
    { length: 20 },
    (_, at) => [`${at}`, `photo ${at}.`.padEnd(900_000, 'x')] as const,
  )
  await machine.put(Object.fromEntries(photos))
  for (const path of filesBelow(directory)) utimesSync(path, 1, 1)
  const source = hashesBelow(join(directory, 'store-1'))
  const first = await machine.backUp()
  expect([first.writtenBytes, hashesBelow(join(directory, 'store-1'))]).toEqual([first.sizeBytes, source])
  expect(await machine.backUp()).toMatchObject({ writtenBytes: 0, freedBytes: 0 })

  await machine.put({ new: 'new' })
  expect((await machine.backUp()).writtenBytes).toBeLessThan(200)

  const server = await serve({ directory, store: { eraseAfterMs: 200 } })
  await server.send('DELETE', '3')
  await until(() => !hasText(join(directory, 'store-1', 'volumes'), 'photo 3.'), 'erasure')
  const { writtenBytes, freedBytes } = await machine.backUp()
  expect([writtenBytes < 10e6, freedBytes > 8e6, hasText(target, 'photo 3.')]).toEqual([true, true, false])

  for (const [key] of photos.slice(1)) await server.send('DELETE', key)
  await server.close()
  await using store = await Store.open({
    path: join(directory, 'store-1'),
    compactGraceMs: 0,
    eraseAfterMs: 200,
    reserveBytes: 0,
  })
  await store.compact()
  await machine.backUp()
  expect(filesBelow(target).reduce((sum, path) => sum + statSync(path).size, 0)).toBeLessThan(1e6)
  expect(Object.keys(await machine.restoredObjects())).toEqual(['0', 'new'])
})

test('a restored server has the keys and ETags, and nothing of the original machine', async () => {
  const machine = new Machine()
  const { directory, disks, target } = machine
  const [app, old] = [
    { accessKey: 'app', secretKey: 'the secret of the app' },
    { accessKey: 'old', secretKey: 'the secret that leaked' },
  ]
  const signed = (url: string, { accessKey, secretKey }: typeof app, method = 'GET') => {
    const request = { method, path: '/photos/cat', host: new URL(url).host, service: 's3' }
    const { headers } = aws4.sign(request, { accessKeyId: accessKey, secretAccessKey: secretKey })
    return fetch(url + request.path, { method, headers: headers as Record<string, string> })
  }
  await machine.put({}, { disks, ...old })
  const original = await serve({ directory, ...app })
  const etag = (await signed(original.url, app, 'PUT')).headers.get('etag')
  await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
  await revokeKey(tree, { accessKey: old.accessKey })
  await machine.backUp()
  const secret = readFileSync(join(directory, 'cluster-secret'), 'utf8').trim()
  expect([hasText(target, secret), otherModes(target, { directories: 0o700, files: 0o600 })]).toEqual([
    false,
    [],
  ])
  await expect(serve({ directory: target })).rejects.toThrow('is a backup')

  const restored = await machine.restore()
  expect(readdirSync(restored).sort()).toEqual(['cluster-audit-000001.jsonl', 'cluster.json', 'store-1'])
  expect([
    hasText(restored, machine.root),
    otherModes(restored, { directories: 0o700, files: 0o600 }),
  ]).toEqual([false, []])
  const { url } = await serve({ directory: restored, ...old })
  expect((await signed(url, app)).headers.get('etag')).toBe(etag)
  expect([(await signed(url, old)).status, (await fetch(`${url}/photos/cat`)).status]).toEqual([403, 403])
  await machine.expectRejection(/backup of another server/, restored)
})

test('a directory with three stores in two shards is backed up once for each shard', async () => {
  const machine = new Machine()
  const { directory } = machine
  const open = (path: string) =>
    openServer({ directory: path, store: { reserveBytes: 0 }, log: silentLog, onFatal() {} })
  await (await open(directory)).close()
  await using tree = await FileTree.open({ path: join(directory, 'cluster.json') })
  const added = ['2', '3'].map((id) => ({
    id,
    directory: `store-${id}`,
    port: Number(id),
    storeUuid: undefined,
  }))
  await setLocalStores(tree, added)
  await addShard(tree, { id: '1', nodes: ['1', '2'], capacityBytes: 1e9, ifExists: 'update', writable: true })
  await addShard(tree, { id: '2', nodes: ['3'], capacityBytes: 1e9, ifExists: 'refuse', writable: true })
  const server = await open(directory)
  try {
    for (const shardId of ['1', '2']) await server.coordinator.put('cat', Buffer.from(shardId), { shardId })
    expect((await machine.backUp()).stores).toEqual([join(directory, 'store-1'), join(directory, 'store-3')])
  } finally {
    await server.close()
  }
  const restored = await machine.restore()
  for (const id of ['1', '2']) {
    await using store = await Store.open({ path: join(restored, `store-${id}`), readOnly: true })
    expect(String((await store.get('cat'))?.data)).toBe(id)
  }
  await (await open(restored)).close()
})

test('a backup of format 1 is restored', async () => {
  const directory = temporaryDirectory()
  const backup = join(import.meta.dirname, '../fixtures/backup-of-format-1')
  expect(await runHosted('backpack', ['restore', backup, directory])).toMatchObject({ code: 0, stderr: '' })
  expect(await (await serve({ directory })).objects()).toEqual({ 'hi.txt': 'hello' })
})

/** A running server with one photo, at the paths of the manual. */
async function serverOfManual() {
  const root = temporaryDirectory()
  for (const path of ['var/lib', 'backup', 'mnt/b/backpack']) mkdirSync(join(root, path), { recursive: true })
  const directory = join(root, 'var/lib/backpack')
  const server = await serve({ directory })
  await server.send('PUT', '2026/cat', 'cat')
  async function follow(heading: string, here = new Map<string, string>()): Promise<string> {
    let printed = ''
    for (const command of readProcedures().get(heading)!) printed += await runAsTyped(command, { root, here })
    return printed
  }
  const objectsIn = async (path: string) => (await serve({ directory: join(root, path) })).objects()
  return { root, directory, server, follow, objectsIn }
}

test('the commands of the manual back up, and restore a server and a folder', async () => {
  const { root, server, follow, objectsIn } = await serverOfManual()
  expect(await follow('Backing up a server')).toMatch(/^Backed up /)
  expect(await follow('Restoring a server')).toMatch(/^Restored the backup of /)
  expect(await objectsIn('var/lib/restored')).toEqual({ '2026/cat': 'cat' })
  expect(await follow('Testing a restore')).toContain('This is a drill.')

  await server.send('DELETE', '2026/cat')
  await follow('Backing up a server')
  const [list = '', plan = '', rewind = ''] = readProcedures().get('Restoring a deleted folder')!
  const listed = await runAsTyped(list, { root })
  expect(listed).toContain('It keeps 7 daily and 4 weekly generations.')
  const [, time = ''] = /^(\S+) +1 /m.exec(listed) ?? []
  const here = new Map([['2026-03-09T03:15:00.398+01:00', time]])
  expect(await runAsTyped(plan, { root, here })).toMatch(/1 restored[^]*Nothing was changed/)
  expect(await server.objects()).toEqual({})
  expect(await runAsTyped(rewind, { root, here })).toContain('Rewound photos/2026/: 1 restored.')
  expect(await server.objects()).toEqual({ '2026/cat': 'cat' })
})

test('the scheduled backup of the manual is announced', async () => {
  const root = temporaryDirectory()
  for (const path of ['var/lib', 'backup']) mkdirSync(join(root, path), { recursive: true })
  const [line = ''] = readProcedures().get('Scheduling backups')!
  const [, ...args] = line.split(' ').map((word) => (word.startsWith('/') ? join(root, word) : word))
  const command = startCommand('backpack', [...args, '--port', '0'])
  await command.printed(/Backing up to \S+ every day at 03:15[^]*Ctrl-C stops it/)
  command.kill('SIGTERM')
  expect(await command.ended()).toMatchObject({ code: 0 })
})

test('the second disk of the manual takes over from a lost data directory, and keeps its backup target', async () => {
  const { root, directory, server, follow, objectsIn } = await serverOfManual()
  await follow('Backing up a server')
  await follow('Adding a disk to a server')
  await untilSettled(directory)
  await server.close()
  rmSync(directory, { recursive: true })
  expect(await follow('Taking over from a surviving disk')).toContain('is now the data directory')
  expect(await objectsIn('mnt/b/backpack')).toEqual({ '2026/cat': 'cat' })
  await follow('Backing up a server', new Map([[directory, join(root, 'mnt/b/backpack')]]))
})
