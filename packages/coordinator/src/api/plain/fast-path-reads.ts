// Serves plain reads on the fast path from a node of the shard, like serve-photo.ts.
import type { Shard } from '@backpack/cluster-model'
import { clientOfAddress, type FastPathConnection, type FastPathRequest } from '@backpack/http-server'
import { pathOfName } from '@backpack/protocol'
import { KnownHeads, readPlainly } from '@backpack/store-client'
import { readFromNodes } from '../../core/read/read-from-nodes.js'
import { responseTo, blobMissing, type JsonResponse } from '../common/responses.js'
import type { FastPathContext } from '../common/fast-path-context.js'
import { plainName } from './plain-name.js'
import { ReadingClient } from '../common/reading-client.js'

interface Read {
  readonly method: 'GET' | 'HEAD'
  readonly shard: Shard
  readonly name: string
  readonly request: Buffer
}

/** The request to the node needs a full HTTP client. */
class NotPlain extends Error {}

export class FastPathReads {
  readonly #context: FastPathContext
  readonly #heads: KnownHeads

  constructor(context: FastPathContext) {
    this.#context = context
    this.#heads = new KnownHeads(() => context.answers.date())
  }

  /** `bytes` are the request that was parsed last. Returns false if node:http must handle it. */
  take(connection: FastPathConnection, request: FastPathRequest<unknown>, bytes: Buffer): boolean {
    const { watch, rules, connections } = this.#context
    const address = request.nameText() ?? ''
    const colon = address.indexOf(':')
    const shard = colon < 1 ? undefined : watch.snapshot.shards.get(address.slice(0, colon))
    // The address may have a query that is not part of the name.
    if (shard?.access !== 'open' || address.includes('?')) return false
    const name = plainName(address.slice(colon + 1))
    if (name === undefined) return false
    const method = request.method === 'HEAD' ? 'HEAD' : 'GET'
    const read: Read = { method, shard, name, request: Buffer.from(bytes) }
    connections.begin(connection)
    rules.takeTurn(
      () => clientOfAddress(connection.socket.remoteAddress),
      () => void this.#respond(connection, read),
    )
    return true
  }

  async #respond(connection: FastPathConnection, read: Read): Promise<void> {
    const { reads: stores, served, log, connections } = this.#context
    const { method, shard, name } = read
    const path = pathOfName(name)
    const lifetime = { maxAgeSeconds: shard.maxAgeSeconds }
    const client = new ReadingClient(this.#context, connection)
    const heads = this.#heads
    try {
      const { outcome } = await readFromNodes(this.#context, { shard, name }, async (node) => {
        const result = await readPlainly({ stores, node, method, path, lifetime, heads }, client)
        if (result === undefined) throw new NotPlain()
        return result
      })
      if (outcome === 'missing') this.#sendJson(connection, client, blobMissing, method)
    } catch (thrown) {
      if (thrown instanceof NotPlain) {
        connections.finish(connection, read.request)
        return
      }
      const [, target = ''] = read.request.toString('latin1').split(' ', 2)
      this.#sendJson(connection, client, responseTo(thrown, { method, target, log }), method)
    }
    served.countPhotoAnswer(method, client.status)
    connections.finish(connection, undefined)
  }

  #sendJson(
    connection: FastPathConnection,
    client: ReadingClient,
    response: JsonResponse,
    method: Read['method'],
  ): void {
    client.status = response.status
    if (client.isGone()) return
    const { connections, answers } = this.#context
    connections.write(connection, answers.json(response, { isHead: method === 'HEAD' }))
  }
}
