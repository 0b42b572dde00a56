// The file of a tree and the processes that write to it: copies, containers, power cuts, and 1.0.0 processes.
// @module-tag flock
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { cpSync, readdirSync, readFileSync, truncateSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { beforeEach, expect, onTestFinished, test } from 'vitest'
import { FileTree } from '../../../src/tree/file/file-tree.js'
import { operationMs } from '../../../src/tree/tree-rules.js'
import { freezeClock } from '../../freeze-clock.js'
import { bytes, textOf } from '../tree-contract.js'
import { TreeProcess } from '../tree-process.js'

let directory = ''
let path = ''

beforeEach(() => {
  directory = temporaryDirectory()
  path = join(directory, 'cluster.json')
})

async function open(file = path): Promise<FileTree> {
  const tree = await FileTree.open({ path: file })
  onTestFinished(() => tree.close())
  return tree
}

const filesOf = (kind: string) =>
  readdirSync(directory)
    .filter((name) => name.startsWith(`cluster.json.${kind}-`))
    .map((name) => join(directory, name))

const touch = (files: readonly string[], time: Date) => {
  for (const file of files) utimesSync(file, time, time)
}

/**
 * Starts a process with an ephemeral node, stops it while it holds the lock of the tree, and makes its files those of another
 * container, or of an earlier boot.
 */
async function startElsewhere(boot?: string): Promise<TreeProcess> {
  const child = await TreeProcess.start({ file: path })
  await child.create('/turn', 'x', { ephemeral: true })
  child.signal('SIGSTOP')
  const [, owner] = /"owner": "(.*?)"/.exec(readFileSync(path, 'utf8')) ?? []
  writeFileSync(`${path}.lock-${owner}`, '')
  for (const file of filesOf('writer')) {
    const text = readFileSync(file, 'utf8')
    const { place } = JSON.parse(text) as { place: string }
    writeFileSync(file, text.replace(place, `container ${boot ?? place.split(' ')[1]} pid:[1]`))
  }
  return child
}

test('a copy of a tree that is in use has no ephemeral nodes and no lock of the original', async () => {
  const tree = await open()
  await tree.create('/turn', bytes('x'), { ephemeral: true })
  await tree.create('/count', bytes('0'))
  // It holds the lock for several turns of the event loop.
  const change = tree.set('/count', bytes('1'), 0)
  while (filesOf('lock').length === 0) await setImmediate()
  const copy = join(temporaryDirectory(), 'copy')
  cpSync(directory, copy, { recursive: true })
  expect(readdirSync(copy).filter((name) => name.includes('.lock-'))).toHaveLength(1)
  await change
  const copied = await open(join(copy, 'cluster.json'))
  expect(await copied.get('/turn')).toBeUndefined()
  await copied.create('/turn', bytes('y'), { ephemeral: true })
  expect(await textOf(copied, '/turn')).toBe('y')
  expect(await textOf(tree, '/turn')).toBe('x')
})

test('a process in another container keeps its lock and its nodes exactly as long as it lives', async () => {
  const child = await startElsewhere()
  touch([...filesOf('owner'), ...filesOf('lock'), ...filesOf('writer')], new Date(0))
  const tree = await open()
  expect(await tree.get('/turn')).toMatchObject({ ephemeral: 'foreign' })
  const clock = freezeClock()
  const refused = tree.create('/queue', bytes(''))
  clock.advance(operationMs)
  await expect(refused).rejects.toMatchObject({ code: 'TREE_AWAY', details: { pid: child.pid } })
  await child.kill()
  touch([...filesOf('owner'), ...filesOf('lock'), ...filesOf('writer')], new Date())
  const next = await open()
  expect(await next.get('/turn')).toBeUndefined()
  await next.create('/queue', bytes(''))
  expect([...filesOf('owner'), ...filesOf('lock')]).toEqual([])
})

test('files that a power cut left empty do not block the next start', async () => {
  const child = await startElsewhere('0f6a1c8e-0000-4000-8000-000000000000')
  await child.kill()
  for (const file of filesOf('writer')) truncateSync(file)
  const tree = await open()
  expect(await tree.get('/turn')).toBeUndefined()
  await tree.create('/queue', bytes(''))
  expect([...filesOf('owner'), ...filesOf('lock')]).toEqual([])
})
