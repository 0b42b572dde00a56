// `backpack-cluster undelete` through the coordinator of an embedded cluster, whose shard has an access list.
import { addBucket, treePaths } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { coordinate } from '@backpack/test-cluster/small-cluster'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { backpackCluster } from './backpack-cluster.js'

const name = 'pets/../a cat?.jpg'

async function embeddedCluster() {
  const cluster = await LocalCluster.start({ shards: { 1: ['11', '12'] } })
  const coordinator = await coordinate(cluster, { copies: 2 })
  const run = (...args: string[]) => backpackCluster(['undelete', ...args, '--file', cluster.treeFile])
  return { tree: cluster.tree, nodes: [...cluster.stores.values()], coordinator, run }
}

test('lists, selects and restores a photo of a shard that accepts only signed writes', async () => {
  const { tree, nodes, coordinator, run } = await embeddedCluster()
  await coordinator.listen({ host: '127.0.0.1', port: 0 })
  for (const text of ['first', 'the second']) {
    await coordinator.put(name, Buffer.from(text), { shardId: '1' })
  }
  await coordinator.delete('1', name)
  const token = 'the token of the writer'
  const acl = [
    { user: 'reader', token: 'the token of the reader', flags: 0 },
    { user: 'Schreiber: 1 ü', token, flags: 2 },
  ]
  await tree.create(treePaths.shardAcl('1'), Buffer.from(JSON.stringify({ acl })))
  await until(() => coordinator.snapshot.shards.get('1')?.access !== 'open', 'the list is read')

  const listed = await run(`1:${name}`, '--list')
  expect(listed).toMatchObject({ code: 0, stderr: '' })
  const line = (size: string, end: string) =>
    new RegExp(`^([0-9a-f]{16})  \\S+Z +${size} B  1[12], 1[12]  ${end} \\S+Z$`, 'm')
  expect(listed.stdout).toMatch(line('10', 'deleted'))
  const [, version = ''] = line('5', 'overwritten').exec(listed.stdout) ?? []
  const chosen = await run(`1:${name}`, '--version', version)
  expect(chosen).toMatchObject({ code: 0, stderr: '' })
  expect(chosen.stdout).toMatch(
    /^pets\/\.\.\/a cat\?\.jpg was restored on 2 of 2 stores: 5 B, version [0-9a-f]{16}\n$/,
  )
  for (const node of nodes) expect((await node.read(name))?.toString()).toBe('first')
  const again = await run(`1:${name}`, '--json')
  expect(JSON.parse(again.stdout)).toMatchObject({ shard: '1', name, sizeBytes: 10 })
  for (const node of nodes) expect((await node.read(name))?.toString()).toBe('the second')

  const missing = await run('1:never there')
  expect(missing).toMatchObject({ code: 1, stdout: '' })
  expect(missing.stderr).toContain('--keep-deleted')
  expect(missing.stderr).toContain('(VERSION_GONE)')
  expect(listed.stdout + chosen.stdout + again.stdout + missing.stderr).not.toContain(token)
})

test('restores a photo of a bucket, for users who may write to it', async () => {
  const { tree, coordinator, run } = await embeddedCluster()
  const { url } = await coordinator.listen({ host: '127.0.0.1', port: 0 })
  await addBucket(tree, {
    name: 'photos',
    acl: [{ user: 'writer', token: new Secret('the token of the writer'), flags: 2 }],
  })
  await until(() => coordinator.snapshot.buckets.has('photos'), 'the bucket is known')
  const photos = coordinator.bucket('photos')
  await photos.put('a:b', Buffer.from('first'))
  await photos.delete('a:b')
  for (const method of ['GET', 'POST'])
    expect((await fetch(new URL('/-/undelete/photos/a:b', url), { method })).status).toBe(403)
  expect((await run('photos/a:b', '--list')).stdout).toMatch(/5 B .* deleted/)
  expect(await photos.head('a:b')).toBeUndefined()
  expect((await run('photos/a:b')).stdout).toMatch(/^a:b was restored on 2 of 2 stores: 5 B/)
  expect(await photos.head('a:b')).toMatchObject({ sizeBytes: 5 })
  expect((await run('photos/2026/')).stderr).toContain('trash list')
  expect((await run('other/a')).stderr).toContain('There is no bucket other.')
})

test('reports when no coordinator responds, or it refuses', async () => {
  const { run } = await embeddedCluster()
  expect(await run('1:a')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('No coordinator is') as string,
  })
  const closed = await run('1:a', '--coordinator', `http://127.0.0.1:${await freePort()}`)
  expect(closed).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('No coordinator responds') as string,
  })
  const requested: string[] = []
  const other = createServer(({ method, url }, response) => {
    requested.push(`${method} ${url}`)
    const isLive = url === '/-/live'
    response.writeHead(isLive ? 200 : 404).end(isLive ? '{}' : '{"error":"Nothing","code":"NOT_FOUND"}')
  })
  const url = `http://127.0.0.1:${await listenOnFreePort(other)}`
  const refused = await run(`1:${name}`, '--coordinator', url)
  expect(refused).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('rejected the request: Nothing (NOT_FOUND)') as string,
  })
  expect(requested).toEqual(['GET /-/live', 'POST /-/undelete/1%3Apets/../a%20cat%3F.jpg'])
})

test.each([
  { args: ['cat.jpg'], says: 'photo: must be <shard>:<name>' },
  { args: ['1:a', '--version', '7'], says: 'version: must be 16 hex digits' },
  {
    args: ['1:a', '--list', '--version', '019b7ca990700007'],
    says: 'version: cannot be combined with --list',
  },
])('$args is refused', async ({ args, says }) => {
  const file = join(temporaryDirectory(), 'cluster.json')
  expect(await backpackCluster(['undelete', ...args, '--file', file])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(says) as string,
  })
})
