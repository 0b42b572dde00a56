// Each timeline ends in a stale read if one check of docs/design/protocol.md#current-copies is removed. The mutants that remove the
// checks are in replicator/test/faults/mutants.ts.
import { ClusterError } from '@backpack/protocol'
import { HttpNodeClient } from '@backpack/store-client'
import { expect, onTestFinished, test, vi } from 'vitest'
import { twoMachines } from './two-machines.js'

const storedName = '-/b/photos/x'

test('a coordinator whose ZooKeeper server has lost its majority does not rely on one node', async () => {
  const { open, reachOnly } = await twoMachines()
  const [writer, reader] = [await open(), await open()]
  await writer.write('old')
  expect(await reader.read()).toBe('old')
  await reader.zooKeeper.loseMajority()
  reachOnly('A')
  await writer.write('new')
  reachOnly('B')
  expect(await reader.read()).toBe('NODES_AWAY')
})

test('a write that misses a node is not acknowledged while a reader has a lease on the record', async () => {
  const { open, reachOnly } = await twoMachines()
  const [writer, reader] = [await open(), await open()]
  await writer.write('old')
  expect(await reader.read()).toBe('old')
  // The reader takes its lease at the last moment, and never learns of the change.
  writer.zooKeeper.beforeChange = async () => {
    reachOnly('B')
    await expect.poll(reader.read).toBe('old')
    await reader.zooKeeper.loseMajority()
  }
  reachOnly('A')
  await writer.write('new')
  expect(await reader.read()).toBe('NODES_AWAY')
})

test.each([false, true])(
  'before the first comparison, a node that has missed a write does not serve alone (separate daemons: %s)',
  async (areDaemons) => {
    const { open, reachOnly } = await twoMachines({ isCompared: false, areDaemons })
    const [writer, reader, cutOff] = [await open(), await open(), await open()]
    await writer.write('old')
    expect(await cutOff.read()).toBe('old')
    await cutOff.zooKeeper.loseMajority()
    reachOnly('A')
    await writer.write('new')
    expect(await writer.read()).toBe('new')
    reachOnly('B')
    expect([await reader.read(), await cutOff.read()]).toEqual(['NODES_AWAY', 'NODES_AWAY'])
  },
)

test('before the first comparison, a node that has missed a write takes no write alone', async () => {
  const { open, reachOnly } = await twoMachines({ isCompared: false, areDaemons: true })
  const [first, second] = [await open(), await open()]
  reachOnly('A')
  await first.writeIfAbsent('first')
  reachOnly('B')
  await expect(second.write('second')).rejects.toMatchObject({ code: 'NODES_AWAY' })
  reachOnly('A')
  await expect.poll(second.read).toBe('first')
})

test('before the first comparison, a task from before the record keeps its node from serving alone', async () => {
  const { open, reachOnly, storeOf, queue } = await twoMachines({ isCompared: false, areDaemons: true })
  for (const id of ['A', 'B']) await storeOf(id).put(storedName, Buffer.from('old'), { version: 2n })
  await storeOf('A').put(storedName, Buffer.from('new'), { version: 4n })
  await queue.push([
    { op: 'copy', shard: '1', path: `/${storedName}`, version: undefined, from: ['A'], to: 'B' },
  ])
  reachOnly('B')
  expect(await (await open()).read()).toBe('NODES_AWAY')
  reachOnly('A')
  expect(await (await open()).read()).toBe('new')
})

test('a coordinator reads the queue again after the record was lost', async () => {
  const { open, reachOnly, loseRecord } = await twoMachines({ isCompared: false, areDaemons: true })
  const { read, write, zooKeeper } = await open()
  reachOnly('A')
  expect(await read()).toBe('missing')
  await write('new')
  await loseRecord()
  await zooKeeper.untilRecordIsRead()
  reachOnly('B')
  expect(await read()).toBe('NODES_AWAY')
})

test('before the first comparison, nodes that each lack a name serve together', async () => {
  const { open, storeOf } = await twoMachines({ isCompared: false, areDaemons: true })
  await storeOf('B').put('-/b/photos/y', Buffer.from('on B'), { version: 2n })
  await storeOf('A').put(storedName, Buffer.from('on A'), { version: 2n })
  const { read, readName, write, list } = await open()
  expect([await read(), await readName('y'), await read(), await list()]).toEqual([
    'on A',
    'on B',
    'on A',
    ['x', 'y'],
  ])
  await write('new')
})

/** On one server, B has missed the write of 'new' before the first comparison. Now only B responds. */
async function missedOnServer({ isOverwrite }: { isOverwrite: boolean }) {
  const server = await twoMachines({ isCompared: false, isServer: true })
  const writer = await server.open()
  if (isOverwrite) await writer.write('old')
  server.reachOnly('A')
  await writer.write('new')
  server.reachOnly('B')
  const claims = await server.queue.claim({ limit: 9, leaseMs: 60_000 })
  return { ...server, taskIds: claims.map(({ id }) => id), reader: await server.open() }
}

test('before the first comparison, a disk does not serve a name whose task is parked', async () => {
  const { queue, taskIds, reader } = await missedOnServer({ isOverwrite: true })
  for (const id of taskIds) await queue.park(id, 'failed')
  expect(await reader.read()).toBe('NODES_AWAY')
})

test('before the first comparison, a disk is queried again if its task ends during the read', async () => {
  const { queue, taskIds, reader, storeOf } = await missedOnServer({ isOverwrite: false })
  afterLookupAt('B', async () => {
    const { data, info } = (await storeOf('A').get(storedName))!
    await storeOf('B').put(storedName, data, { version: info.version })
    await queue.complete(taskIds)
  })
  expect(await reader.read()).toBe('new')
})

