// `backpack-cluster` against the server of `backpack start`, given only its data directory.
import { requestOnce } from '@backpack/test-cluster/raw-http'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { Coordinator } from '../../../coordinator/src/coordinator.js'
import type { BackpackOptions } from '../../src/backpack-options.js'
import { startBackpack } from '../../src/start/start-backpack.js'
import { bytesOf, prepare } from '../../../coordinator/test/api/s3/signing.js'
import { backpackCluster } from './backpack-cluster.js'

interface Key {
  readonly accessKey: string
  readonly secretKey: string
}

const root: Key = { accessKey: 'root', secretKey: 'the secret of root' }

async function startServer(options: BackpackOptions = {}) {
  const directory = temporaryDirectory()
  const server = await startBackpack({ directory, store: { reserveBytes: 0 }, ...options })
  onTestFinished(() => server.close())
  const attempt = (words: string) => backpackCluster([...words.split(' '), '--file', directory])
  const run = async (words: string) => {
    const { code, stdout, stderr } = await attempt(words)
    expect(code, `${words}: ${stdout}${stderr}`).toBe(0)
    return stdout
  }
  const json = async <Result>(words: string) => JSON.parse(await run(`${words} --json`)) as Result
  const status = async (line: string, key?: Key) => {
    const [method = '', target = ''] = line.split(' ')
    const signer = key && { user: key.accessKey, token: key.secretKey }
    const body = method === 'PUT' && target.includes('.') ? 'meow' : ''
    const request = await prepare(method, target, { ...signer, body, headers: { host: 'localhost' } })
    return (await requestOnce(Number(new URL(server.url).port), bytesOf(request))).status
  }
  const warnings = async () => {
    const { findings } = await json<{ findings: { state: string; says: string }[] }>('doctor')
    return findings.flatMap(({ state, says }) => (state === 'ok' || !says.includes('Everybody') ? [] : says))
  }
  return { directory, server, attempt, run, json, status, warnings }
}

test('buckets and keys apply as soon as the command returns', async () => {
  const { directory, run, json, status, attempt } = await startServer()
  await run('bucket add pets')
  expect(await status('PUT /pets/cat.jpg')).toBe(200)
  expect(await json('key create app --bucket pets --dry-run')).toMatchObject({
    changed: true,
    secretKey: null,
  })
  expect(readFileSync(join(directory, 'cluster.json'), 'utf8')).not.toContain('requires_keys')

  const app = await json<Key>('key create app --bucket pets --bucket photos')
  expect([await status('PUT /pets/cat.jpg', app), await status('GET /pets/cat.jpg')]).toEqual([200, 403])
  const [, secretKey = ''] =
    /^Secret key: (\w{40})$/m.exec(await run('key create site --bucket pets --read-only')) ?? []
  const site = { accessKey: 'site', secretKey }
  expect([await status('GET /pets/cat.jpg', site), await status('PUT /pets/cat.jpg', site)]).toEqual([
    200, 403,
  ])
  const ops = await json<Key>('key create ops --admin')
  expect([await status('PUT /made', app), await status('PUT /made', ops)]).toEqual([403, 200])
  await run('bucket allow pets *')
  expect(await json('bucket list')).toMatchObject([
    { name: 'made', access: 'private', keys: ['ops'] },
    { name: 'pets', access: 'public-read', keys: ['app', 'site'] },
    { name: 'photos', access: 'private', keys: ['app'] },
  ])
  const keyLines = async () =>
    (await run('key list'))
      .replace(/ +/g, ' ')
      .replace(/\d{4}-\d\d-\d\d/g, 'DAY')
      .split('\n')
  await expect
    .poll(keyLines)
    .toEqual([
      'key admin buckets shards limits last used',
      'app no photos, pets none none DAY',
      'ops yes made none none DAY',
      'site no pets (read-only) none none DAY',
      '3 keys',
      '',
    ])
  expect(await run('key list --json')).not.toContain(app.secretKey)

  await run('key revoke app')
  expect([await status('PUT /photos/cat.jpg', app), await status('PUT /photos/cat.jpg')]).toEqual([403, 403])
  expect(await attempt('key create nothing')).toMatchObject({ code: 2 })
})

