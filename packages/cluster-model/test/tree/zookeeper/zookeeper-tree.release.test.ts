// @module-tag zookeeper
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { until } from '@backpack/test-cluster/until'
import { createServer } from 'node:net'
import { describe, expect, test, vi } from 'vitest'
import { nodeBytesMax, operationMs } from '../../../src/tree/tree-rules.js'
import { ZooKeeperTree } from '../../../src/tree/zookeeper/zookeeper-tree.js'
import { freezeClock } from '../../freeze-clock.js'
import { bytes, counter, textOf } from '../tree-contract.js'
import { describeEachClient, useClient } from './zookeeper-clients.js'
import { lastingSessionMs, statesOf, useZooKeeper } from './zookeeper-backend.js'

const zooKeeper = useZooKeeper()

describeEachClient('ZooKeeperTree.open', () => {
  test('a missing root is created with all its ancestors, and an existing one is preserved', async () => {
    const tree = await zooKeeper.open({ root: `${zooKeeper.root}/deep/er` })
    await tree.create('/queue', bytes('x'))
    const again = await zooKeeper.open({ root: `${zooKeeper.root}/deep/er` })
    expect(await again.children('/')).toEqual(['queue'])
    const above = await zooKeeper.open({ root: '/' })
    expect(await textOf(above, `${zooKeeper.root}/deep/er/queue`)).toBe('x')
    expect(await above.children('/')).toContain('backpack')
  })

  test('hosts that do not respond, do not resolve or do not exist throw TREE_AWAY that names them', async () => {
    const nobody = `127.0.0.1:${await freePort()}`
    for (const servers of [nobody, 'no-such-host.invalid:2181', `${nobody},no-such-host.invalid:2181`]) {
      const opening = ZooKeeperTree.open({ servers, root: zooKeeper.root, connectTimeoutMs: 500 })
      await expect(opening).rejects.toMatchObject({
        code: 'TREE_AWAY',
        details: { servers: servers.replace(',', ', ') },
      })
    }
  })

  test('a server that starts during the connection attempts is found', async () => {
    zooKeeper.proxy.cut({ refuse: true })
    const opening = zooKeeper.openThroughProxy()
    setTimeout(() => zooKeeper.proxy.accept(), 700)
    expect((await opening).state).toBe('connected')
  })

  test('one running server of three is enough', async () => {
    const nobody = [await freePort(), await freePort()].map((port) => `127.0.0.1:${port}`)
    const tree = await zooKeeper.open({ servers: [...nobody, zooKeeper.ensemble.connectString].join(',') })
    expect(tree.state).toBe('connected')
  })

  test('a server that accepts connections and never responds is skipped', async () => {
    const silent = createServer((socket) => socket.on('error', () => undefined).resume())
    const servers = `127.0.0.1:${await listenOnFreePort(silent)},${zooKeeper.ensemble.connectString}`
    // Each client begins with a random server.
    const trees = await Promise.all(
      Array.from({ length: 6 }, () =>
        zooKeeper.open({ servers, sessionTimeoutMs: 3_000, connectTimeoutMs: 60_000 }),
      ),
    )
    for (const tree of trees) await until(() => tree.state === 'connected', 'it is connected')
  })

  test('the log names the client and the reason for it', async () => {
    const info = vi.fn()
    await zooKeeper.open({ log: { info, warn() {} } })
    const client = process.env['BACKPACK_ZOOKEEPER_CLIENT']
    const reason = `BACKPACK_ZOOKEEPER_CLIENT is ${client}`
    expect(info).toHaveBeenCalledWith(expect.objectContaining({ client, reason }), 'connected to ZooKeeper')
  })

  test('invalid options throw INVALID_OPTIONS with all problems', async () => {
    const opening = ZooKeeperTree.open({ servers: 'nowhere', root: 'backpack/' })
    await expect(opening).rejects.toMatchObject({
      code: 'INVALID_OPTIONS',
      details: { problems: [expect.stringContaining('servers'), expect.stringContaining('root')] as unknown },
    })
  })
})

describeEachClient('a large node', () => {
  test('that arrives in many chunks does not end the session', async () => {
    freezeClock()
    const tree = await zooKeeper.openThroughProxy({ sessionTimeoutMs: lastingSessionMs })
    const states = statesOf(tree)
    await tree.create('/large', Buffer.alloc(nodeBytesMax, 'x'))
    zooKeeper.proxy.sendInPieces(20_000)
    for (let round = 0; round < 2; round++) {
      expect((await tree.get('/large'))?.data.length).toBe(nodeBytesMax)
    }
    expect(states).toEqual([])
  })
})

