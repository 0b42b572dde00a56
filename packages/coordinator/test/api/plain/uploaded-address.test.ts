// `backpack upload` prints the address at which the photo can be read, wherever it was sent.
import { runHosted } from '@backpack/test-cluster/command-host'
import { send } from '@backpack/test-cluster/http-request'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { smallGateway } from '../gateway/small-gateway.js'

it.each([
  ['a store', 'node', '/my%20cat.jpg', ''],
  ['a coordinator', 'port', '/1:my%20cat.jpg', ''],
  ['a bucket of a gateway', 'gatewayPort', '/get/1/my%20cat.jpg', '/upload/1'],
  ['a gateway that chooses', 'gatewayPort', '/get/1/my%20cat.jpg', '/nobucket_upload/'],
] as const)('of %s', async (_name, door, target, path) => {
  const gateway = await smallGateway({ nodesPerShard: [1] })
  const port = door === 'node' ? gateway.node('11').port : gateway[door]
  const file = join(temporaryDirectory(), 'my cat.jpg')
  writeFileSync(file, 'meow')
  const { code, stdout } = await runHosted('backpack', [
    'upload',
    file,
    '--url',
    `http://127.0.0.1:${port}${path}`,
  ])
  expect([code, stdout]).toEqual([0, `Stored http://127.0.0.1:${port}${target} (4 B)\n`])
  expect((await send(port, 'GET', target)).body.toString()).toBe('meow')
})
