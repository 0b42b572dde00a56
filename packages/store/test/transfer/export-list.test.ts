import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import fs from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import {
  escapedSegments,
  ExportList,
  LineIndex,
  listLine,
  type ListOptions,
  listPath,
} from '@backpack/transfer'
import type { Store } from '../../src/index.js'
import { openStore } from '../helpers/open-store.js'

function makeTarget(list?: string): string {
  const target = temporaryDirectory()
  fs.mkdirSync(join(target, '.backpack-export'))
  if (list !== undefined) fs.writeFileSync(join(target, listPath), list)
  return target
}

async function openList(target: string, options?: ListOptions): Promise<ExportList> {
  const list = await ExportList.open(target, options)
  onTestFinished(() => list.close())
  return list
}

async function lineOf(store: Store, name: string, note: string): Promise<string> {
  return listLine(await store.put(name, Buffer.from(name), { headers: { 'x-amz-meta-note': note } }))
}

test('the last line for a path wins, also if all paths have the same slot in the index', async () => {
  const store = await openStore()
  const target = makeTarget()
  const names = ['a', 'b', 'deep/c', 'line\u2028', '\u{1F600}']
  const index = () => new LineIndex(() => Buffer.alloc(5))
  const first = await openList(target, { index: index() })
  for (const name of names) await first.add(name, await lineOf(store, name, 'first'))
  await first.add('b', await lineOf(store, 'b', 'second'))
  const again = await openList(target, { index: index() })
  await again.add('deep/c', await lineOf(store, 'deep/c', 'second'))
  for (const list of [again, await openList(target)]) {
    const notes = await Promise.all(
      names.map(async (name) => (await list.find(name))?.info?.headers?.['x-amz-meta-note']),
    )
    expect(notes).toEqual(['first', 'second', 'second', 'first', 'first'])
    expect(await list.find('other')).toBeUndefined()
  }
})

test('an existing line is not added again', async () => {
  const store = await openStore()
  const target = makeTarget()
  const line = await lineOf(store, 'a', 'x'.repeat(7_000))
  for (let run = 1; run <= 3; run++) {
    const list = await openList(target)
    await list.add('a', line)
    await list.add('a', line)
  }
  expect(fs.readFileSync(join(target, listPath), 'utf8')).toBe(`${line}\n`)
})

test('a partial line, or one that no export wrote, does not affect the others', async () => {
  const store = await openStore()
  const line = await lineOf(store, 'a', 'note')
  const foreign = ['', 'null', '{"name":"../b","path":"c"}', '{"name":"b"}', line.replace('}}', '}')]
  const target = makeTarget([...foreign, line, line.slice(0, 40)].join('\n'))
  const list = await openList(target)
  expect((await list.find('a'))?.name).toBe('a')
  for (const path of ['b', 'c', '../b']) expect(await list.find(path)).toBeUndefined()
  await list.add('z', await lineOf(store, 'z', 'behind half a line'))
  expect((await (await openList(target)).find('z'))?.name).toBe('z')
})

test('a list written by 1.0.0 has names only', async () => {
  const path = escapedSegments('../a').join('/')
  const list = await openList(makeTarget(`${JSON.stringify({ name: '../a', path, reason: 'x' })}\n`))
  expect(list.empty).toBe(false)
  expect(await list.find(path)).toEqual({ name: '../a', path, facts: undefined })
  expect((await openList(temporaryDirectory())).empty).toBe(true)
})
