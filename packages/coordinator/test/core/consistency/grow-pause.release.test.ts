// A bucket grows while a coordinator is paused or cut off from the tree.
import { addBucket, adoptModelVersion, denyUser, growBucket, treePaths } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { expect, test } from 'vitest'
import { advanceClock } from '../../helpers/advance-clock.js'
import { heldCluster } from './held-cluster.js'

type Held = Awaited<ReturnType<typeof heldCluster>>

const shards = { 1: ['11'], 2: ['21'] }

/** Returns a coordinator that prefers the new shard. */
async function grow(held: Held) {
  await growBucket(held.tree, { name: 'photos', shardIds: ['2'] })
  advanceClock(10_000)
  return held.open({ draw: 0.999_999 })
}

async function putInNewShard(held: Held) {
  const current = await grow(held)
  expect(await current.status('PUT a', {}, 'new')).toBe(200)
  expect(await held.stores.get('21')?.read('-/b/photos/a')).toBeDefined()
  return current
}

/** The coordinator has served a request, as it would have before a pause. */
async function openWarm(held: Held, limits = {}) {
  const opened = await held.open({ limits })
  const isKnown = async () => {
    await opened.ask('PUT warm', {}, 'warm')
    return held.stores.get('11')?.store.fences.report().model === opened.coordinator.snapshot.modelVersion
  }
  await expect.poll(isKnown).toBe(true)
  return opened
}

test.each([
  ['GET a', {}, 200, /^new$/],
  ['HEAD a', {}, 200, /^$/],
  ['GET ?list-type=2', {}, 200, /<Key>a</],
  ['PUT a', { 'if-none-match': '*' }, 412, /PreconditionFailed/],
  ['DELETE a', {}, 204, /^$/],
])('%s after a pause finds the object in the new shard', async (line, headers, status, text) => {
  const held = await heldCluster(shards, ['1'])
  const stale = await openWarm(held)
  stale.link.set('late')
  const current = await putInNewShard(held)
  expect(await stale.ask(line, headers)).toMatchObject({
    status,
    text: expect.stringMatching(text) as string,
  })
  expect(await current.status('HEAD a')).toBe(status === 204 ? 404 : 200)
})

test('a coordinator that is cut off serves a bucket until it grows, and then returns 503', async () => {
  const held = await heldCluster(shards, ['1'])
  const stale = await openWarm(held)
  stale.link.set('cut')
  const ask = () =>
    Promise.all(['GET a', 'DELETE a', 'PUT b', 'GET ?list-type=2'].map((line) => stale.status(line)))
  expect(await ask()).toEqual([404, 204, 200, 200])
  await putInNewShard(held)
  expect(await ask()).toEqual([503, 503, 503, 503])
  await held.stores.get('11')?.stop()
  await held.stores.get('11')?.restart()
  expect(await ask()).toEqual([503, 503, 503, 503])
  stale.link.set('connected')
  await expect.poll(() => stale.status('GET a')).toBe(200)
})

test('a coordinator that is cut off learns of a change from the statistics of any store', async () => {
  const held = await heldCluster(shards, ['1'])
  const stale = await held.open({ limits: { sizesEveryMs: 50 } })
  stale.link.set('cut')
  const current = await putInNewShard(held)
  await current.coordinator.close()
  held.unreachable.add('11')
  await expect.poll(async () => (await stale.ask('GET a')).text).toContain('configuration has changed')
})

test('a coordinator that is cut off is rejected by stores that have restarted since the growth', async () => {
  const held = await heldCluster(shards, ['1'])
  const stale = await openWarm(held, { sizesEveryMs: 3_600_000 })
  stale.link.set('cut')
  await (await putInNewShard(held)).coordinator.close()
  for (const store of held.stores.values()) {
    await store.stop()
    await store.restart()
  }
  // It may not have noticed yet that its connections are gone.
  await expect.poll(async () => (await stale.ask('GET a')).text).toContain('configuration has changed')
  stale.link.set('connected')
  await expect.poll(() => stale.status('GET a')).toBe(200)
})

