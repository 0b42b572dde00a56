// One disk of two is slow or hangs, while its store still responds from memory.
import { formatVersion } from '@backpack/protocol'
import { coordinate, patientLimits } from '@backpack/test-cluster/small-cluster'
import { until } from '@backpack/test-cluster/until'
import { expect, test, vi } from 'vitest'
import type { Core } from '../../../src/core/index.js'
import { dataOf, diskCluster } from './disk-cluster.js'

const limits = { sizesEveryMs: 200, readSilenceMsMax: 4_000 }

const isSlow = (core: Core, id: string) => core.status.nodeFigures(id)?.diskLoad?.slowForMs !== undefined

test('reads and writes go on beside a disk that hangs, an alarm names it, and it returns by itself', async () => {
  const { cluster, writer, fill, diskOf } = await diskCluster([2], limits)
  const { bucket, core, request } = writer
  const names = await fill(30)
  const readAll = async (suffix = '') => {
    for (const [at, { body }] of (await Promise.all(names.map((name) => request(name)))).entries())
      expect(body).toEqual(dataOf(`${names[at]}${suffix}`))
  }
  await readAll()
  const sick = diskOf('11')
  sick.hang()

  await readAll()
  // From now on, the sums of the two nodes differ for each of these names.
  await Promise.all(names.map((name) => bucket.put(name, dataOf(`${name} again`))))
  const startedAtMs = performance.now()
  await readAll(' again')
  expect(await bucket.delete(names.pop() as string)).toBe(true)
  expect((await bucket.list()).photos).toHaveLength(names.length)
  expect(performance.now() - startedAtMs).toBeLessThan(3_000)
  expect(core.status.figures().nodes.map(({ isUp }) => isUp)).toEqual([true, true])
  const alarms = async () =>
    (await core.status.alarms.look()).alarms.filter(({ code }) => code === 'DISK_SLOW')
  await until(async () => (await alarms()).length > 0, 'the alarm is raised')
  expect(await alarms()).toMatchObject([{ node: '11' }])

  sick.recover()
  await cluster.replicate()
  await cluster.drained()
  await until(async () => (await alarms()).length === 0, 'the alarm ends')
  const { reads } = sick
  await readAll(' again')
  expect(sick.reads).toBeGreaterThan(reads)
})

test('a disk that hangs with the only newest version causes 503 for that name, and for no other', async () => {
  const { cluster, writer, fill, diskOf } = await diskCluster([2], limits)
  const { core, request } = writer
  const [hidden = '', ...others] = await fill(8)
  await request(hidden)
  await cluster.store('11').store.put(`-/b/photos/${hidden}`, Buffer.from('later'))
  diskOf('11').hang()

  const [late, ...rest] = await Promise.all([hidden, ...others].map((name) => request(name)))
  expect(late?.status).toBe(503)
  expect(rest.map(({ body }) => body)).toEqual(others.map((name) => dataOf(name)))
  expect(isSlow(core, '11')).toBe(true)
  const waiting = request(hidden)
  diskOf('11').recover()
  expect(String((await waiting).body)).toBe('later')
})

test('a failed write on a disk that hangs is deleted by a later write in another shard', async () => {
  const { cluster, diskOf } = await diskCluster([2, 2], limits)
  const name = '-/b/photos/cat'
  const toShard2 = await coordinate(cluster, { random: () => 0.999, limits: { ...patientLimits, ...limits } })
  await cluster
    .store('11')
    .store.put(name, Buffer.from('failed'), { version: BigInt(Date.now() - 1_000) << 16n })
  diskOf('11').hang()
  expect(await toShard2.bucket('photos').put('cat', Buffer.from('later'))).toMatchObject({ shardId: '2' })

  diskOf('11').recover()
  await cluster.replicate()
  await cluster.drained()
  expect(await cluster.store('11').read(name)).toBeUndefined()
})

