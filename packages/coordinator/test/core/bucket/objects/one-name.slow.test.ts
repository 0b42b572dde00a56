import { addBucket, growBucket } from '@backpack/cluster-model'
import { encodeBatch } from '@backpack/protocol'
import { until } from '@backpack/test-cluster/until'
import { dueTasks } from '@backpack/test-cluster/small-cluster'
import { randomBytes } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { bucketCluster, listAll, textOf } from '../bucket-cluster.js'
import { advanceClock } from '../../../helpers/advance-clock.js'

const bytes = (text: string) => Buffer.from(text)
const numbers = (count: number) => Array.from({ length: count }, (_, number) => String(number))

test('a photo is found by its name alone, with all its metadata', async () => {
  const { photos, another, queue } = await bucketCluster()
  const headers = { 'cache-control': 'max-age=7', 'x-amz-meta-by': 'me' }
  const put = await photos.put('cat.jpg', bytes('hello'), { headers })
  expect(put).toMatchObject({ name: 'cat.jpg', sizeBytes: 5, checksum: '3610a686' })
  const other = await another()
  const photo = { ...put, headers, contentType: 'image/jpeg' }
  expect(await other.head('cat.jpg')).toEqual(photo)
  const open = await other.get('cat.jpg')
  open?.body.resume()
  expect(open?.photo).toEqual(photo)
  expect(await textOf(other, 'cat.jpg', { range: { start: 1, end: 2 } })).toBe('el')
  expect(await textOf(other, 'cat.jpg', { range: { last: 9 } })).toBe('hello')
  await expect(other.get('cat.jpg', { range: { start: 5 } })).rejects.toMatchObject({ code: 'RANGE_INVALID' })
  expect((await other.list()).photos).toEqual([put])
  expect([await photos.delete('cat.jpg'), await photos.delete('cat.jpg')]).toEqual([true, false])
  expect([await other.get('cat.jpg'), await other.head('dog.jpg')]).toEqual([undefined, undefined])
  expect(await dueTasks(queue)).toEqual([])
})

test.each([undefined, 'the secret of this cluster'])(
  'any name and size is stored (secret: %s)',
  async (clusterSecret) => {
    const { photos } = await bucketCluster({
      options: { clusterSecret },
      daemonOptions: clusterSecret === undefined ? {} : { clusterSecret },
    })
    const names = [
      'stats',
      '-/x',
      '/',
      '..',
      '../../../stats',
      'a\0b',
      '\n',
      'a?b#c%',
      ' +',
      'ä'.repeat(512),
      'f/',
    ]
    const bodies = names.map((_, at) => randomBytes(at === 1 ? 1_100_000 : at))
    for (const round of [1, 2]) {
      await Promise.all(names.map((name, at) => photos.put(name, bodies[at]!)))
      for (const [at, name] of names.entries())
        expect((await buffer((await photos.get(name))!.body)).equals(bodies[at]!), `${round} ${name}`).toBe(
          true,
        )
    }
    expect((await listAll(photos, { limit: 1 })).names).toEqual([...names].sort())
    await expect(photos.put('x'.repeat(1025), bytes('x'))).rejects.toMatchObject({ code: 'NAME_TOO_LONG' })
    await expect(photos.head('')).rejects.toMatchObject({ code: 'NAME_INVALID' })
  },
)

test('buckets that share a shard are isolated, and their photos are not reachable any other way', async () => {
  const clusterSecret = 'the secret of this cluster'
  const plan = { nodesPerShard: [1], options: { clusterSecret }, daemonOptions: { clusterSecret } }
  const { photos, coordinator, tree, url, nodes } = await bucketCluster(plan)
  await photos.put('a', bytes('private'))
  const other = coordinator.bucket('photo')
  await expect(other.head('a')).rejects.toMatchObject({ code: 'BUCKET_UNKNOWN' })
  await addBucket(tree, { name: 'photo' })
  await until(() => coordinator.snapshot.buckets.has('photo'), 'the bucket is known')
  for (const name of ['a', '../photos/a']) expect(await other.get(name)).toBeUndefined()
  expect((await other.list()).photos).toEqual([])
  expect(await coordinator.head('1', 'a')).toBeUndefined()
  const store = nodes.get('11')!.url
  for (const name of ['-/b/photos/a', '%2D%2fb/photos/a']) {
    for (const method of ['GET', 'DELETE'])
      expect((await fetch(`${url}/1:${name}`, { method })).status).toBe(400)
    expect((await fetch(`${url}/${name}`, { method: 'PUT', body: 'x' })).ok).toBe(false)
    expect((await fetch(`${store}/${name}`)).status).toBe(403)
  }
  const body = encodeBatch([{ name: '-/b/photos/a' }]).bytes
  for (const route of ['read', 'head'])
    expect((await fetch(`${store}/-/blobs/${route}`, { method: 'POST', body })).status).toBe(403)
  expect(await textOf(photos, 'a')).toBe('private')
})

test('an overwrite goes to the shard of the photo, and concurrent first uploads end as one photo', async () => {
  const { another, holders } = await bucketCluster()
  const [one, two] = [await another(0), await another(0.999_999)]
  const { shardId } = await one.put('avatar', bytes('1'))
  expect((await two.put('avatar', bytes('2'))).shardId).toBe(shardId)
  let apart = 0
  for (const name of numbers(10)) {
    const [first, second] = await Promise.all([one.put(name, bytes('one')), two.put(name, bytes('two'))])
    if (first.shardId !== second.shardId) apart++
    const winner = first.version > second.version ? 'one' : 'two'
    expect([await textOf(one, name), await textOf(two, name)]).toEqual([winner, winner])
    expect(await holders(name)).toHaveLength(2)
  }
  expect(apart).toBeGreaterThan(0)
})

