// Conditional writes whose coordinator is paused between the check and the write, for longer than its lock lasts.
import { takeLock, treePaths } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import { dueTasks } from '@backpack/test-cluster/small-cluster'
import { until } from '@backpack/test-cluster/until'
import { hash } from 'node:crypto'
import { expect, onTestFinished, test, vi } from 'vitest'
import { heldCluster } from './held-cluster.js'

type Held = Awaited<ReturnType<typeof heldCluster>>
type Writer = Awaited<ReturnType<Held['open']>>

const create = { 'if-none-match': '*' }
const lastShard = { draw: 0.999_999 }

async function intentsIn({ tree }: Held): Promise<string[]> {
  const folders = (await tree.children(treePaths.writeIntents)) ?? []
  const names = await Promise.all(folders.map((each) => tree.children(`${treePaths.writeIntents}/${each}`)))
  return names.flatMap((each) => each ?? [])
}

/** Returns a function that sets the clock right again. */
function setClockAhead(): () => void {
  const now = Date.now.bind(Date)
  const spy = vi.spyOn(Date, 'now').mockImplementation(() => now() + 60_000)
  onTestFinished(() => spy.mockRestore())
  return () => spy.mockRestore()
}

const operations: Record<string, (writer: Writer, etag: string) => Promise<number>> = {
  PUT: (writer, etag) => writer.status('PUT a', { 'if-match': etag }, 'paused'),
  copy: (writer, etag) => writer.status('PUT a', { 'if-match': etag, 'x-amz-copy-source': '/photos/source' }),
  DELETE: (writer, etag) => writer.status('DELETE a', { 'if-match': etag }),
}

test.each(Object.keys(operations))(
  'a paused conditional %s gets 412 after a competitor',
  async (operation) => {
    const held = await heldCluster({ 1: ['11', '12'] })
    const [paused, other] = [await held.open(), await held.open()]
    await other.ask('PUT source', {}, 'source')
    const { etag } = await other.ask('PUT a', {}, 'old')
    const holding = held.hold('11', '12')
    const late = operations[operation]!(paused, etag)
    const release = await holding
    await held.expireLocks()
    expect(await other.status('PUT a', { 'if-match': etag }, 'winner')).toBe(200)
    release()
    expect([await late, (await other.ask('GET a')).text]).toEqual([412, 'winner'])
    expect(await intentsIn(held)).toEqual([])
  },
)

test('of two writers that different replicas accept, the acknowledged one wins, whatever the clocks', async () => {
  const held = await heldCluster({ 1: ['11', '12'] })
  const [paused, other] = [await held.open(), await held.open()]
  const setClockRight = setClockAhead()
  const holding = Promise.all([held.hold('11'), held.hold('12')])
  const late = paused.status('PUT a', create, 'paused')
  const [releaseFirst, releaseSecond] = await holding
  setClockRight()
  await held.expireLocks()
  // The competitor has seen both nodes, but its write reaches only the second.
  const losing = held.hold('11').then((release) => {
    held.unreachable.add('11')
    release('lose')
  })
  expect(await other.status('PUT a', create, 'winner')).toBe(200)
  await losing
  held.unreachable.clear()
  releaseFirst()
  releaseSecond('lose')
  expect(await late).toBe(503)
  await held.cluster.replicate()
  await held.cluster.drained()
  for (const store of held.stores.values()) expect(String(await store.read('-/b/photos/a'))).toBe('winner')
})

