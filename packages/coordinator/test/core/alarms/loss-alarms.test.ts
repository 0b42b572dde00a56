import type { NamedBucket } from '@backpack/cluster-model'
import { expect, test } from 'vitest'
import { judgeCluster } from '../../../src/core/alarms/judge-cluster.js'
import { someFacts } from './some-facts.js'

const damaged = (...names: string[]) => ({
  damagedBlobs: names.length,
  damagedNames: names.map((name) => `-/b/photos/${name}`),
})

function judge(
  nodes: NonNullable<NonNullable<Parameters<typeof someFacts>[0]>['nodes']>,
  requiresKeys = true,
) {
  const bucket = {
    name: 'photos',
    namespace: 'photos',
    access: 'closed',
    shards: [],
  } as unknown as NamedBucket
  const model = { ...someFacts().model, requiresKeys, buckets: new Map([['photos', bucket]]) }
  const condition = judgeCluster(someFacts({ model, nodes }))
  return { ...condition, lost: condition.alarms.find(({ code }) => code === 'PHOTOS_LOST')?.message }
}

test('only a photo that is damaged on every node counts as lost', () => {
  expect(judge({ 1: damaged('a', 'b'), 2: damaged('b', 'c') }).lost).toBe(
    'Shard 1 has no intact copy of 1 photo: "photos/b"',
  )
  expect(judge({ 1: damaged('a'), 2: damaged('b') }).lost).toBeUndefined()
  expect(judge({ 1: damaged('a'), 2: 'down' }).lost).toBeUndefined()
})

test('a status that needs no key has no names of a private bucket', () => {
  expect(judge({ 1: damaged('a'), 2: damaged('a') }, false).lost).toBe(
    'Shard 1 has no intact copy of 1 photo',
  )
})

test('a write that was rolled back is named, but raises no alarm', () => {
  const nodes = { 1: { rolledBack: { count: 1, writes: [{ name: '-/b/photos/a' }] } } }
  expect(judge(nodes)).toMatchObject({
    alarms: [],
    rolledBack: [{ node: '1', count: 1, names: ['photos/a'] }],
  })
  expect(judge(nodes, false).rolledBack).toEqual([{ node: '1', count: 1, names: [] }])
})
