import {
  addShard,
  FileTree,
  readCluster,
  restoreModel,
  saveModel,
  setShardWritable,
} from '@backpack/cluster-model'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { beforeEach, expect, onTestFinished, test } from 'vitest'
import { BucketCluster } from './bucket-cluster.js'

let cluster: BucketCluster

beforeEach(async () => {
  cluster = new BucketCluster(temporaryDirectory())
  await cluster.initialise()
  await cluster.edit(async (tree) => {
    for (const id of ['1', '2', '3'])
      await addShard(tree, { id, nodes: [id], capacityBytes: 2 ** 30, ifExists: 'refuse' })
    await setShardWritable(tree, { id: '1', writable: true })
  })
})

const run = (words: string, input = '') => cluster.run(['bucket', ...words.split(' ')], { input })

test('a bucket is created, grows, gets users and origins, and is in a copy of the model', async () => {
  const token = 'the token of the writer'
  const commands = [
    'add photos --shards 1,2',
    'grow photos 3',
    'allow photos writer --write --token-file -',
    'allow photos *',
    'cors photos https://example.com/',
    'etags photos opaque',
    'etags photos md5',
    'show',
  ]
  for (const words of commands) {
    const { code, stdout, stderr } = await run(words, `\ufeff${token}\r\n`)
    expect(code, stderr).toBe(0)
    expect(stdout).toContain('photos')
    expect(stdout + stderr).not.toContain(token)
  }
  const acl = [
    { user: 'writer', flags: 2 },
    { user: '*', flags: 1 },
  ]
  expect(JSON.parse((await run('show photos --json')).stdout)).toMatchObject({
    named: [
      {
        name: 'photos',
        shards: ['1', '2', '3'],
        acl,
        etags: 'md5',
        cors: [{ origins: ['https://example.com'] }],
      },
    ],
  })
  expect((await run('deny photos *')).code).toBe(0)
  expect((await run('deny photos writer')).stderr).toContain('would be open to everybody')
  const file = join(temporaryDirectory(), 'model.json')
  await cluster.edit((tree) => saveModel(tree, file))
  const tree = await FileTree.open({ path: join(temporaryDirectory(), 'tree.json') })
  onTestFinished(() => tree.close())
  await restoreModel(tree, file)
  const access = (await readCluster(tree)).buckets.get('photos')?.access
  expect(typeof access === 'object' && [...access.users.values()].map((user) => user.token.reveal())).toEqual(
    [token],
  )
})

test('a bucket is restricted to images, and the restriction is shown, saved and removed', async () => {
  await run('add photos')
  const { stdout } = await run('accept photos JPG,png image/svg+xml jpeg --max-size 2mb')
  expect(stdout).toContain('accepts only image/jpeg, image/png, image/svg+xml')
  expect((await run('show photos')).stdout).toMatch(/photos +image\/jpeg, image\/png, image\/svg\+xml +2/)
  const file = join(temporaryDirectory(), 'model.json')
  await cluster.edit((tree) => saveModel(tree, file))
  await using tree = await FileTree.open({ path: join(temporaryDirectory(), 'tree.json') })
  await restoreModel(tree, file)
  expect((await readCluster(tree)).buckets.get('photos')?.acceptedImages).toEqual({
    types: ['image/jpeg', 'image/png', 'image/svg+xml'],
    bytesMax: 2 * 1024 ** 2,
    pixelsMax: 210_000_000,
  })
  expect((await run('accept photos --anything')).stdout).toContain('accepts any file')
  expect((await run('show photos --json')).stdout).not.toContain('acceptedImages')
})

test('public prefixes are added, shown and removed', async () => {
  const listed = async () => JSON.parse((await run('list --json')).stdout) as unknown
  await run('add photos')
  await run('allow photos writer --write --token-file -', 'the token of the writer')
  expect((await run('allow photos * --prefix a/ --prefix b/')).stdout).toContain('may read "a/*", "b/*"')
  expect((await run('show photos')).stdout).toContain('read "a/*", "b/*"')
  const mistakes = {
    'allow photos writer --prefix c/': "only for the user '*'",
    'allow photos * --prefix c*/d': 'no wildcard',
    'allow photos * --prefix c/ --write': 'can only be read',
    'deny photos * --prefix a/b/': `would stay public, as part of the wider grant "a/*"`,
    'deny photos * --prefix c/': 'not a public prefix',
  }
  for (const [words, reason] of Object.entries(mistakes)) expect((await run(words)).stderr).toContain(reason)
  await run('deny photos * --prefix a/')
  expect(await listed()).toMatchObject([{ access: 'partly-public', publicAccess: { objects: ['b/*'] } }])
  await run('deny photos *')
  expect(await listed()).toMatchObject([{ access: 'private' }])
})

test('a bucket without shards spans all enabled shards, including later ones', async () => {
  await run('add all')
  await run('add some --shards 1')
  await cluster.edit((tree) => setShardWritable(tree, { id: '3', writable: true }))
  const { buckets } = await cluster.edit(readCluster)
  expect([...buckets.values()].map(({ shards }) => shards.map(({ id }) => id))).toEqual([['1', '3'], ['1']])
})

test('mistakes are refused with their reason', async () => {
  await run('add photos')
  const before = (await run('show --json')).stdout
  const mistakes = {
    'add photos': 'already',
    'add My_Photos': 'lowercase letters',
    'grow photos 9': 'no shard "9"',
    'etags fotos md5': 'there are photos',
    'accept photos': 'list at least one',
    'accept photos pdf': 'not one of jpeg',
    'accept photos jpeg --max-size 1gb': 'from 1 byte to',
    'accept photos jpeg --anything': 'cannot be combined',
    'grow fotos 2': 'there are photos',
    'allow photos writer': 'openssl rand',
    'cors photos example.com': 'https://example.com',
  }
  for (const [words, reason] of Object.entries(mistakes)) {
    const { code, stderr } = await run(words)
    expect(code).not.toBe(0)
    expect(stderr).toContain(reason)
  }
  expect((await run('show --json')).stdout).toBe(before)
})
