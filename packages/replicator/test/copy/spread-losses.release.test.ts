// @module-tag release-1-5-0
import { LocalCluster, versionOf } from '@backpack/test-cluster/local-cluster'
import { startCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { releaseFolder } from '../../../../tools/setup/releases.mjs'
import { spreadLosses } from '../../src/copy/spread-losses.js'

test('a store of 1.5.0 fails a repair only if it lacks a lost version', async () => {
  const cluster = await LocalCluster.start({ shards: { '1': ['1'] } })
  const program = join(releaseFolder('1.5.0'), 'packages/store/bin/backpack.cjs')
  const command = startCommand(program, [
    'serve',
    temporaryDirectory(),
    '--host',
    '127.0.0.1',
    '--port',
    '0',
    '--reserve-bytes',
    '0',
  ])
  const [url = '', port] = await command.printed(/http:\/\/127\.0\.0\.1:(\d+)/)
  const released = { id: '2', url, host: '127.0.0.1', port: Number(port) }
  const nodes = [cluster.store('1'), released]
  const { signal } = new AbortController()
  const failures = async () => [
    ...(await spreadLosses(cluster.nodes, { sources: nodes, targets: nodes, signal })).failures,
  ]
  expect(await failures()).toEqual([])

  const version = versionOf(0)
  await cluster.store('1').store.losses.record('cat', BigInt(`0x${version}`))
  expect(await failures()).toEqual([['2', expect.stringContaining('upgrade it')]])
  await cluster.nodes.put(released, '/cat', Buffer.from('cat'), {
    sizeBytes: 3,
    contentType: undefined,
    version,
  })
  expect(await failures()).toEqual([])
})
