import { ClusterError } from '@backpack/protocol'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import type { StoreNode } from '@backpack/test-cluster/store-node'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { open, rename, rm } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { differenceIn } from '../../../src/repair/report/outcome.js'
import { queryTombstones } from '../../../src/repair/shard-tombstones.js'
import { type SyncOptions, syncReplicas } from '../../../src/repair/sync-replicas.js'
import { contentsOf, hoursAgo, openClient, plainCopies, startNodes } from '../store-nodes.js'

const photo = Buffer.from('x')
const range = (length: number) => Array.from({ length }, (_, at) => at)
const isListing = (target: string) => target.startsWith('/-/digest/')

async function fill(nodes: readonly StoreNode[], count: number, versionOf: (at: number) => bigint) {
  const versions = range(count).map(versionOf)
  for (const { store } of nodes)
    await Promise.all(versions.map((version, at) => store.put(`n${at}`, photo, { version })))
}

type Relay = (request: { nodeId: string; target: string; read: () => Promise<string> }) => Promise<string>

/** `relay` stands between the replicator and the digests. */
function setUp(nodes: readonly StoreNode[], relay: Relay = ({ read }) => read()) {
  const client = openClient()
  const getStream = client.getStream.bind(client)
  client.getStream = async (node, target, signal) => {
    if (!target.startsWith('/-/digest')) return getStream(node, target, signal)
    const read = async () => text(await getStream(node, target, signal))
    return Readable.from([Buffer.from(await relay({ nodeId: node.id, target, read }))])
  }
  const { copyTask, tasks } = plainCopies(nodes, client)
  const { signal } = new AbortController()
  const repair = (options: Partial<SyncOptions> = {}) =>
    syncReplicas({
      shard: { id: '1', nodes },
      nodes: client,
      beforeMs: 2 ** 48,
      copyTask,
      signal,
      ...options,
    })
  return { repair, tasks, client }
}

const moved = hoursAgo(40_000)

test.each([
  ['share one version', () => moved],
  ['are spread over years', (at: number) => hoursAgo(40_000 - 10 * at)],
])(
  'among photos that %s, a repair takes at most three scans and lists little else than what differs',
  async (_, versionOf) => {
    const [photos, deleted] = [2_000, 20]
    const nodes = await startNodes(2)
    await fill(nodes, photos, versionOf)
    const counts = { records: 0, listed: 0 }
    const onVisit = (records: unknown) => void (counts.records += records as number)
    subscribe('backpack:index-records', onVisit)
    onTestFinished(() => void unsubscribe('backpack:index-records', onVisit))
    const { repair } = setUp(nodes, async ({ read }) => {
      const lines = await read()
      counts.listed += lines.split('"name"').length - 1
      return lines
    })
    expect(await repair({ beforeMs: Date.now() })).toMatchObject({ differing: 0, complete: true })
    expect(counts).toEqual({ records: 2 * photos, listed: 0 })
    for (const at of range(deleted)) await nodes[at % 2]!.store.delete(`n${at * 97}`)
    counts.records = 0
    expect(await repair({ limits: { sliceNamesMax: 5 } })).toMatchObject({
      deleted,
      copied: 0,
      complete: true,
    })
    expect(counts.records).toBeLessThan(3 * 2 * photos)
    expect(counts.listed).toBeLessThan(5 * deleted)
  },
)

test('a half-finished refill continues in volume order across broken listings, and reads no header', async () => {
  const nodes = await startNodes(2)
  await fill(nodes.slice(0, 1), 600, () => moved)
  await fill(nodes.slice(1), 200, () => moved)
  let listings = 0
  const { repair, client } = setUp(nodes, async ({ nodeId, target, read }) =>
    (await read()).slice(0, isListing(target) && nodeId === '1' ? 30_001 * ++listings : undefined),
  )
  client.head = () => Promise.reject(new Error('A header was read'))
  const paths: string[] = []
  const copyTask: SyncOptions['copyTask'] = async ({ path }) => {
    paths.push(path)
    return 'done'
  }
  expect(await repair({ copyTask, limits: { sliceNamesMax: 50 } })).toMatchObject({ complete: true })
  expect(paths).toEqual(range(400).map((at) => `/n${200 + at}`))
  expect(listings).toBe(2)
})

test('a listing does not continue in a store that was wiped meanwhile', async () => {
  const nodes = await startNodes(2)
  await fill(nodes.slice(0, 1), 600, () => moved)
  const { repair } = setUp(nodes, async ({ nodeId, target, read }) => {
    const lines = await read()
    if (!isListing(target) || nodeId !== '1') return lines
    await nodes[0]!.restartEmpty()
    return lines.slice(0, 30_001)
  })
  expect(await repair({ dryRun: true })).toMatchObject({ complete: false, unreachable: [{ nodeId: '1' }] })
})

