// The retention of a server: its default, its options, its command, and where it is kept.
import {
  adoptRetention,
  changeRetention,
  initCluster,
  openTree,
  readRetention,
  restoreModel,
  saveModel,
} from '@backpack/cluster-model'
import { defaultRetention, Secret, signDaemonRequest } from '@backpack/protocol'
import { Store } from '@backpack/store'
import { silentLog } from '@backpack/system'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { runHosted } from '@backpack/test-cluster/command-host'
import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { expect, test } from 'vitest'
import { openServer } from '../../src/start/open-server.js'
import { startBackpack } from '../../src/start/start-backpack.js'
import { key, keyVariables, startedCommand } from './started.js'
import { s3Client } from './s3-client.js'
import {
  clusterSecret,
  editModel,
  Replica,
  startServer,
  untilCopyHas,
  untilFilled,
} from '../takeover/servers.js'
import type { ServerOptions } from '../../src/start/server-options.js'

const dayMs = 86_400_000
const newDirectory = () => join(temporaryDirectory(), 'data')

async function backpack(...args: string[]) {
  const result = await runHosted('backpack', args)
  expect(result.code, result.stderr).toBe(0)
  return result
}

/** Opens a server as `backpack start` does, closes it, and returns its setting. */
async function startOnce(directory: string, options: Partial<ServerOptions> = {}) {
  const server = await openServer({ directory, retention: {}, log: silentLog, onFatal() {}, ...options })
  await server.close()
  return server.retention
}

async function settingIn(path: string) {
  await using store = await Store.open({ path, readOnly: true })
  return store.retention.setting
}

test('a new server keeps deleted objects for 7 days, says so, and the command changes that while it runs or not', async () => {
  const directory = newDirectory()
  const file = ['--file', directory]
  const { message, anonymous, stop } = await startedCommand([directory])
  const sentence =
    'Deleted and overwritten objects are kept for 7 days (at least 24 hours on a nearly full disk)'
  expect(message).toContain(`${sentence}.\n`)
  expect(await anonymous.status('PUT', '/photos/a', Buffer.alloc(50_000, 'a'))).toBe(200)
  expect(await anonymous.status('DELETE', '/photos/a')).toBe(204)
  // On a busy machine, the command leaves out the figures of a store that responds late.
  await expect
    .poll(async () => (await backpack('status', '--verbose', ...file)).stdout)
    .toContain(`Retention\n  ${sentence}\n  Trash: 4`)

  expect(await backpack('retention', '--keep-deleted', '30d', ...file)).toMatchObject({
    stdout: 'Deleted and overwritten objects are kept for 30 days\n',
    stderr: '',
  })
  expect(JSON.parse((await backpack('status', '--json', ...file)).stdout)).toMatchObject({
    retention: {
      keepDeletedMs: 30 * dayMs,
      yields: false,
      eraseAfterMs: null,
      stores: [{ state: 'current' }],
    },
    history: { completeSinceMs: expect.any(Number) as number, emptiedAtMs: {} },
  })
  await stop()

  for (const args of [
    ['--keep-deleted', '7'],
    ['--keep-deleted', '2d', '--erase-after', '1d'],
    ['--default', '--keep-deleted', '1d'],
  ])
    expect((await runHosted('backpack', ['retention', ...args, ...file])).code).toBe(2)
  await backpack('retention', '--keep-deleted', '0', '--dry-run', ...file)
  expect((await backpack('retention', ...file)).stdout).toContain('for 30 days')
  await backpack('retention', '--keep-deleted', '0', '--yes', ...file)
  expect((await runHosted('backpack', ['doctor', ...file])).stdout).toContain('backpack retention --default')
  expect(await startOnce(directory)).not.toHaveProperty('keepDeletedMs')
})

test('options are remembered, erasure caps retention, and a refused start changes nothing', async () => {
  const directory = newDirectory()
  const start = (retention: ServerOptions['retention']) => startOnce(directory, { retention })
  expect(await start({ eraseAfterMs: 20 * dayMs })).toMatchObject(defaultRetention)
  await start({ keepDeletedMs: 8 * dayMs })
  const refused = { retention: { keepDeletedMs: 0 }, disks: [join(directory, 'missing')] }
  await expect(startOnce(directory, refused)).rejects.toMatchObject({ code: 'START_REFUSED' })
  const remembered = { keepDeletedMs: 8 * dayMs, yields: false, eraseAfterMs: 20 * dayMs }
  expect([await start({}), await settingIn(join(directory, 'store-1'))]).toMatchObject([
    remembered,
    remembered,
  ])

  const { message, stop } = await startedCommand([directory, '--erase-after', '4d'])
  expect(message).toContain('kept for 3 days, and erased within 4 days.')
  expect(message).toContain('Warning: --erase-after shortens --keep-deleted')
  await stop()
  expect(await start({ eraseAfterMs: 0 })).not.toHaveProperty('eraseAfterMs')
})

test('a first start that was interrupted still gets the default, and no other server does', async () => {
  const interrupted = newDirectory()
  mkdirSync(interrupted)
  await editModel(interrupted, (tree) =>
    initCluster(tree, { queueKey: 'backpack-queue', queueServers: [], skipsRetention: true }),
  )
  expect(await startOnce(interrupted)).toMatchObject(defaultRetention)

  const formerStore = newDirectory()
  await (await Store.open({ path: join(formerStore, 'store-1') })).close()
  expect(await startOnce(formerStore)).toBeUndefined()

  const { directory, close } = await startServer({ store: { keepDeletedMs: dayMs } })
  await close()
  expect(await startOnce(directory)).toBeUndefined()
  const [backup, restored] = [newDirectory(), newDirectory()]
  await backpack('backup', directory, backup)
  await backpack('restore', backup, restored)
  expect(await startOnce(restored)).toBeUndefined()
})

