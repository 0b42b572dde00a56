import { expect, test } from 'vitest'
import { RepairProgress } from '../../../src/repair/report/progress.js'
import { resultOf } from '../../../src/repair/report/outcome.js'

const damagedAt2 = (count: number) => new Map([['2', { count, names: new Set<string>() }]])
const report = {
  ...{ shard: '1', compared: 1, differing: 0, lacking: 0, copied: 0, deleted: 0, failed: 0, revived: 0 },
  ...{ unreachable: [], complete: true },
}

test.each([
  ['was repaired outside the comparison', 0, []],
  ['is nowhere else', 1, ['store 2 has 1 damaged photo that no other store can give']],
])('damage that %s', (_, left, problems) => {
  const damage = damagedAt2(1)
  const progress = new RepairProgress(['1', '2'], damage)
  const ended = {
    model: { setup: 'daemons' as const, servers: new Map() },
    report,
    progress,
    damage,
    damageLeft: damagedAt2(left),
    across: { superseded: 0, problem: undefined },
    misplaced: [],
  }
  const result = resultOf({ ...ended, dryRun: false, onlyTo: undefined }, { hostname: 'one', pid: 1 })
  expect(result).toMatchObject({ problems, equal: left === 0 })
})
