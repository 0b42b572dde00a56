import type { EpochRecord } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import { silentLog, Jobs } from '@backpack/system'
import { until } from '@backpack/test-cluster/until'
import { expect, onTestFinished, test } from 'vitest'
import { ShardEpochs } from '../../src/epochs/shard-epochs.js'
import { openHeldClient, startNodes } from '../repair/store-nodes.js'

test('a failed write to the tree is retried at the next check, even if nothing changes', async () => {
  const nodes = (await startNodes(2)).map(({ id, url }) => {
    const { hostname: host, port } = new URL(url)
    return { id, url: url.replace(/\/$/, ''), host, port: Number(port) }
  })
  const { client, release } = openHeldClient()
  const written = new Map<string, EpochRecord>()
  let failures = 0
  const epochs = new ShardEpochs('1', {
    jobs: new Jobs(silentLog),
    nodes: client,
    noteLost: () => Promise.resolve(false),
    records: {
      read: (id) => Promise.resolve(written.get(id)),
      isPromoted: () => Promise.resolve(false),
      write: (id, next) => {
        if (next.problem === undefined && failures++ < 2) {
          return Promise.reject(new ClusterError('VERSION_MISMATCH', 'Somebody else wrote it'))
        }
        written.set(id, next)
        return Promise.resolve()
      },
    },
    copyTask: () => Promise.resolve('done'),
    shardOf: () => '1',
    onNeed: () => undefined,
    log: silentLog,
  })
  onTestFinished(() => epochs.close())
  await epochs.follow({ nodes })
  const problems = () => nodes.map(({ id }) => written.get(id)?.problem)
  await until(() => problems().every((problem) => problem === 'new'), 'both are new')
  await epochs.settle(epochs.begin())
  expect([failures, problems()]).toEqual([2, ['new', 'new']])
  release()
  await until(() => problems().every((problem) => problem === undefined), 'both are known')
})
