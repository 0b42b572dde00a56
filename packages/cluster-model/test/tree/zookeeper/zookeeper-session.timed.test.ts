// @module-tag zookeeper
import { until } from '@backpack/test-cluster/until'
import { beforeEach, expect, test } from 'vitest'
import { addServer, addShard, initCluster, resizeShard } from '../../../src/edit/edit-cluster.js'
import { registerDaemon } from '../../../src/register-daemon.js'
import { keepNode } from '../../../src/tree/keep-node.js'
import { watchCluster } from '../../../src/watch/watch-cluster.js'
import { freezeClock } from '../../freeze-clock.js'
import { bytes, counter, textOf } from '../tree-contract.js'
import { TreeProcess } from '../tree-process.js'
import { describeEachClient } from './zookeeper-clients.js'
import { isStopped, lastingSessionMs, statesOf, useZooKeeper } from './zookeeper-backend.js'

const zooKeeper = useZooKeeper()

describeEachClient('a session that expires', () => {
  // Otherwise a tree takes a stall of a busy machine for a stop of its process, and reports more states.
  beforeEach(() => void freezeClock())

  test('is replaced by another: ephemeral nodes are gone, watches fire and work', async () => {
    const [tree, other] = [await zooKeeper.openThroughProxy(), await zooKeeper.open()]
    const states = statesOf(tree)
    await tree.create('/fleeting', bytes(''), { ephemeral: true })
    const node = counter()
    const children = counter()
    tree.watchNode('/fleeting', node.tell)
    tree.watchChildren('/', children.tell)
    await tree.get('/fleeting')
    const before = zooKeeper.proxy.session.id
    await zooKeeper.expireBehindProxy(tree)
    zooKeeper.proxy.accept()
    await until(() => states.at(-1) === 'connected', 'the link is back')
    expect(zooKeeper.proxy.session.id).not.toBe(before)
    expect(await tree.get('/fleeting')).toBeUndefined()
    expect(Math.min(node.told, children.told)).toBeGreaterThan(0)
    const [nodeBefore, childrenBefore] = [node.told, children.told]
    await other.create('/fleeting', bytes('x'))
    await until(() => node.told > nodeBefore && children.told > childrenBefore, 'the watches are told')
  })

  test('many times in a row, leaves one session behind', async () => {
    const tree = await zooKeeper.openThroughProxy()
    const states = statesOf(tree)
    for (let round = 1; round <= 3; round++) {
      const before = zooKeeper.proxy.session.id
      await zooKeeper.expireBehindProxy(tree)
      zooKeeper.proxy.accept()
      await until(
        () => zooKeeper.proxy.session.id !== before && tree.state === 'connected',
        'there is another session',
      )
      await tree.create(`/node-${round}`, bytes(''))
    }
    expect(states.length).toBeGreaterThanOrEqual(6)
    // Two live sessions would each report that they are connected.
    expect(states).toEqual(states.map((_, at) => (at % 2 === 0 ? 'away' : 'connected')))
  })

  test('loses the lock, which is reacquired or passes to a waiter', async () => {
    const tree = await zooKeeper.openThroughProxy({ sessionTimeoutMs: lastingSessionMs })
    const turn = keepNode(tree, '/turn', bytes('one'))
    await until(() => turn.held(), 'it is held')
    await zooKeeper.expireBehindProxy(tree)
    expect(turn.held()).toBe(false)
    zooKeeper.proxy.accept()
    await until(() => turn.held(), 'it is held again')
    const other = await zooKeeper.open()
    const waiting = keepNode(other, '/turn', bytes('two'))
    await until(async () => (await textOf(other, '/turn')) === 'one', 'the other waits')
    await zooKeeper.expireBehindProxy(tree)
    expect(turn.held()).toBe(false)
    await until(() => waiting.held(), 'the other holds it')
    zooKeeper.proxy.accept()
    await until(() => tree.state === 'connected', 'the link is back')
    await tree.get('/turn')
    expect([turn.held(), waiting.held()]).toEqual([false, true])
    await turn.release()
    expect(await textOf(tree, '/turn')).toBe('two')
  })

  test('loses its registration, which is recreated, and a cluster watch catches up', async () => {
    const { proxy } = zooKeeper
    const [tree, admin] = [await zooKeeper.openThroughProxy(), await zooKeeper.open()]
    await initCluster(admin, { queueKey: 'q', queueServers: [] })
    await addServer(admin, { id: '1', url: 'http://one:1', ifExists: 'refuse' })
    await addShard(admin, { id: '1', nodes: ['1'], capacityBytes: 1, ifExists: 'refuse' })
    const watch = await watchCluster(tree)
    const registration = await registerDaemon(tree, { kind: 'coordinator', packageVersion: '1.0.0' })
    await until(
      () => watch.snapshot.daemons.length === 1 && watch.snapshot.shards.get('1')?.capacityBytes === 1,
      'the daemon and the shard are seen',
    )
    const { id: sessionBefore } = proxy.session

    await zooKeeper.expireBehindProxy(tree)
    await expect.poll(() => admin.children('/daemons')).toEqual([])
    await resizeShard(admin, { id: '1', capacityBytes: 2 })
    expect(watch.snapshot.shards.get('1')?.capacityBytes).toBe(1)
    proxy.accept()

    await until(async () => (await admin.children('/daemons'))?.length === 1, 'the registration is back')
    await until(() => watch.snapshot.shards.get('1')?.capacityBytes === 2, 'the change is seen')
    expect(proxy.session.id).not.toBe(sessionBefore)
    await resizeShard(admin, { id: '1', capacityBytes: 3 })
    await until(() => watch.snapshot.shards.get('1')?.capacityBytes === 3, 'further changes are seen')
    await registration.close()
    await until(() => watch.snapshot.daemons.length === 0, 'the registration is gone')
    watch.close()
  })

  test('while no server is reachable is abandoned, and replaced once one is', async () => {
    const said: string[] = []
    const log = { info() {}, warn: (_: object, message: string) => said.push(message) }
    const tree = await zooKeeper.openThroughProxy({ log })
    await tree.create('/fleeting', bytes(''), { ephemeral: true })
    const other = await zooKeeper.open()
    const before = zooKeeper.proxy.session.id
    zooKeeper.proxy.cut({ refuse: true })
    await until(() => said.includes('starting a new ZooKeeper session'), 'the session is given up')
    await until(async () => (await other.get('/fleeting')) === undefined, 'the server has ended the session')
    zooKeeper.proxy.accept()
    await until(() => tree.state === 'connected', 'the link is back')
    expect(zooKeeper.proxy.session.id).not.toBe(before)
    await tree.create('/fleeting', bytes(''), { ephemeral: true })
    expect(await other.get('/fleeting')).toMatchObject({ ephemeral: 'foreign' })
  })
})

