import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { claimIncomplete, FileTree, markIncomplete, readIncomplete } from '../src/index.js'

const hourMs = 3_600_000

test('a shard stays incomplete if it misses a change during its repair', async () => {
  await using tree = await FileTree.open({ path: join(temporaryDirectory(), 'tree.json') })
  expect(await claimIncomplete(tree, '1')).toBeUndefined()
  await Promise.all([5, 3, 4].map((hour) => markIncomplete(tree, '1', hour * hourMs + 7)))
  const path = '/incomplete-shards/1'
  const node = await tree.get(path)
  expect(node?.data.toString()).toBe('{"format":1,"fromMs":10800000,"claimed":false}')
  await markIncomplete(tree, '1', 6 * hourMs)
  expect((await tree.get(path))?.version).toBe(node?.version)

  const first = await claimIncomplete(tree, '1')
  await markIncomplete(tree, '1', 6 * hourMs)
  expect(await first?.release()).toBe(false)
  expect(await readIncomplete(tree)).toEqual(new Set(['1']))
  const second = await claimIncomplete(tree, '1')
  expect(second?.fromMs).toBe(3 * hourMs)
  expect(await second?.release()).toBe(true)
  expect(await readIncomplete(tree)).toEqual(new Set())
})