describeEachClient('an idle session', () => {
  test('outlives its timeout on one connection', async () => {
    freezeClock()
    const tree = await zooKeeper.openThroughProxy({ sessionTimeoutMs: lastingSessionMs })
    const states = statesOf(tree)
    await until(() => zooKeeper.proxy.pings > 3, 'a whole timeout has passed')
    expect(states).toEqual([])
  })
})

describeEachClient('a watch', () => {
  test('on the children of a node that is created while the watch is being armed fires for them', async () => {
    const tree = await zooKeeper.openThroughProxy({ sessionTimeoutMs: lastingSessionMs })
    const other = await zooKeeper.open()
    // It requests the children and, getting none, checks whether the node exists: it is created in between.
    zooKeeper.proxy.delayNext('exists', async () => {
      await other.create('/parent', bytes(''))
      await other.create('/parent/one', bytes(''))
    })
    const count = counter()
    tree.watchChildren('/parent', count.tell)
    await until(() => count.told > 0, 'the child is told of')
    expect(await tree.children('/parent')).toEqual(['one'])
  })

  test('on a node that changes again before the watch is rearmed fires for both changes', async () => {
    freezeClock()
    const tree = await zooKeeper.openThroughProxy({ sessionTimeoutMs: lastingSessionMs })
    const other = await zooKeeper.open()
    const count = counter()
    tree.watchNode('/queue', count.tell)
    await tree.get('/queue')
    zooKeeper.proxy.delayNext('exists', async () => {
      await until(() => count.told === 1, 'the first change is told of')
      await other.set('/queue', bytes('two'), 0)
    })
    await other.create('/queue', bytes('one'))
    await until(() => count.told === 2, 'the second change is told of')
  })
})

describeEachClient('a link that is lost', () => {
  test('comes back with the same session: ephemeral nodes stay, watches fire once per change', async () => {
    freezeClock()
    const tree = await zooKeeper.openThroughProxy({ sessionTimeoutMs: lastingSessionMs })
    const other = await zooKeeper.open()
    const states = statesOf(tree)
    await tree.create('/fleeting', bytes(''), { ephemeral: true })
    const node = counter()
    const children = counter()
    tree.watchNode('/queue', node.tell)
    tree.watchChildren('/', children.tell)
    for (let round = 1; round <= 2; round++) {
      zooKeeper.proxy.cut()
      await until(() => states.length === 2 * round, 'the link is lost and back')
    }
    expect(states.at(-1)).toBe('connected')
    expect(await tree.get('/fleeting')).toMatchObject({ ephemeral: 'own' })
    expect(node.told).toBeGreaterThanOrEqual(2)
    expect(children.told).toBeGreaterThanOrEqual(2)
    const [nodeBefore, childrenBefore] = [node.told, children.told]
    await other.create('/queue', bytes(''))
    await until(() => node.told > nodeBefore && children.told > childrenBefore, 'the creation is told')
    await other.set('/queue', bytes('x'), 0)
    await until(() => node.told > nodeBefore + 1, 'the change is told')
    await tree.get('/queue')
    expect([node.told, children.told]).toEqual([nodeBefore + 2, childrenBefore + 1])
  })

  test('silently is detected, and the session and its watches continue on a new connection', async () => {
    const tree = await zooKeeper.openThroughProxy({ sessionTimeoutMs: 10_000 })
    const states = statesOf(tree)
    await tree.create('/fleeting', bytes(''), { ephemeral: true })
    const count = counter()
    tree.watchNode('/queue', count.tell)
    await tree.get('/queue')
    zooKeeper.proxy.silence()
    await until(() => states.includes('away') && tree.state === 'connected', 'the link is lost and back')
    expect(await tree.get('/fleeting')).toMatchObject({ ephemeral: 'own' })
    const before = count.told
    await (await zooKeeper.open()).create('/queue', bytes(''))
    await until(() => count.told > before, 'the watch fires')
  })

  test('in the middle of a response leaves no partial data for the next connection', async () => {
    freezeClock()
    const tree = await zooKeeper.openThroughProxy({ sessionTimeoutMs: lastingSessionMs })
    const states = statesOf(tree)
    const data = Buffer.alloc(10_000, 'x')
    await tree.create('/large', data)
    zooKeeper.proxy.truncateNextLargeResponse()
    expect((await tree.get('/large'))?.data).toEqual(data)
    expect(states).toEqual(['away', 'connected'])
  })

  test('a change made meanwhile is notified afterwards', async () => {
    const [tree, other] = [await zooKeeper.openThroughProxy(), await zooKeeper.open()]
    let seen: string | undefined
    tree.watchNode('/queue', () => {
      textOf(tree, '/queue').then(
        (text) => {
          seen = text
        },
        () => undefined,
      )
    })
    zooKeeper.proxy.cut({ refuse: true })
    await until(() => tree.state === 'away', 'the loss is noticed')
    await other.create('/queue', bytes('made meanwhile'))
    zooKeeper.proxy.accept()
    await until(() => seen === 'made meanwhile', 'the change is seen')
  })

  test('operations meanwhile throw TREE_AWAY, and resume automatically after a short outage', async () => {
    const clock = freezeClock()
    const tree = await zooKeeper.openThroughProxy()
    await tree.create('/queue', bytes('one'))
    zooKeeper.proxy.cut()
    const [node, version] = await Promise.all([tree.get('/queue'), tree.set('/queue', bytes('two'), 0)])
    expect([node?.data.length, version]).toEqual([3, 1])
    zooKeeper.proxy.cut({ refuse: true })
    await until(() => tree.state === 'away', 'the loss is noticed')
    const requested = [
      () => tree.get('/queue'),
      () => tree.children('/'),
      () => tree.set('/queue', bytes('three'), 1),
      () => tree.create('/other', bytes('')),
      () => tree.remove('/queue'),
    ]
    const refused = requested.map((request) => expect(request()).rejects.toMatchObject({ code: 'TREE_AWAY' }))
    clock.advance(operationMs)
    await Promise.all(refused)
    // By now nobody waits for the connection any more.
    for (const request of requested) await expect(request()).rejects.toMatchObject({ code: 'TREE_AWAY' })
    zooKeeper.proxy.accept()
    await until(() => tree.state === 'connected', 'the link is back')
    expect(await textOf(tree, '/queue')).toBe('two')
    expect(await tree.children('/')).toEqual(['queue'])
  })

  test('and noticed first by requests, not by the client, also makes the tree unreachable', async () => {
    const tree = await zooKeeper.openThroughProxy()
    zooKeeper.proxy.cut({ refuse: true })
    // The first is still sent, to a closed socket; the response is a connection error.
    const requested = Array.from({ length: 5 }, () => tree.get('/queue'))
    const settled = Promise.allSettled(requested)
    await until(() => tree.state === 'away', 'the loss is noticed')
    for (const { status } of await settled) expect(status).toBe('rejected')
    expect(tree.state).toBe('away')
    zooKeeper.proxy.accept()
    await until(() => tree.state === 'connected', 'the link is back')
    expect(await tree.get('/queue')).toBeUndefined()
  })

  test('a tree can be closed while it is unreachable', async () => {
    const tree = await zooKeeper.openThroughProxy()
    zooKeeper.proxy.cut({ refuse: true })
    await until(() => tree.state === 'away', 'the loss is noticed')
    await tree.close()
    expect(tree.state).toBe('closed')
  })
})