test.each([
  ['settled versions', () => Date.now() - 60_000],
  ['all versions', () => 2 ** 48],
])(
  'a comparison of %s during steady deletes and overwrites finds only what a node lacks',
  async (_, beforeMs) => {
    const nodes = await startNodes(2)
    await fill(nodes, 300, () => moved)
    let writes = 0
    const write = async () => {
      const version = hoursAgo(0, ++writes)
      for (const { store } of nodes) {
        await store.delete(`n${writes}`, { version })
        for (const name of [`n${100 + writes}`, 'hot']) await store.put(name, photo, { version })
        // A move stores its photos with an old version.
        await store.put(`fetched ${writes}`, photo, { version: moved })
      }
    }
    // Clients write between any two scans.
    let turn = Promise.resolve('')
    const { repair, tasks } = setUp(nodes, ({ read }) => (turn = turn.then(write).then(read)))
    const equal = await repair({ beforeMs: beforeMs() })
    expect(equal.differing).toBeGreaterThan(0)
    expect([differenceIn(equal), tasks]).toEqual([undefined, []])
    await nodes[1]!.store.delete('n299', { version: hoursAgo(1) })
    const repaired = await repair({ beforeMs: beforeMs() })
    expect(differenceIn(repaired)).toBe('the stores still differ after a repair')
    expect(tasks).toMatchObject([{ op: 'delete', path: '/n299', to: '1' }])
  },
)

test.each([{ fingerprintsMax: 1_000 }, { fingerprintsMax: 25 }])(
  'three nodes in random states get each newest needle once: %j',
  async ({ fingerprintsMax }) => {
    const random = printedRandom('states of three stores')
    const nodes = await startNodes(3)
    let lacking = 0
    for (const at of range(40)) {
      const states = nodes.map(() => random.between(0, 4))
      lacking += states.filter((state) => state < Math.max(...states)).length
      for (const [node, state] of states.entries()) {
        const options = { version: moved + (BigInt(state * at * 600_000 + state) << 16n) }
        const { store } = nodes[node]!
        if (state > 0)
          await (state % 2 === at % 2
            ? store.put(`ü"${at}`, photo, options)
            : store.delete(`ü"${at}`, options))
      }
    }
    const { repair, tasks } = setUp(nodes)
    for (const dryRun of [true, false])
      expect(await repair({ dryRun, limits: { fingerprintsMax } })).toMatchObject({ lacking, complete: true })
    expect(tasks).toHaveLength(lacking)
    for (const { store } of nodes) expect(await contentsOf(store)).toEqual(await contentsOf(nodes[0]!.store))
  },
)

test('a tombstone that the digests omit deletes its photo, which is copied nowhere', async () => {
  const nodes = await startNodes(3)
  await fill(nodes.slice(0, 1), 1, () => moved)
  await nodes[1]!.store.delete('n0', { version: hoursAgo(100) })
  const { repair, tasks } = setUp(nodes)
  await repair({ tombstones: { droppedBeforeMs: Date.now(), outdated: new Set(), runs: new Map() } })
  expect(tasks).toMatchObject([{ op: 'delete', to: '1' }])
})

test.each([
  ['before the listings', 1],
  ['before its lookup', 2],
  ['after its lookup', 3],
])('a photo that expires %s still replaces the older version on the fullest node', async (_, listing) => {
  const nodes = await startNodes(2)
  await fill(nodes.slice(0, 1), 3, () => moved)
  const expiresAtMs = Date.now() + 120_000
  await nodes[1]!.store.put('n0', photo, { version: hoursAgo(1), expiresAtMs })
  // A store would not trust a clock that has jumped.
  vi.spyOn(nodes[1]!.store.clock, 'passedMs', 'get').mockImplementation(() => Date.now())
  onTestFinished(() => void vi.useRealTimers())
  let listings = 0
  const { repair, tasks } = setUp(nodes, ({ target, read }) => {
    if (isListing(target) && ++listings === listing) vi.setSystemTime(expiresAtMs + 2_000)
    return read()
  })
  expect(await repair()).toMatchObject({ complete: true, failed: 0 })
  expect(tasks.filter(({ path }) => path === '/n0')).toMatchObject([{ to: '1' }])
})

