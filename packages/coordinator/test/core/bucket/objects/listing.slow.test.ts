import { faultCount } from '@backpack/test-cluster/fault-count'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { bucketCluster, listAll } from '../bucket-cluster.js'

const byBytes = (one: string, other: string) => Buffer.compare(Buffer.from(one), Buffer.from(other))
const character = fc.oneof(
  { weight: 6, arbitrary: fc.constantFrom('a', 'b', '/', '\0', '\uffff', '😀', '\u{10ffff}') },
  fc.string({ unit: 'binary', minLength: 1, maxLength: 1 }),
)
const textOf = (minLength: number, maxLength: number) => fc.string({ unit: character, minLength, maxLength })

test('prefixes, delimiters and pages match a simple model, for any names', async () => {
  const { photos } = await bucketCluster({ nodesPerShard: [2, 1, 1], limits: { sameShardBytesMax: 0 } })
  const model = new Set<string>()
  const changes = fc.array(fc.tuple(textOf(1, 4), fc.nat(3)), { maxLength: 20, size: 'max' })
  const queries = fc.record({
    prefix: textOf(0, 1),
    delimiter: textOf(0, 2),
    after: textOf(0, 2),
    limit: fc.integer({ min: 3, max: 150 }),
  })
  const property = fc.property(changes, queries, async (steps, query) => {
    for (const [name, kind] of steps) {
      if (kind === 0) expect(await photos.delete(name)).toBe(model.delete(name))
      else model.add((await photos.put(name, Buffer.alloc(kind - 1))).name)
    }
    const { prefix, delimiter, after } = query
    const folderOf = (name: string) => {
      const at = delimiter === '' ? -1 : name.indexOf(delimiter, prefix.length)
      return at < 0 ? undefined : name.slice(0, at + delimiter.length)
    }
    const fitting = [...model]
      .filter((name) => name.startsWith(prefix) && byBytes(name, after) > 0)
      .sort(byBytes)
    expect(await listAll(photos, query)).toEqual({
      names: fitting.filter((name) => folderOf(name) === undefined),
      prefixes: [...new Set(fitting.flatMap((name) => folderOf(name) ?? []))].filter(
        (name) => name !== after,
      ),
    })
  })
  await fc.assert(property, { numRuns: faultCount('listings', { short: 20, full: 200 }), endOnFailure: true })
})

test('under load a listing has every acknowledged photo once, also one that moves, and no deleted one', async () => {
  const { photos, another, setWritable } = await bucketCluster()
  const reader = await another()
  const [kept, deleted] = [new Set<string>(), new Set<string>()]
  await reader.list()
  const writes = faultCount('writes per writer', { short: 21, full: 60 })
  let isOver = false
  const write = async (writer: number) => {
    for (let number = 0; number < writes; number++) {
      const name = `${number % 7}/${writer}-${number}`
      await photos.put(name, Buffer.from(name))
      if (number % 3 > 0) kept.add(name)
      else if (await photos.delete(name)) deleted.add(name)
    }
  }
  const move = async () => {
    for (let round = 0; !isOver; round++) {
      const shardId = String(1 + (round % 2))
      await setWritable(shardId, false)
      await Promise.all([...kept].slice(0, 20).map((name) => photos.put(name, Buffer.from('moved'))))
      await setWritable(shardId, true)
    }
  }
  const list = async () => {
    for (let isLast = false; !isLast;) {
      isLast = isOver
      const [wanted, gone] = [[...kept], new Set(deleted)]
      const { names } = await listAll(reader, { limit: writes })
      expect(names).toEqual([...new Set(names)].sort())
      expect(wanted.filter((name) => !names.includes(name))).toEqual([])
      expect(names.filter((name) => gone.has(name))).toEqual([])
    }
  }
  const writing = Promise.all([1, 2, 3, 4, 5, 6].map(write)).finally(() => {
    isOver = true
  })
  await Promise.all([writing, move(), list(), list()])
  expect([kept.size, deleted.size]).toEqual([4 * writes, 2 * writes])
})

test('a store without a name index is reported as the cause', async () => {
  const { photos } = await bucketCluster({ nodesPerShard: [1], storeOptions: { nameIndex: false } })
  await expect(photos.list()).rejects.toThrow(/Shard 1 cannot list names.*disabled/)
})