test('the setting is kept through backup, restore and a saved model', async () => {
  const [directory, backup, restored] = [newDirectory(), newDirectory(), newDirectory()]
  const setting = await startOnce(directory, { retention: { keepDeletedMs: dayMs, eraseAfterMs: 2 * dayMs } })
  await backpack('backup', directory, backup)
  await backpack('restore', backup, restored)
  expect([await startOnce(restored), await settingIn(join(restored, 'store-1'))]).toEqual([setting, setting])

  const saved = join(temporaryDirectory(), 'saved.json')
  await editModel(directory, (tree) => saveModel(tree, saved))
  await using tree = await openTree({ file: join(temporaryDirectory(), 'tree.json') })
  await restoreModel(tree, saved)
  expect(await readRetention(tree)).toEqual(setting)
})

test('a replica gets the setting, and after a takeover its newest one counts', async () => {
  const replica = await Replica.start()
  const directory = newDirectory()
  await startOnce(directory, { clusterSecret: new Secret(clusterSecret), retention: { keepDeletedMs: 0 } })
  const server = await startServer({ directory, replicas: [replica.url] })
  await untilFilled(replica)
  await backpack('retention', '--default', '--file', directory)
  const setting = await settingIn(replica.path)
  expect(setting).toMatchObject(defaultRetention)
  await untilCopyHas(replica.path, '/retention')
  await server.close()
  await replica.stop()

  // The server fails after it has delivered a change, but before it has sent the copy of its configuration.
  const newest = { ...setting!, revision: setting!.revision + 1, keepDeletedMs: 30 * dayMs, yields: false }
  const store = await Store.open({ path: replica.path })
  await store.retention.offer(newest)
  await store.close()
  await backpack('takeover', replica.path)
  expect(await editModel(replica.path, readRetention)).toEqual(setting)
  expect(await startOnce(replica.path)).toEqual(newest)
})

test('no S3 key shortens retention, not even an admin key in the console', async () => {
  const directory = newDirectory()
  const { signed, message } = await startedCommand([directory, '--plain-port', '0'], keyVariables)
  const setting = (await editModel(directory, readRetention))!
  const shorter = { ...setting, revision: setting.revision + 1, keepDeletedMs: 1, eraseAfterMs: 2 }
  const body = JSON.stringify({ retention: shorter })
  const { servers } = JSON.parse((await backpack('status', '--json', '--file', directory)).stdout) as {
    servers: [{ url: string }]
  }
  const [storeUrl, plainUrl] = [servers[0].url, /Plain API: (\S+)\/$/m.exec(message)![1]!]

  for (const client of [signed, s3Client(plainUrl, key), s3Client(storeUrl, key)])
    for (const target of ['/-/retention', '/-/ui/retention', '/photos?retention', '/photos?versioning'])
      for (const method of ['POST', 'PUT'])
        expect(await client.status(method, target, body), `${method} ${target}`).toBeGreaterThanOrEqual(400)
  expect(await signed.status('POST', '/-/ui/setting?bucket=photos&name=retention', body)).toBe(400)
  const rule = `<Rule><Status>Enabled</Status><Filter/><NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration></Rule>`
  expect(
    await signed.status(
      'PUT',
      '/photos?lifecycle',
      `<LifecycleConfiguration>${rule}</LifecycleConfiguration>`,
    ),
  ).toBe(200)

  const offerWith = async (secret: string) => {
    const checksum = crc32(body).toString(16).padStart(8, '0')
    const request = {
      method: 'POST',
      target: '/-/retention',
      sizeBytes: body.length,
      checksum,
      contentType: 'text/plain',
      version: undefined,
    }
    const signature = signDaemonRequest(new Secret(secret), request)
    const headers = {
      'Content-Type': 'text/plain',
      'X-Backpack-Protocol': '2',
      'X-Backpack-Signature': signature,
    }
    const response = await fetch(`${storeUrl}/-/retention`, { method: 'POST', headers, body })
    await response.arrayBuffer()
    return response.status
  }
  expect(await offerWith(key.secretAccessKey)).toBe(403)
  expect([await editModel(directory, readRetention), await settingIn(join(directory, 'store-1'))]).toEqual([
    setting,
    setting,
  ])
  expect(await offerWith(readFileSync(join(directory, 'cluster-secret'), 'utf8').trim())).toBe(200)
})

test('a new directory of startBackpack() has a trash, unless the options choose a period', async () => {
  for (const [store, expected] of [
    [{}, expect.objectContaining(defaultRetention)],
    [{ keepDeletedMs: dayMs }, undefined],
    [{ keepDeletedMs: 0 }, undefined],
  ] as const) {
    const directory = newDirectory()
    await (await startBackpack({ directory, store })).close()
    expect(await settingIn(join(directory, 'store-1'))).toEqual(expected)
  }
})

test('new separate daemons have a trash, which gives way to the setting of their stores', async () => {
  await using tree = await openTree({ file: join(temporaryDirectory(), 'cluster.json') })
  const init = () => initCluster(tree, { queueKey: 'queue', queueServers: [] })
  await init()
  expect(await readRetention(tree)).toMatchObject(defaultRetention)
  const held = changeRetention(undefined, { keepDeletedMs: 30 * dayMs }, Date.now() - dayMs)
  await adoptRetention(tree, held)
  await init()
  expect(await readRetention(tree)).toEqual(held)
})
