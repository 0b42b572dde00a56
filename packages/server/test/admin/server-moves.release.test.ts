// `backpack-cluster server replace` and `server drain`, with real stores and a real replicator.
import { beginDrain, readCluster } from '@backpack/cluster-model'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { patientLimits } from '@backpack/test-cluster/small-cluster'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { readEpochRecord } from '../../src/takeover/server-identity.js'
import { Coordinator } from '../../../coordinator/src/coordinator.js'
import { startCluster } from './cli-cluster.js'

const version = 7n << 16n

test('a new machine replaces a server and gets its photos', async () => {
  const { tree, nodes, run, startReplicator } = await startCluster()
  const [one, two] = nodes
  for (const node of nodes) await node.store.put('a', Buffer.from('a'), { version })
  await startReplicator()
  const fresh = await StoreNode.start({ id: '2' })

  const planned = await run('server', 'replace', '2', fresh.url, '--dry-run')
  expect(planned.code).toBe(0)
  expect((await readCluster(tree)).servers.get('2')?.url).toBe(two.url)

  const replaced = await run('server', 'replace', '2', fresh.url)
  expect(replaced.stdout).toBe(
    [
      `Store 2 is at 127.0.0.1:${fresh.port} now, it was at 127.0.0.1:${two.port}`,
      'The replicators copy the photos of shard 1 to it',
      'Follow them: backpack-cluster repair --shard 1 --watch',
      '',
    ].join('\n'),
  )
  expect(replaced.stderr).toContain(`The old store still responds at ${two.url}: stop it`)
  await until(async () => (await fresh.read('a')) !== undefined, 'the new machine has the photo')
  expect((await one.read('a'))?.toString()).toBe('a')

  for (const id of ['1', '2'])
    await until(async () => {
      const { run: epoch, problem, isReplaced } = (await readEpochRecord(tree, id)) ?? {}
      return epoch !== undefined && (problem ?? isReplaced) === undefined
    }, `store ${id} is complete`)
  await two.stop()
  const last = await run('server', 'replace', '2', `http://127.0.0.1:${await freePort()}`)
  expect(last.stderr).toMatch(/No store responds at .* yet/)
  expect(await readEpochRecord(tree, '2')).toMatchObject({ isReplaced: true })
})

test('the disk of another server, and the only copy of a shard, are refused', async () => {
  const { nodes, run, startReplicator } = await startCluster(undefined, { servers: 3, inShard: 2 })
  const [one] = nodes
  await one.store.put('a', Buffer.from('a'), { version })
  await startReplicator()
  await run('server', 'remove', '3')
  await run('server', 'add', '1', `http://127.0.0.1:${await freePort()}`, '--update')
  const other = await run('server', 'replace', '2', one.url)
  expect(other).toMatchObject({ code: 1, stdout: '' })
  expect(other.stderr).toBe(
    `The store at ${one.url} has the photos of store 1.\nKeep its files, and start it with another, empty directory.\n`,
  )
  await run('shard', 'add', '1', '2', '1gb', '--update')
  const only = await run('server', 'replace', '2', `http://127.0.0.1:${await freePort()}`)
  expect(only).toMatchObject({ code: 1, stdout: '' })
  expect(only.stderr).toContain('Store 2 has the only copy of shard 1')
})

