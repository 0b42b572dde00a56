// `backpack-cluster repair` with a real replicator, on a model in a file and one in ZooKeeper.
// @module-tag zookeeper
import type { ZooKeeperEnsemble } from '@backpack/test-cluster/servers/zookeeper-ensemble'
import { emptyZooKeeper } from '@backpack/test-cluster/shared-servers'
import { beforeAll, describe, expect, test } from 'vitest'
import { startCluster } from '../cli-cluster.js'

let zooKeeper: ZooKeeperEnsemble

beforeAll(async () => {
  zooKeeper = await emptyZooKeeper()
})

describe.each(['file', 'zookeeper'] as const)('with the model in a %s', (kind) => {
  test('reports the differences, repairs them, and reports that the nodes are equal', async () => {
    const { nodes, run, startReplicator } = await startCluster(kind === 'file' ? undefined : zooKeeper)
    await startReplicator()
    // The first repair of new nodes may not have begun yet, and would copy the photos below. A requested one replaces it.
    expect(await run('repair', '--watch')).toMatchObject({ code: 0 })
    const [one, two] = nodes
    const version = 7n << 16n
    for (const name of ['a', 'b', 'c']) await one.store.put(name, Buffer.from(name), { version })
    await two.store.put('d', Buffer.from('d'), { version })

    const compared = await run('repair', '--dry-run')
    expect(compared).toMatchObject({
      code: 1,
      stdout: 'Shard 1: its stores DIFFER\n  store 1 lacks 1 photo\n  store 2 lacks 3 photos\n',
    })
    expect(await two.read('a')).toBeUndefined()

    const node = await run('repair', '--node', '1', '--watch')
    expect(node).toMatchObject({ code: 0, stdout: 'Shard 1: 1 photo copied, store 1 has everything\n' })

    const mended = await run('repair', '--shard', '1', '--watch', '--json')
    expect(mended.code).toBe(0)
    const last = mended.stdout.trimEnd().split('\n').at(-1) ?? ''
    expect(JSON.parse(last)).toMatchObject({ shard: '1', finished: true, result: { equal: true, copied: 3 } })
    expect((await two.read('a'))?.toString()).toBe('a')
    expect(await run('repair', '--dry-run')).toMatchObject({
      code: 0,
      stdout: 'Shard 1: its stores are equal\n',
    })

    await two.stop()
    const away = await run('repair', '--watch')
    expect(away.code).toBe(1)
    expect(away.stdout).toMatch(/^Shard 1: NOT COMPLETE\n {2}store 2 was not compared completely: /)
  })
})

test('reports at once that no replicator runs, and leaves no request behind', async () => {
  const { tree, run } = await startCluster()
  expect(await run('repair')).toEqual({
    code: 1,
    stdout: '',
    stderr:
      'No replicator is running, so the stores cannot be compared or repaired.\n' +
      'Start one: backpack-replicator <ZooKeeper servers> <root>\n',
  })
  expect((await tree.children('/repair-requests')) ?? []).toEqual([])
})

test.each([
  { args: ['--shard', '7'], code: 1, says: 'There is no shard 7.' },
  { args: ['--node', '7'], code: 1, says: 'There is no store 7.' },
  { args: ['--shard'], code: 2, says: 'shard: needs a value' },
])('$args is refused', async ({ args, code, says }) => {
  const { run } = await startCluster()
  expect(await run('repair', ...args)).toMatchObject({ code, stderr: `${says}\n` })
})
