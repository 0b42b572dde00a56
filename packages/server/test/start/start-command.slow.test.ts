import { openTree, readCluster } from '@backpack/cluster-model'
import { requestOnce } from '@backpack/test-cluster/raw-http'
import { runCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { key, keyVariables, startedCommand } from './started.js'

async function modelOf(directory: string) {
  const tree = await openTree({ file: join(directory, 'cluster.json') })
  return readCluster(tree).then((model) => tree.close().then(() => model))
}

test('without a key it is open, says so, and has no other way to its photos', async () => {
  const directory = temporaryDirectory()
  const { message, anonymous, stop } = await startedCommand([directory, '--erase-after', '2d'])
  expect(message).toContain('No key is set')
  expect(message).toContain(`1 copy of each photo: ${join(directory, 'store-1')}`)
  expect(await anonymous.status('PUT', '/photos/a', 'meow')).toBe(200)
  const { servers, daemons } = await modelOf(directory)
  const others = [servers.get('1')!.url, daemons.find(({ kind }) => kind === 'coordinator')!.url]
  for (const url of others) {
    expect((await fetch(`${url}/b`, { method: 'PUT', body: 'b' })).status).toBeGreaterThanOrEqual(400)
    expect((await fetch(`${url}/-/b/photos/a`)).status).toBeGreaterThanOrEqual(400)
  }
  await expect
    .poll(() => readFileSync(join(directory, 'store-1', 'erase.json'), 'utf8'))
    .toContain('172800000')
  expect(await stop()).toMatchObject({ code: 0, stdout: '' })
})

test('a key closes what was open, and stays when its variables are left out', async () => {
  const directory = temporaryDirectory()
  const open = await startedCommand([directory])
  expect(await open.anonymous.status('PUT', '/photos/a', 'meow')).toBe(200)
  await open.stop()

  const file = join(temporaryDirectory(), 'secret')
  writeFileSync(file, `# for the app\n${key.secretAccessKey}\n`, { mode: 0o600 })
  const variables = {
    BACKPACK_ACCESS_KEY: key.accessKeyId,
    BACKPACK_SECRET_KEY_FILE: file,
    BACKPACK_BUCKET: 'avatars',
  }
  const { signed, anonymous, message, stop } = await startedCommand([directory, '--public-read'], variables)
  expect(message).not.toMatch(/No key|secret of the app/)
  expect([await signed.get('/photos/a'), await anonymous.get('/photos/a')]).toEqual(['meow', 403])
  expect(await signed.status('PUT', '/avatars/b', 'purr')).toBe(200)
  expect([await anonymous.get('/avatars/b'), await anonymous.get('/avatars')]).toEqual(['purr', 403])
  expect(await anonymous.status('PUT', '/avatars/b', 'woof')).toBe(403)
  await stop()

  const later = await startedCommand([directory, '--plain-port', '0'])
  expect([await later.signed.get('/avatars/b'), await later.anonymous.get('/avatars/b')]).toEqual([
    'purr',
    403,
  ])
  const [, plainUrl] = /Plain API: (\S+)/.exec(later.message)!
  expect((await fetch(`${plainUrl}c`, { method: 'PUT', body: 'c' })).status).toBe(403)
})

test('a restart does not revive a revoked key', async () => {
  const directory = temporaryDirectory()
  await (await startedCommand([directory], keyVariables)).stop()
  const revoked = await runCommand('backpack-cluster', [
    'key',
    'revoke',
    key.accessKeyId,
    '--file',
    directory,
  ])
  expect(revoked.code, revoked.stderr).toBe(0)
  const { signed, anonymous, message } = await startedCommand([directory], keyVariables)
  expect(message).toMatch(/Warning: .*revoked/)
  for (const client of [signed, anonymous]) expect(await client.status('PUT', '/photos/a', 'a')).toBe(403)
})

test.each([
  [['--host', '0.0.0.0'], {}, 1, 'has no key'],
  [[], { ...keyVariables, BACKPACK_SECRET_KEY: 'short' }, 1, 'it must have 8'],
  [[], { BACKPACK_ACCESS_KEY: 'app' }, 2, 'must be set together'],
  [[], { ...keyVariables, BACKPACK_SECRET_KEY_FILE: 'file' }, 2, 'not both'],
  [[], { BACKPACK_BUCKET: 'My Photos' }, 2, 'BACKPACK_BUCKET'],
  [['--tls-cert', 'cert.pem', '--tls-key', 'key.pem'], {}, 1, 'cannot be read'],
  [['--tls-cert', 'cert.pem'], {}, 2, 'must be given together'],
  [['--keep-deleted', '7d', '--erase-after', '1d'], {}, 2, 'must be longer'],
])('%j with %j is refused before anything is created', async (args, env, code, message) => {
  const directory = join(temporaryDirectory(), 'data')
  const result = await runCommand('backpack', ['start', directory, '--port', '0', ...args], { env })
  expect([result.code, result.stderr]).toEqual([code, expect.stringContaining(message)])
  expect(existsSync(directory)).toBe(false)
})

test('--public-read without the variables publishes no other bucket than before', async () => {
  const directory = temporaryDirectory()
  await (await startedCommand([directory], keyVariables)).stop()
  const site = { ...keyVariables, BACKPACK_BUCKET: 'site' }
  await (await startedCommand([directory, '--public-read'], site)).stop()
  const { anonymous, message } = await startedCommand([directory, '--public-read'])
  expect([await anonymous.get('/photos/a'), await anonymous.get('/site/a')]).toEqual([403, 404])
  expect(message).toContain('Bucket site is public: anybody may read')
})

test('the plain port of an open server refuses foreign host names', async () => {
  const { message } = await startedCommand([temporaryDirectory(), '--plain-port', '0'])
  const port = Number(new URL(/Plain API: (\S+)/.exec(message)![1]!).port)
  const put = async (host: string) =>
    (await requestOnce(port, `PUT /a HTTP/1.1\r\nHost: ${host}\r\nContent-Length: 1\r\n\r\na`)).status
  expect([await put('photos.example'), await put('localhost')]).toEqual([403, 200])
})
