// The job that applies lifecycle rules, and what keeps it from deleting too much.
import { type ClusterTree, type LifecycleRule, setBucketSettings } from '@backpack/cluster-model'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import type { CoordinatorLimits } from '../../../src/core/limits.js'
import { advanceClock } from '../../helpers/advance-clock.js'
import { smallS3 } from '../../api/s3/small-s3.js'
import { heldCluster } from './held-cluster.js'

const dayMs = 86_400_000
const everything: LifecycleRule = { id: 'all', enabled: true, expireAtMs: 0 }
const temporary = [{ key: 'temporary', value: 'yes' }]

interface Job {
  readonly name: string
  readonly failing: boolean
  readonly lastRunAtMs?: number
}

function jobAt(url: string) {
  const job = async () => {
    const { jobs } = (await (await fetch(new URL('/-/cluster', url))).json()) as { jobs: Job[] }
    return jobs.find(({ name }) => name === 'lifecycle')
  }
  return {
    untilFailing: (failing: boolean) =>
      until(async () => (await job())?.failing === failing, `failing is ${failing}`),
    /** Resolves when whole runs have begun and ended. */
    runs: async () => {
      const seen = new Set<number | undefined>()
      await until(async () => seen.add((await job())?.lastRunAtMs).size > 3, 'the job has run')
    },
  }
}

async function start(limits: Partial<CoordinatorLimits> = {}) {
  const cluster = await heldCluster({ 1: ['a', 'b'] })
  const opened = await cluster.open({ limits: { lifecycleEveryMs: 20, ...limits } })
  const { url } = await opened.coordinator.listen({ host: '127.0.0.1', port: 0 })
  const setRules = (lifecycle?: LifecycleRule[]) =>
    setBucketSettings(cluster.tree, { name: 'photos', settings: { lifecycle } })
  const untilGone = (key: string) =>
    until(async () => (await opened.status(`HEAD ${key}`)) === 404, `${key} has expired`)
  return { ...cluster, ...opened, ...jobAt(url), setRules, untilGone }
}

test('objects expire by prefix and tag, over several pages, and can be undeleted', async () => {
  const limits = { lifecycleEveryMs: 20, nameIndexMs: 30_000 }
  const { ask, tree, coordinator } = await smallS3({
    lists: true,
    limits,
    storeOptions: { keepDeletedMs: 7 * dayMs },
  })
  const photos = coordinator.bucket('photos')
  const fillers = Array.from({ length: 510 }, (_, at) => `a/${at}`)
  for (let at = 0; at < fillers.length; at += 17)
    await Promise.all(fillers.slice(at, at + 17).map((name) => photos.put(name, Buffer.from('x'))))
  for (const key of ['tmp/a', 'tmp2', 'a/late', 'a/other']) await ask(`PUT /photos/${key}`, { body: key })
  const lifecycle = [
    { id: 'folder', enabled: true, prefix: 'tmp/', expireAfterDays: 1 },
    { id: 'tag', enabled: true, prefix: 'a/', tags: temporary, sizeAboveBytes: 1, expireAfterDays: 1 },
  ]
  advanceClock(2 * dayMs)
  await ask('PUT /photos/tmp/young', { body: 'young' })
  // Tagging does not make an object younger.
  const body = '<Tagging><TagSet><Tag><Key>temporary</Key><Value>yes</Value></Tag></TagSet></Tagging>'
  await ask('PUT /photos/a/late?tagging', { body })
  await setBucketSettings(tree, { name: 'photos', settings: { lifecycle } })
  const others = async () => (await photos.list({ after: 'a/a' })).photos.map(({ name }) => name)
  await until(async () => (await others()).length === 3, 'two objects have expired')
  expect(await others()).toEqual(['a/other', 'tmp/young', 'tmp2'])
  expect((await photos.list()).photos).toHaveLength(513)
  await photos.undelete('tmp/a')
  expect((await ask('GET /photos/tmp/a')).text).toBe('tmp/a')
})

