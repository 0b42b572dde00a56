// What the owner of a server does with `backpack` alone: imports, exports and the rarer commands.
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { started } from '../../start/started.js'
import { Replica, s3, startServer, untilFilled } from '../../takeover/servers.js'

const files = ['cat.jpg', 'pets/dog.jpg', '.htaccess', 'pets/.DS_Store', '.git/config', 'Thumbs.db']

/** A directory with the files in `uploads`, and a running server in `data`. */
async function site() {
  const cwd = temporaryDirectory()
  for (const file of files) {
    mkdirSync(dirname(join(cwd, 'uploads', file)), { recursive: true })
    writeFileSync(join(cwd, 'uploads', file), `the bytes of ${file}`)
  }
  const start = () => started({ directory: join(cwd, 'data'), store: { reserveBytes: 0 } })
  const backpack = (words: string) => runHosted('backpack', words.split(' '), { cwd })
  return { cwd, start, backpack, server: await start() }
}

test.each(['running', 'stopped'])('a bucket of a %s server is imported and exported', async (state) => {
  const { cwd, start, backpack, server } = await site()
  if (state === 'stopped') await server.close()

  const imported = await backpack('import uploads photos --file data --exclude-hidden --verify')
  expect(imported).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^Imported 2 photos .*, 4 skipped/) as string,
  })
  expect(imported.stderr).toContain('skipped: .htaccess: a hidden or system file')
  expect((await backpack('export photos copy --file data')).code).toBe(0)

  expect(readFileSync(join(cwd, 'copy/pets/dog.jpg'), 'utf8')).toBe('the bytes of pets/dog.jpg')
  const { status } = state === 'stopped' ? await start() : server
  expect([await status('GET', '/photos/cat.jpg'), await status('GET', '/photos/.htaccess')]).toEqual([
    200, 404,
  ])
  expect(existsSync(join(cwd, 'photos'))).toBe(false)
})

test('an import reports hidden files, into a bucket and into a store', async () => {
  const { backpack, server } = await site()
  const { code, stderr } = await backpack('import uploads photos --file data --no-exclude-hidden --verify')
  expect([code, await server.status('GET', '/photos/.htaccess')]).toEqual([0, 200])
  expect(stderr).toContain('includes 4 hidden or system files: .git/config, .htaccess, Thumbs.db, …')
  const { stdout } = await backpack('import uploads single --store --no-exclude-hidden --json')
  expect(JSON.parse(stdout)).toMatchObject({ counts: { imported: 6 }, hiddenFiles: { count: 4 } })
})

test('an import refuses the options of its other form', async () => {
  const { cwd, backpack, server } = await site()
  for (const [words, advice] of [
    ['import uploads photos --store --s3-region x', 's3-region: only for a bucket'],
    ['import uploads photos --file data --report x', 'report: only for a single store'],
    ['import uploads --file data', 'Give the source and the bucket'],
  ] as const)
    expect(await backpack(words)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(advice) as string,
    })
  expect(readdirSync(cwd).sort()).toEqual(['data', 'uploads'])

  // An export finds the bucket in ./data.
  await server.status('PUT', '/photos/cat.jpg')
  expect((await backpack('export photos copy')).code).toBe(0)
  expect(existsSync(join(cwd, 'copy/cat.jpg'))).toBe(true)

  for (const store of ['other', './photos', 'photos'])
    expect((await backpack(`import uploads ${store} --store`)).code).toBe(0)
  expect(existsSync(join(cwd, 'photos/store.json'))).toBe(true)
})

test('the rarer commands of a cluster work on a server', async () => {
  const { backpack, server } = await site()
  expect((await backpack('shard resize 1 5gb')).code).toBe(0)
  expect(JSON.parse((await backpack('shard list --json')).stdout)).toMatchObject([
    { capacityBytes: 5 * 2 ** 30 },
  ])
  expect((await backpack('queue parked')).stdout).toBe('0 tasks parked\n')
  expect((await backpack('why 1')).code).toBe(0)
  expect(
    (await backpack('sign --bucket photos --name a --variant w=1 --user u --expires 1h')).stderr,
  ).toContain('Bucket photos has no key u')
  await server.close()
  expect((await backpack('bucket check photos')).stdout).toContain('no parts are missing')
})

test('a replica gets another address only if the same store responds there', async () => {
  const [replica, other] = await Promise.all([Replica.start(), Replica.start()])
  const { url, directory } = await startServer({ replicas: [replica.url], store: { reserveBytes: 0 } })
  await untilFilled(replica)
  const backpack = (...words: string[]) => runHosted('backpack', [...words, '--file', directory])
  const refused = await backpack('disk', 'set-url', replica.url, other.url)
  expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('is not the one that was at')])

  await Promise.all([replica.stop(), other.stop()])
  await other.start({ path: replica.path })
  expect((await backpack('disk', 'set-url', replica.url, other.url)).code).toBe(0)

  expect((await s3(`${url}/photos/cat.jpg`, { method: 'PUT', body: 'cat' })).status).toBe(200)
  const disks = async () =>
    (JSON.parse((await backpack('disk', 'list', '--json')).stdout) as { disks: object[] }).disks
  expect(await disks()).toContainEqual(expect.objectContaining({ place: other.url, state: 'up' }))
})