test('a coordinator that is cut off returns 503 only for the buckets that were edited', async () => {
  const held = await heldCluster(shards, ['1'])
  const { tree } = held
  const acl = ['kept', 'revoked'].map((user) => ({ user, token: new Secret(user), flags: 2 }))
  await addBucket(tree, { name: 'other', namespace: 'other', acl })
  const stale = await openWarm(held)
  const other = stale.coordinator.bucket('other')
  await other.put('a', Buffer.from('a'))
  stale.link.set('cut')
  const current = await held.open()
  const untilStoreKnows = async (edit: Promise<unknown>) => {
    const before = current.coordinator.snapshot.modelVersion ?? 0
    await edit
    await expect.poll(() => current.coordinator.snapshot.modelVersion).toBeGreaterThan(before)
    expect(await current.status('PUT b', {}, 'b')).toBe(200)
  }
  const ask = () =>
    Promise.all(['GET warm', 'DELETE a', 'PUT c', 'GET ?list-type=2'].map((line) => stale.status(line)))

  await untilStoreKnows(denyUser(tree, { name: 'other', user: 'revoked' }))
  expect(await ask()).toEqual([200, 204, 200, 200])
  await expect(other.get('a')).rejects.toMatchObject({ code: 'MODEL_OUTDATED' })
  await expect(other.delete('a')).rejects.toMatchObject({ code: 'MODEL_OUTDATED' })

  await untilStoreKnows(addBucket(tree, { name: 'third', namespace: 'third' }))
  expect(await ask()).toEqual([200, 204, 200, 200])

  await untilStoreKnows(growBucket(tree, { name: 'photos', shardIds: ['2'] }))
  expect(await ask()).toEqual([503, 503, 503, 503])
  stale.link.set('connected')
  await expect.poll(ask).toEqual([200, 204, 200, 200])
  expect(await other.head('a')).toBeDefined()
})

test('a write that was sent before the bucket grew is sent again', async () => {
  const held = await heldCluster(shards, ['1'])
  const stale = await openWarm(held)
  stale.link.set('late')
  const holding = held.hold('11')
  const late = stale.status('PUT b', {}, 'late')
  const release = await holding
  const current = await putInNewShard(held)
  release()
  expect([await late, (await current.ask('GET b')).text]).toEqual([200, 'late'])
})

test('a new shard takes no objects while the first one cannot be told of it', async () => {
  const held = await heldCluster(shards, ['1'])
  held.unreachable.add('11')
  const current = await grow(held)
  expect(await current.status('PUT a', {}, 'new')).toBe(503)
  held.unreachable.clear()
  await expect.poll(() => current.status('PUT a', {}, 'new')).toBe(200)
})

test('a new shard takes objects within a minute if the first one stays unreachable', async () => {
  const held = await heldCluster(shards, ['1'])
  held.unreachable.add('11')
  await growBucket(held.tree, { name: 'photos', shardIds: ['2'] })
  advanceClock(60_000)
  expect(await (await held.open()).status('PUT a', {}, 'new')).toBe(200)
})

test('stores that know a higher model version than a new tree lock nobody out, and still reject stale requests', async () => {
  const held = await heldCluster(shards, ['1'])
  const { tree } = held
  const { data, version } = (await tree.get(treePaths.bucketsMap))!
  for (let at = 0; at < 5; at++) await tree.set(treePaths.bucketsMap, data, version + at)
  await (await openWarm(held)).coordinator.close()
  await tree.remove(treePaths.bucketsMap)
  await tree.create(treePaths.bucketsMap, data)
  const stale = await openWarm(held)
  expect(await stale.status('GET warm')).toBe(200)
  expect(stale.coordinator.snapshot.modelVersion).toBeGreaterThan(5)
  stale.link.set('cut')
  await putInNewShard(held)
  expect(await stale.status('GET a')).toBe(503)
})

test('an implausible model version is not adopted', async () => {
  const { tree } = await heldCluster(shards, ['1'])
  await adoptModelVersion(tree, 10 ** 15 - 1)
  expect(await tree.get(treePaths.modelOffset)).toBeUndefined()
})