test('an upload that overtakes the delete stays', async () => {
  const { ask, hold, setRules, untilGone } = await start()
  for (const key of ['a', 'b']) await ask(`PUT ${key}`, { 'x-amz-tagging': 'temporary=yes' }, 'old')
  const held = hold('a', 'b')
  await setRules([{ ...everything, tags: temporary }])
  const release = await held
  await ask('PUT a', {}, 'new')
  release()
  await untilGone('b')
  expect((await ask('GET a')).text).toBe('new')
})

test('a coordinator that has not heard of the removal of a rule deletes nothing more', async () => {
  const { ask, hold, setRules, link, coordinator, tree } = await start()
  for (const key of ['a', 'b']) await ask(`PUT ${key}`, {}, key)
  const held = hold('a', 'b')
  await setRules([everything])
  const release = await held
  link.set('late')
  await setRules()
  release()
  const isKnown = () => coordinator.snapshot.buckets.get('photos')?.lifecycle === undefined
  await until(isKnown, 'the job has read the tree')
  await until(async () => (await tree.children('/name-locks'))?.length === 0, 'the delete has ended')
  expect((await ask('GET b')).text).toBe('b')
})

test('nothing expires while a node is unreachable, and the status says so', async () => {
  const { ask, status, unreachable, setRules, untilFailing, untilGone, runs } = await start()
  await ask('PUT a', {}, 'a')
  unreachable.add('b')
  await setRules([everything])
  await untilFailing(true)
  await runs()
  expect(await status('HEAD a')).toBe(200)
  unreachable.clear()
  await untilGone('a')
  await untilFailing(false)
})

test('nothing expires while the clocks do not agree, or a shard is incomplete', async () => {
  const clocks = await start({ clockReadingMsMax: 0 })
  const shards = await start()
  const record = Buffer.from('{"format":1,"fromMs":0,"claimed":false}')
  await shards.tree.create('/incomplete-shards', Buffer.alloc(0)).catch(() => undefined)
  await shards.tree.create('/incomplete-shards/1', record)
  for (const { ask, status, setRules, untilFailing, runs } of [clocks, shards]) {
    await ask('PUT a', {}, 'a')
    await setRules([everything])
    await untilFailing(true)
    await runs()
    expect(await status('HEAD a')).toBe(200)
  }
})

const progressIn = async (tree: ClusterTree) =>
  (JSON.parse(String((await tree.get('/lifecycle-progress'))?.data ?? '{}')) as { passes?: unknown[] }).passes

test('the tree has the position of a pass until it ends', async () => {
  const { ask, hold, setRules, tree } = await start()
  await ask('PUT b/1', {}, 'old')
  const held = hold('a', 'b')
  await setRules(['a/', 'b/'].map((prefix) => ({ ...everything, id: prefix, prefix })))
  const release = await held
  expect(await progressIn(tree)).toEqual([{ namespace: 'photos', prefix: 'b/', after: '' }])
  release()
  await until(async () => (await progressIn(tree))?.length === 0, 'the pass has ended')
})

test('a new leader continues at that position, and then examines the names before it', async () => {
  const { ask, status, hold, setRules, tree, untilGone } = await start()
  for (const key of ['a', 'b']) await ask(`PUT ${key}`, {}, key)
  const passes = [{ namespace: 'photos', prefix: '', after: '-/b/photos/a' }]
  await tree.create('/lifecycle-progress', Buffer.from(JSON.stringify({ format: 1, passes })))
  const first = hold('a', 'b')
  await setRules([everything])
  const releaseFirst = await first
  const second = hold('a', 'b')
  releaseFirst()
  const releaseSecond = await second
  expect([await status('HEAD a'), await status('HEAD b')]).toEqual([200, 404])
  releaseSecond()
  await untilGone('a')
})
