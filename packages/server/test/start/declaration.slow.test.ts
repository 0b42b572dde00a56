// A declaration of buckets in startBackpack(), `backpack start` and `bucket apply`.
import { runHosted } from '@backpack/test-cluster/command-host'
import { tinyPhoto } from '@backpack/test-cluster/old-server'
import { runCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { s3Client } from './s3-client.js'
import { key, keyVariables, started, startedCommand } from './started.js'

function site() {
  const home = temporaryDirectory()
  const [directory, file] = [join(home, 'data'), join(home, 'buckets.yaml')]
  const declare = (buckets: object) => writeFileSync(file, JSON.stringify({ buckets }))
  const run = (...words: string[]) => runHosted('backpack', [...words, '--file', directory])
  const start = () => startedCommand([directory, '--buckets', file], keyVariables)
  const map = async () =>
    (await run('bucket', 'list', '--json')).stdout.replaceAll(/"(?:counted|estimated)AtMs":\s*\w+/g, '')
  return { home, directory, file, declare, run, start, map }
}

test('startBackpack() creates the declared buckets with all their settings, and no other', async () => {
  const secretFile = join(temporaryDirectory(), 'events.secret')
  const backpack = await started({
    accessKey: key.accessKeyId,
    secretKey: key.secretAccessKey,
    buckets: {
      shop: { public: ['items/'], cors: ['https://shop.example'], quota: '1mb' },
      avatars: {
        accept: ['png'],
        variants: { widths: [4] },
        webhook: { url: 'http://127.0.0.1:9/events', secretFile, kind: 'removed' },
      },
    },
  })
  expect(backpack.bucket).toBe('shop')
  expect(String(await backpack.get('/')).match(/(?<=<Name>)[^<]+/g)).toEqual(['avatars', 'shop'])
  for (const path of ['/shop/items/a', '/shop/b', '/avatars/c'])
    expect(await backpack.status('PUT', path, tinyPhoto)).toBe(200)
  expect(await backpack.status('PUT', '/avatars/text', 'text')).toBeGreaterThanOrEqual(400)
  expect(await backpack.status('PUT', '/shop/large', Buffer.alloc(2_000_000))).toBe(403)
  const stranger = s3Client(backpack.url)
  const paths = ['/shop/items/a', '/shop/b', '/shop', '/avatars/c', '/avatars/c?w=4']
  expect(await Promise.all(paths.map((path) => stranger.status('GET', path)))).toEqual([
    200, 403, 403, 403, 200,
  ])
  expect(await backpack.get('/shop?cors')).toContain('https://shop.example')
  expect([readFileSync(secretFile, 'utf8'), statSync(secretFile).mode & 0o777]).toEqual([
    expect.stringMatching(/^whsec_/),
    0o600,
  ])
})

test('startBackpack() refuses a bucket named __proto__', async () => {
  await expect(started({ buckets: { photos: {}, ['__proto__']: {} } })).rejects.toThrow(
    /buckets.__proto__: the name of a bucket must have/,
  )
})

test('a start closes but does not open an existing bucket, and prints the command that does', async () => {
  const { declare, run, start, file } = site()
  declare({ photos: { public: ['old/', 'kept/'], quota: '1gb' } })
  const first = await start()
  const names = ['old/a', 'kept/a', 'new/a']
  for (const name of names) await first.signed.status('PUT', `/photos/${name}`, name)
  const reads = ({ anonymous }: typeof first) =>
    Promise.all(names.map((name) => anonymous.get(`/photos/${name}`)))
  expect(await reads(first)).toEqual(['old/a', 'kept/a', 403])
  await first.stop()

  declare({ photos: { public: ['kept/', 'new/'] }, added: { public: true } })
  const second = await start()
  expect(await reads(second)).toEqual([403, 'kept/a', 403])
  expect(await second.anonymous.get('/added/missing')).toBe(404)
  expect(second.message).toMatch(/does not open the existing bucket photos.*new\/\*.*backpack bucket apply /)
  // The sentence's full stop must not become a part of the path.
  expect(second.message).toMatch(/`backpack bucket apply .*data`\./)
  expect((await run('bucket', 'apply', file, '--dry-run')).stdout).toContain(
    'Opens in bucket photos: anybody may read "new/*"',
  )
  expect(await reads(second)).toEqual([403, 'kept/a', 403])
  expect((await run('bucket', 'apply', file)).code).toBe(0)
  expect(await reads(second)).toEqual([403, 'kept/a', 'new/a'])
  expect((await run('bucket', 'apply', file)).stdout).toBe('The buckets match the declaration\n')
  expect((await run('bucket', 'quota', 'photos')).stdout).toContain('quota of 1 GB')
})

test('a start withdraws variants although the declaration also adds some', async () => {
  const { declare, start, run } = site()
  const withVariants = (photos: object, mark: string) =>
    declare({ photos: { variants: photos }, marked: { variants: { widths: [4], mark } } })
  withVariants({ widths: [4, 5], folders: ['shop/', 'drafts/'] }, 'old')
  const first = await start()
  for (const name of ['shop/a', 'drafts/a']) await first.signed.status('PUT', `/photos/${name}`, tinyPhoto)
  await first.stop()

  withVariants({ widths: [4, 8], folders: ['shop/'] }, 'new')
  const { anonymous } = await start()
  const paths = ['shop/a?w=4', 'shop/a?w=5', 'shop/a?w=8', 'drafts/a?w=4']
  expect(await Promise.all(paths.map((path) => anonymous.status('GET', `/photos/${path}`)))).toEqual([
    200, 403, 403, 403,
  ])
  expect((await run('status', '--check')).stdout).toMatch(
    /only partly applied: in bucket marked, anybody may still get variants .* watermark old/,
  )
})

test('a start warns of a declared watermark that the server lacks', async () => {
  const { declare, start } = site()
  declare({
    required: { variants: { widths: [4], mark: 'logo' } },
    listed: { variants: { sizes: ['w=4&mark=seal'] } },
  })
  const { message } = await start()
  expect(message).toMatch(/bucket required fail, because the server has no watermark logo/)
  expect(message).toMatch(/bucket listed fail, because the server has no watermark seal/)
})

test('buckets whose configuration was lost get their photos back, but stay private', async () => {
  const { declare, start, directory } = site()
  declare({ first: { public: true }, second: { public: true } })
  const before = await start()
  for (const bucket of ['first', 'second']) await before.signed.status('PUT', `/${bucket}/a`, bucket)
  await before.stop()
  for (const name of ['cluster.json', 'store-1/model.json']) rmSync(join(directory, name))
  const after = await start()
  for (const bucket of ['first', 'second'])
    expect([await after.signed.get(`/${bucket}/a`), await after.anonymous.get(`/${bucket}/a`)]).toEqual([
      bucket,
      403,
    ])
})

test('a refused declaration stops a new server, changes nothing, and raises an alarm on an existing one', async () => {
  const { home, directory, file, declare, run, start, map } = site()
  declare({ photos: { quota: 'much' } })
  const refused = await runCommand('backpack', ['start', directory, '--port=0', '--buckets', file], {
    env: keyVariables,
  })
  expect([refused.code, refused.stderr, existsSync(directory)]).toEqual([
    1,
    expect.stringContaining('buckets.photos.quota'),
    false,
  ])

  declare({ photos: { public: true } })
  await (await start()).stop()
  const before = await map()
  // The first bucket is valid. The second one conflicts with a setting that the declaration leaves out.
  const webhook = { url: 'http://127.0.0.1:9/', secretFile: 'events.secret' }
  declare({ other: { webhook }, photos: { variants: 'signed-only' } })
  expect(await run('bucket', 'apply', file)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('photos: ') as unknown,
  })
  expect([await map(), readdirSync(home).sort()]).toEqual([before, ['buckets.yaml', 'data']])

  const server = await start()
  expect(server.message).toContain('The declaration of the buckets was refused')
  expect((await run('status', '--check')).stdout).toMatch(
    /declaration of the buckets was refused[^]*bucket apply/,
  )
  declare({ other: { webhook }, photos: { public: false, variants: 'signed-only' } })
  expect((await run('bucket', 'apply', file)).code).toBe(0)
  await expect.poll(async () => (await run('status', '--check')).stdout, { interval: 500 }).toBe('')

  const secret = readFileSync(join(home, 'events.secret'), 'utf8')
  rmSync(join(home, 'events.secret'))
  expect((await run('bucket', 'apply', file)).stdout).not.toContain('whsec_')
  expect(readFileSync(join(home, 'events.secret'), 'utf8')).toBe(secret)
})
