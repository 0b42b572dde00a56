// @module-tag zookeeper
// Servers with ACLs, and servers that demand authentication.
import { ZooKeeperEnsemble } from '@backpack/test-cluster/servers/zookeeper-ensemble'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { ZooKeeperConnection } from '../../../src/tree/zookeeper/connection.js'
import { ZooKeeperLink } from '../../../src/tree/zookeeper/link.js'
import { chooseZooKeeperClient } from '../../../src/tree/zookeeper/choose-client.js'
import { opcodes } from '../../../src/tree/zookeeper/wire.js'
import { useZooKeeper } from './zookeeper-backend.js'
import { describeEachClient } from './zookeeper-clients.js'

const zooKeeper = useZooKeeper()
const permissions = { read: 1, create: 4 }

let guarded: ZooKeeperEnsemble
beforeAll(async () => {
  guarded = await ZooKeeperEnsemble.start({
    settings: [
      'sessionRequireClientSASLAuth=true',
      'authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
    ],
  })
})
afterAll(() => guarded.close())

function serverOf({ connectString }: ZooKeeperEnsemble) {
  return { host: '127.0.0.1', port: Number(connectString.split(':')[1]) }
}

/** Leaves everybody only these permissions for a znode. */
async function restrict(path: string, allowed: number): Promise<void> {
  const connected = vi.fn()
  const connection = new ZooKeeperConnection({
    server: serverOf(zooKeeper.ensemble),
    session: { id: 0n, password: Buffer.alloc(16), timeoutMs: 10_000, lastZxid: 0n },
    connectTimeoutMs: 60_000,
    connected,
    changed() {},
  })
  await expect.poll(() => connected).toHaveBeenCalled()
  const response = await connection.request(
    opcodes.setAcl,
    [path, 1, allowed, 'world', 'anyone', -1],
    () => {},
  )
  connection.destroy()
  expect(response.outcome).toBe('done')
}

describeEachClient('ZooKeeper with access control', () => {
  test('only the missing parts of the root need the permission to create', async () => {
    const { root } = zooKeeper
    await zooKeeper.open({ root: `${root}/teams/present` })
    await restrict(root, permissions.read)
    await restrict(`${root}/teams`, permissions.create)
    for (const name of ['present', 'new/deep']) {
      const tree = await zooKeeper.open({ root: `${root}/teams/${name}` })
      await tree.create('/a', Buffer.alloc(0))
    }
    await expect(zooKeeper.open({ root: `${root}/other` })).rejects.toThrow(
      /about \S+\/other \(its code -102\): a permission is missing/,
    )
  })

  test('a server that demands authentication is named as such, once, however often it is tried', async () => {
    const warn = vi.fn()
    const emitWarning = vi.spyOn(process, 'emitWarning')
    onTestFinished(() => emitWarning.mockRestore())
    const choice = await chooseZooKeeperClient()
    const start = vi.fn(choice.start)
    const link = new ZooKeeperLink(
      {
        servers: [serverOf(guarded)],
        sessionTimeoutMs: 10_000,
        log: { info() {}, warn },
        choice: { ...choice, start },
      },
      { stateChanged() {}, connected() {}, changed() {} },
    )
    const opening = link.open(600_000).catch((error: unknown) => error)
    await expect.poll(() => start.mock.calls.length, { timeout: 120_000 }).toBeGreaterThan(11)
    await link.close()
    const reason = expect.stringContaining('demands authentication') as unknown
    expect(await opening).toMatchObject({ code: 'TREE_AWAY', message: reason })
    expect(warn.mock.calls).toEqual([[{ code: -124 }, reason]])
    expect(emitWarning).not.toHaveBeenCalled()
  })
})
