import { openTree, readCluster } from '@backpack/cluster-model'
import { requestOnce } from '@backpack/test-cluster/raw-http'
import { runCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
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
  expect(message).toContain('(S3 and variants)')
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
  [['--images-config', 'missing.yaml'], {}, 1, 'missing.yaml'],
  [['--buckets', 'missing.yaml'], {}, 1, 'missing.yaml'],
  [['--request-log', 'missing/requests.jsonl'], {}, 1, 'cannot be opened'],
  [['--request-log', '.'], {}, 1, 'cannot be opened'],
  [['--disk', 'missing'], {}, 1, 'is not a directory'],
  [['--grow', 'missing'], {}, 1, 'is not a directory'],
  [['--replica', 'ftp://127.0.0.1'], {}, 1, 'is not the URL of a replica'],
  [[], { ...keyVariables, BACKPACK_ACCESS_KEY: 'a/b' }, 1, 'An access key has'],
  [[], { BACKPACK_BUCKET: 'get' }, 1, 'is reserved'],
  [[], { BACKPACK_CLUSTER_SECRET: '#'.repeat(64) }, 1, 'begins with #'],
])('%j with %j is refused before anything is created', async (args, env, code, message) => {
  const directory = join(temporaryDirectory(), 'data')
  const result = await runCommand('backpack', ['start', directory, '--port', '0', ...args], { env })
  expect([result.code, result.stderr]).toEqual([code, expect.stringContaining(message)])
  expect(existsSync(directory)).toBe(false)
})

test.each([
  ['--images-config', 'widths: [none]', 'widths'],
  ['--images-config', 'marks: { logo: { file: blank.svg } }', 'marks.logo.file'],
  ['--buckets', 'buckets: { get: {} }', 'is reserved'],
])('%s with "%s" is refused before anything is created', async (option, text, message) => {
  const folder = temporaryDirectory()
  const [directory, file] = [join(folder, 'data'), join(folder, 'file.yaml')]
  writeFileSync(file, text)
  writeFileSync(join(folder, 'blank.svg'), '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"/>')
  const result = await runCommand('backpack', ['start', directory, '--port', '0', option, file])
  expect([result.code, result.stderr]).toEqual([1, expect.stringContaining(message)])
  expect(existsSync(directory)).toBe(false)
})

test('a disk with other files is refused before anything is created', async () => {
  const [directory, disk] = [join(temporaryDirectory(), 'data'), temporaryDirectory()]
  writeFileSync(join(disk, 'holiday.jpg'), 'a photo')
  const result = await runCommand('backpack', ['start', directory, '--port', '0', '--disk', disk])
  expect([result.code, result.stderr]).toEqual([1, expect.stringContaining('needs an empty directory')])
  expect(existsSync(directory)).toBe(false)
})

test.each(['--plain-port', '--store-port'])(
  'a busy %s is refused before anything is created',
  async (option) => {
    const directory = join(temporaryDirectory(), 'data')
    await using busy = createServer().listen({ host: '127.0.0.1', port: 0 })
    await once(busy, 'listening')
    const { port } = busy.address() as AddressInfo
    const result = await runCommand('backpack', ['start', directory, '--port', '0', option, String(port)])
    expect([result.code, result.stderr]).toEqual([1, expect.stringContaining(`Port ${port} `)])
    expect(existsSync(directory)).toBe(false)
  },
)

test('the request log can be in a data directory that does not exist yet', async () => {
  const directory = join(temporaryDirectory(), 'data')
  const { stop } = await startedCommand([directory, '--request-log', join(directory, 'requests.jsonl')])
  expect(await stop()).toMatchObject({ code: 0 })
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
