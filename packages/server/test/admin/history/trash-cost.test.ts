import type { ServerNode } from '@backpack/cluster-model'
import { expect, test } from 'vitest'
import { describeTrashCosts, sumTrashCosts } from '../../../src/admin/history/trash-cost.js'

const mb = 2 ** 20

/** Two shards of two nodes. Each node would rewrite so many MB without a threshold, and with the recommended one. */
function costsOf(plainMb: number, recommendedMb: number) {
  const planOf = (size: number, skippedBytes: number) => ({
    volumes: 1,
    rewrittenBytes: size * mb,
    durationMsMin: 7_200_000,
    skippedBytes,
  })
  const plans = { plan: planOf(plainMb, 0), recommendedPlan: planOf(recommendedMb, mb) }
  const ids = [
    ['1', '2'],
    ['3', '4'],
  ]
  const nodes = ids.flat().map((node) => ({ node, trashBytes: 3 * mb, freedBytes: 0, ...plans }))
  return sumTrashCosts(
    nodes,
    ids.map((some) => ({ nodes: some.map((id) => ({ id }) as ServerNode) })),
    0,
  )
}

test('all nodes rewrite at the same time, and the backup copies one of each shard', () => {
  expect(describeTrashCosts(costsOf(200, 10)).join(' ')).toMatch(
    /800 MB in 4 volumes.* 2 h, .*copy 400 MB.*--min-garbage 10, which would rewrite 40 MB and free 8 MB/,
  )
})

test('a threshold is not recommended if it saves little', () => {
  expect([costsOf(200, 150).recommendedPlan, costsOf(10, 0).recommendedPlan]).toEqual([null, null])
})
