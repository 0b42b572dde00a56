// A model is saved to a file, and restored after a total loss.
import { openTree, treePaths } from '@backpack/cluster-model'
import type { CommandResult } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, test } from 'vitest'
import { backpackCluster } from './backpack-cluster.js'

const opened = 'Warning: This also opens what you did not name: in shard 1, anybody may read every object.\n'
let directory = ''
let saved = ''

beforeEach(async () => {
  directory = temporaryDirectory()
  saved = join(directory, 'saved.json')
  await setUp('old.json')
  await run('old.json', 'server', 'add', '1', 'http://one:10001')
  await run('old.json', 'shard', 'add', '1', '1', '100gb')
  await write('old.json', treePaths.shardAcl('1'), '{"acl":[{"user":"me","token":"a token","flags":1}]}')
  await write('old.json', treePaths.lineage, '')
})

function run(file: string, ...args: string[]): Promise<CommandResult> {
  return backpackCluster([...args, '--file', join(directory, file)])
}

async function setUp(file: string): Promise<void> {
  await (await openTree({ file: join(directory, file) })).close()
  await run(file, 'init', 'one:13001')
}

async function write(file: string, path: string, text: string): Promise<void> {
  const tree = await openTree({ file: join(directory, file) })
  await tree.create(path, Buffer.from(text))
  await tree.close()
}

async function contents(file: string): Promise<Record<string, string | undefined>> {
  const tree = await openTree({ file: join(directory, file) })
  const names = (await tree.children('/')) ?? []
  const entries = names.map(async (name) => [name, (await tree.get(`/${name}`))?.data.toString()] as const)
  const found = Object.fromEntries(await Promise.all(entries))
  await tree.close()
  return found
}

test('a new cluster gets the shards, servers, access lists and queue of the old one', async () => {
  expect(await run('old.json', 'model', 'save', saved)).toEqual({
    code: 0,
    stdout: 'Saved 1 store and 1 shard\n',
    stderr: '',
  })
  expect(readdirSync(directory).filter((name) => name.startsWith('saved'))).toEqual(['saved.json'])
  await setUp('new.json')
  expect(await run('new.json', 'model', 'restore', saved, '--yes')).toEqual({
    code: 0,
    stdout: 'Restored stores 1 and shards 1\nOpens in shard 1: anybody may read every object\n',
    stderr: opened,
  })
  const { lineage, ...kept } = await contents('old.json')
  expect(lineage).toBe('')
  expect(Object.keys(kept)).toContain('shard-acl-1')
  expect(await contents('new.json')).toEqual(kept)
})

test('a cluster with other servers is not changed', async () => {
  await run('old.json', 'model', 'save', saved)
  await setUp('new.json')
  await run('new.json', 'server', 'add', '1', 'http://three:10001')
  const before = await contents('new.json')
  const { code, stderr } = await run('new.json', 'model', 'restore', saved, '--yes')
  expect(stderr).toMatch(/is already configured.*\/servers-map/)
  expect(code).toBe(1)
  expect(await contents('new.json')).toEqual(before)
})

test('an interrupted restore is completed', async () => {
  await run('old.json', 'model', 'save', saved)
  await (await openTree({ file: join(directory, 'new.json') })).close()
  const { 'servers-map': servers = '' } = await contents('old.json')
  await write('new.json', treePaths.serversMap, servers)
  expect(await run('new.json', 'model', 'restore', saved, '--yes')).toMatchObject({ code: 0 })
  expect((await run('new.json', 'shard', 'list')).stdout).toMatch(/^1 +read-only/m)
  expect(await run('new.json', 'model', 'restore', saved, '--yes')).toMatchObject({ code: 0 })
})

test('only its owner can read the file, which has tokens', async () => {
  await run('old.json', 'model', 'save', saved)
  expect(statSync(saved).mode & 0o777).toBe(0o600)
})

test.each([
  ['a file that is missing', undefined, /There is no file/],
  ['a file that is no model', 'no JSON', /not valid JSON: see line 1, column 1/],
])('%s is refused', async (_, text, says) => {
  const path = join(directory, 'wrong.json')
  if (text !== undefined) writeFileSync(path, text)
  const { code, stderr } = await run('old.json', 'model', 'restore', path)
  expect(stderr).toMatch(says)
  expect(stderr).not.toContain('from a backup')
  expect(code).toBe(1)
})