test('a listing does not overlook a disk that is found to hang while the listing waits for it', async () => {
  const { cluster, writer, fill, diskOf } = await diskCluster([2], limits)
  const { bucket, core } = writer
  const [name = ''] = await fill(1)
  await bucket.list()
  const path = `/-/b/photos/${name}`
  const { store } = cluster.store('11')
  const version = formatVersion((await store.put(path.slice(1), Buffer.from('later'))).version)
  await cluster.queue.push([{ op: 'copy', shard: '1', path, version, from: ['11'], to: '12' }])
  diskOf('11').hang()
  // A page waits for the disk only while the index log is behind, which lasts less than a second.
  const page = store.names.page.bind(store.names)
  const getNames = vi
    .spyOn(store.names, 'page')
    .mockImplementation((...query) => store.get(path.slice(1)).then(() => page(...query)))

  const listing = bucket.list()
  await Promise.race([listing, until(() => getNames.mock.calls.length > 1, 'the listing asks again')])
  await until(() => isSlow(core, '11'), 'the disk counts as slow')
  diskOf('11').recover()

  expect((await listing).photos).toMatchObject([{ name, sizeBytes: 'later'.length }])
})

test.each(['read', 'listing'])(
  'a %s does not overlook a hanging disk that an upload gives up on meanwhile',
  async (kind) => {
    // Nothing but the request itself finds out that the node still responds.
    const unwatched = { furtherCopiesMs: 20, probeFailedEveryMs: 600_000, sizesEveryMs: 600_000 }
    const { cluster, writer, fill, diskOf } = await diskCluster([2], { ...limits, ...unwatched })
    const { bucket, core, request } = writer
    const [name = ''] = await fill(1)
    await Promise.all([request(name), bucket.list()])
    const path = `/-/b/photos/${name}`
    const { store } = cluster.store('11')
    const version = formatVersion((await store.put(path.slice(1), Buffer.from('later'))).version)
    await cluster.queue.push([{ op: 'copy', shard: '1', path, version, from: ['11'], to: '12' }])
    const page = store.names.page.bind(store.names)
    vi.spyOn(store.names, 'page').mockImplementation((...query) =>
      store.get(path.slice(1)).then(() => page(...query)),
    )
    diskOf('11').hang()
    diskOf('11').inFlightMax = 0

    const size =
      kind === 'read'
        ? request(name).then(({ body }) => body.length)
        : bucket.list({ prefix: name }).then(({ photos }) => photos[0]?.sizeBytes)
    await until(() => diskOf('11').inFlightMax > 0, 'the request waits for the disk')
    await bucket.put('other', dataOf('other'))
    const isUp = () => core.status.figures().nodes[0]?.isUp === true
    await Promise.race([size, until(isUp, 'the request checks the node again')])
    diskOf('11').recover()

    expect(await size).toBe('later'.length)
  },
)

test('requests wait their turn at busy disks for longer than a node may be silent', async () => {
  const { writer, fill, diskOf } = await diskCluster([2], { ...limits, readSilenceMsMax: 1_000 })
  const { core, request } = writer
  const names = await fill(60)
  for (const id of ['11', '12']) diskOf(id).readMs = 80

  const responses = await Promise.all(names.map((name) => request(name)))

  expect(responses.map(({ body }) => body)).toEqual(names.map((name) => dataOf(name)))
  expect(core.status.figures().nodes.map(({ isUp }) => isUp)).toEqual([true, true])
  expect([isSlow(core, '11'), isSlow(core, '12')]).toEqual([false, false])
})

test('a disk that is four times as slow as its sibling gets far fewer reads', async () => {
  const { writer, fill, diskOf } = await diskCluster([2], limits)
  const names = await fill(50)
  // Reads avoid a queue, which forms only if the disks limit the rate. A request takes up to 10 ms of CPU time in this process.
  diskOf('11').readMs = 120
  diskOf('12').readMs = 30
  let left = 200
  const client = async () => {
    while (left-- > 0) expect((await writer.request(names[left % names.length] as string)).status).toBe(200)
  }
  await Promise.all(Array.from({ length: 16 }, client))
  expect(diskOf('11').reads).toBeLessThan(0.6 * diskOf('12').reads)
})

test('the reads of clients that disconnect leave the queue of a busy disk, and its node stays up', async () => {
  const { cluster, writer, fill, diskOf } = await diskCluster([1], limits)
  const { core, request } = writer
  const names = await fill(50)
  const { disk } = cluster.store('11').store
  const readsBefore = diskOf('11').reads
  diskOf('11').readMs = 150

  await Promise.allSettled(names.map((name) => request(name, { signal: AbortSignal.timeout(1_000) })))

  await until(() => disk.isPrompt, 'the queue is empty')
  expect(diskOf('11').reads - readsBefore).toBeLessThan(40)
  expect(core.status.figures().nodes.map(({ isUp }) => isUp)).toEqual([true])
})
