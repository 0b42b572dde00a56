// A drill never reaches what the original server uses.
import { runHosted } from '@backpack/test-cluster/command-host'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { once } from 'node:events'
import { existsSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { startBackpack } from '../../src/start/start-backpack.js'
import { startedCommand } from '../start/started.js'

test('a drill stays silent, whatever its options and later commands', async () => {
  const requests: string[] = []
  const production = createServer(({ url }, response) => response.end(String(requests.push(`${url}`))))
  await once(production.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void production.close().closeAllConnections())
  const url = `http://127.0.0.1:${(production.address() as AddressInfo).port}`
  const [root, oldSite] = [temporaryDirectory(), temporaryDirectory()]
  const pathOf = (name: string) => join(root, name)
  const [directory, drill, declaration] = [pathOf('data'), pathOf('drill'), pathOf('buckets.json')]
  const run = (...args: string[]) => runHosted('backpack', args)
  const webhook = { url: `${url}/events`, secretFile: pathOf('secret') }
  writeFileSync(declaration, JSON.stringify({ buckets: { photos: { webhook } } }))
  writeFileSync(join(oldSite, 'old.jpg'), 'old')
  await (await startBackpack({ directory, buckets: declaration })).close()
  for (const args of [
    ['bucket', 'origin', 'photos', oldSite, '--file', directory, '--yes'],
    ['backup', directory, pathOf('backup')],
  ])
    expect(await run(...args)).toMatchObject({ code: 0 })
  expect((await run('restore', pathOf('backup'), drill, '--drill')).stdout).toContain('This is a drill')
  requests.length = 0

  const { message, anonymous, stop } = await startedCommand(
    [drill, '--buckets', declaration, '--backup-to', pathOf('nightly'), '--request-log', pathOf('log')],
    { BACKPACK_ALERT_URL: `${url}/alerts`, BACKPACK_HEARTBEAT_URL: `${url}/heartbeat` },
  )
  expect(message).toContain('This server is a drill')
  expect(await anonymous.status('PUT', '/photos/a', Buffer.from('a'))).toBe(200)
  expect(await anonymous.status('GET', '/photos/old.jpg')).toBe(404)
  const refusal = { code: 1, stderr: expect.stringContaining('is a drill') as string }
  for (const args of [
    ['bucket', 'notify', 'photos', webhook.url],
    ['bucket', 'origin', 'photos', 's3://old', '--s3-endpoint', url],
    ['disk', 'add', url],
  ])
    expect(await run(...args, '--file', drill)).toMatchObject(refusal)
  expect((await run('alarm', 'test', '--file', drill)).code).toBe(1)
  expect(await run('backup', drill, pathOf('nightly'))).toMatchObject(refusal)
  await stop()
  await (await startBackpack({ directory: drill, heartbeatUrl: `${url}/heartbeat` })).close()
  const disk = join(drill, 'store-1')
  expect(await run('takeover', disk)).toMatchObject({ code: 0 })
  const successor = await startedCommand([disk, '--buckets', declaration])
  expect(successor.message).toContain('This server is a drill')
  await successor.stop()
  expect([requests, existsSync(pathOf('nightly')), existsSync(pathOf('log'))]).toEqual([[], false, false])
})
