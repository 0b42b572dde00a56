import { smallCluster } from '@backpack/test-cluster/small-cluster'
import { expect, test } from 'vitest'
import { send } from '@backpack/test-cluster/http-request'
import { until } from '@backpack/test-cluster/until'
import { aheadOf } from '../../../src/core/clock/cluster-clock.js'
import { falseNode } from '../../helpers/false-node.js'

test('clock skew is only the difference that the response time does not explain', () => {
  const range = { fromMs: 1_000, toMs: 3_000 }
  const clocks = [500, 1_000, 2_000, 3_000, 3_700]
  expect(clocks.map((clockMs) => aheadOf(clockMs, range))).toEqual([500, 0, 0, 0, -700])
})

test('a coordinator logs once which store has clock skew, and shows it in its metrics', async () => {
  const warnings: object[] = []
  const hourAgo = { clockMs: Date.now() - 3_600_000 }
  const behind = await falseNode((_request, response) => void response.end(), { stats: hourAgo })
  const log = { info() {}, warn: (details: object) => void warnings.push(details), error() {} }
  const { port } = await smallCluster({
    nodesPerShard: [2],
    otherNodes: { '12': behind },
    limits: { sizesEveryMs: 20 },
    options: { log },
  })
  const metrics = async () => (await send(port, 'GET', '/-/metrics')).body.toString()
  await until(async () => /clock_ahead_seconds\{node="12"\} 36/.test(await metrics()), 'the node was asked')
  await expect.poll(metrics).toContain('backpack_coordinator_node_clock_ahead_seconds{node="11"} 0')
  const aboutClocks = () => warnings.filter((details) => 'clockAheadMs' in details)
  await expect.poll(aboutClocks).toMatchObject([{ server: '12' }])
})
