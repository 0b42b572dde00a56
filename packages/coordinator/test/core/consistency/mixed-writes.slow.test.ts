// An unconditional write is delayed after it got its version, and races with other writes to its name.
import { changeCopyRecord, treePaths } from '@backpack/cluster-model'
import { until } from '@backpack/test-cluster/until'
import { expect, onTestFinished, test, vi } from 'vitest'
import { partXml } from '../../api/s3/begin-upload.js'
import { heldCluster } from './held-cluster.js'

type Writer = Awaited<ReturnType<Awaited<ReturnType<typeof heldCluster>>['open']>>

/** Each resolves to whether it was acknowledged. */
const writes: Record<string, (writer: Writer) => Promise<boolean>> = {
  PUT: async ({ status }) => (await status('PUT a', {}, 'plain')) === 200,
  DELETE: async ({ status }) => (await status('DELETE a')) === 204,
  completion: async ({ ask }) => {
    const target = `a?uploadId=${/<UploadId>(\w+)/.exec((await ask('POST a?uploads')).text)?.[1]}`
    const { etag } = await ask(`PUT ${target}&partNumber=1`, {}, 'plain')
    const list = `<CompleteMultipartUpload>${partXml(1, etag)}</CompleteMultipartUpload>`
    return (await ask(`POST ${target}`, {}, list)).text.includes('<ETag>')
  },
  undelete: ({ coordinator }) => coordinator.bucket('photos').undelete('a').then(Boolean),
}
const resultOf = (kind: string) => (kind === 'DELETE' ? 404 : 'plain')

/** The unconditional write is held at both nodes. */
async function delayedWrite(kind: string) {
  const held = await heldCluster({ 1: ['11', '12'] })
  // A reader of the delayed write must give up on the second node before its writer does.
  const [delayed, other] = [await held.open(), await held.open({ limits: { furtherCopiesMs: 1_000 } })]
  await other.ask('PUT a', {}, 'plain')
  const { etag } = await other.ask('PUT a', {}, 'old')
  const holding = Promise.all([held.hold('11'), held.hold('12')])
  const acknowledged = writes[kind]!(delayed)
  const [toFirst, toSecond] = await holding
  // Only time orders the versions of different coordinators.
  const heldAtMs = Date.now()
  await until(() => Date.now() > heldAtMs + 5, 'later writes get higher versions')
  const read = async () => {
    const { status, text } = await other.ask('GET a')
    return status === 200 ? text : status
  }
  const untilVisible = () => expect.poll(read).toBe(resultOf(kind))
  return {
    held,
    delayed,
    other,
    ifOld: { 'if-match': etag },
    acknowledged,
    toFirst,
    toSecond,
    read,
    untilVisible,
  }
}

test.each(Object.keys(writes))(
  'a %s that only one node has taken outranks a conditional write that the other takes later',
  async (kind) => {
    const { held, other, ifOld, acknowledged, toFirst, toSecond, read } = await delayedWrite(kind)
    const holding = held.hold('11', '12')
    const conditional = other.status('PUT a', ifOld, 'conditional')
    const release = await holding
    // The second node stays behind, even if a probe finds it healthy before the write is sent again.
    void (async () => {
      while (true) (await held.hold('12'))('lose')
    })()
    toFirst()
    toSecond('lose')
    expect(await acknowledged).toBe(true)
    release()
    expect([await conditional, await read()]).toEqual([503, resultOf(kind)])
  },
)

test('a conditional write sees a write that was acknowledged before its intent was recorded', async () => {
  const { held, other, ifOld, acknowledged, toFirst, toSecond, read } = await delayedWrite('PUT')
  const create = held.tree.create.bind(held.tree)
  const spy = vi.spyOn(held.tree, 'create').mockImplementation(async (path, ...rest) => {
    if (path.startsWith(treePaths.writeIntents)) {
      spy.mockRestore()
      toFirst()
      toSecond('lose')
      await acknowledged
    }
    return create(path, ...rest)
  })
  onTestFinished(() => spy.mockRestore())
  expect([await other.status('PUT a', ifOld, 'conditional'), await read()]).toEqual([412, 'plain'])
})

test('a write outranks a conditional write that did not see it, and the successor of that', async () => {
  const { held, other, ifOld, acknowledged, toFirst, toSecond, read, untilVisible } =
    await delayedWrite('PUT')
  const holding = held.hold('11', '12')
  const conditional = other.status('PUT a', ifOld, 'conditional')
  const release = await holding
  toFirst()
  await untilVisible()
  release()
  expect([await conditional, await other.status('PUT a', { 'if-match': '*' }, 'next')]).toEqual([503, 200])
  toSecond()
  expect([await acknowledged, await read()]).toEqual([true, 'plain'])
})