describeEachClient('a server that is killed and started again', () => {
  test('the tree is unreachable, then connected, and watches fire', async () => {
    const tree = await zooKeeper.open()
    const states = statesOf(tree)
    await tree.create('/queue', bytes('one'))
    const count = counter()
    tree.watchNode('/queue', count.tell)
    await tree.get('/queue')
    await zooKeeper.ensemble.killAll()
    await until(() => tree.state === 'away', 'the loss is noticed')
    const before = count.told
    await zooKeeper.ensemble.restartAll()
    await until(() => states.at(-1) === 'connected', 'the link is back')
    expect(count.told).toBeGreaterThan(before)
    expect(await textOf(tree, '/queue')).toBe('one')
    const again = count.told
    await tree.set('/queue', bytes('two'), 0)
    await until(() => count.told > again, 'the change is told')
  })
})

// The native client blocks the process while it closes, and with it the servers of these tests.
describe('the JavaScript client', () => {
  useClient('javascript')

  test('closes although the server does not confirm it', async () => {
    const tree = await zooKeeper.openThroughProxy({ sessionTimeoutMs: 10_000 })
    zooKeeper.proxy.silence()
    await tree.close()
    expect(tree.state).toBe('closed')
  })

  test.each([
    ['another protocol', Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n')],
    ['a frame without fields', Buffer.alloc(4)],
  ])('throws TREE_AWAY if a server responds with %s', async (_, response) => {
    const server = createServer((socket) =>
      socket
        .on('error', () => undefined)
        .resume()
        .write(response),
    )
    const servers = `127.0.0.1:${await listenOnFreePort(server)}`
    await expect(zooKeeper.open({ servers, connectTimeoutMs: 500 })).rejects.toMatchObject({
      code: 'TREE_AWAY',
    })
  })
})
