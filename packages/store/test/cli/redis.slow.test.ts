// @module-tag openssl
// @module-tag redis
import { runHosted } from '@backpack/test-cluster/command-host'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { startGuardedRedis } from '@backpack/test-cluster/guarded-redis'
import { startCommand } from '@backpack/test-cluster/run-command'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { openStore } from '../helpers/open-store.js'
import { startRedis } from '../helpers/redis-server.js'
import { backpack, servedUrl, startServe } from './backpack.js'

test('the 2013 commands store their keys in the Redis they are given', async () => {
  const redis = await startRedis()
  const address = ['127.0.0.1', String(redis.port)]
  const directory = join(temporaryDirectory(), 'data')
  const add = await runHosted('backpack-add', [directory, ...address])
  expect(add).toMatchObject({ code: 0, stdout: 'Successfully registered file #1\n' })
  const serve = [directory, '127.0.0.1', '0', ...address, '--reserve-bytes', '0']
  const running = startCommand('backpack', serve)
  const url = await servedUrl(running)
  expect((await fetch(`${url}cat.jpg`, { method: 'PUT', body: 'meow' })).status).toBe(201)
  expect(await redis.client.get('cat.jpg')).toMatch(/^1:64:\d+$/)
  expect((await runHosted('backpack-list', [directory, ...address])).stdout).toMatch(/^1 \d+ 0\n$/)
  const info = await runHosted('backpack-get-file-info', [directory, 'cat.jpg', ...address])
  expect(JSON.parse(info.stdout.replace('Value: ', ''))).toMatchObject({ name: 'cat.jpg', sizeBytes: 4 })
  const refused = await runHosted('backpack-restore-from-log', [directory, '1', ...address])
  expect(refused.code).toBe(1)
  expect(refused.stderr).toContain(`is in use by process ${running.pid}`)
  running.kill('SIGTERM')
  expect((await running.ended()).code).toBe(0)
})

test('--redis-prefix is prepended to every key', async () => {
  const redis = await startRedis()
  const args = ['--redis', `127.0.0.1:${redis.port}`, '--redis-prefix', 'photos:', '--reserve-bytes', '0']
  const running = startCommand('backpack', ['serve', temporaryDirectory(), '--port', '0', ...args])
  const url = await servedUrl(running)
  await fetch(`${url}cat.jpg`, { method: 'PUT', body: 'meow' })
  expect(await redis.client.get('photos:cat.jpg')).toMatch(/^1:64:\d+$/)
})

test('restore-from-log restores lost names, newest first, and resurrects nothing that is gone', async () => {
  const redis = await startRedis()
  const path = temporaryDirectory()
  const options = {
    path,
    keyMap: { kind: 'redis', redis: { port: redis.port } },
    volumeBytesMax: 8192,
  } as const
  const store = await openStore(options)
  const fill = Buffer.alloc(3_000)
  await store.put('old', fill)
  await store.put('deleted', Buffer.from('x'))
  await store.put('kept', Buffer.from('x'))
  await store.delete('deleted')
  for (let blob = 0; blob < 4; blob++) await store.put(`fill${blob}`, fill)
  await store.put('old', Buffer.from('newest'))
  expect((await store.head('old'))?.location.volumeId).not.toBe(1)
  await store.close()
  const kept = await redis.client.get('kept')
  for (const name of ['old', 'deleted', 'fill0']) expect(await redis.client.del(name)).toBe(1)

  const { code, stdout, stderr } = await runHosted('backpack-restore-from-log', [
    path,
    '1',
    '127.0.0.1',
    String(redis.port),
  ])
  expect({ code, stderr }).toEqual({ code: 0, stderr: 'Restored 3 names.\n' })
  expect(stdout).toBe(
    ['fill0', 'deleted', 'old'].map((name) => `No record in redis for ${name}, restoring..\n`).join(''),
  )
  expect(await redis.client.get('kept')).toBe(kept)
  const again = await openStore(options)
  expect((await again.get('old'))?.data.toString()).toBe('newest')
  expect((await again.openBlob('deleted'))?.deleted).toBe(true)
  expect((await again.get('fill0'))?.data.equals(fill)).toBe(true)
})

test('an unreachable Redis is explained', async () => {
  const nobody = `127.0.0.1:${await freePort()}`
  const { code, stderr } = await backpack(['serve', temporaryDirectory(), '--port', '0', '--redis', nobody])
  expect(code).toBe(1)
  expect(stderr).toContain('KEY_MAP_AWAY')
  expect(stderr).toContain('Is Redis running, and is --redis the right address?')
})

test('a Redis with a password and TLS stores the keys of serve and of the 2013 commands', async () => {
  const { tlsPort, caFile, password, client } = await startGuardedRedis()
  const env = { BACKPACK_REDIS_PASSWORD: password, BACKPACK_REDIS_CA_FILE: caFile }
  const directory = join(temporaryDirectory(), 'data')
  const address = ['127.0.0.1', String(tlsPort)]
  expect(await runHosted('backpack-add', [directory, ...address], { env })).toMatchObject({ code: 0 })
  const file = join(temporaryDirectory(), 'password')
  writeFileSync(file, password, { mode: 0o600 })
  const access = ['--redis', address.join(':'), '--redis-password-file', file, '--redis-ca-file', caFile]
  const { url } = await startServe(directory, access)
  expect((await fetch(`${url}cat.jpg`, { method: 'PUT', body: 'meow' })).status).toBe(201)
  expect(await client.get('cat.jpg')).toMatch(/^1:64:\d+$/)
  const info = await runHosted('backpack-get-file-info', [directory, 'cat.jpg', ...address], { env })
  expect(info.stdout).toContain('"sizeBytes"')
})

test('a password that Redis refuses stops serve with a remedy, and is not shown', async () => {
  const { port } = await startGuardedRedis()
  const file = join(temporaryDirectory(), 'password')
  writeFileSync(file, 'a-wrong-password', { mode: 0o600 })
  const redis = ['--redis', `127.0.0.1:${port}`, '--redis-password-file', file]
  const { code, stdout, stderr } = await backpack(['serve', temporaryDirectory(), '--port', '0', ...redis])
  expect(code).toBe(1)
  expect(stderr).toMatch(/refuses the password of its default user: .*--redis-password-file.*KEY_MAP_REFUSED/)
  expect(stdout + stderr).not.toContain('a-wrong-password')
  const alone = await backpack(['serve', temporaryDirectory(), '--port', '0', '--redis-password-file', file])
  expect(alone).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('redis: is required by the other Redis') as string,
  })
})
