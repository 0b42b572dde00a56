import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { detectOlderTree, FileTree, raiseCheckpoint, treePaths } from '../../src/index.js'

test('an outdated read does not mark the tree as older, but a lost checkpoint does', async () => {
  await using tree = await FileTree.open({ path: join(temporaryDirectory(), 'cluster.json') })
  const machine = { id: randomUUID(), host: 'one', firstPort: 12_011 }
  const path = `${treePaths.checkpoints}/${machine.id}`
  const first = await raiseCheckpoint(tree, machine, undefined)
  const outdated = [await tree.get(path)]
  const last = await raiseCheckpoint(tree, machine, first)
  const lagging = {
    get: async (wanted: string) => (wanted === path ? outdated.pop() : undefined) ?? tree.get(wanted),
    set: tree.set.bind(tree),
  }
  expect(await detectOlderTree(lagging, machine, last)).toBeUndefined()
  expect(await detectOlderTree(tree, machine, undefined)).toBeUndefined()

  expect(await detectOlderTree(tree, machine, { ...last, number: last.number + 1 })).toBe('one')
  expect(await detectOlderTree(tree, machine, undefined)).toBe('one')
})
