// @module-tag zookeeper
// Trees with a cluster secret.
import { Secret } from '@backpack/protocol'
import { expect, test, vi } from 'vitest'
import { loginOf } from '../../../src/tree/zookeeper/access.js'
import { chooseZooKeeperClient } from '../../../src/tree/zookeeper/choose-client.js'
import { TreeProcess } from '../tree-process.js'
import { lastingSessionMs, useZooKeeper } from './zookeeper-backend.js'
import { describeEachClient } from './zookeeper-clients.js'

const zooKeeper = useZooKeeper()
const [secret, next] = ['the secret of the cluster', 'the next secret of the cluster']
const refused = { code: 'TREE_REFUSED', message: expect.stringContaining('--cluster-secret-file') as unknown }
const data = Buffer.from('a secret key')
const paths = ['/a', '/a/b', '/a/b/c']

/** The paths that a process with this secret can read. It goes around the root of the cluster. */
async function readableWith(clusterSecret: string | undefined, all = ['', ...paths]): Promise<string[]> {
  const tree = await zooKeeper.open({ root: '/', clusterSecret })
  const read = (path: string) =>
    tree.get(`${zooKeeper.root}${path}`).then(
      (node) => (node ? path : `missing ${path}`),
      (error: unknown) => (expect(error).toMatchObject(refused), []),
    )
  return (await Promise.all(all.map(read))).flat()
}

async function createOpenZnodes(): Promise<void> {
  const tree = await zooKeeper.open()
  for (const path of paths) await tree.create(path, data)
}

test('the login is a stored format, and does not contain the secret', async () => {
  expect(await loginOf(new Secret(secret))).toBe(
    'backpack:3dbef3fa39ea49cd6e382f68cb5b62a1ff70aa6b9ffee3b14249566999f54d83',
  )
})

test('by default, a secret selects the client that creates no open znode', async () => {
  expect(await chooseZooKeeperClient({ hasSecret: true })).toMatchObject({ name: 'javascript' })
})

describeEachClient('ZooKeeper with a cluster secret', () => {
  test('old and new znodes admit only those who know it', async () => {
    await createOpenZnodes()
    const stranger = await zooKeeper.open()
    const tree = await zooKeeper.open({ clusterSecret: secret })
    await tree.access!.restrict()
    await tree.create('/new', data)
    await tree.create('/ephemeral', data, { ephemeral: true })
    const all = ['', ...paths, '/new', '/ephemeral']
    expect(await readableWith(secret, all)).toEqual(all)
    for (const clusterSecret of [undefined, next]) {
      expect(await readableWith(clusterSecret, all)).toEqual([])
      await expect(zooKeeper.open({ clusterSecret })).rejects.toMatchObject(refused)
    }
    await expect(stranger.children('/a')).rejects.toMatchObject(refused)
    await expect(stranger.set('/a', data, 0)).rejects.toMatchObject(refused)
    await expect(stranger.create('/a/key', data)).rejects.toMatchObject(refused)
    await expect(stranger.remove('/a/b/c')).rejects.toMatchObject(refused)
  })

  test('a new znode admits whom the root admits, whatever the secret of its creator', async () => {
    await (await zooKeeper.open({ clusterSecret: 'a secret that is wrong' })).create('/a', data)
    expect(await readableWith(undefined, ['/a'])).toEqual(['/a'])
    await (await zooKeeper.open({ clusterSecret: `${secret}\n${next}` })).access!.restrict()
    await (await zooKeeper.open({ clusterSecret: secret })).create('/a/b', data)
    expect(await readableWith(next, ['/a/b'])).toEqual(['/a/b'])
  })

  test('a znode that is created during the restriction is restricted too', async () => {
    const one = await zooKeeper.open({ clusterSecret: secret })
    const two = await zooKeeper.openThroughProxy({
      clusterSecret: secret,
      sessionTimeoutMs: lastingSessionMs,
    })
    zooKeeper.proxy.delayNext('create', () => one.access!.restrict())
    await two.create('/a', data)
    expect(await readableWith(undefined, ['/a'])).toEqual([])
  })

  test('the login is repeated after a lost connection and an expired session', async () => {
    const other = await zooKeeper.open({ clusterSecret: secret })
    await other.access!.restrict()
    const tree = await zooKeeper.openThroughProxy({
      clusterSecret: secret,
      sessionTimeoutMs: lastingSessionMs,
    })
    zooKeeper.proxy.loseNext('create', 'answer')
    await tree.create('/a', data)
    expect(await readableWith(undefined, ['/a'])).toEqual([])

    await zooKeeper.expireBehindProxy(tree)
    zooKeeper.proxy.accept()
    await expect.poll(() => tree.get('/a')).toMatchObject({ data })
    const changed = vi.fn()
    tree.watchChildren('/a', changed)
    await tree.children('/a')
    await other.create('/a/b', data)
    await expect.poll(() => changed).toHaveBeenCalled()
  })

  test('a restriction that was killed is completed by the next one, also during a change of the secret', async () => {
    const { proxy, root } = zooKeeper
    const step = async (clusterSecret: string, outsider?: string) => {
      const options = { clusterSecret, sessionTimeoutMs: lastingSessionMs }
      return {
        clusterSecret,
        outsider,
        child: await TreeProcess.start({ zookeeper: proxy.address, root }, options),
      }
    }
    // The processes start first, because they must not inherit the socket of a native client.
    const steps = [await step(secret), await step(`${next}\n${secret}`), await step(next, secret)]
    await createOpenZnodes()
    for (const { clusterSecret, outsider, child } of steps) {
      const before = await readableWith(outsider)
      proxy.delayNext('setAcl', async () => proxy.loseNext('setAcl', 'answer', () => child.kill()))
      await expect(child.ask({ what: 'restrict' })).rejects.toThrow(/./)
      expect(await readableWith(outsider)).toEqual(before.slice(2))
      expect(await readableWith(clusterSecret)).toEqual(['', ...paths])
      await (await zooKeeper.open({ clusterSecret })).access!.restrict()
      expect(await readableWith(outsider)).toEqual([])
    }
  })
})
