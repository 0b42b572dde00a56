// The walk-through of the 2013 coordinator README, command for command: six stores on two servers, three shards, two
// coordinators, two replicators. Its typos are fixed (shard 3 has id 3, store 6 its own port); hosts and ports are ours.
// @module-tag redis
// @module-tag zookeeper
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { pollUntil } from '../src/cluster/poll-until.js'
import { TestCluster } from '../src/cluster/test-cluster.js'

describe('the walk-through of the 2013 README', () => {
  let cluster: TestCluster

  beforeAll(async () => {
    // "Installing Backpack instances. Run six of them", ZooKeeper, and "redis instances on one and two".
    cluster = await TestCluster.start({ shards: 'none', commands: 'separate' })
  })

  afterAll(async () => {
    await cluster.close()
  })

  it('works command for command, with the output of 2013', async () => {
    const run = (name: string, ...args: readonly string[]) =>
      cluster.command(`backpack-coordinator-${name}`, ...args)

    expect(await run('init', cluster.queueKey, cluster.redisServers)).toBe(
      'Servers map initialized\nShards map initialized\nQueue initialized\n',
    )

    for (const server of [1, 2]) {
      const coordinator = cluster.coordinator(await cluster.addCoordinator(server))
      const [, url] = await coordinator.printed(/^coordinator is ready!\nListening to (.+)\n/)
      expect(url).toBe(`${coordinator.url}/`)
    }

    for (const id of [1, 2, 3, 4, 5, 6]) {
      const { url } = cluster.store(id)
      expect(await run('add-server', String(id), url)).toBe(`Added ${url} as ${id}\n`)
    }

    for (const [id, nodes] of [
      ['1', '1,4'],
      ['2', '2,5'],
      ['3', '3,6'],
    ] as const) {
      expect(await run('add-shard', id, nodes, '100gb')).toBe(
        `Made shard ${id} of size 100gb that consist of nodes ${nodes}\n`,
      )
    }
    await pollUntil(
      async () => (await cluster.statsOf(1)).total_shards === 3,
      'the coordinator knows the shards',
    )
    await expect(cluster.put('early.txt', 'no shard is writable')).rejects.toThrow(/500 \{"error":/)

    expect(await run('enable-shard', '1')).toBe('Enabled shard 1 for writing\n')
    for (const id of [1, 2]) {
      await pollUntil(async () => (await cluster.statsOf(id)).writable_shards === 1, 'the shard is writable')
    }

    for (const server of [1, 2]) {
      await cluster
        .replicator(await cluster.addReplicator(server))
        .printed(/^Replicator is ready!\n[^]*Replicator started!\n/)
    }

    // echo 'hello, backpack!' > hello.txt; curl -X PUT -T hello.txt http://two:12002/hi.txt; curl http://one:10001/hi.txt
    const httpRequest = { method: 'PUT', path: '/hi.txt', body: 'hello, backpack!\n' } as const
    const response = await cluster.request(cluster.coordinator(2), httpRequest)
    expect([response.status, response.body.toString().trim()]).toEqual([200, '{"shard_id":"1"}'])
    await cluster.untilCopied('1', 'hi.txt')
    for (const id of [1, 4]) {
      expect((await cluster.getFrom(id, 'hi.txt')).body.toString()).toBe('hello, backpack!\n')
    }
    expect((await cluster.getFrom(2, 'hi.txt')).status).toBe(404)

    for (const id of ['2', '3']) await run('enable-shard', id)
    for (const id of [1, 2]) {
      await pollUntil(
        async () => (await cluster.statsOf(id)).writable_shards === 3,
        'all shards are writable',
      )
    }
    const used = new Set<string>()
    let count = 0
    const areAllUsed = async () => {
      const { shardId } = await cluster.put(`photo ${++count}.jpg`, 'bytes', { through: (count % 2) + 1 })
      return used.add(shardId).size === 3
    }
    await pollUntil(areAllUsed, 'uploads have gone to all shards')
    expect([...used].sort()).toEqual(['1', '2', '3'])

    expect(JSON.parse(await run('dump-shards'))).toEqual(
      Object.fromEntries(
        [...cluster.shards].map(([id, nodes]) => [id, { enabled: true, nodes: placesOf(nodes) }]),
      ),
    )
    expect(await run('print-stats')).toMatch(
      /^Shards:\n1 \[1, 4\]: [^\n]+ \/ 100gb \(\d+%\) rw\n2 \[2, 5\]: [^]+\n3 \[3, 6\]: [^]+\nOverall: [^\n]+ \/ 300gb \(\d+%\)\n$/,
    )
    expect(await run('disable-shard', '3')).toBe('Shard 3 is read-only now\n')
    expect(await run('set-queue', cluster.queueKey, cluster.redisServers)).toBe('Queue info updated!\n')

    let status = ''
    const readStatus = async () => {
      status = await cluster.admin('status', '--verbose')
      return status
    }
    const rows = [...cluster.shards].map(
      ([id, nodes]) => `^ *${id} +${id === '3' ? 'r' : 'rw'} .* ${nodes.join(' up, ')} up$`,
    )
    await expect.poll(readStatus).toMatch(new RegExp(rows.join('[^]*'), 'm'))
    expect(status).toContain(`${cluster.queueKey} on ${cluster.redisServers}`)
    for (const { url } of cluster.coordinators.values()) expect(status).toContain(url)
  })

  function placesOf(nodes: readonly number[]): Record<string, { host: string; port: string }> {
    const place = (id: number) => ({ host: '127.0.0.1', port: String(cluster.store(id).port) })
    return Object.fromEntries(nodes.map((id) => [String(id), place(id)]))
  }
})
