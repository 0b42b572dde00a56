import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import * as model from '../../src/index.js'

const [a, b] = ['1', '2'].map((id) => ({ id, storeUuid: `uuid ${id}` })) as [
  model.ServerNode,
  model.ServerNode,
]
const shardOf = (...nodes: model.ServerNode[]) => ({ id: '1', nodes }) as unknown as model.Shard
const shard = shardOf(a, b)
const both = [{ shard, nodes: [a, b] }]

async function comparedShard() {
  const tree = await model.FileTree.open({ path: join(temporaryDirectory(), 'cluster.json') })
  onTestFinished(() => tree.close())
  const change = (plan: model.CopyPlan) => model.changeCopyRecord(tree, plan)
  const compare = async (meanwhile?: () => Promise<unknown>) => {
    const begun = await change((record) => model.planJoining(record, both))
    await meanwhile?.()
    await change((record) => model.planJoined(record, begun, both))
  }
  const writeTo = (node: model.ServerNode) =>
    change(
      (record) =>
        model.planMissedWrite(record, { shard, nodes: [node] }, 0) ?? Promise.reject(new Error('refused')),
    )
  const copies = async (of = shard) => model.shardCopiesOf(await model.readCopyRecord(tree), of)
  expect(await copies()).toBeUndefined()
  await compare()
  return { tree, change, compare, writeTo, copies }
}

test('of two writes that each miss the other store, one is refused', async () => {
  const { writeTo, copies } = await comparedShard()
  const results = await Promise.allSettled([writeTo(a), writeTo(b)])
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected'])
  expect(await copies()).toEqual({ current: [a], behind: [b], unmerged: [] })
})

test('a comparison does not count after a missed write, even if another one has begun since', async () => {
  const { change, compare, writeTo, copies } = await comparedShard()
  await writeTo(a)
  await compare(() => writeTo(a).then(() => change((record) => model.planJoining(record, both))))
  expect((await copies())?.current).toEqual([a])
  await compare()
  expect((await copies())?.current).toEqual([a, b])
})

test('a comparison does not count if its source is restored meanwhile', async () => {
  const { change, compare, writeTo, copies } = await comparedShard()
  await writeTo(a)
  await compare(() => change((record) => model.planLost(record, [a.id])))
  expect((await copies())?.current).toEqual([])
})

test('another store with the same id is not current, and a removed one is forgotten', async () => {
  const { change, writeTo, copies } = await comparedShard()
  await writeTo(a)
  expect((await copies(shardOf({ ...a, storeUuid: 'other' }, b)))?.current).toEqual([])
  const shards = new Map([['1', shardOf(b)]])
  expect((await change((record) => model.planRemovals(record, { shards }))).stores).toEqual({})
})

test('a promotion leaves the former current store unmerged until it is compared', async () => {
  const { change, compare, writeTo, copies } = await comparedShard()
  await writeTo(a)
  await change((record) => model.planPromotion(record, [{ shard, node: b }], 0))
  expect(await copies()).toEqual({ current: [b], behind: [a], unmerged: [a] })
  await compare()
  expect(await copies()).toEqual({ current: [a, b], behind: [], unmerged: [] })
})

test('the example of the specification is read, and a later format is not overwritten', async () => {
  const { tree, writeTo } = await comparedShard()
  const page = readFileSync(
    join(import.meta.dirname, '../../../../docs/design/formats/current-copies.md'),
    'utf8',
  )
  const example = /```json([^`]+)/.exec(page)![1]!
  await model.writeNode(tree, model.treePaths.currentCopies, Buffer.from(example))
  expect(await model.readCopyRecord(tree)).toEqual(JSON.parse(example))
  await model.writeNode(
    tree,
    model.treePaths.currentCopies,
    Buffer.from(example.replace('"format": 2', '"format": 3')),
  )
  await expect(writeTo(a)).rejects.toMatchObject({ code: 'MODEL_INVALID' })
})
