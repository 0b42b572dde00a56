// `backpack erase` and its client function: nothing erased returns, and nothing else is lost.
import { enableErasure, processActor } from '@backpack/cluster-model'
import type { Core } from '@backpack/coordinator/core'
import { silentLog } from '@backpack/system'
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { TestServer } from '@backpack/test-cluster/test-server'
import { untilSettled } from '@backpack/test-cluster/until-settled'
import { mkdirSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import pMap from 'p-map'
import sharp from 'sharp'
import { expect, onTestFinished, test } from 'vitest'
import { erase } from '../../../coordinator/src/client.js'
import { openServerTree } from '../../src/directory/server-tree.js'
import { openServer } from '../../src/start/open-server.js'
import { filesBelow, unmount } from '../backup/machine.js'
import { keyVariables } from '../start/started.js'

const secret = 'only user 1 has this'
const preload = join(import.meta.dirname, '../../../../test-cluster/src/helpers/shifted-clock.cjs')
const saying = (code: number, text: string) => ({ code, stderr: expect.stringContaining(text) as unknown })
/** It skips the locks, which a running server creates and removes at any time. */
const filesWith = (text: string | Buffer, ...directories: string[]) =>
  directories
    .flatMap((directory) => readdirSync(directory, { recursive: true, withFileTypes: true }))
    .flatMap((entry) =>
      entry.isFile() && !entry.name.includes('.lock') ? join(entry.parentPath, entry.name) : [],
    )
    .filter((path) => readFileSync(path).includes(text))
const textsOf = (server: TestServer, ...names: string[]) =>
  Promise.all(names.map(async (name) => (await server.read(name))?.toString()))

async function putInParts({ url }: TestServer, name: string, body: string, { completes = true } = {}) {
  const send = (method: string, query: string, text?: string) =>
    fetch(`${url}/photos/${name}?${query}`, { method, ...(text && { body: text }) })
  const id = /<UploadId>(\w+)/.exec(await (await send('POST', 'uploads')).text())![1]!
  const etag = (await send('PUT', `partNumber=1&uploadId=${id}`, body)).headers.get('etag')
  const list = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part></CompleteMultipartUpload>`
  const complete = async () => (await send('POST', `uploadId=${id}`, list)).status
  if (completes) expect(await complete()).toBe(200)
  return complete
}

/** Both users have a photo, an overwritten one, a deleted one and one in parts. Returns a time at which all existed. */
async function twoUsers(server: TestServer): Promise<string> {
  const each = async (change: (folder: string, text: string) => Promise<unknown>) => {
    await change('users/1', secret)
    await change('users/10', 'other')
  }
  await each(async (folder, text) => {
    for (const name of ['cat', 'edited', 'deleted'])
      await server.write(`${folder}/${name}`, `${text} ${name}`)
    await putInParts(server, `${folder}/deep/parts`, `${text} parts`)
  })
  const time = new Date(Date.now() + 1).toISOString()
  await expect.poll(Date.now).toBeGreaterThan(Date.parse(time))
  await each(async (folder, text) => {
    await server.write(`${folder}/edited`, `${text} again`)
    await server.write(`${folder}/deleted`, undefined)
  })
  return time
}

const namesOf = (folder: string) =>
  ['cat', 'deep/parts', 'deleted', 'edited'].map((name) => `${folder}/${name}`)
const textsThen = (text: string) => ['cat', 'parts', 'deleted', 'edited'].map((name) => `${text} ${name}`)

test('no undelete or rewind brings an erased folder back, unless the owner undoes the erasure', async () => {
  const server = await new TestServer().start()
  const time = await twoUsers(server)
  const complete = await putInParts(server, 'users/1/open', secret, { completes: false })
  for (const [target, message] of [
    ['photos', 'never covers a bucket'],
    ['photos/', 'never covers a bucket'],
    ['photos/users/1', 'end its name with a slash'],
  ] as const)
    expect(await server.attempt('erase', target, '--yes'), target).toMatchObject(saying(2, message))
  expect(await server.run('erase', 'photos/users/1/')).toContain('3 objects and 2 earlier versions')
  expect(await server.names()).toHaveLength(6)

  const receipt = await server.run('erase', 'photos/users/1/', '--yes')
  expect(await complete()).toBe(404)
  expect(await server.run('audit')).toContain('erase')
  expect(await server.run('trash', 'list', 'photos')).not.toContain('users/1/')
  for (const name of namesOf('users/1'))
    expect(await server.attempt('undelete', `photos/${name}`), name).toMatchObject({ code: 1 })
  await server.restart('SIGKILL')
  await server.run('rewind', 'photos', '--to', time, '--include-uncertain', '--yes')
  expect(await server.names()).toEqual(namesOf('users/10'))
  expect(await textsOf(server, ...namesOf('users/10'))).toEqual(textsThen('other'))

  await server.write('users/1/later', 'later')
  await server.write('users/1/later', undefined)
  await server.run('undelete', 'photos/users/1/later')
  expect(await server.attempt('rewind', 'photos', '--to', time, '--include-erased')).toMatchObject({
    code: 2,
  })
  const undo = /backpack (rewind .*)/.exec(receipt)![1]!.split(' ')
  expect(await server.command(...undo, '--yes')).toMatchObject({ code: 0 })
  expect(await textsOf(server, ...namesOf('users/1'), 'users/1/later')).toEqual([
    ...[`${secret} cat`, `${secret} parts`, undefined, `${secret} again`],
    'later',
  ])

  await server.write('users/10/cat.jpg', 'longer name')
  await server.run('erase', 'photos/users/10/cat', '--yes')
  expect(await textsOf(server, 'users/10/cat', 'users/10/cat.jpg')).toEqual([undefined, 'longer name'])
})

test('undoing the erasure of an object leaves alone the names that begin like it', async () => {
  const server = await new TestServer().start()
  for (const name of ['users/1', 'users/10/cat', 'users/11']) await server.write(name, 'old')
  const receipt = await server.run('erase', 'photos/users/1', '--yes')
  await server.run('erase', 'photos/users/10/', '--yes')
  await server.write('users/11', 'new')
  await server.run(.../backpack (rewind .*)/.exec(receipt)![1]!.split(' '), '--yes')
  expect(await textsOf(server, 'users/1', 'users/10/cat', 'users/11')).toEqual(['old', undefined, 'new'])
})

test('an erasure that is dated in the future does not cover later uploads', async () => {
  const ahead = await new TestServer({
    preload,
    env: { TEST_CLOCK_AHEAD_MS: String(90 * 86_400_000) },
  }).start()
  await ahead.write('users/1/future', secret)
  await ahead.stop()
  const server = new TestServer({ directory: ahead.directory })
  const receipt = await server.run('erase', 'photos/users/1/', '--yes', '--json')
  expect((JSON.parse(receipt) as { goneFromDisksByMs: number }).goneFromDisksByMs).toBeLessThan(
    Date.now() + 86_400_001,
  )

  await server.start()
  await server.write('users/1/plain', 'later')
  await server.request('users/1/conditional', {
    method: 'PUT',
    body: 'later',
    headers: { 'if-none-match': '*' },
  })
  await putInParts(server, 'users/1/parts', 'later')
  await server.write('users/1/plain', undefined)
  await server.run('undelete', 'photos/users/1/plain')
  const restored = await (await server.restore()).start()
  const names = ['future', 'plain', 'conditional', 'parts'].map((name) => `users/1/${name}`)
  expect(await textsOf(restored, ...names)).toEqual([undefined, 'later', 'later', 'later'])
})

test('a full disk takes an erasure, as it takes a deletion', async () => {
  const server = await new TestServer().start()
  await twoUsers(server)
  await server.stop()
  await server.start('--reserve-bytes=1000tb')
  expect((await server.request('cat', { method: 'PUT', body: 'meow' })).status).toBe(507)
  await server.run('erase', 'photos/users/1/', '--yes')
  expect(await server.names()).toEqual(namesOf('users/10').toSpliced(2, 1))
})

test('an erasure names the removed bucket that still has the objects, and can erase there', async () => {
  const server = await new TestServer().start()
  const time = await twoUsers(server)
  for (const name of await server.names()) await server.write(name, undefined)
  for (const method of ['DELETE', 'PUT'])
    expect((await fetch(`${server.url}/photos`, { method })).ok).toBe(true)
  const { code, stderr } = await server.attempt('erase', 'photos/users/1/', '--yes')
  expect(code).toBe(1)
  await server.run('erase', /backpack erase (\S+)/.exec(stderr)![1]!, '--yes')
  await server.run('erase', 'photos/users/1/', '--yes')
  await server.run('rewind', 'photos', '--to', time, '--yes')
  expect((await server.run('list', 'photos-recovered')).trim().split('\n')).toEqual(namesOf('users/10'))
})

test('an object that is written again during its erasure, as by a rewind, does not stay', async () => {
  const server = await openServer({
    directory: temporaryDirectory(),
    log: silentLog,
    onFatal: (error) => expect.unreachable(error.message),
    retention: {},
  })
  onTestFinished(server.close)
  const bucket = (server.coordinator.core as Core).bucket('photos')
  const names = Array.from({ length: 1_000 }, (_, at) => `users/1/${at}`)
  await pMap(names, (name) => bucket.put(name, Buffer.from(secret)), { concurrency: 32 })
  let written: Promise<unknown> | undefined
  await bucket.erase({
    target: 'users/1/',
    actor: processActor('command'),
    onWarning: (warning) => expect.unreachable(warning),
    onName: () => void (written ??= bucket.put(names.toSorted().at(-1)!, Buffer.from(secret))),
  })
  await written
  expect(await bucket.planErasure({ target: 'users/1/' })).toMatchObject({ objects: 0 })
})

test('the bytes leave every disk, also one that was absent, and other photos keep their trash', async () => {
  const disks = [temporaryDirectory(), temporaryDirectory()]
  const server = await new TestServer({ disks }).start()
  const time = await twoUsers(server)
  await putInParts(server, 'users/1/open', secret, { completes: false })
  const noise = { type: 'gaussian', mean: 128, sigma: 60 } as const
  const image = sharp({ create: { width: 200, height: 200, channels: 3, background: 'red', noise } })
  const headers = { 'content-type': 'image/jpeg', 'x-amz-meta-owner': secret }
  await server.request('users/1/a.jpg', { method: 'PUT', body: await image.jpeg().toBuffer(), headers })
  const variant = Buffer.from(await (await fetch(`${server.url}/photos/users/1/a.jpg?w=100`)).arrayBuffer())
  await expect.poll(() => filesWith(variant, ...disks)).not.toEqual([])
  await untilSettled(server.directory)
  await server.stop()
  {
    await using tree = await openServerTree(join(server.directory, 'cluster.json'))
    await enableErasure(tree, 4_000)
  }

  const mount = unmount(disks[1]!)
  await server.start()
  expect(await server.attempt('erased', 'photos/users/1/')).toMatchObject({ code: 1 })
  await server.run('erase', 'photos/users/1/', '--yes')
  await server.write('users/1/later', 'later')
  await server.restart('SIGKILL')
  await expect.poll(() => filesWith(secret, disks[0]!), { interval: 200 }).toEqual([])
  expect((await server.attempt('erased', 'photos/users/1/')).stdout).toContain('is missing')

  await server.stop()
  mount()
  await server.start()
  await server.attempt('rewind', 'photos', '--to', time, '--yes')
  const erased = async () => (await server.attempt('erased', 'photos/users/1/')).code
  await expect.poll(erased, { interval: 500 }).toBe(0)
  for (const bytes of [secret, variant]) expect(filesWith(bytes, server.directory, ...disks)).toEqual([])
  await untilSettled(server.directory)
  await server.run('rewind', 'photos', '--to', time, '--yes')
  expect(await server.names()).toEqual(['users/1/later', ...namesOf('users/10')])
  expect(await textsOf(server, ...namesOf('users/10'))).toEqual(textsThen('other'))
})

test('a target keeps its generations, and applies the erasure to a restore of each', async () => {
  const server = await new TestServer().start()
  const target = temporaryDirectory()
  const time = await twoUsers(server)
  const backUp = async (...args: string[]) => {
    const words = ['backup', server.directory, target, '--json', ...args]
    return JSON.parse(await server.run(...words)) as { createdAt: string; generations: number }
  }
  const { createdAt } = await backUp()
  const receipt = JSON.parse(await server.run('erase', 'photos/users/1/', '--yes', '--json')) as {
    erasedAtMs: number
    goneFromBackupsByMs: number
  }
  expect(receipt.goneFromBackupsByMs - receipt.erasedAtMs).toBe(37 * 86_400_000)
  const rewind = (each: TestServer, ...args: string[]) =>
    each.run('rewind', ...args, '--to', createdAt, '--from-backup', target, '--yes')
  await rewind(server, 'photos')
  expect(await server.names()).toEqual(namesOf('users/10').toSpliced(2, 1))
  expect(await backUp()).toMatchObject({ generations: 2 })

  // This server has no record of its own.
  const other = await new TestServer().start()
  for (const folder of ['photos/users/1/deep/', 'photos/users/1/cat', 'photos/users/'])
    await rewind(other, folder)
  expect(await other.names()).toEqual(namesOf('users/10').toSpliced(2, 1))

  const restored = new TestServer()
  expect(
    await runHosted('backpack', ['restore', target, restored.directory, '--at', createdAt]),
  ).toMatchObject({ code: 0 })
  await restored.start()
  await rewind(restored, 'photos')
  await restored.run('rewind', 'photos', '--to', time, '--yes')
  expect(await restored.names()).toEqual(namesOf('users/10'))
  expect(await textsOf(restored, ...namesOf('users/10'))).toEqual(textsThen('other'))

  await rewind(restored, 'photos/users/1/', '--include-erased')
  expect(await textsOf(restored, 'users/1/cat', 'users/1/deep/parts')).toEqual(textsThen(secret).slice(0, 2))
})

test('a restore reports that it may lack the erasures of a damaged later generation', async () => {
  const server = await new TestServer().start()
  const target = temporaryDirectory()
  await twoUsers(server)
  const { createdAt } = JSON.parse(await server.run('backup', server.directory, target, '--json')) as {
    createdAt: string
  }
  const before = filesBelow(join(target, 'segments'))
  await server.run('erase', 'photos/users/1/', '--yes')
  await server.run('backup', server.directory, target)
  for (const path of filesBelow(join(target, 'segments'))) if (!before.includes(path)) rmSync(path)
  expect(
    await server.command('restore', target, new TestServer().directory, '--at', createdAt),
  ).toMatchObject(saying(3, 'Repeat the latest erasures'))
})

test('an origin does not bring back what is erased, even if that was never fetched', async () => {
  const origin = temporaryDirectory()
  // At this rate, the copy in the background stays at the first file.
  writeFileSync(join(origin, '0'), 'x'.repeat(4e6))
  for (const user of ['1', '2']) {
    mkdirSync(join(origin, user))
    for (const name of ['fetched', 'unfetched']) writeFileSync(join(origin, user, name), name)
  }
  const server = await new TestServer().start()
  await server.run('bucket', 'origin', 'photos', origin, '--rate', '1kb')
  const time = new Date().toISOString()
  expect(await textsOf(server, '1/fetched')).toEqual(['fetched'])
  expect(await server.run('erase', 'photos/1/', '--yes')).toContain('delete them there too')
  const read = () => textsOf(server, '1/fetched', '1/unfetched', '2/unfetched')
  expect(await read()).toEqual([undefined, undefined, 'unfetched'])
  await server.attempt('rewind', 'photos', '--to', time, '--yes')
  await server.attempt('undelete', 'photos/1/unfetched')
  expect(await read()).toEqual([undefined, undefined, 'unfetched'])
})

test('an origin that is set after an erasure brings only newer files into the folder', async () => {
  const earlier = await new TestServer({ preload, env: { TEST_CLOCK_AHEAD_MS: '-3600000' } }).start()
  await earlier.stop()
  const words = ['erase', 'photos/1/', '--yes', '--file', earlier.directory]
  expect(await runHosted('backpack', words, { clockAheadMs: -3_600_000 })).toMatchObject({ code: 0 })
  const origin = temporaryDirectory()
  mkdirSync(join(origin, '1'))
  for (const name of ['old', 'new']) writeFileSync(join(origin, '1', name), name)
  utimesSync(join(origin, '1/old'), 1e9, 1e9)
  const server = await new TestServer({ directory: earlier.directory }).start()
  await server.run('bucket', 'origin', 'photos', origin)
  expect(await textsOf(server, '1/old', '1/new')).toEqual([undefined, 'new'])
})

test('an application erases only with its own key, and only below the prefix', async () => {
  const server = await new TestServer({ env: keyVariables }).start()
  const keyOf = async (...words: string[]) => {
    const created = await server.run('key', 'create', ...words, '--bucket', 'photos', '--json')
    const { accessKey, secretKey } = JSON.parse(created) as { accessKey: string; secretKey: string }
    return { accessKeyId: accessKey, secretAccessKey: secretKey }
  }
  expect(await server.attempt('key', 'create', 'all', '--bucket', 'photos', '--erase')).toMatchObject({
    stderr: expect.stringContaining('needs a folder') as unknown,
  })
  const credentials = await keyOf('accounts', '--prefix', 'users/', '--erase')
  const files = temporaryDirectory()
  for (const folder of ['users/ä 1', 'users/2', 'logo']) {
    mkdirSync(join(files, folder), { recursive: true })
    writeFileSync(join(files, folder, 'cat'), 'meow')
  }
  await server.run('import', files, 'photos')
  const access = { endpoint: server.url, bucket: 'photos', credentials }
  for (const key of ['users/', 'users//', 'logo/', 'users'])
    await expect(erase({ ...access, key }), key).rejects.toMatchObject({ details: { code: 'AccessDenied' } })
  await expect(erase({ ...access, key: 'users/2/../' })).rejects.toMatchObject({ code: 'INVALID_OPTIONS' })
  await expect(erase({ ...access, key: 'users/2' })).rejects.toThrow('end its name with a slash')
  await expect(
    erase({ ...access, credentials: await keyOf('other', '--prefix', 'users/'), key: 'users/2/' }),
  ).rejects.toThrow('--erase')

  expect(await erase({ ...access, key: 'users/ä 1/' })).toMatchObject({
    objects: 1,
    sizeBytes: 4,
    goneFromBackupsByMs: null,
  })
  expect(await server.run('list', 'photos')).toMatch(/^.*logo\/cat\n.*users\/2\/cat\n$/)
  expect(await server.run('audit')).toMatch(/accounts.*erase|erase.*accounts/)
})
