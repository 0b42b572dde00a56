// @module-tag redis
// @module-tag zookeeper
// The rules of docs/design/protocol.md#current-copies, one timeline each. The history checks combine them at random.
import {
  changeCopyRecord,
  type ClusterTree,
  openTree,
  planJoining,
  planMissedWrite,
  readCopyRecord,
  treePaths,
} from '@backpack/cluster-model'
import { Coordinator } from '@backpack/coordinator/internal'
import { namespaceOf, pathOfName, Secret, verifiedVerdict } from '@backpack/protocol'
import { HttpNodeClient } from '@backpack/store-client'
import { PartitionProxy } from '@backpack/test-cluster/partition-proxy'
import { asSuperuser, sharedServers } from '@backpack/test-cluster/shared-servers'
import { cpSync, renameSync, rmSync } from 'node:fs'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { clusterOn, secret, type TestMachine } from './machines.js'

const servers = sharedServers({ redis: 2 })
const unavailable = { code: 'NODES_AWAY' }

async function twoMachines({ shards = 1 } = {}) {
  const cluster = clusterOn(servers)
  const [one, two] = [await cluster.machine(), await cluster.machine('localhost')]
  await one.start()
  if (shards === 2) expect(await one.run('grow', one.newDisk('b'), '--force')).toMatchObject({ code: 0 })
  await two.start(shards === 2 ? { growth: [[two.newDisk('b')]] } : {})
  const tree = await openTree(cluster, asSuperuser)
  onTestFinished(() => tree.close())
  const nodesOf = ({ member }: TestMachine) => nodes.filter(({ host }) => host === member.advertise)
  const nodes = [...(await cluster.snapshot()).servers.values()]
  const states = async () => {
    const { stores } = await readCopyRecord(tree)
    return [one, two].map((machine) =>
      [...new Set(nodesOf(machine).map(({ id }) => stores[id]?.state ?? 'new'))].join(),
    )
  }
  const untilCurrent = () => expect.poll(states).toEqual(['current', 'current'])
  await untilCurrent()
  await one.put('old')
  await untilCurrent()

  /** A further coordinator, whose links can be cut. It hears of no change of the record, as if its watch were late. */
  async function coordinator() {
    const proxyTo = async (port: number) => {
      const proxy = await PartitionProxy.start(port)
      onTestFinished(() => proxy.close())
      return proxy
    }
    const zooKeeper = await proxyTo(Number(cluster.zookeeper.split(':')[1]))
    const links = new Map(
      await Promise.all(nodes.map(async ({ id, port }) => [id, await proxyTo(port)] as const)),
    )
    const own: ClusterTree = await openTree({ zookeeper: zooKeeper.address, root: cluster.root }, asSuperuser)
    onTestFinished(() => own.close())
    const [get, watchNode] = [own.get.bind(own), own.watchNode.bind(own)]
    own.watchNode = (path, changed) =>
      watchNode(path, path === treePaths.currentCopies ? () => undefined : changed)
    own.get = async (path) => {
      const node = await get(path)
      if (path !== treePaths.serversMap) return node
      const entries = JSON.parse(String(node!.data)) as Record<string, object>
      for (const [id, { address }] of links)
        entries[id] = { ...entries[id], host: '127.0.0.1', port: address.split(':')[1] }
      return { ...node!, data: Buffer.from(JSON.stringify(entries)) }
    }
    const opened = await Coordinator.open({ cluster: own, clusterSecret: secret, mayLead: false })
    onTestFinished(() => opened.close())
    await opened.whenReady()
    const bucket = opened.bucket('photos')
    return {
      tree: own,
      bucket,
      put: (name: string) => bucket.put(name, Buffer.from(`photo ${name}`)),
      get: (name: string) => bucket.get(name).then((photo) => photo && text(photo.body)),
      cut(machine: TestMachine) {
        for (const { id } of nodesOf(machine)) links.get(id)!.set('refused')
      },
      async cutZooKeeper() {
        zooKeeper.set('refused')
        await expect.poll(() => own.state).toBe('away')
      },
    }
  }

  /** As if its coordinator had died after the first node. */
  async function deleteOnlyOn(machine: TestMachine, name: string) {
    const client = new HttpNodeClient({ clusterSecret: new Secret(secret) })
    const path = pathOfName(namespaceOf((await cluster.snapshot()).buckets.get('photos')!, 'photo') + name)
    await client.delete(
      nodesOf(machine)[0]!,
      path,
      `${(Date.now() + 100).toString(16).padStart(12, '0')}0000`,
    )
    await client.close()
  }

  return { cluster, nodesOf, one, two, tree, states, untilCurrent, coordinator, deleteOnlyOn }
}

