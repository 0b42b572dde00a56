import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { silentLog } from '@backpack/system'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { erase } from '../../../../coordinator/src/client.js'
import { openServer } from '../../../src/start/open-server.js'
import { defaultBucket } from '../../../src/start/set-up-access.js'

const names = Array.from({ length: 520 }, (_, at) => `${at}.txt`)

async function setUp() {
  const directory = join(temporaryDirectory(), 'data')
  const server = await openServer({
    directory,
    log: silentLog,
    onFatal: (error) => expect.unreachable(error.message),
    retention: {},
    store: { durability: 'os' },
    limits: { sizesEveryMs: 100, massDeletionEveryMs: 50, massDeletionRestFactor: 1 },
  })
  onTestFinished(server.close)
  await server.coordinator.listenAdmin({ host: '127.0.0.1', port: 0 })
  const bucket = server.coordinator.bucket(defaultBucket)
  const each = async (some: string[], change: (name: string) => Promise<unknown>) => {
    for (let at = 0; at < some.length; at += 20) await Promise.all(some.slice(at, at + 20).map(change))
  }
  await each(names, (name) => bucket.put(name, Buffer.from(name)))
  const backpack = (...args: string[]) => runHosted('backpack', [...args, '--file', directory])
  const check = async () => (await backpack('status', '--check')).stdout
  const untilAlarm = async (text: string) => {
    await expect.poll(check, { interval: 500 }).toContain(text)
    return [...(await check()).matchAll(/`backpack ([^`]*)`/g)].map(([, words = '']) => words.split(' '))
  }
  return { server, bucket, each, backpack, check, untilAlarm }
}

test('the command of the alarm undoes a mass deletion, which ends the alarm', async () => {
  const { bucket, each, backpack, check, untilAlarm } = await setUp()
  await each(names.slice(0, 30), (name) => bucket.delete(name))
  await each(names.slice(30, 130), (name) => bucket.put(name, Buffer.from('ransom')))
  const [rewind = []] = await untilAlarm(
    '130 of the 520 objects of bucket photos were deleted or overwritten',
  )
  expect((await backpack('status', '--check')).code).toBe(1)
  await bucket.put('late.jpg', Buffer.from('uploaded during the wipe'))
  await bucket.delete('late.jpg')
  const { stdout } = await runHosted('backpack', [...rewind, '--yes', '--json'])
  expect(JSON.parse(stdout)).toMatchObject({ restored: 31, reverted: 100 })
  await expect.poll(check, { interval: 500 }).toBe('')
  expect((await backpack('status', '--check')).code).toBe(0)
})

test('after a dismissal only further deletions count, and an emptied trash ends the alarm', async () => {
  const { bucket, each, backpack, check, untilAlarm } = await setUp()
  await each(names.slice(0, 110), (name) => bucket.put(name, Buffer.from('edited')))
  const [, dismiss = []] = await untilAlarm('110 of the 520')
  expect((await backpack('status')).stdout).not.toContain('--include-erased')
  expect((await runHosted('backpack', dismiss)).stdout).toContain('Dismissed the alarm for bucket photos')
  await expect.poll(check, { interval: 500 }).toBe('')
  expect(await backpack('alarm', 'dismiss', 'potos')).toMatchObject({ code: 1 })

  await each(names, (name) => bucket.delete(name))
  const [rewind = []] = await untilAlarm('520 of the 520')
  expect(JSON.parse((await runHosted('backpack', [...rewind, '--json'])).stdout)).toMatchObject({
    restored: 520,
    reverted: 0,
  })
  expect((await backpack('trash', 'empty', 'photos', '--yes')).stderr).not.toContain('rror')
  await expect.poll(check, { interval: 500 }).toBe('')
})

test('erasures count towards the alarm, which then stops the erasures of a key', async () => {
  const { server, bucket, each, backpack, untilAlarm } = await setUp()
  const { port } = await server.coordinator.listenS3({ host: '127.0.0.1', port: 0 })
  const created = await backpack(
    'key',
    'create',
    'app',
    '--bucket=photos',
    '--prefix=users/',
    '--erase',
    '--json',
  )
  const { secretKey } = JSON.parse(created.stdout) as { secretKey: string }
  const credentials = { accessKeyId: 'app', secretAccessKey: secretKey }
  const eraseUser = (user: number) =>
    erase({ endpoint: `http://127.0.0.1:${port}`, bucket: 'photos', credentials, key: `users/${user}/` })
  await each(names.slice(0, 200), (name) => bucket.put(`users/1/${name}`, Buffer.from(name)))
  await bucket.put('users/2/cat', Buffer.from('cat'))
  expect(await eraseUser(1)).toMatchObject({ objects: 200 })
  const [, , undo = [], dismiss = []] = await untilAlarm('200 of the 721')
  const planned = await runHosted('backpack', [
    ...undo.map((word) => word.replace('FOLDER', 'users/1')),
    '--json',
  ])
  expect(JSON.parse(planned.stdout)).toMatchObject({ restored: 200 })
  await expect(eraseUser(2)).rejects.toThrow('MASS_DELETION')
  await runHosted('backpack', dismiss)
  expect(await eraseUser(2)).toMatchObject({ objects: 1 })
})
