import { expect, test } from 'vitest'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { DueHeap } from '../../../src/queue/local/local-tasks.js'

test('the top of the heap is always due first, after any additions and removals', () => {
  const random = printedRandom('heap')
  const heap = new DueHeap<{ dueMs: number; heapAt: number }>()
  const inside = new Set<{ dueMs: number; heapAt: number }>()
  for (let step = 0; step < 5_000; step++) {
    if (inside.size === 0 || random.chance(0.55)) {
      const item = { dueMs: random.between(0, 1_000), heapAt: -1 }
      heap.add(item)
      inside.add(item)
    } else {
      const item = [...inside][random.between(0, inside.size - 1)]
      if (item === undefined) continue
      heap.remove(item)
      inside.delete(item)
      expect(item.heapAt).toBe(-1)
    }
    expect(heap.size).toBe(inside.size)
    expect(heap.first?.dueMs).toBe(
      inside.size === 0 ? undefined : Math.min(...[...inside].map(({ dueMs }) => dueMs)),
    )
  }
})

test('removing an item that is in no heap does nothing', () => {
  const heap = new DueHeap<{ dueMs: number; heapAt: number }>()
  heap.add({ dueMs: 1, heapAt: -1 })
  heap.remove({ dueMs: 1, heapAt: -1 })
  expect(heap.size).toBe(1)
})