test('a machine that has missed writes serves nothing alone, and is current again under load', async () => {
  const { one, two, tree, states, untilCurrent } = await twoMachines()
  await two.stop()
  await one.put('new')
  const { revision } = await readCopyRecord(tree)
  expect(await one.client.status('DELETE', '/photos/old')).toBe(204)
  expect(await readCopyRecord(tree)).toMatchObject({ revision })
  expect(await states()).toEqual(['current', 'outdated'])
  await one.stop()

  const { url, coordinator } = await two.start()
  for (const request of [
    'GET /photos/new',
    'GET /photos/old',
    'GET /photos',
    'PUT /photos/other',
    'DELETE /photos/new',
  ]) {
    const response = await two.client.request(...(request.split(' ') as [string, string]))
    expect([request, response.status, await response.text()]).toEqual([
      request,
      503,
      expect.stringContaining('machine 127.0.0.1'),
    ])
  }
  const bucket = coordinator.bucket('photos')
  await expect(bucket.put('new', Buffer.from('rival'), { ifNoneMatch: '*' })).rejects.toMatchObject(
    unavailable,
  )
  await expect(bucket.listTrash()).rejects.toMatchObject(unavailable)
  expect(await (await fetch(`${url}/-/ready`)).json()).toMatchObject({
    ready: false,
    waitsFor: ['127.0.0.1'],
  })

  await one.start()
  const load = new AbortController()
  const writers = ['a', 'b', 'c'].map(async (name) => {
    while (!load.signal.aborted) await one.put(name)
  })
  await untilCurrent().finally(() => load.abort())
  await Promise.all(writers)
  await untilCurrent()
  await one.stop()
  await expect.poll(() => two.client.keys('photos')).toEqual(['a', 'b', 'c', 'new'])
})

test('one change decides all shards, and the lease of the other side ends before the acknowledgement', async () => {
  const { one, two, states, coordinator } = await twoMachines({ shards: 2 })
  const [left, right] = [await coordinator(), await coordinator()]
  // No replicator may reach both sides.
  vi.spyOn(HttpNodeClient.prototype, 'post').mockRejectedValue(
    Object.assign(new Error('cut'), { code: 'NODE_AWAY' }),
  )
  onTestFinished(() => void vi.restoreAllMocks())
  left.cut(two)
  right.cut(one)
  expect(await right.get('new')).toBeUndefined()
  await left.put('new')
  await expect(right.get('new')).rejects.toMatchObject(unavailable)
  await expect(right.put('other')).rejects.toMatchObject(unavailable)
  expect(await states()).toEqual(['current', 'outdated'])
})

test('without ZooKeeper, a coordinator goes on while it reaches every current store, and no longer', async () => {
  const { two, untilCurrent, coordinator } = await twoMachines()
  const [early, late] = [await coordinator(), await coordinator()]
  await early.cutZooKeeper()
  await early.put('on both')
  await two.stop()
  await expect(early.put('refused')).rejects.toMatchObject(unavailable)
  await expect(early.get('old')).rejects.toMatchObject(unavailable)

  late.cut(two)
  await late.put('recorded')
  await late.cutZooKeeper()
  await late.put('on one')
  expect(await late.get('on one')).toBe('photo on one')

  // It still takes `two` for outdated.
  await two.start()
  await untilCurrent()
  await expect(late.put('missed')).rejects.toMatchObject({
    code: expect.stringMatching(/^(NODES_AWAY|MODEL_OUTDATED)$/) as string,
  })
})

test('a read does not reveal a failed delete before the other machine has it, or is outdated', async () => {
  const { one, two, states, untilCurrent, deleteOnlyOn } = await twoMachines()
  await one.put('second')
  await deleteOnlyOn(one, 'old')
  expect(await one.client.get('/photos/old')).toBe(404)
  await two.untilOnDisk(['second'])
  await untilCurrent()

  await two.stop()
  await deleteOnlyOn(one, 'second')
  expect(await one.client.get('/photos/second')).toBe(404)
  expect(await states()).toEqual(['current', 'outdated'])
  // No task tells of this delete.
  await two.start()
  await untilCurrent()
  await two.untilOnDisk([])
})