test.each([
  ['PUT', {}],
  ['PUT', { 'if-match': '*' }],
  ['DELETE', {}],
  ['DELETE', { 'if-none-match': '*' }],
])('a %s that was read and then replaced (%j) does not return', async (kind, condition) => {
  const { other, acknowledged, toFirst, toSecond, read, untilVisible } = await delayedWrite(kind)
  toFirst()
  await untilVisible()
  expect(await other.status('PUT a', condition, 'newer')).toBe(200)
  toSecond()
  expect([await acknowledged, await read()]).toEqual([true, 'newer'])
})

test('a write outranks a conditional write that another shard has taken meanwhile', async () => {
  const held = await heldCluster({ 1: ['11'], 2: ['21'] })
  const [delayed, other] = [await held.open(), await held.open({ draw: 0.999_999 })]
  const holding = held.hold('11')
  const plain = delayed.status('PUT a', {}, 'plain')
  const release = await holding
  expect(await other.status('PUT a', { 'if-none-match': '*' }, 'conditional')).toBe(200)
  release()
  expect([await plain, (await other.ask('GET a')).text]).toEqual([200, 'plain'])
})

test('a conditional write does not move on to another shard after it has lost contact with the first', async () => {
  const held = await heldCluster({ 1: ['11'], 2: ['21'] })
  const [delayed, other] = [await held.open(), await held.open()]
  const { etag } = await other.ask('PUT a', {}, 'old')
  const holding = held.hold('11')
  const conditional = delayed.status('PUT a', { 'if-match': etag }, 'conditional')
  const release = await holding
  expect(await other.status('PUT a', {}, 'plain')).toBe(200)
  held.unreachable.add('11')
  release('lose')
  expect(await conditional).toBe(503)
  held.unreachable.clear()
  await expect.poll(async () => (await other.ask('GET a')).text).toBe('plain')
})

test('a write that yields to a failed one in another shard does not leave the name missing', async () => {
  const held = await heldCluster({ 1: ['11'], 2: ['21', '22'] })
  const { status, ask } = await held.open({ limits: { furtherCopiesMs: 300 } })
  const holding = held.hold('11')
  const plain = status('PUT a', {}, 'plain')
  const release = await holding
  const version = BigInt(Date.now() + 10) << 16n
  await held.stores.get('22')!.store.put('-/b/photos/a', Buffer.from('failed'), { version })
  release()
  expect(await plain).toBe(200)
  held.unreachable.add('22')
  expect((await ask('GET a')).status).toBe(503)
})

test('an object is not served while an outdated node of another shard has a newer one', async () => {
  const held = await heldCluster({ 1: ['11'], 2: ['21', '22'] })
  const version = BigInt(Date.now()) << 16n
  await held.stores.get('11')!.store.put('-/b/photos/a', Buffer.from('old'), { version: version - 2n })
  await changeCopyRecord(held.tree, () => ({
    21: { shard: '2', state: 'outdated', revision: 1 },
    22: { shard: '2', state: 'current', revision: 1 },
  }))
  // Only the queue of one server can vouch for an outdated node.
  Object.assign(held.cluster.queue, { isDelivered: undefined })
  held.unreachable.add('22')
  const { status } = await held.open()
  expect(await status('GET a')).toBe(200)
  await held.stores.get('21')!.store.put('-/b/photos/a', Buffer.from('moved'), { version })
  expect(await status('GET a')).toBe(503)
})

test('only a write that misses a node reads the intents, and it does not wait for them', async () => {
  const held = await heldCluster({ 1: ['11', '12'] })
  const { status, link } = await held.open()
  const remove = vi.spyOn(held.tree, 'remove')
  onTestFinished(() => remove.mockRestore())
  const queries = () => remove.mock.calls.filter(([path]) => path.startsWith(treePaths.writeIntents)).length
  expect([await status('PUT a', {}, 'a'), await status('DELETE a'), queries()]).toEqual([200, 204, 0])
  held.unreachable.add('12')
  link.set('cut')
  expect([await status('PUT a', {}, 'a'), await status('DELETE a')]).toEqual([503, 503])
  link.set('connected')
  remove.mockReturnValueOnce(new Promise(() => undefined))
  for (const key of ['a', 'b', 'c']) expect(await status(`PUT ${key}`, {}, key)).toBe(200)
  expect(queries()).toBe(1)
})

