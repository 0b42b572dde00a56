// The history of one store, through its routes and their client.
import { formatVersion, Secret, taggedHeader } from '@backpack/protocol'
import { type HistoryQuery, HttpNodeClient, type NameHistory, StoreRequests } from '@backpack/store-client'
import { compactWithGarbage } from '@backpack/test-cluster/compact-with-garbage'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import fs, { closeSync, openSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { IndexLog } from '../../../src/engine/volume/index-log.js'
import { volumeFileName } from '../../../src/engine/volume/volume-file.js'
import { type RunOptions, runDaemon } from '../../helpers/daemon.js'

const prefix = '-/b/photos/'
const startMs = Date.now() - 600_000
/** Times are counted from `startMs`. */
const versionAt = (ms: number, tail = 0) => (BigInt(startMs + ms) << 16n) + BigInt(tail)
const hexAt = (ms: number, tail = 0) => formatVersion(versionAt(ms, tail))

async function historyStore({ storeOptions, ...options }: RunOptions = {}) {
  const defaults = { keepDeletedMs: 3_600_000, durability: 'os' } as const
  const { store, port, path } = await runDaemon({
    ...options,
    storeOptions: { ...defaults, ...storeOptions },
  })
  const { clusterSecret } = options
  const client = new HttpNodeClient({
    idleMs: 60_000,
    clusterSecret: clusterSecret ? new Secret(clusterSecret) : undefined,
  })
  onTestFinished(() => client.close())
  const node = { id: '1', url: `http://127.0.0.1:${port}` }
  const history = async (ms: number, more: Partial<HistoryQuery> = {}) => {
    const names: NameHistory[] = []
    const query = { prefix, sinceMs: startMs + ms, bytesMax: 2 ** 20, ...more }
    let [after, older, pages] = [undefined as string | undefined, 0, 0]
    do {
      const page = await client.history.page(node, { ...query, after, countsOlder: pages++ === 0 })
      for (let each = page.names.next(); each.done !== true; each = page.names.next()) names.push(each.value)
      older += page.older ?? 0
      after = page.next
    } while (after !== undefined)
    return { names, older, pages }
  }
  return {
    ...{ store, path, client, node, history },
    compact: () => compactWithGarbage(store),
    put: (name: string, ms: number, data: string | Buffer = `${name} ${ms}`) =>
      store.put(prefix + name, Buffer.from(data), { version: versionAt(ms) }),
    remove: (name: string, ms: number, tail = 0) =>
      store.delete(prefix + name, { version: versionAt(ms, tail) }),
    read: async (name: string, version: string, hint: string | undefined, start = 0) => {
      const chunks = await client.history.read(node, { name: prefix + name, version, hint, start })
      if (chunks === undefined) return undefined
      const read: Buffer[] = []
      for await (const chunk of chunks) read.push(chunk)
      return Buffer.concat(read).toString()
    },
  }
}

/** Such as `cat: -30 20`: deleted at 30, and written at 20. */
function summaryOf({ names }: { names: readonly NameHistory[] }): string[] {
  return names.map(({ name, versions }) => {
    const times = versions.map(({ writtenAtMs, deleted }) => `${deleted ? '-' : ''}${writtenAtMs - startMs}`)
    return `${name.slice(prefix.length)}: ${times.join(' ')}`
  })
}

test('pages of any size agree with a model, before and after compactions', async () => {
  const random = printedRandom('store history')
  const { store, put, remove, history, compact } = await historyStore()
  const names = ['\uffff', '😀', 'a\n\0 +&%', ...Array.from({ length: 30 }, (_, at) => `${at % 3}/${at}`)]
  const model = new Map(names.map((name) => [name, [] as number[]]))
  await store.put('-/b/photos2/other', Buffer.from('other'))
  for (let ms = 1; ms <= 240; ms++) {
    const name = random.pick(names)
    const times = model.get(name)!
    const isDeleted = (times[0] ?? 0) > 0 && random.chance(0.4)
    await (isDeleted ? remove(name, ms) : put(name, ms))
    times.unshift(isDeleted ? -ms : ms)
    if (ms % 20 !== 0) continue
    if (random.chance(0.5)) await compact()
    const [since, folder] = [random.between(0, ms), random.pick(['', '', '1/'])]
    const wanted = [...model]
      .filter(([each]) => each.startsWith(folder))
      .sort(([one], [other]) => Buffer.compare(Buffer.from(one), Buffer.from(other)))
    const expected = wanted.flatMap(([each, all]) => {
      const later = all.filter((time) => Math.abs(time) > since).length
      return later === 0 ? [] : `${each}: ${all.slice(0, later + 1).join(' ')}`
    })
    const found = await history(since, {
      prefix: prefix + folder,
      bytesMax: random.pick([1, 3_000, 2 ** 20]),
    })
    expect(summaryOf(found)).toEqual(expected)
    expect(found.older).toBe(wanted.filter(([, [newest = 0]]) => newest > 0 && newest <= since).length)
  }
})

test('nothing is missed if a compaction removes volumes at any point of the scans', async () => {
  const { pieces } = IndexLog.prototype
  const interruption = { logsLeft: Number.POSITIVE_INFINITY, run: async () => undefined as unknown }
  const spy = vi.spyOn(IndexLog.prototype, 'pieces').mockImplementation(async function* (
    this: IndexLog,
    ...args
  ) {
    yield* pieces.apply(this, args)
    if (--interruption.logsLeft === 0) await interruption.run()
  })
  onTestFinished(() => spy.mockRestore())
  for (let logs = 1; logs <= 6; logs++) {
    interruption.logsLeft = Number.POSITIVE_INFINITY
    const { put, remove, history, read, compact } = await historyStore()
    // The volumes that compaction fills now precede the one that it empties next.
    for (const [name, ms] of [
      ['a', 1],
      ['b', 11],
    ] as const) {
      await put(name, ms)
      await remove(name, ms + 20)
      if (name === 'a') await compact()
    }
    Object.assign(interruption, { logsLeft: logs, run: compact })
    const found = await history(15)
    interruption.logsLeft = Number.POSITIVE_INFINITY
    expect(summaryOf(found)).toEqual(['a: -21 1', 'b: -31 11'])
    expect(await read('b', hexAt(11), found.names[1]?.versions[1]?.blob?.hint)).toBe('b 11')
  }
})

test('thousands of overwrites hide neither the earlier version nor its new location', async () => {
  const { client, node, put, history, read, compact } = await historyStore()
  for (let ms = 1; ms <= 3_500; ms++) await put('cat', ms)
  const [{ versions, gapBefore }] = (await history(7)).names as [NameHistory]
  const times = versions.map(({ writtenAtMs }) => writtenAtMs - startMs)
  expect([times.length, times[0], times.slice(-3), gapBefore]).toEqual([
    1_002,
    3_500,
    [2_501, 8, 7],
    hexAt(2_501),
  ])
  const stale = versions.at(-1)?.blob?.hint
  expect(await read('cat', hexAt(7), stale)).toBe('cat 7')
  await compact()
  expect(await read('cat', hexAt(7), stale)).toBeUndefined()
  const hint = await client.history.find(node, { name: `${prefix}cat`, version: hexAt(7), hint: stale })
  expect(await read('cat', hexAt(7), hint)).toBe('cat 7')
})

test('new tags count from their own time, and the tombstone of a move from that of its successor', async () => {
  const { store, put, remove, history } = await historyStore()
  await put('cat', 10)
  for (const [tail, ms] of [
    [2, 20],
    [4, 30],
  ] as const) {
    const headers = taggedHeader(startMs + 10, startMs + ms)
    await store.put(`${prefix}cat`, Buffer.from('cat 10'), { version: versionAt(10, tail), headers })
  }
  await put('moved', 10)
  await remove('moved', 26, -1)
  expect(summaryOf(await history(15))).toEqual(['cat: 30 20 10', 'moved: -26 10'])
  expect(summaryOf(await history(25))).toEqual(['cat: 30 20', 'moved: -26 10'])
  expect(summaryOf(await history(30))).toEqual([])
})

test('an expired blob counts as deleted, and an orphan copy is listed with its tombstone', async () => {
  const { store, put, remove, history } = await historyStore()
  await store.put(`${prefix}expired`, Buffer.from('gone'), {
    version: versionAt(2),
    expiresAtMs: startMs + 5_000,
  })
  await put('orphan', 2)
  await remove('orphan', 2)
  expect(summaryOf(await history(1))).toEqual(['expired: -2', 'orphan: -2 2'])
  expect(await history(2)).toMatchObject({ names: [], older: 0 })
})

test('a version is read only if name, version and checksum match, also in the middle of a large one', async () => {
  const { path, put, remove, history, read } = await historyStore()
  const film = 'film'.repeat(700_000)
  const [small, large] = [await put('cat', 1), await put('film', 1, film)]
  for (const name of ['cat', 'film']) await remove(name, 3)
  const [catHint, filmHint] = (await history(2)).names.map(({ versions }) => versions[1]?.blob?.hint)
  expect(await read('film', hexAt(1), filmHint, 1_500_001)).toBe(film.slice(1_500_001))
  expect([await read('film', hexAt(1), catHint), await read('cat', hexAt(2), catHint)]).toEqual([
    undefined,
    undefined,
  ])
  for (const [{ volumeId, offsetBytes, lengthBytes }, fromEnd] of [
    [small.location, 9],
    [large.location, 100],
  ] as const) {
    const file = openSync(join(path, 'volumes', volumeFileName(volumeId)), 'r+')
    writeSync(file, 'damaged', offsetBytes + lengthBytes - fromEnd)
    closeSync(file)
  }
  expect(await read('cat', hexAt(1), catHint)).toBeUndefined()
  await expect(read('film', hexAt(1), filmHint)).rejects.toMatchObject({ code: 'NODE_AWAY' })
})

test('what was replaced before the trash was emptied cannot be read, even with an earlier hint', async () => {
  const { store, client, node, put, history, read } = await historyStore()
  for (const ms of [1, 2, 4]) await put('cat', ms)
  const hints = (await history(0)).names[0]?.versions.map(({ blob }) => blob?.hint) ?? []
  const emptied = { photos: startMs + 3 }
  await store.retention.offer({ format: 1, origin: '0'.repeat(16), revision: 1, yields: false, emptied })
  expect((await history(0)).names[0]?.versions.map(({ blob }) => blob !== undefined)).toEqual([
    true,
    true,
    false,
  ])
  const found = await client.history.find(node, { name: `${prefix}cat`, version: hexAt(1), hint: undefined })
  const reads = [
    read('cat', hexAt(2), hints[1]),
    read('cat', hexAt(1), hints[2]),
    read('cat', hexAt(1), found),
  ]
  expect(await Promise.all(reads)).toEqual(['cat 2', undefined, undefined])
})

test('an emptied version stays unreadable when later writes push its successor out of the listing', async () => {
  const { store, put, history } = await historyStore()
  for (let ms = 1; ms < 1_010; ms++) await put('cat', ms)
  const emptied = { photos: startMs + 3 }
  await store.retention.offer({ format: 1, origin: '0'.repeat(16), revision: 1, yields: false, emptied })
  expect((await history(0)).names[0]?.versions.at(-1)).toEqual({
    version: hexAt(1),
    writtenAtMs: startMs + 1,
  })
})

test.each([{}, { clusterSecret: 'the secret of this cluster' }])(
  'with %j, concurrent reads of small versions share a request, and a wrong hint fails alone',
  async (options) => {
    const { client, node, put, remove, history } = await historyStore(options)
    const names = Array.from({ length: 20 }, (_, at) => `cat${at + 10}`)
    for (const name of names) await put(name, 1).then(() => remove(name, 2))
    const hints = (await history(0)).names.map(({ versions }) => versions[1]?.blob?.hint)
    const requests = vi.spyOn(StoreRequests.prototype, 'request')
    onTestFinished(() => requests.mockRestore())
    const reads = names.map(async (name, at) => {
      const wanted = { name: prefix + name, version: hexAt(1), hint: hints[at || 1], start: 0, sizeBytes: 7 }
      return (await client.history.read(node, wanted)) as Buffer[] | undefined
    })
    expect((await Promise.all(reads)).map((chunks) => chunks?.join(''))).toEqual(
      names.map((name, at) => (at === 0 ? undefined : `${name} 1`)),
    )
    expect(requests.mock.calls.map(([, { path }]) => path.split('?')[0])).toEqual(['/-/history/read'])
  },
)

const targets = ['?since=0', '/find', '/read'].map((end) =>
  end.startsWith('?') ? `/-/history${end}` : `/-/history${end}?name=${prefix}cat&version=${hexAt(1)}`,
)

test.each([
  [{ clusterSecret: 'the secret of this cluster' }, [403, 403]],
  [{ redirectToken: 'the token of these links', refuseUnsignedReads: true }, [403, 403]],
  [{}, [404, 200]],
])('with %j, an unsigned GET and POST get %j', async (options, statuses) => {
  const { node, put, history } = await historyStore(options)
  await put('cat', 1)
  for (const target of targets) {
    const responses = await Promise.all(['GET', 'POST'].map((method) => fetch(node.url + target, { method })))
    await Promise.all(responses.map((response) => response.text()))
    expect(responses.map(({ status }) => status)).toEqual(statuses)
  }
  if ('clusterSecret' in options) expect(summaryOf(await history(0))).toEqual(['cat: 1'])
})

test('invalid requests are rejected, and leave the store able to serve many at once', async () => {
  const { node, put, history } = await historyStore()
  await put('cat', 1)
  const [, , read] = targets
  const cases = {
    '/-/history': 400,
    '/-/history?since=-1': 400,
    '/-/history?since=0&bytes=99999999999': 400,
    '/-/history/find?name=&version=0000000000000001': 400,
    '/-/history/read?name=cat&version=1': 400,
    [`${read}&hint=here`]: 400,
    [`${read}&start=5`]: 416,
    [`${read}&hint=1.999999999999.999999999999.1`]: 200,
  }
  for (const [target, status] of Object.entries(cases)) {
    const response = await fetch(node.url + target, { method: 'POST' })
    expect([target, response.status], await response.text()).toEqual([target, status])
  }
  const pages = await Promise.all(Array.from({ length: 10 }, () => history(0)))
  expect(pages.flatMap(summaryOf)).toEqual(Array.from({ length: 10 }, () => 'cat: 1'))
})

test('the headers of neighbouring versions share their reads through the thread pool', async () => {
  const { put, remove, history } = await historyStore()
  const names = Array.from({ length: 300 }, (_, at) => `${at}`)
  for (const name of names) await put(name, 10)
  for (const name of names) await remove(name, 30)
  const reads = vi.spyOn(fs, 'read')
  onTestFinished(() => reads.mockRestore())

  const found = (await history(20)).names

  expect(found.map(({ versions }) => versions[1]?.blob?.sizeBytes)).toEqual(
    names.toSorted().map((name) => `${name} 10`.length),
  )
  expect(reads.mock.calls.length).toBeGreaterThan(0)
  expect(reads.mock.calls.length).toBeLessThan(names.length / 3)
})
