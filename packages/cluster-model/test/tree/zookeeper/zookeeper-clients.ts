// Runs one test body over both ZooKeeper clients.
import { afterEach, beforeEach, describe, vi } from 'vitest'
import type { ClientChoice } from '../../../src/tree/zookeeper/choose-client.js'
import { loadNativeClient } from '../../../src/tree/zookeeper/native-client.js'

/** Where it does not load, its tests are left out. The files with the tag `zookeeper-native` report that. */
const hasNativeClient = await loadNativeClient().then(
  () => true,
  () => false,
)

/** Forces a client in each test of the current suite, also in its child processes. */
export function useClient(name: ClientChoice['name']): void {
  beforeEach(() => void vi.stubEnv('BACKPACK_ZOOKEEPER_CLIENT', name))
  afterEach(() => void vi.unstubAllEnvs())
}

export function describeEachClient(title: string, body: () => void): void {
  for (const name of ['native', 'javascript'] as const) {
    if (name === 'native' && !hasNativeClient) continue
    describe(`${name} client: ${title}`, () => {
      useClient(name)
      body()
    })
  }
}