describeEachClient('a process that is stopped', () => {
  test('for longer than its session timeout never assumes that it still holds the lock', async () => {
    const tree = await zooKeeper.open()
    const child = await TreeProcess.start(
      { zookeeper: zooKeeper.ensemble.connectString, root: zooKeeper.root },
      { sessionTimeoutMs: 1_000 },
    )
    await child.takeTurn('/turn')
    await until(
      async () => (await child.ask({ what: 'turnLog' })).heldAtMs?.length !== 0,
      'the child says so',
    )
    child.signal('SIGSTOP')
    await until(() => isStopped(child.pid), 'the child has stopped')
    // Only now: on a busy machine the short session may expire, and the child must get the lock back then.
    const turn = keepNode(tree, '/turn', bytes('next'))
    await until(() => turn.held(), 'the next holds it')
    const takenAtMs = Date.now()
    child.signal('SIGCONT')
    let attempts = 0
    // It refuses changes until it has another session.
    await until(
      () => child.create(`/works-again-${attempts++}`, 'x').then(() => true),
      'the child works again',
    )
    const { heldAtMs = [] } = await child.ask({ what: 'turnLog' })
    expect(heldAtMs.filter((heldMs) => heldMs >= takenAtMs)).toEqual([])
    expect(turn.held()).toBe(true)
    await turn.release()
    await until(async () => (await textOf(tree, '/turn')) === String(child.pid), 'the child takes it again')
  })
})

test('the first request after a pause of the process waits for the check of the session', async () => {
  const tree = await zooKeeper.open({ sessionTimeoutMs: 4_000 })
  await tree.create('/kept', bytes('x'))
  freezeClock().advance(60_000)

  expect(tree.state).toBe('away')
  expect(await textOf(tree, '/kept')).toBe('x')
})