test.each(['utf8', 'utf16le'] as const)(
  'a file in %s with a byte-order mark is restored',
  async (encoding) => {
    await run('old.json', 'model', 'save', saved)
    writeFileSync(saved, `\ufeff${readFileSync(saved, 'utf8').replaceAll('\n', '\r\n')}`, encoding)
    await setUp('new.json')
    expect(await run('new.json', 'model', 'restore', saved, '--yes')).toMatchObject({
      code: 0,
      stderr: opened,
    })
  },
)

/** Saves the old model, and then adds or replaces znodes in the file. */
async function saveWith(texts: Readonly<Record<string, string>>): Promise<void> {
  await run('old.json', 'model', 'save', saved)
  const file = JSON.parse(readFileSync(saved, 'utf8')) as { nodes: Record<string, object> }
  for (const [path, text] of Object.entries(texts)) file.nodes[path] = { version: 0, created: 1, text }
  writeFileSync(saved, JSON.stringify(file, null, 2))
}

const bucket = (shardId: string) =>
  `{"acl":[],"shards":[{"id":"${shardId}"}],"grows":true,"cors":[],"createdAtMs":1}`

test.each<[string, Record<string, string>, string[]]>([
  [
    'a comma too many',
    { '/buckets-map': `{"photos":${bucket('1').replace(',', ',,')}}` },
    ['/buckets-map: not valid JSON: see line 1, column 21'],
  ],
  [
    'errors in several znodes',
    {
      '/buckets-map': '{"photos":{}}',
      '/queue': '{"key":"q"}',
      '/shard-size-1': '{"capacity":"much","current":0}',
      '/shard-acl-1': '{"acl":[{"user":"me","token":"a token","flags":9}]}',
      '/admin-acl': '{"acl":[{"user":"me","token":a token}]}',
    },
    [
      'photos.shards',
      'photos.createdAtMs',
      '/queue: servers',
      'size-1: capacity',
      'acl.0.flags',
      '/admin-acl',
    ],
  ],
  [
    'references to nothing',
    { '/buckets-map': `{"photos":${bucket('7')}}`, '/shards-map': '{"1":{"nodes":["1","9"]}}' },
    ['Bucket photos names shard 7', 'Shard 1 names store 9'],
  ],
  ['a misspelt znode', { '/bucket-map': `{"photos":${bucket('1')}}` }, ['/bucket-map: unknown znode']],
  [
    'a repeated key',
    { '/buckets-map': `{"photos":${bucket('1')},"photos":${bucket('1')}}` },
    ['/buckets-map: line 1: photos'],
  ],
])('a file with %s is refused with every problem, and nothing is written', async (_, texts, problems) => {
  await saveWith(texts)
  await setUp('new.json')
  const before = await contents('new.json')
  const { code, stdout, stderr } = await run('new.json', 'model', 'restore', saved, '--yes')
  expect({ code, stdout }).toEqual({ code: 1, stdout: '' })
  for (const problem of problems) expect(stderr).toContain(problem)
  expect(stderr).not.toMatch(/a token|from a backup/)
  expect(await contents('new.json')).toEqual(before)
})

test('an access list of an unknown shard is restored with a warning', async () => {
  await saveWith({ '/shard-acl-l': '{"acl":[]}' })
  await setUp('new.json')
  const { code, stderr } = await run('new.json', 'model', 'restore', saved, '--yes')
  expect([code, stderr]).toEqual([0, expect.stringContaining('Warning: /shard-acl-l')])
})

test('the file of an embedded cluster can be restored', async () => {
  await setUp('new.json')
  expect(await run('new.json', 'model', 'restore', join(directory, 'old.json'), '--yes')).toMatchObject({
    code: 0,
  })
})

test.each([
  ['a damaged', 'old.json', '/buckets-map: not valid JSON'],
  ['an empty', 'new.json', 'no stores and no shards'],
])('%s model does not replace the saved one', async (_, cluster, problem) => {
  await run('old.json', 'model', 'save', saved)
  const before = readFileSync(saved, 'utf8')
  await write('old.json', treePaths.bucketsMap, '{,}')
  await setUp('new.json')
  const { code, stderr } = await run(cluster, 'model', 'save', saved)
  expect([code, stderr]).toEqual([1, expect.stringContaining(problem)])
  expect(readFileSync(saved, 'utf8')).toBe(before)
})
