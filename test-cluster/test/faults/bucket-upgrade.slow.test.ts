// A 1.1.0 cluster is upgraded daemon by daemon under S3 load. The feature gate refuses, then opens, and 1.1.0 fails closed afterwards.
// @module-tag redis
// @module-tag zookeeper
import { setTimeout } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import type { HttpRequest } from '../../src/cluster/cluster-client.js'
import type { Daemon } from '../../src/cluster/daemon.js'
import { TestCluster } from '../../src/cluster/test-cluster.js'
import { fullFaults } from '../../src/helpers/fault-count.js'
import { until } from '../../src/helpers/until.js'
import { buildRelease } from './build-release.js'

const release = '30f405a'
const limitMs = 40 * 60_000
const retryMs = 100
const triesMax = 600
const firstPart = 'p'.repeat(5 * 2 ** 20)

type Sent = Pick<HttpRequest, 'body' | 'headers'>

/** Anonymous S3 requests through either coordinator. */
class Client {
  readonly #cluster: TestCluster

  constructor(cluster: TestCluster) {
    this.#cluster = cluster
  }

  /** The status is 0 if there was no response. */
  async once(through: number, line: string, sent: Sent = {}) {
    const [method, path = ''] = line.split(' ') as [NonNullable<HttpRequest['method']>, string?]
    const response = await this.#cluster
      .request({ url: this.#cluster.s3Urls.get(through)! }, { method, path, ...sent })
      .catch(() => undefined)
    return {
      status: response?.status ?? 0,
      etag: String(response?.headers['etag']),
      text: String(response?.body),
    }
  }

  /** Repeats a request after a server error, as SDKs do. */
  async ask(through: number, line: string, sent?: Sent) {
    for (let tries = 1; ; tries++) {
      const response = await this.once(through, line, sent)
      if ((response.status > 0 && response.status < 500) || tries === triesMax) return response
      await setTimeout(retryMs)
    }
  }
}

/** Writes of every kind to the bucket `old`. No key is written again after its round. */
class Load {
  /** What each key must hold. Undefined: it was deleted. */
  readonly expected = new Map<string, string | undefined>()
  rounds = 0
  readonly #client: Client

  constructor(client: Client) {
    this.#client = client
  }

  async round(): Promise<void> {
    const [one, other] = this.rounds % 2 === 0 ? [1, 2] : [2, 1]
    const key = (kind: string) => `/old/${kind}-${this.rounds}`
    await Promise.all([
      this.#overwriteAndDelete(key('plain'), key('deleted'), one, other),
      this.#race(key('raced')),
      this.#uploadParts(key('parts'), one, other),
    ])
    this.rounds++
  }

  async #overwriteAndDelete(key: string, deleted: string, one: number, other: number): Promise<void> {
    const client = this.#client
    const { etag } = await client.ask(one, `PUT ${key}`, { body: 'first' })
    const body = key.repeat(this.rounds % 3 === 0 ? 100_000 : 1)
    const { status } = await client.ask(other, `PUT ${key}`, { body, headers: { 'if-match': etag } })
    // A repeated request fails its condition if the first try was stored.
    expect([200, 412]).toContain(status)
    this.expected.set(key, body)
    expect((await client.ask(one, `PUT ${deleted}`, { body: 'x' })).status).toBe(200)
    expect((await client.ask(other, `DELETE ${deleted}`)).status).toBe(204)
    this.expected.set(deleted, undefined)
  }

  async #race(key: string): Promise<void> {
    const put = (through: number) =>
      this.#client.once(through, `PUT ${key}`, { body: `by ${through}`, headers: { 'if-none-match': '*' } })
    const responses = await Promise.all([put(1), put(2)])
    const winners = [1, 2].filter((through) => responses[through - 1]?.status === 200)
    expect(winners.length, key).toBeLessThan(2)
    if (winners.length === 1) this.expected.set(key, `by ${winners[0]}`)
  }

  /** The steps alternate between the coordinators, which may run different versions. */
  async #uploadParts(key: string, one: number, other: number): Promise<void> {
    const client = this.#client
    const [, uploadId] = /<UploadId>(\w+)</.exec((await client.ask(one, `POST ${key}?uploads`)).text) ?? []
    const texts = this.rounds % 4 < 2 ? [key] : [firstPart, key]
    let parts = ''
    for (const [at, body] of texts.entries()) {
      const line = `PUT ${key}?partNumber=${at + 1}&uploadId=${uploadId}`
      const { etag } = await client.ask(at === 0 ? other : one, line, { body })
      parts += `<Part><PartNumber>${at + 1}</PartNumber><ETag>${etag}</ETag></Part>`
    }
    const body = `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`
    const completed = await client.ask(one, `POST ${key}?uploadId=${uploadId}`, { body })
    expect(completed.text).toContain('<CompleteMultipartUploadResult')
    this.expected.set(key, texts.join(''))
  }

  async verify(through: number): Promise<void> {
    for (const [key, body] of this.expected) {
      const { status, text } = await this.#client.ask(through, `GET ${key}`)
      expect([key, status, body === undefined || text === body]).toEqual([
        key,
        body === undefined ? 404 : 200,
        true,
      ])
    }
  }
}

// Building 1.1.0 takes minutes and needs the history of the repository.
describe.runIf(fullFaults)('a 1.1.0 cluster with buckets', () => {
  it.each(['coordinators', 'stores'])(
    'is upgraded under load, %s first',
    { timeout: limitMs },
    async (first) => {
      await using cluster = await TestCluster.start({
        formerWorkspace: buildRelease(release),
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
      let isLoading = true
      const loading = (async () => {
        while (isLoading) await load.round()
      })()
      const moreRounds = () => {
        const wanted = load.rounds + 3
        return Promise.race([loading, until(() => load.rounds >= wanted, 'the load goes on', limitMs)])
      }
      try {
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
          await Promise.race([loading, daemon.upgrade()])
        }
        await moreRounds()
      } finally {
        isLoading = false
        await loading
      }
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
