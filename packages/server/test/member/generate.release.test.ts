// @module-tag redis
// @module-tag zookeeper
import type { GenerationReport } from '@backpack/coordinator/core'
import { sharedServers } from '@backpack/test-cluster/shared-servers'
import { TestServer } from '@backpack/test-cluster/test-server'
import sharp from 'sharp'
import { expect, test } from 'vitest'

const servers = sharedServers({ redis: 2 })

test('another member continues a generation whose leader was killed', async () => {
  const one = await new TestServer().start()
  const create = { width: 1_000, height: 1_000, channels: 3, background: 'teal' } as const
  const photo = await sharp({ create }).png().toBuffer()
  const count = 100
  for (let at = 0; at < count; at++) await one.write(String(at), photo)
  await (await one.migrate(servers)).start()
  const two = await (await one.newMember()).start()
  await two.untilReady()
  const state = async () => JSON.parse(await two.run('generate', '--json')) as GenerationReport
  await two.run('generate', 'photos', 'w=900&fm=avif', '--yes', '--detach')
  await expect.poll(async () => (await state()).done).toBeGreaterThan(0)
  await one.stop('SIGKILL')
  // The new leader can only finish if its own store has already received its copies.
  const outcome = () => state().then((report) => report.reason ?? report.state)
  await expect.poll(outcome, { timeout: 120_000 }).toMatch(/^It is waiting|^finished$/)
  await one.start()
  await two.run('generate', '--watch')
  expect(await state()).toMatchObject({ state: 'finished', counts: { failed: 0 } })
  for (let at = 0; at < count; at++) {
    const { headers } = await fetch(`${one.url}/photos/${at}?w=900&fm=avif`, { method: 'HEAD' })
    expect(headers.get('x-backpack-size')).toBe('kept')
  }
})
