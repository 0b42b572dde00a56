// The response to a posted configuration: how long it applies, and which of its settings do not.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { send } from '@backpack/test-cluster/http-request'
import { aclLine, authorizationOf, smallGateway } from './small-gateway.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

const path = '/update_local_config/'
const Authorization = authorizationOf({ user: 'root', method: 'POST', path })

const sharedGateway = sharedFixture(() =>
  smallGateway({ nodesPerShard: [1], admins: [aclLine('root', 'admin')] }),
)

async function responseTo(proxy: object): Promise<string> {
  const gateway = await sharedGateway()
  const body = JSON.stringify({ proxy })
  const response = await send(gateway.gatewayPort, 'POST', path, { headers: { Authorization }, body })
  expect(response.status).toBe(200)
  return response.body.toString()
}

const inUse = 'The configuration is in use until the file is reloaded: '

test.each([
  [{ 'bucket-update-interval': 600 }, `${inUse}in 600 s, or as soon as it changes\n`],
  [{ 'disable-config-update-for-seconds': 120 }, `${inUse}in 120 s\n`],
  [
    { address: ':9', 'disable-config-update-for-seconds': 120 },
    `${inUse}in 120 s\nproxy.address: is ignored; addresses are read from the file at startup\n`,
  ],
])('%j', async (proxy, text) => {
  expect(await responseTo(proxy)).toBe(text)
})

test('static files stay when a configuration sent over HTTP names no folder', async () => {
  const root = temporaryDirectory()
  writeFileSync(join(root, 'about.txt'), 'about us')
  const gateway = await smallGateway({
    nodesPerShard: [1],
    admins: [aclLine('root', 'admin')],
    proxy: { root },
  })
  const read = async () => (await send(gateway.gatewayPort, 'GET', '/about.txt')).body.toString()
  expect(await read()).toBe('about us')
  const body = JSON.stringify({ proxy: { headers: { 'X-New': '1' } } })
  const response = await send(gateway.gatewayPort, 'POST', path, { headers: { Authorization }, body })
  expect([response.status, await read()]).toEqual([200, 'about us'])
})
