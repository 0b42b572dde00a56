// The events of a cluster, whose Redis servers fail or lose their data.
// @module-tag redis
// @module-tag zookeeper
import { treePaths } from '@backpack/cluster-model'
import type { Core } from '@backpack/coordinator/core'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { BucketPhotos } from '../../src/admin/transfer/bucket-photos.js'
import { EventReceiver } from '../admin/event-receiver.js'
import { clusterOn, TestMachine } from './machines.js'

const servers = sharedServers({ redis: 2 })

test('an import, a rewind and an undelete leave no change without its event while Redis is unreachable', async ({
  signal,
}) => {
  const proxy = await TcpProxy.start(() => servers.redis[0]!.port)
  const { member, storePort } = await clusterOn(servers).machine()
  const redis = [{ host: '127.0.0.1', port: Number(new URL(proxy.url).port) }]
  const one = new TestMachine({ ...member, redis }, storePort)
  const { coordinator } = await one.start()
  await coordinator.whenReady()
  expect(await one.run('retention', '--keep-deleted', '1d', '--yes')).toMatchObject({ code: 0 })
  await one.put('cat')
  const before = new Date().toISOString()
  await one.put('dog')
  await one.client.status('DELETE', '/photos/cat')
  const receiver = await EventReceiver.start()
  await receiver.subscribe((...words) => one.run(...words))
  const files = one.newDisk('files')
  writeFileSync(join(files, 'fox'), 'fox')

  proxy.cut({ refuse: true })
  const results = [
    await one.run('import', files, 'photos', '--keep', '--wait', '1s'),
    await one.run('rewind', 'photos', '--to', before, '--delete-newer', '--yes'),
    await one.run('undelete', 'photos/cat'),
  ]
  expect.soft(await one.client.keys('photos')).toEqual(['dog'])
  for (const { code, stderr } of results)
    expect.soft([code, stderr]).toEqual([1, expect.stringContaining('nothing was changed')])
  proxy.accept()

  // Redis fails during a write that must not replace an object. Its repetition meets the object of the first attempt.
  const options = { smallInFlightMax: 1, waitMs: 60_000, measures: false, program: 'backpack', signal }
  const photos = new BucketPhotos((coordinator.core as Core).bucket('photos'), options)
  let reads = 0
  async function* open() {
    if (reads++ === 0) proxy.cut({ refuse: true })
    else proxy.accept()
    yield Buffer.from('owl')
  }
  const unset = { expiry: undefined, contentType: undefined, version: undefined, headers: {} }
  await photos.put({ ...unset, name: 'owl', sizeBytes: 3, onlyNew: true, open, signal })
  await photos.close()
  expect(reads).toBeGreaterThan(1)
  await expect.poll(() => receiver.changes.at(-1)).toBe('Put owl')
  expect(receiver.notices).toEqual([])
})

test('the receiver gets the notice if one Redis server has lost its data, and erasure rewrites their files', async () => {
  const ask = (...words: string[]) =>
    String(execFileSync('redis-cli', ['-p', String(servers.redis[1]!.port), ...words]))
  const one = await clusterOn(servers).machine()
  const { coordinator } = await one.start()
  const receiver = await EventReceiver.start()
  await receiver.subscribe((...words) => one.run(...words))
  await expect.poll(() => coordinator.tree.get(treePaths.eventTargets)).toBeDefined()
  ask('flushall')
  await expect.poll(() => receiver.notices).toContain('backpack:EventsDropped')
  expect(ask('info', 'commandstats')).not.toContain('bgrewriteaof')
  expect(await one.run('retention', '--erase-after', '1h', '--yes')).toMatchObject({ code: 0 })
  await expect.poll(() => ask('info', 'commandstats')).toContain('bgrewriteaof')
})
