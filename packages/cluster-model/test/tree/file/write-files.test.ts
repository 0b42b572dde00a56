// The locks and intents of conditional writes on one server, which are files beside the tree's.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { beforeEach, expect, onTestFinished, test } from 'vitest'
import { makeFolder, takeLock, treePaths } from '../../../src/index.js'
import { FileTree } from '../../../src/tree/file/file-tree.js'
import { bytes, textOf } from '../tree-contract.js'
import { TreeProcess } from '../tree-process.js'

const lockPath = `${treePaths.nameLocks}/abc`
const folder = `${treePaths.writeIntents}/a`
const intent = `${folder}/abc.0003.0002.1`
let path = ''

beforeEach(() => {
  path = join(temporaryDirectory(), 'cluster.json')
})

async function open(): Promise<FileTree> {
  const tree = await FileTree.open({ path })
  onTestFinished(() => tree.close())
  for (const each of [treePaths.nameLocks, treePaths.writeIntents, folder]) await makeFolder(tree, each)
  return tree
}

const lock = (tree: FileTree, waitMs = 0) =>
  takeLock(tree, { path: lockPath, data: bytes(`${Math.random()}`), waitMs })
const filesBeside = () => readdirSync(dirname(path)).filter((name) => name.includes('~'))

test('a lock admits one holder at a time among several trees, and changes no configuration', async () => {
  const trees = [await open(), await open(), await open()]
  const before = readFileSync(path, 'utf8')
  let holders = 0
  const counts: number[] = []
  const hold = async (tree: FileTree) => {
    for (let round = 0; round < 10; round++) {
      const held = await lock(tree, 60_000)
      counts.push(++holders)
      await setImmediate()
      await held!.requireHeld()
      holders--
      await held!.release()
    }
  }
  await Promise.all([...trees, ...trees].map(hold))
  expect(counts).toEqual(Array.from({ length: 60 }, () => 1))
  expect([readFileSync(path, 'utf8'), filesBeside()]).toEqual([before, []])
})

test('a paused process keeps its lock, and a killed one leaves only its intent', async () => {
  const tree = await open()
  const child = await TreeProcess.start({ file: path })
  await child.create(lockPath, 'child', { ephemeral: true })
  await child.create(intent, 'planned')
  child.signal('SIGSTOP')
  expect([await lock(tree), await tree.children(treePaths.nameLocks)]).toEqual([undefined, ['abc']])

  const waiting = lock(tree, 60_000)
  await child.kill()
  await (await waiting)!.release()
  expect([await tree.children(folder), await textOf(tree, intent)]).toEqual([['abc.0003.0002.1'], 'planned'])
  await tree.create('/any', bytes('change'))
  expect(filesBeside()).toEqual(['cluster.json.write-intents~a~abc.0003.0002.1'])
})

test('an intent is removed as confirmed only after it was confirmed', async () => {
  const [tree, other] = [await open(), await open()]
  await tree.create(intent, bytes('planned'))
  await expect(other.remove(intent, 1)).rejects.toMatchObject({ code: 'NODE_MISSING' })
  await tree.set(intent, bytes('planned'), 0)
  expect(await other.get(intent)).toEqual({ data: bytes('planned'), version: 1 })
  await other.remove(intent, 1)
  expect([await tree.get(intent), await tree.children(folder)]).toEqual([undefined, []])
  await expect(tree.set(intent, bytes('planned'), 0)).rejects.toMatchObject({ code: 'NODE_MISSING' })
})

test('an intent in the file of an earlier release is listed, read and removed', async () => {
  const writer = await open()
  await writer.create(`${folder}/no intent`, bytes('old'))
  await writer.close()
  writeFileSync(path, readFileSync(path, 'utf8').replace(`${folder}/no intent`, intent))
  const tree = await open()
  await tree.create(`${folder}/new`, bytes('new'))
  expect([await tree.children(folder), await textOf(tree, intent)]).toEqual([
    ['abc.0003.0002.1', 'new'],
    'old',
  ])
  await tree.remove(intent)
  expect(await tree.children(folder)).toEqual(['new'])
})