test('a read does not wait for a joining machine that lacks an old version, and removes its mark', async () => {
  const { cluster, nodesOf, one, two, tree, coordinator } = await twoMachines()
  const { shards, buckets } = await cluster.snapshot()
  const [shard, source, joining] = [shards.get('1')!, nodesOf(one)[0]!, nodesOf(two)[0]!]
  const getStream = Reflect.get(HttpNodeClient.prototype, 'getStream')
  const spy = vi.spyOn(HttpNodeClient.prototype, 'getStream')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementation(async function (this: HttpNodeClient, ...request) {
    if (request[1].includes('digest')) throw Object.assign(new Error('no repair'), { code: 'NODE_AWAY' })
    return getStream.apply(this, request)
  })
  await using client = new HttpNodeClient({ clusterSecret: new Secret(secret) })
  const path = pathOfName(`${namespaceOf(buckets.get('photos')!, 'photo')}lacking`)
  const version = `${(Date.now() - 120_000).toString(16).padStart(12, '0')}0000`
  const empty = { sizeBytes: 0, checksum: '00000000', contentType: undefined }
  await client.put(source, path, Buffer.alloc(0), { ...empty, version })
  const begun = await changeCopyRecord(tree, (record) => {
    const stores = planMissedWrite(record, { shard, nodes: [source] }, Date.now())!
    return planJoining({ ...record, stores }, [{ shard, nodes: [joining] }])
  })
  const reader = await coordinator()

  // A reader that waited would get the photo copied, and keep the mark.
  expect(await reader.get('lacking')).toBe('')
  expect((await readCopyRecord(tree)).stores[joining.id]?.joining).not.toBe(begun.revision)
})

test('a restored machine is not current, and does not make an outdated one current', async () => {
  const { one, two, states, untilCurrent } = await twoMachines()
  const restore = ({ disk }: TestMachine) => {
    rmSync(disk, { recursive: true })
    renameSync(`${disk}.copy`, disk)
  }
  for (const machine of [one, two]) {
    await machine.stop()
    cpSync(machine.disk, `${machine.disk}.copy`, { recursive: true })
    await machine.start()
    await machine.untilHealthy()
  }
  expect(await one.client.status('DELETE', '/photos/old')).toBe(204)
  await untilCurrent()
  await Promise.all([one.stop(), two.stop()])
  restore(two)
  await two.start()
  expect(await two.client.get('/photos/old')).toBe(503)
  await one.start()
  await untilCurrent()
  await two.untilHealthy()

  await two.stop()
  await one.put('new')
  await one.stop()
  restore(one)
  await Promise.all([one.start(), two.start()])
  await one.untilOnDisk([])
  expect(await states()).toEqual(['new', 'outdated'])
  for (const { client } of [one, two]) expect(await client.get('/photos/new')).toBe(503)
})

test('a restored machine becomes current only after its repair is recorded, because the leader may die in between', async () => {
  const { one, two, states, untilCurrent } = await twoMachines()
  await two.stop()
  cpSync(two.disk, `${two.disk}.snapshot`, { recursive: true })
  await one.put('missed')
  await two.start()
  await untilCurrent()
  await two.stop()
  rmSync(two.disk, { recursive: true })
  renameSync(`${two.disk}.snapshot`, two.disk)

  const statesAtVerdict: string[][] = []
  const post = Reflect.get(HttpNodeClient.prototype, 'post')
  const spy = vi.spyOn(HttpNodeClient.prototype, 'post')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementation(async function (this: HttpNodeClient, ...request) {
    if (request[1].includes(`verdict=${verifiedVerdict}&`)) statesAtVerdict.push(await states())
    return post.apply(this, request)
  })
  await two.start()
  await expect.poll(() => statesAtVerdict[0]).toBeDefined()
  expect(statesAtVerdict[0]).toEqual(['current', 'new'])
  await untilCurrent()
})

test('healthy requests do not touch the record, and need no further lookup', async () => {
  const { coordinator } = await twoMachines()
  const { tree, bucket, put, get } = await coordinator()
  const spies = [vi.spyOn(tree, 'get'), vi.spyOn(tree, 'set')]
  const lookUp = vi.spyOn(HttpNodeClient.prototype, 'lookUp')
  onTestFinished(() => void vi.restoreAllMocks())
  await put('new')
  expect([await get('new'), await get('old'), await get('none')]).toEqual([
    'photo new',
    'photo old',
    undefined,
  ])
  await bucket.list()
  await bucket.delete('new')
  expect(spies.flatMap(({ mock }) => mock.calls.map(([path]) => path))).not.toContain(treePaths.currentCopies)
  expect(lookUp).not.toHaveBeenCalled()
})
