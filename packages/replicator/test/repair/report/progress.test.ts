import type { Task } from '@backpack/cluster-model'
import { expect, test } from 'vitest'
import type { ListedNeedle } from '../../../src/repair/compare/digest-lines.js'
import { RepairProgress } from '../../../src/repair/report/progress.js'

const taskTo = (to: string, name: string, op: Task['op'] = 'copy'): Task => {
  return { op, shard: '1', path: `/${name}`, version: undefined, from: ['1'], to }
}
const needle = (name: string, tombstone = false): [string, ListedNeedle] => {
  return [name, { name, version: '0'.repeat(16), checksum: '0'.repeat(8), tombstone }]
}
const slice = (names: number) => ({ from: 1, to: 1, part: 0, parts: 1, names })

test('counts what is missing, damaged, different and extra, but not a tombstone alone', () => {
  const progress = new RepairProgress(['2'], new Map([['2', { count: 1, names: new Set(['bad']) }]]))
  progress.planned([slice(5)])
  const tasks = [
    taskTo('2', 'gone'),
    taskTo('2', 'bad'),
    taskTo('2', 'old'),
    taskTo('2', 'deleted', 'delete'),
    taskTo('2', 'never there', 'delete'),
  ]
  progress.listed(slice(5), tasks, new Map([['2', new Map([needle('old'), needle('deleted')])]]))
  expect(progress.figures().nodes).toEqual({ 2: { missing: 1, damaged: 1, different: 1, extra: 1 } })
})

test('photos that a store knows to be damaged, but does not name, do not count as missing', () => {
  const progress = new RepairProgress(['2'], new Map([['2', { count: 3, names: new Set(['a']) }]]))
  progress.planned([slice(4)])
  const tasks = ['a', 'b', 'c', 'd'].map((name) => taskTo('2', name))
  progress.listed(slice(4), tasks, new Map([['2', new Map()]]))
  expect(progress.figures().nodes).toMatchObject({ 2: { missing: 1, damaged: 3 } })
})

test('estimates the rest from what was found so far', () => {
  const progress = new RepairProgress(['2'])
  expect(progress.figures()).toMatchObject({ phase: 'comparing', done: 0, total: 0, restMs: undefined })
  progress.planned([slice(10), slice(30)])
  const tasks = Array.from({ length: 5 }, (_, at) => taskTo('2', `n${at}`))
  progress.listed(slice(10), tasks, new Map([['2', new Map()]]))
  progress.counts = { copied: 2, deleted: 0, failed: 1 }
  const { phase, done, total, restMs } = progress.figures()
  expect({ phase, done, total }).toEqual({ phase: 'copying', done: 3, total: 20 })
  expect(restMs).toBeGreaterThanOrEqual(0)
  progress.copied()
  expect(progress.figures()).toMatchObject({ phase: 'comparing', restMs: 0 })
})