test('a photo moves when its shard accepts no more uploads, even if its version is from a clock that runs ahead', async () => {
  const { photos, another, holders, setWritable, nodes } = await bucketCluster()
  const version = BigInt(Date.now() + 3_600_000) << 16n
  for (const id of ['11', '12']) await nodes.get(id)!.store.put('-/b/photos/a', bytes('old'), { version })
  const reader = await another()
  expect(await textOf(reader, 'a')).toBe('old')
  await setWritable('1', false)
  await photos.put('a', bytes('new'))
  expect(await holders('a')).toEqual(['21', '22'])
  expect(await textOf(reader, 'a')).toBe('new')
})

test('while a shard is unreachable its photos can be replaced and deleted, and a miss is an error', async () => {
  const { photos, another, stop, restart, queue } = await bucketCluster()
  const first = await another(0)
  for (const name of ['replaced', 'deleted']) expect((await first.put(name, bytes('old'))).shardId).toBe('1')
  await stop('1')
  const calls = [photos.get('replaced'), photos.head('never'), photos.delete('deleted'), photos.list()]
  const ended = await Promise.allSettled([...calls, photos.put('replaced', bytes('x'), { ifNoneMatch: '*' })])
  for (const each of ended) expect(each).toMatchObject({ reason: { code: 'NODES_AWAY' } })
  for (const name of ['replaced', 'deleted']) await photos.put(name, bytes('new'))
  await photos.delete('deleted')
  await restart('1')
  const reader = await another()
  expect([await textOf(reader, 'replaced'), await textOf(reader, 'deleted')]).toEqual(['new', undefined])
  expect((await reader.list()).photos).toMatchObject([{ name: 'replaced', shardId: '2' }])
  const tasks = (await dueTasks(queue))
    .map(({ task }) => task)
    .filter(({ path }) => path.endsWith('replaced'))
  expect(tasks.map(({ op, from, to }) => `${op} ${from.join()} ${to}`).sort()).toEqual([
    'delete 21,22 11',
    'delete 21,22 12',
  ])
})

test('one unreachable node blocks nothing, and its stale data is ignored when it is back', async () => {
  const { photos, stop, restart } = await bucketCluster({ nodesPerShard: [2] })
  for (const name of numbers(8)) await photos.put(`old/${name}`, bytes('old'))
  await stop('11')
  expect(await photos.head('never')).toBeUndefined()
  for (const name of numbers(8)) await photos.delete(`old/${name}`)
  await photos.put('new/a', bytes('new'))
  await restart('11')
  for (const name of numbers(8)) expect(await photos.get(`old/${name}`)).toBeUndefined()
  expect((await listAll(photos)).names).toEqual(['new/a'])
  expect((await listAll(photos, { delimiter: '/' })).prefixes).toEqual(['new/'])
  await stop('12')
  const away = { code: 'NODES_AWAY' }
  await expect(photos.delete('new/a')).rejects.toMatchObject(away)
  await expect(photos.get('old/0')).rejects.toMatchObject(away)
  await expect(photos.put('old/1', bytes('x'), { ifMatch: '*' })).rejects.toMatchObject(away)
})

test('a delete fails while the only copy of the photo is on an unreachable node', async () => {
  const { photos, another, stop, restart } = await bucketCluster({ nodesPerShard: [2] })
  await stop('11')
  await photos.put('a', bytes('a'))
  await restart('11')
  await stop('12')
  await expect((await another()).delete('a')).rejects.toMatchObject({ code: 'NODES_AWAY' })
  await restart('12')
  await (await another()).delete('a')
  expect(await (await another()).head('a')).toBeUndefined()
})

test('of writes with the same condition exactly one succeeds, through any coordinator', async () => {
  const { another } = await bucketCluster({ limits: { nameLockMs: 60_000 } })
  const [one, two] = [await another(0), await another(0.999_999)]
  const race = async (conditions: object) => {
    const ended = await Promise.allSettled(
      [one, two, one, two].map((each, at) => each.put('a', bytes(`${at}`), conditions)),
    )
    const rejection = { reason: { code: 'PRECONDITION_FAILED' } }
    expect(ended.filter(({ status }) => status === 'rejected')).toMatchObject([
      rejection,
      rejection,
      rejection,
    ])
    expect(await textOf(one, 'a')).toBe(String(ended.findIndex(({ status }) => status === 'fulfilled')))
    return (await one.head('a'))!.etag
  }
  const first = await race({ ifNoneMatch: '*' })
  const second = await race({ ifMatch: first })
  await expect(one.delete('a', { ifMatch: first })).rejects.toMatchObject({ code: 'PRECONDITION_FAILED' })
  expect(await one.delete('a', { ifMatch: second })).toBe(true)
})

test('a bucket grows while uploads run', async () => {
  const { photos, another, tree, coordinator } = await bucketCluster({
    nodesPerShard: [1, 1],
    shardIds: ['1'],
  })
  const writer = await another(0.999_999)
  let count = 0
  const upload = async () => {
    const name = String(count++)
    const { shardId } = await writer.put(name, bytes(name))
    expect(await textOf(photos, name)).toBe(name)
    return shardId
  }
  expect(await upload()).toBe('1')
  const uploadUntilKnown = async () => {
    while (coordinator.snapshot.buckets.get('photos')?.shards.length !== 2) await upload()
  }
  await Promise.all([growBucket(tree, { name: 'photos', shardIds: ['2'] }), uploadUntilKnown()])
  // A new shard takes photos only after every coordinator has had time to learn of it.
  advanceClock(60_000)
  await expect.poll(upload).toBe('2')
  expect((await listAll(photos)).names).toEqual(numbers(count).sort())
})
