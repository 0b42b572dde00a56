// The background jobs of real daemons, as their routes and `status` show them.
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { until } from '@backpack/test-cluster/until'
import { runHosted } from '@backpack/test-cluster/command-host'
import { expect, onTestFinished, test } from 'vitest'
import { type DiskFiles, nodeDiskFiles } from '../../../../store/src/engine/disk/disk-files.js'
import type { ClusterStatus } from '../../../src/admin/status/collect-status.js'
import { Coordinator } from '../../../../coordinator/src/index.js'
import { startServer } from '../../takeover/servers.js'
import { backpackCluster } from '../backpack-cluster.js'

async function jobsIn(file: string): Promise<ClusterStatus['jobs']> {
  const { stdout } = await backpackCluster(['status', '--json', '--file', file])
  return (JSON.parse(stdout) as ClusterStatus).jobs
}

test('status shows the jobs of all daemons, and a failing one until it recovers', async () => {
  let isBroken = false
  const files: DiskFiles = {
    ...nodeDiskFiles,
    open: (path, flags) =>
      isBroken && flags === 'wx+'
        ? Promise.reject(Object.assign(new Error(`A private path: ${path}`), { code: 'EIO' }))
        : nodeDiskFiles.open(path, flags),
  }
  const cluster = await LocalCluster.start({
    shards: { '1': ['1'] },
    store: { files, compactGarbageRatio: 0.25, compactIntervalMs: 20 },
  })
  const { tree, queue, treeFile } = cluster
  await cluster.replicate({ port: 0, host: '127.0.0.1', repairEveryMs: 3_600_000 })
  const coordinator = await Coordinator.open({ cluster: tree, queue })
  onTestFinished(() => coordinator.close())
  await coordinator.listen({ host: '127.0.0.1', port: 0 })
  const { store, port } = cluster.store('1')
  const isFailing = async () => (await store.stats()).jobs.some(({ failing }) => failing)
  const text = async () => (await backpackCluster(['status', '--file', treeFile])).stdout

  for (const name of ['a', 'b']) await store.put(name, Buffer.alloc(50_000, name))
  // The tombstone may need a new volume too. Compaction takes several disk operations to get that far.
  await store.delete('a')
  isBroken = true
  await until(isFailing, 'compaction fails')
  expect(await text()).toMatch(
    /^Failing jobs\n {2}compaction of the store at http:.*will be retried \(\w+, .* ago\)$/m,
  )
  expect(await (await fetch(`http://127.0.0.1:${port}/-/stats`)).text()).not.toContain('private path')
  const jobs = await jobsIn(treeFile)
  expect(jobs.filter(({ failing }) => failing)).toMatchObject([{ daemon: 'store', name: 'compaction' }])
  const haveRun = jobs
    .filter((job) => job.lastRunAtMs !== undefined)
    .map((job) => `${job.daemon} ${job.name}`)
  expect(haveRun).toEqual(
    expect.arrayContaining(['coordinator node-statistics', 'replicator repair-scheduling']),
  )

  isBroken = false
  await until(async () => !(await isFailing()), 'compaction succeeds')
  expect(await text()).not.toContain('Failing jobs')
})

test('a healthy server with one disk needs ten lines, and no word about clusters', async () => {
  const { directory } = await startServer()
  const status = async () => (await runHosted('backpack', ['status', '--file', directory])).stdout
  await expect.poll(status).toMatch(/^Healthy: no problems found\.\n/)
  const text = (await status()).replaceAll(directory, '')
  expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(10)
  expect(text).not.toMatch(/cluster|daemon|coordinator|replica|shard|node|queue/i)
})

test('a one-process server also shows the jobs of its model copier and its replicator', async () => {
  const { directory } = await startServer()
  const names = (await jobsIn(`${directory}/cluster.json`)).map(({ name }) => name)
  expect(names).toEqual(expect.arrayContaining(['scrub', 'alarms', 'model-copy', 'lease-renewal']))
})