test.each([
  ['header', 20],
  ['data', 500],
])('an old backup keeps a photo whose %s is damaged on the sibling, and repairs it', async (_, damagedAt) => {
  const nodes = await startNodes(2)
  const [sibling, restored] = nodes as [StoreNode, StoreNode]
  const data = Buffer.alloc(1_000, 'x')
  await fill(nodes, 1, () => moved)
  for (const { store } of nodes) await store.put('damaged', data, { version: moved })
  await restored.store.put('deleted', photo, { version: moved })
  const { location } = (await sibling.store.head('damaged'))!
  const file = await open(`${sibling.path}/volumes/00000001.volume`, 'r+')
  await file.write('????', location.offsetBytes + damagedAt)
  await file.close()
  await expect(sibling.store.get('damaged')).rejects.toMatchObject({ code: 'BLOB_DAMAGED' })
  const forget = vi.fn<SyncOptions['copyTask']>(async () => 'done')
  const runs = new Map([[sibling.id, sibling.store.fences.report().clock]])
  await setUp(nodes).repair({
    tombstones: { droppedBeforeMs: Date.now(), outdated: new Set(['2']), runs },
    unverified: { nodeIds: new Set(['2']), forget },
  })
  expect(forget.mock.calls.map(([{ path }]) => path)).toEqual(['/deleted'])
  expect((await sibling.store.get('damaged'))?.data).toEqual(data)
})

test.each(['after its digest', 'before a replaced name is looked up'])(
  'an old backup keeps its photos if the sibling is wiped %s',
  async (moment) => {
    const nodes = await startNodes(2)
    const [sibling, restored] = nodes as [StoreNode, StoreNode]
    await fill(nodes, 1, () => moved)
    await sibling.store.put('missed', photo)
    await sibling.store.tombstones.raise(Date.now() - 1_000)
    let wiped: Promise<void> | undefined
    const wipe = () => (wiped ??= sibling.restartEmpty())
    const { repair, client } = setUp(nodes, async ({ target, read }) => {
      if (moment === 'after its digest' && target.includes('by=name')) await wipe()
      return read()
    })
    const { signal } = new AbortController()
    const forget = vi.fn<SyncOptions['copyTask']>(async () => 'done')
    const report = await repair({
      tombstones: await queryTombstones(nodes, { nodes: client, keepTombstonesMs: 1, signal }),
      unverified: { nodeIds: new Set([restored.id]), forget },
      listMissed: () => wipe().then(() => ['n0']),
    })
    expect(forget.mock.calls.map(([{ path }]) => path)).toEqual([])
    const reason = 'it was restarted during the repair'
    expect(report).toMatchObject({ complete: false, unreachable: [{ nodeId: sibling.id, reason }] })
  },
)

test('an old backup keeps its photos if the sibling runs without its disk for a part of the repair', async () => {
  const nodes = await startNodes(2)
  const [sibling, restored] = nodes as [StoreNode, StoreNode]
  await fill(nodes, 3, () => moved)
  await sibling.store.tombstones.raise(Date.now() - 1_000)
  const disk = `${sibling.path}.unmounted`
  const mount = async () => {
    await sibling.stop()
    await rm(sibling.path, { recursive: true })
    await rename(disk, sibling.path)
    await sibling.restart()
  }
  let mounted: Promise<void> | undefined
  const { repair, client } = setUp(nodes, async ({ nodeId, target, read }) => {
    if (isListing(target) && nodeId === restored.id) await (mounted ??= mount())
    return read()
  })
  const { signal } = new AbortController()
  const tombstones = await queryTombstones(nodes, { nodes: client, keepTombstonesMs: 1, signal })
  await sibling.stop()
  await rename(sibling.path, disk)
  await sibling.restart()
  const forget = vi.fn<SyncOptions['copyTask']>(async () => 'done')
  const report = await repair({ tombstones, unverified: { nodeIds: new Set([restored.id]), forget } })
  expect(forget.mock.calls.map(([{ path }]) => path)).toEqual([])
  expect(report).toMatchObject({ complete: false, unreachable: [{ nodeId: sibling.id }] })
})

test.each([500, 502])('a repair is not complete if a replaced name gets %i from a node', async (status) => {
  const nodes = await startNodes(2)
  await fill(nodes, 1, () => moved)
  const { repair, client } = setUp(nodes)
  const head = client.head.bind(client)
  client.head = (node, ...rest) =>
    node.id === '1'
      ? Promise.reject(new ClusterError('NODE_REFUSED', 'refused', { status }))
      : head(node, ...rest)
  const report = await repair({ listMissed: async () => ['n0'] })
  expect(report).toMatchObject({ complete: false, unreachable: [{ nodeId: '1' }] })
})
