import { expect, test } from 'vitest'
import { mergeFigures } from '../../../src/queue/redis/merge-figures.js'

/** As the script returns it; target rows: to, own, later, own due, later due, leased. */
function reply(
  targets: (string | number)[][],
  parts: { age?: number; parked?: number; old?: number; needs?: string[]; repairing?: string[] } = {},
): unknown {
  const { age = 0, parked = 0, old = 0, needs = [], repairing = [] } = parts
  return [age, parked, old, needs, repairing, targets.flat(), 1]
}

test('with all servers up each task is counted on its first server', () => {
  const replies = [
    reply([['2', 40, 60, 30, 60, 5]], { age: 7 }),
    reply([['2', 60, 40, 60, 0, 0]], { age: 9 }),
  ]
  expect(mergeFigures(replies, 2)).toEqual({
    due: 90,
    delayed: 5,
    leased: 5,
    parked: 0,
    total: 100,
    byTarget: { 2: 100 },
    oldestAgeMs: 9,
    needsRepair: {},
    serversUp: 2,
    serversTaking: 2,
    servers: 2,
  })
})

test('tasks of an unreachable server are counted on their fallback servers', () => {
  const replies = [reply([['2', 30, 70, 30, 20, 0]]), reply([['2', 30, 70, 30, 10, 5]])]
  expect(mergeFigures(replies, 3)).toMatchObject({
    due: 80,
    delayed: 15,
    leased: 5,
    total: 100,
    serversUp: 2,
  })
})

test('a wiped server does not lower the counts', () => {
  expect(mergeFigures([reply([]), reply([['2', 5, 5, 5, 0, 0]])], 2)).toMatchObject({
    due: 5,
    delayed: 5,
    total: 10,
  })
})

test('targets, 2013-format tasks, parked tasks and needs-repair nodes are merged', () => {
  const replies = [
    reply([['2', 1, 0, 1, 0, 0]], { parked: 3, old: 10, needs: ['2', '500'] }),
    reply([['3', 2, 1, 0, 0, 2]], { parked: 4, old: 12, needs: ['4', '700'], repairing: ['2', '400'] }),
  ]
  expect(mergeFigures(replies, 2)).toMatchObject({
    due: 13,
    delayed: 1,
    leased: 2,
    total: 16,
    parked: 4,
    needsRepair: { '2': 400, '4': 700 },
  })
})
