// A 1.1.0 cluster is upgraded daemon by daemon under S3 load. The feature gate refuses, then opens, and 1.1.0 fails closed afterwards.
// @module-tag redis
// @module-tag release-1-1-0
// @module-tag zookeeper-native
// @module-tag zookeeper
import { describe, expect, it } from 'vitest'
import { releaseFolder } from '../../../tools/setup/releases.mjs'
import type { Daemon } from '../../src/cluster/daemon.js'
import { TestCluster } from '../../src/cluster/test-cluster.js'
import { until } from '../../src/helpers/until.js'
import { Client, Load } from './s3-load.js'

const limitMs = 40 * 60_000

describe('a 1.1.0 cluster with buckets', () => {
  it.each(['coordinators', 'stores'])(
    'is upgraded under load, %s first',
    { timeout: limitMs },
    async (first) => {
      await using cluster = await TestCluster.start({
        formerWorkspace: releaseFolder('1.1.0'),
        shardCount: 2,
        replicators: 1,
        s3: true,
        clusterSecret: 'the secret of this cluster',
      })
      const client = new Client(cluster)
      expect((await client.ask(1, 'PUT /old')).status).toBe(200)
      await until(async () => (await client.once(2, 'HEAD /old')).status === 200, 'both know the bucket')
      const [stores, replicator] = [[...cluster.stores.values()], cluster.replicator(1)]
      const [one, other] = [cluster.coordinator(1), cluster.coordinator(2)]
      const order: Daemon[] =
        first === 'stores' ? [...stores, one, other, replicator] : [one, replicator, other, ...stores]
      const load = new Load(client)
      await load.during(async (moreRounds) => {
        for (const daemon of order) {
          await moreRounds()
          if (daemon === order.at(-1)) {
            const named =
              daemon === replicator ? 'upgrade the replicator on' : 'upgrade the store of server 4'
            expect(await client.ask(1, 'PUT /new')).toMatchObject({
              status: 409,
              text: expect.stringContaining(named) as string,
            })
            await expect(cluster.admin('bucket', 'add', 'new')).rejects.toThrow(named)
          }
          await daemon.upgrade()
        }
        await moreRounds()
      })
      await until(async () => (await cluster.queueLength()) === 0, 'the queue is empty', limitMs)
      for (const through of [1, 2]) await load.verify(through)

      expect((await client.ask(1, 'PUT /new')).status).toBe(200)
      expect((await client.ask(1, 'PUT /new/a', { body: 'new' })).status).toBe(200)
      await other.downgrade()
      await other.restart()
      await load.verify(2)
      await load.round()
      const lines = [
        'GET /new/a',
        'HEAD /new/a',
        'GET /new/b',
        'GET /new',
        'PUT /new/a',
        'DELETE /new/a',
        'POST /new/a?uploads',
        'DELETE /new',
      ]
      for (const line of lines) expect([line, (await client.once(2, line)).status]).toEqual([line, 503])
      expect(
        (await client.once(2, 'PUT /old/b', { headers: { 'x-amz-copy-source': '/new/a' } })).status,
      ).toBe(503)
      expect((await client.once(2, 'PUT /new')).status).toBe(409)
      expect((await client.once(1, 'PUT /newer')).text).toContain('upgrade the coordinator on')
      // An edit by 1.1.0 keeps the fields that it does not know.
      const rule = '<CORSRule><AllowedOrigin>*</AllowedOrigin><AllowedMethod>GET</AllowedMethod></CORSRule>'
      const body = `<CORSConfiguration>${rule}</CORSConfiguration>`
      expect((await client.once(2, 'PUT /new?cors', { body })).status).toBe(200)
      await until(async () => (await client.once(1, 'GET /new?cors')).status === 200, 'the edit is known')
      expect((await client.ask(1, 'GET /new/a')).text).toBe('new')
      expect((await client.once(2, 'GET /new/a')).status).toBe(503)
    },
  )
})
