import { afterEach, expect, test, vi } from 'vitest'
import { chooseZooKeeperClient, explainLoadError } from '../../../src/tree/zookeeper/choose-client.js'
import { ZooKeeperTree } from '../../../src/tree/zookeeper/zookeeper-tree.js'

afterEach(() => void vi.unstubAllEnvs())

test('the variable forces the JavaScript client', async () => {
  vi.stubEnv('BACKPACK_ZOOKEEPER_CLIENT', 'javascript')
  expect(await chooseZooKeeperClient()).toMatchObject({
    name: 'javascript',
    reason: 'BACKPACK_ZOOKEEPER_CLIENT is javascript',
  })
})

test('an unknown value is refused with a list of the valid ones', async () => {
  vi.stubEnv('BACKPACK_ZOOKEEPER_CLIENT', 'js')
  await expect(ZooKeeperTree.open({ servers: '127.0.0.1:1', root: '/backpack' })).rejects.toMatchObject({
    code: 'INVALID_OPTIONS',
    message: 'BACKPACK_ZOOKEEPER_CLIENT must be auto, native or javascript, not "js"',
  })
})

// tools/test/install/zookeeper-client.release.test.ts provokes the first three with real installations.
test.each([
  ['ERR_MODULE_NOT_FOUND', "Cannot find package 'zookeeper'", /is not installed/],
  [undefined, 'No native build was found for platform=linux\n  loaded from: /app', /is not built/],
  ['ERR_DLOPEN_FAILED', "Module did not self-register: 'zookeeper.node'.", /another version of Node/],
  ['ERR_DLOPEN_FAILED', 'was compiled using\nNODE_MODULE_VERSION 115.', /another version of Node/],
  ['ERR_DLOPEN_FAILED', 'zookeeper.node: undefined symbol: _ZN2v86Object3Set', /another version of Node/],
  ['ERR_DLOPEN_FAILED', 'zookeeper.node: invalid ELF header', /does not load: .*invalid ELF header/],
])('%s %j is explained', (code, message, explanation) => {
  const error = Object.assign(new Error(message), { code })
  expect(explainLoadError(error)).toMatch(explanation)
})