test('doctor warns of everything that needs no key, and does not fail', async () => {
  const { directory, run, warnings } = await startServer()
  const open = ['Everybody can read and write bucket photos', 'Everybody can create buckets through S3']
  expect(await warnings()).toEqual(open)
  await using plain = await Coordinator.open({
    cluster: { file: join(directory, 'cluster.json') },
    queue: { directory: temporaryDirectory() },
    clusterSecret: readFileSync(join(directory, 'cluster-secret'), 'utf8').trim(),
  })
  await plain.listen({ host: '127.0.0.1', port: 0 })
  expect(await warnings()).toEqual([open[0], expect.stringContaining('can write to shard 1'), open[1]])
  await run('key create app --bucket photos')
  expect(await warnings()).toEqual([])
  await run('bucket allow photos * --write')
  expect(await warnings()).toEqual(['Everybody can write to bucket photos, as user * without a signature'])
})

test('the commands sign with keys from the model, and find the cluster secret beside it', async () => {
  const { run, json, status } = await startServer(root)
  const [source, target] = [temporaryDirectory(), temporaryDirectory()]
  writeFileSync(join(source, 'cat.jpg'), 'meow')
  await run(`import ${source} photos`)
  expect(JSON.stringify(await json('why photos/cat.jpg'))).toContain('"state":"found"')
  await run(`export photos ${target}`)
  expect(readFileSync(join(target, 'cat.jpg'), 'utf8')).toBe('meow')
  expect(await status('DELETE /photos/cat.jpg', root)).toBe(204)
  await run('undelete photos/cat.jpg')
  expect(await status('GET /photos/cat.jpg', root)).toBe(200)
  expect(await json('status')).toMatchObject({
    servers: [{ directory: 'store-1' }],
    queue: { figures: { total: 0 } },
  })
  expect(await run('status --verbose')).toContain('1 up  store-1')
  expect(await run('server list')).toContain('store-1')
  expect(await run('why cat.jpg')).not.toContain('refused')
  for (const words of [
    'queue show',
    'queue parked',
    'queue retry',
    'stats',
    'shard list',
    'bucket show',
    'repair --watch',
  ])
    await run(words)
})

test('the remedy for a stopped server is to start it, and it needs no other program', async () => {
  const { server, attempt } = await startServer({ disks: [temporaryDirectory(), temporaryDirectory()] })
  await server.close()
  for (const words of ['status', 'doctor', 'queue show', 'why cat.jpg']) {
    const { stdout, stderr } = await attempt(words)
    expect(stdout + stderr, words).toContain('backpack start')
    expect(stdout + stderr, words).not.toMatch(/redis|zookeeper|backpack-replicator|npm start/i)
  }
  // These commands open the stores themselves.
  expect((await attempt('undelete photos/cat.jpg')).stderr).toContain('VERSION_GONE')
  expect(await attempt('repair')).toMatchObject({ code: 0, stdout: 'Shard 1: its stores are equal\n' })
})

test('a disk is replaced, drained and removed while the server runs', async () => {
  const [first, second, third] = [temporaryDirectory(), temporaryDirectory(), temporaryDirectory()]
  const { run, attempt, status } = await startServer({ ...root, disks: [first, second] })
  expect(await status('PUT /photos/cat.jpg', root)).toBe(200)
  expect((await attempt(`server replace 2 ${first}`)).stderr).toContain('is not empty')
  expect((await attempt(`server replace 2 ${third}/missing`)).stderr).toContain('is not a directory')
  await run(`server replace 2 ${third}`)
  await until(() => existsSync(join(third, 'store.json')), 'the new store exists')
  await until(async () => (await attempt('repair --watch')).code === 0, 'the new store is filled')
  expect((await attempt('server drain 1')).stderr).toContain('backpack disk add')
  await run('server drain 1 --copies 1')
  expect(await run('server remove 1')).toContain(`whose files stay in ${first}`)
  expect(await status('GET /photos/cat.jpg', root)).toBe(200)
  for (const words of [`server replace 2 ${temporaryDirectory()}`, 'server drain 2 --copies 1'])
    expect((await attempt(words)).stderr).toMatch(/backpack disk (replace|add)/)
  expect(await status('PUT /photos/dog.jpg', root)).toBe(200)
})