test('a completion that lost on one replica is not acknowledged when it is repeated', async () => {
  const held = await heldCluster({ 1: ['11', '12'] })
  const [paused, other] = [await held.open(), await held.open()]
  const [, uploadId] = /<UploadId>(\w+)/.exec((await paused.ask('POST a?uploads')).text) ?? []
  const { etag } = await paused.ask(`PUT a?uploadId=${uploadId}&partNumber=1`, {}, 'paused')
  const list = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part></CompleteMultipartUpload>`
  const complete = async () => (await paused.ask(`POST a?uploadId=${uploadId}`, create, list)).text
  const holding = Promise.all([held.hold('11'), held.hold('12')])
  const late = complete()
  const [releaseFirst, releaseSecond] = await holding
  await held.expireLocks()
  void held.hold('11').then((release) => release('lose'))
  expect(await other.status('PUT a', create, 'winner')).toBe(200)
  releaseFirst()
  releaseSecond()
  expect(await late).toContain('<Code>SlowDown<')
  held.unreachable.add('12')
  expect(await complete()).toContain('<Error>')
})

test('a paused writer that chose another shard does not outrank the winner', async () => {
  const held = await heldCluster({ 1: ['11'], 2: ['21'] })
  const [paused, other] = [await held.open(), await held.open(lastShard)]
  const setClockRight = setClockAhead()
  const holding = held.hold('11')
  const late = paused.status('PUT a', create, 'paused')
  const release = await holding
  setClockRight()
  await held.expireLocks()
  expect(await other.status('PUT a', create, 'winner')).toBe(200)
  release()
  expect([await late, (await paused.ask('GET a')).text]).toEqual([412, 'winner'])
})

test('an unconditional write between the check and the write makes the condition fail', async () => {
  const held = await heldCluster({ 1: ['11', '12'] })
  const [paused, other] = [await held.open(), await held.open()]
  const holding = held.hold('11', '12')
  const late = paused.status('PUT a', create, 'paused')
  const release = await holding
  await other.ask('PUT a', {}, 'plain')
  release()
  expect([await late, (await other.ask('GET a')).text]).toEqual([412, 'plain'])
})

test('a condition that still holds after an unconditional write is acknowledged', async () => {
  const held = await heldCluster({ 1: ['11', '12'] })
  const [paused, other] = [await held.open(), await held.open()]
  await other.ask('PUT a', {}, 'old')
  const holding = held.hold('11', '12')
  const late = paused.status('PUT a', { 'if-match': '*' }, 'paused')
  const release = await holding
  await other.ask('PUT a', {}, 'plain')
  release()
  expect([await late, (await other.ask('GET a')).text]).toEqual([200, 'paused'])
})

test('a conditional write is not acknowledged beside an unconditional one in another shard', async () => {
  const held = await heldCluster({ 1: ['11'], 2: ['21'] })
  const [paused, other] = [await held.open(), await held.open(lastShard)]
  const holding = held.hold('11')
  const late = paused.status('PUT a', create, 'paused')
  const release = await holding
  await other.ask('PUT a', {}, 'plain')
  release()
  expect([await late, (await other.ask('GET a')).text]).toEqual([412, 'plain'])
  expect(held.stores.get('11')!.store.lacks('-/b/photos/a')).toBe(true)
})

test('conditional writes go on with one node down, and wait for a write that only another node has', async () => {
  const held = await heldCluster({ 1: ['11', '12'] })
  const limits = { intentsCheckedEveryMs: 50 }
  const first = await held.open({ limits })
  held.unreachable.add('12')
  const { etag } = await first.ask('PUT a', create, 'one')
  expect(await first.status('PUT a', { 'if-match': etag }, 'two')).toBe(200)
  expect(await intentsIn(held)).toHaveLength(1)
  held.unreachable.delete('12')
  held.unreachable.add('11')
  const second = await held.open({ limits })
  expect([await second.status('PUT a', create, 'x'), await second.status('PUT b', create, 'x')]).toEqual([
    503, 503,
  ])
  held.unreachable.clear()
  await expect.poll(() => second.status('PUT a', create, 'x')).toBe(412)
  await held.cluster.replicate()
  await expect.poll(() => intentsIn(held), { timeout: 20_000 }).toEqual([])
})

test.each(['PUT', 'DELETE'])(
  'a conditional %s that was never sent does not block its name',
  async (method) => {
    const held = await heldCluster({ 1: ['11', '12'] })
    const [late, other] = [await held.open({ limits: { writeMs: 1 } }), await held.open()]
    const { etag } = await other.ask('PUT a', {}, 'old')
    held.unreachable.add('12')
    const lock = await takeLock(held.tree, {
      path: `${treePaths.nameLocks}/${hash('sha256', '-/b/photos/a')}`,
      data: Buffer.from('test'),
      waitMs: 1_000,
    })
    const status = late.status(`${method} a`, { 'if-match': etag })
    expect(await other.status('GET a')).toBe(200)
    await lock?.release()
    expect([await status, await intentsIn(held)]).toEqual([503, []])
    expect(await other.status('PUT a', { 'if-match': etag }, 'new')).toBe(200)
  },
)

test('a condition is checked against a node that counts as down but is back', async () => {
  const held = await heldCluster({ 1: ['11', '12'] })
  const writer = await held.open({ limits: { probeFailedEveryMs: 60_000, sizesEveryMs: 60_000 } })
  const other = await held.open()
  await writer.ask('PUT a', {}, 'old')
  held.unreachable.add('12')
  await writer.ask('GET b')
  held.unreachable.clear()
  void held.hold('11').then((release) => release('lose'))
  const { etag } = await other.ask('PUT a', {}, 'new')
  expect(await writer.status('PUT a', { 'if-match': etag }, 'newer')).toBe(200)
})

test('the number of write intents is bounded', async () => {
  const held = await heldCluster({ 1: ['11', '12'] })
  const writer = await held.open({ limits: { intentsMax: 16 } })
  held.unreachable.add('12')
  for (let at = 0; at < 20; at++) expect(await writer.status(`PUT ${at}`, create, 'x')).toBe(200)
  expect((await intentsIn(held)).length).toBeLessThanOrEqual(16)
})

test('a repeated completion queues the copy that the interrupted one has not made', async () => {
  const { open, hold, stores, cluster } = await heldCluster({ 1: ['11', '12'] })
  const [paused, other] = [await open({ limits: { furtherCopiesMs: 600_000 } }), await open()]
  const { uploads } = paused.coordinator.bucket('photos')
  const upload = await uploads.begin('a')
  const parts = [await uploads.putPart({ ...upload, number: 1 }, Buffer.from('part'))]
  const holding = hold('12')
  const interrupted = uploads.complete(upload, parts)
  const release = await holding
  await until(async () => (await stores.get('11')?.read('-/b/photos/a')) !== undefined, 'one node has it')
  const { version } = await other.coordinator.bucket('photos').uploads.complete(upload, parts)
  const tasks = (await dueTasks(cluster.queue)).map(({ task }) => task)
  release()
  await interrupted
  expect(tasks).toContainEqual(expect.objectContaining({ op: 'copy', version, from: ['11'], to: '12' }))
})

test.each([treePaths.nameLocks, treePaths.writeIntents])(
  'a conditional write gets 503 if ZooKeeper loses its data before it creates %s',
  async (folder) => {
    const { open, tree } = await heldCluster({ 1: ['11', '12'] })
    const { status } = await open()
    const createNode = tree.create.bind(tree)
    vi.spyOn(tree, 'create').mockImplementation((path, ...rest) =>
      path.startsWith(folder)
        ? Promise.reject(new ClusterError('NODE_MISSING', 'There is no root'))
        : createNode(path, ...rest),
    )
    expect([await status('PUT a', create, 'a'), await status('HEAD a')]).toEqual([503, 404])
  },
)