test('no read under a lease misses a write that has made a condition fail', async () => {
  const held = await heldCluster({ 1: ['11', '12'] })
  const { ask, status } = await held.open()
  for (const id of ['11', '12', '11', '12', '11', '12']) {
    await ask('PUT a', {}, 'old')
    const holding = Promise.all([held.hold('11'), held.hold('12')])
    const deleted = status('DELETE a')
    const releases = await holding
    const [early, late] = id === '11' ? releases : releases.reverse()
    for (let count = 0; count < 5; count++) await ask('GET a')
    early?.()
    // This fails with 412 while the object exists.
    const failing = { 'if-match': '"other"' }
    await until(async () => (await status('PUT a', failing, 'x')) === 404, 'the condition sees the delete')
    expect(await status('GET a')).toBe(404)
    late?.()
    await deleted
  }
})

test('a write that has lost sight of a shard is not replaced later by one that it has raced with there', async () => {
  const held = await heldCluster({ 1: ['11'], 2: ['21'] })
  const { status, ask } = await held.open()
  // The tombstone leads the upload to this shard.
  await held.stores.get('11')!.store.put('-/b/photos/a', Buffer.from('old'))
  await held.stores.get('11')!.store.delete('-/b/photos/a')
  const holding = held.hold('11')
  const plain = status('PUT a', {}, 'plain')
  const release = await holding
  const rivalMs = Date.now() + 5
  await held.stores
    .get('21')!
    .store.put('-/b/photos/a', Buffer.from('rival'), { version: BigInt(rivalMs) << 16n })
  await until(() => Date.now() > rivalMs + 5, 'later writes get higher versions')
  held.unreachable.add('21')
  release()
  expect([await plain, (await ask('GET a')).text]).toEqual([200, 'plain'])
  held.unreachable.clear()
  await expect.poll(() => status('GET missing')).toBe(404)
  expect((await ask('GET a')).text).toBe('plain')
})

test('a failed write is not revealed while a shard is unreachable', async () => {
  const held = await heldCluster({ 1: ['11'], 2: ['21', '22'] })
  await changeCopyRecord(held.tree, () => ({
    21: { shard: '2', state: 'current', revision: 1 },
    22: { shard: '2', state: 'current', revision: 1 },
  }))
  const version = BigInt(Date.now()) << 16n
  await held.stores.get('21')!.store.put('-/b/photos/a', Buffer.from('failed'), { version: version - 2n })
  await held.stores.get('11')!.store.put('-/b/photos/a', Buffer.from('acknowledged'), { version })
  held.unreachable.add('11')
  const { status } = await held.open({ limits: { furtherCopiesMs: 300 } })
  expect(await status('GET a')).toBe(503)
})

test('an undelete undoes an upload that was sent twice', async () => {
  const held = await heldCluster({ 1: ['11'], 2: ['21'] })
  const { status, ask, coordinator } = await held.open()
  const photos = coordinator.bucket('photos')
  await held.stores.get('11')!.store.put('-/b/photos/a', Buffer.from('old'))
  const holding = held.hold('11')
  const upload = status('PUT a', {}, 'new')
  const release = await holding
  held.unreachable.add('21')
  release()
  expect(await upload).toBe(200)
  held.unreachable.clear()
  await expect.poll(() => status('GET missing')).toBe(404)
  expect((await photos.deletedVersions('a')).versions).toHaveLength(3)
  await photos.undelete('a')
  expect((await ask('GET a')).text).toBe('old')
})

test('in a cluster, no condition is judged while a shard is unreachable', async () => {
  const held = await heldCluster({ 1: ['11'], 2: ['21'] })
  await held.stores.get('11')!.store.put('-/b/photos/a', Buffer.from('old'))
  const { status, ask } = await held.open()
  Object.defineProperty(held.tree, 'servers', { value: 'never contacted' })
  const target = `a?uploadId=${/<UploadId>(\w+)/.exec((await ask('POST a?uploads')).text)?.[1]}`
  const { etag } = await ask(`PUT ${target}&partNumber=1`, {}, 'new')
  const list = `<CompleteMultipartUpload>${partXml(1, etag)}</CompleteMultipartUpload>`
  held.unreachable.add('21')
  const ifNew = { 'if-none-match': '*' }
  expect([await status('PUT a', ifNew, 'new'), await status(`POST ${target}`, ifNew, list)]).toEqual([
    503, 503,
  ])
})
