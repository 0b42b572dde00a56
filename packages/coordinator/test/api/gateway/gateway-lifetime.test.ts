// The lifecycle of a gateway within its coordinator.
import { smallCluster } from '@backpack/test-cluster/small-cluster'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { send } from '@backpack/test-cluster/http-request'

function configured(proxy: object): string {
  const configFile = join(temporaryDirectory(), 'gateway.json')
  writeFileSync(configFile, JSON.stringify({ proxy }))
  return configFile
}

test('a drained gateway can be replaced by another, and its limits no longer apply', async () => {
  const { coordinator, port, nodes } = await smallCluster({ nodesPerShard: [1] })
  expect(nodes.size).toBe(1)
  const full = { 'free-space-ratio-soft': 1, 'free-space-ratio-hard': 1 }
  const first = await coordinator.listenGateway({
    configFile: configured({ address: '127.0.0.1:0', ...full }),
  })
  const second = { configFile: configured({ address: '127.0.0.1:0' }) }
  await expect(coordinator.listenGateway(second)).rejects.toMatchObject({ code: 'INVALID_OPTIONS' })
  const put = async () => (await send(port, 'PUT', '/a', { body: 'x' })).status
  expect(await put()).toBe(500)
  await first.drain()
  expect(await put()).toBe(200)
  const gateway = await coordinator.listenGateway(second)
  expect((await send(gateway.port, 'GET', '/ping/')).status).toBe(200)
  // Draining the first one again does not affect the second.
  await first.drain()
  await expect(coordinator.listenGateway(second)).rejects.toMatchObject({ code: 'INVALID_OPTIONS' })
})
