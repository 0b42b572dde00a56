// The locks and intents of conditional writes on one server, which are files beside the tree's.
import { canMount, fillDisk, mountSmallDisk } from '@backpack/test-cluster/small-disk'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, statfsSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest'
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

test('changes that begin together end together', async () => {
  const tree = await open()
  let ended = 0
  const creating = Array.from({ length: 50 }, async (_, at) => {
    await tree.create(`${folder}/${at}`, bytes('planned'))
    ended++
  })
  await creating[0]
  await setImmediate()
  expect(ended).toBe(50)
})

describe.skipIf(!canMount())('on a full disk', () => {
  /** Returns two trees that have held a lock before. */
  async function openOnSmallDisk() {
    path = join(mountSmallDisk('1m').path, 'cluster.json')
    const trees = [await open(), await open()] as const
    for (const tree of trees) await (await lock(tree))!.release()
    return trees
  }

  test('a lock still excludes others, and an intent is recorded without its data', async () => {
    const [tree, other] = await openOnSmallDisk()
    fillDisk(dirname(path))
    const held = await lock(tree)
    await tree.create(intent, bytes('planned'))
    expect([await lock(other), await other.children(folder)]).toEqual([undefined, ['abc.0003.0002.1']])
    await tree.set(intent, bytes('planned'), 0)
    expect(await other.get(intent)).toEqual({ data: bytes(''), version: 1 })
    await other.remove(intent, 1)
    await held!.release()
    expect(filesBeside()).toEqual([])
  })

  test('without a free inode, a lock and an intent are refused, and succeed when there is one again', async () => {
    const [tree] = await openOnSmallDisk()
    const { files, ffree } = statfsSync(dirname(path))
    const limitInodes = (count: number) =>
      execFileSync('mount', ['-o', `remount,nr_inodes=${count}`, dirname(path)])
    limitInodes(files - ffree)
    await expect(lock(tree)).rejects.toMatchObject({ code: 'TREE_AWAY' })
    await expect(tree.create(intent, bytes('planned'))).rejects.toMatchObject({ code: 'TREE_AWAY' })
    expect(filesBeside()).toEqual([])

    limitInodes(files)
    await (await lock(tree, 60_000))!.requireHeld()
    await tree.create(intent, bytes('planned'))
  })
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