test('a server leaves when the others have all of its photos, including those uploaded meanwhile', async () => {
  const { tree, queue, nodes, run, startReplicator } = await startCluster(undefined, { servers: 3 })
  const [one, , three] = nodes as [StoreNode, StoreNode, StoreNode]
  await startReplicator()
  await three.store.put('only here', Buffer.from('a'), { version })

  const planned = await run('server', 'drain', '3', '--dry-run')
  expect(planned.code).toBe(1)
  expect(planned.stdout).toContain('store 1 lacks 1 photo\n  store 2 lacks 1 photo\n')
  expect(await one.read('only here')).toBeUndefined()

  // One node gets each photo immediately. The others get it through the queue.
  const coordinator = await Coordinator.open({ cluster: tree, queue, copies: 1, limits: patientLimits })
  onTestFinished(() => coordinator.close())
  const names: string[] = []
  let hasLeft = false
  const upload = async () => {
    for (let number = 0; !hasLeft || number < 50; number++) {
      await coordinator.put(`n${number}`, Buffer.from('photo'))
      names.push(`n${number}`)
      await new Promise((resolve) => setTimeout(resolve, 25))
    }
  }
  const uploads = upload()
  const drained = await run('server', 'drain', '3')
  hasLeft = true
  await uploads
  expect(drained).toEqual({
    code: 0,
    stdout:
      'Store 3 has left shard 1: stores 1,2 have all of its photos\n' +
      'Remove it: backpack-cluster server remove 3. Then stop the store\n',
    stderr: '',
  })
  expect((await one.read('only here'))?.toString()).toBe('a')
  expect((await readCluster(tree)).shards.get('1')).toMatchObject({ nodes: [{ id: '1' }, { id: '2' }] })
  await three.stop()
  for (const { id, store } of nodes.slice(0, 2)) {
    const lacksNone = async () =>
      !(await Promise.all(names.map((name) => store.get(name)))).includes(undefined)
    await until(lacksNone, `store ${id} has every photo`)
  }
  expect((await queue.figures()).parked).toBe(0)
  expect(await run('server', 'drain', '3')).toMatchObject({ code: 0 })
  expect(await run('server', 'remove', '3')).toMatchObject({ code: 0 })
})

test('a server whose drain command was interrupted leaves at the next attempt', async () => {
  const { tree, nodes, run, startReplicator } = await startCluster(undefined, { servers: 3 })
  await startReplicator()
  await beginDrain(tree, { id: '3', copiesMin: 2 })
  await nodes[2]?.store.put('only here', Buffer.from('a'), { version })
  expect((await run('server', 'list')).stdout).toMatch(/^3 .* 1, leaving$/m)
  expect((await run('server', 'remove', '3')).stderr).toContain('Store 3 is still leaving shard 1')
  expect(await run('server', 'drain', '3')).toMatchObject({ code: 0 })
  expect((await nodes[0].read('only here'))?.toString()).toBe('a')
  expect(await run('server', 'remove', '3')).toMatchObject({ code: 0 })
})

test('a server stays if too few copies would be left, or if another server is unreachable', async () => {
  const { tree, nodes, run, startReplicator } = await startCluster()
  const few = await run('server', 'drain', '2')
  expect(few).toMatchObject({ code: 1, stdout: '' })
  expect(few.stderr).toMatch(/Without store 2, shard 1 has 1 copy of its photos, not 2\. .*--copies 1/)
  await startReplicator()
  await nodes[0].stop()
  const away = await run('server', 'drain', '2', '--copies', '1')
  expect(away).toMatchObject({ code: 1, stdout: '' })
  expect(away.stderr).toMatch(/^Store 2 cannot be removed yet\.\nShard 1: NOT COMPLETE\n {2}store 1 was not/)
  expect((await readCluster(tree)).shards.get('1')?.nodes.length).toBe(2)
})

test('the only server of a shard stays, and accepts no more photos', async () => {
  const { tree, run } = await startCluster(undefined, { servers: 1 })
  const { code, stderr } = await run('server', 'drain', '1')
  expect(code).toBe(1)
  expect(stderr).toContain('it has the only copy of shard 1.\nShard 1 is read-only now.\nAdd another store')
  expect((await readCluster(tree)).shards.get('1')?.readOnly).toBe(true)
})

test('the disk of a store with a secret is identified with a signed request', async () => {
  const { run } = await startCluster()
  const clusterSecret = 'the secret of this cluster'
  const file = join(temporaryDirectory(), 'secret')
  writeFileSync(file, clusterSecret, { mode: 0o600 })
  const { store, url } = await StoreNode.start({ daemon: { clusterSecret } })
  await store.put('a', Buffer.from('a'))
  await store.lineage.markVerified('7')
  const rejection = (says: string) => ({ code: 1, stderr: expect.stringContaining(says) as string })
  expect(await run('server', 'replace', '2', url)).toMatchObject(rejection('--cluster-secret-file'))
  expect(await run('server', 'replace', '2', url, '--cluster-secret-file', file)).toMatchObject(
    rejection('photos of store 7'),
  )
})

test('an update of a shard reports that it ends a drain', async () => {
  const { tree, run } = await startCluster(undefined, { servers: 3 })
  await beginDrain(tree, { id: '3', copiesMin: 2 })
  expect((await run('shard', 'add', '1', '1,2', '1gb', '--update')).stderr).toContain(
    'Store 3 was still leaving',
  )
})
