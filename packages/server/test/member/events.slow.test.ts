// Commands that change objects while their events cannot be queued. A second run would skip what the first has written.
// @module-tag redis
// @module-tag zookeeper
import type { Core } from '@backpack/coordinator/core'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { BucketPhotos } from '../../src/admin/transfer/bucket-photos.js'
import { EventReceiver } from '../admin/event-receiver.js'
import { clusterOn, TestMachine } from './machines.js'

const servers = sharedServers({ redis: 1 })

test('an import, a rewind and an undelete leave no change without its event while Redis is unreachable', async ({
  signal,
}) => {
  const proxy = await TcpProxy.start(() => servers.redis[0]!.port)
  const { member, storePort } = await clusterOn(servers).machine()
  const redis = [{ host: '127.0.0.1', port: Number(new URL(proxy.url).port) }]
  const one = new TestMachine({ ...member, redis }, storePort)
  const { coordinator } = await one.start()
  await coordinator.whenReady()
  expect(await one.run('retention', '--keep-deleted', '1d')).toMatchObject({ code: 0 })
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