test('a node that has responded before it became current is queried again', async () => {
  const { open, reachOnly, storeOf, recordBothCurrent } = await twoMachines()
  const writer = await open()
  reachOnly('A')
  await writer.write('new')
  reachOnly('B')
  const reader = await open()
  afterLookupAt('B', async () => {
    const { data, info } = (await storeOf('A').get(storedName))!
    await storeOf('B').put(storedName, data, { version: info.version })
    await recordBothCurrent()
    await reader.zooKeeper.untilRecordIsRead()
  })
  expect(await reader.read()).toBe('new')
})

test('a reader with a short limit queues the copy of a version before it gives up on a node', async () => {
  const { open, storeOf, queue } = await twoMachines()
  await storeOf('A').put(storedName, Buffer.from('new'))
  expect(await (await open({ furtherCopiesMs: 50 })).read()).toBe('new')
  expect((await queue.figures()).byTarget).toEqual({ B: 1 })
})

const sites = [{}, { areDaemons: true }, { areDaemons: true, isCompared: false }]

test.each(sites)(
  'after a read of one node has revealed a version, its sibling does not serve the older one (%j)',
  async (site) => {
    const { open, reachOnly, storeOf, holdRead } = await twoMachines(site)
    const [first, second] = [await open(), await open()]
    await second.write('old')
    const holding = holdRead()
    const reading = first.read()
    // The nodes have agreed on x. Now one of them gets a write whose coordinator dies.
    const { id, release } = await holding
    await storeOf(id).put(storedName, Buffer.from('new'))
    reachOnly(id)
    release()
    expect(await reading).toBe('new')
    reachOnly(id === 'A' ? 'B' : 'A')
    expect(await second.read()).toBe('NODES_AWAY')
  },
)

test.each(sites)(
  'after a listing has revealed a name, the node that it missed does not report it as missing (%j)',
  async (site) => {
    const { open, reachOnly, storeOf } = await twoMachines(site)
    reachOnly('A')
    const [first, second] = [await open(), await open()]
    // After this read, the coordinator considers B down. B has never responded, so no late response changes that.
    expect(await first.read()).toBe('missing')
    // The coordinator of this write dies before it records B as outdated.
    await storeOf('A').put(storedName, Buffer.from('new'))
    expect(await first.list()).toEqual(['x'])
    reachOnly('B')
    expect(await second.read()).toBe('NODES_AWAY')
  },
)

test('a node that fails only during a listing does not report a listed name as missing', async () => {
  const { open, reachOnly, storeOf } = await twoMachines()
  const reader = await open()
  failListingsAt('B')
  await storeOf('A').put(storedName, Buffer.from('new'))
  expect(await reader.list()).toEqual(['x'])
  reachOnly('B')
  expect(await reader.read()).toBe('NODES_AWAY')
})

test('a read does not return a failed write that a conditional write has overlooked', async () => {
  const { open, storeOf } = await twoMachines()
  const reader = await open()
  const versionAt = (step: bigint) => ({ version: (BigInt(Date.now()) << 16n) + step })
  const [failed, conditional] = [versionAt(2n), versionAt(3n)]
  await storeOf('A').put(storedName, Buffer.from('failed'), failed)
  afterLookupAt('B', async () => {
    await storeOf('B').put(storedName, Buffer.from('conditional'), conditional)
  })
  expect(await reader.read()).toBe('conditional')
})

function failListingsAt(id: string): void {
  const getNames = Reflect.get(HttpNodeClient.prototype, 'getNames')
  const spy = vi.spyOn(HttpNodeClient.prototype, 'getNames')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementation(async function (this: HttpNodeClient, node, ...rest) {
    if (node.id === id) throw new ClusterError('NODE_AWAY', 'The connection has broken')
    return getNames.call(this, node, ...rest)
  })
}

/** Holds back the node's next response to a lookup of x until `meanwhile` has ended. */
function afterLookupAt(id: string, meanwhile: () => Promise<void>): void {
  const peek = Reflect.get(HttpNodeClient.prototype, 'peek')
  const spy = vi.spyOn(HttpNodeClient.prototype, 'peek')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementation(async function (this: HttpNodeClient, node, name, variantKey) {
    const result = await peek.call(this, node, name, variantKey)
    if (node.id === id && name === storedName) {
      spy.mockRestore()
      await meanwhile()
    }
    return result
  })
}

test.each([true, false])(
  'a conditional write is not sent to a node that may lack an upload from after its check (compared: %s)',
  async (isCompared) => {
    const { open, reachOnly, reachAll, storeOf } = await twoMachines({ isCompared })
    const [conditional, other] = [await open(), await open()]
    const { tree } = conditional.zooKeeper
    const create = tree.create.bind(tree)
    let acknowledged: Promise<unknown> | undefined
    vi.spyOn(tree, 'create').mockImplementation(async (path, ...rest) => {
      if (path.startsWith('/write-intents/')) {
        acknowledged ??= (async () => {
          reachOnly('A')
          await other.write('plain')
          reachAll()
          // Only the next lookup on A fails, so A still counts as reachable for the write.
          const peek = Reflect.get(HttpNodeClient.prototype, 'peek')
          const spy = vi.spyOn(HttpNodeClient.prototype, 'peek')
          onTestFinished(() => spy.mockRestore())
          spy.mockImplementation(async function (this: HttpNodeClient, node, ...args) {
            if (node.id !== 'A') return peek.call(this, node, ...args)
            spy.mockRestore()
            throw new ClusterError('NODE_AWAY', 'The connection has broken')
          })
        })()
        await acknowledged
      }
      return create(path, ...rest)
    })
    await expect(conditional.writeIfAbsent('conditional')).rejects.toThrow()
    expect([acknowledged !== undefined, await storeOf('B').head(storedName)]).toEqual([true, undefined])
  },
)
