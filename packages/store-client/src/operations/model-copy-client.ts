// Reads the version of a store's copy of the model, and replaces the copy.
import { ClusterError, crc32, formatChecksum, type Secret } from '@backpack/protocol'
import { randomBytes } from 'node:crypto'
import {
  decryptMessage,
  encryptMessage,
  type ModelCopy,
  modelCopyTarget,
  type ModelVersion,
  modelVersionSchema,
} from './model-copy.js'
import { drain, readBytes, errorResponseOf, showNode } from '../node-responses.js'
import type { StoreNode } from '../node-client.js'
import { SentBody } from '../dispatch/sent-body.js'
import { StoreRequests } from '../dispatch/store-requests.js'

const responseBytesMax = 1024 * 1024
const requestMsMax = 60_000

type IdentifiedNode = StoreNode & { readonly storeUuid: string }

/** Its requests throw NODE_AWAY and NODE_REFUSED. */
export class ModelCopyClient implements AsyncDisposable {
  readonly #secret: Secret
  readonly #requests: StoreRequests

  constructor(clusterSecret: Secret) {
    this.#secret = clusterSecret
    this.#requests = new StoreRequests({
      connectionsPerNodeMax: 1,
      connectMs: 2_000,
      silenceMsMax: 10_000,
      clusterSecret,
    })
  }

  /** Undefined if the store has no copy. A result proves that the store has the cluster secret. */
  async version(node: IdentifiedNode): Promise<ModelVersion | undefined> {
    const challenge = randomBytes(16).toString('hex')
    const path = `${modelCopyTarget}?challenge=${challenge}`
    const signal = AbortSignal.timeout(requestMsMax)
    const response = await this.#requests.request(node, { method: 'GET', path, headers: {}, signal })
    if (response.status !== 200) throw await errorResponseOf(node, response)
    const message = await readBytes(response.body, responseBytesMax)
    const text = decryptMessage(this.#secret, { storeUuid: node.storeUuid, challenge }, message)
    if (text === undefined)
      throw new ClusterError(
        'NODE_REFUSED',
        `Store ${showNode(node)} has not proved that it knows the cluster secret`,
        {
          nodeId: node.id,
        },
      )
    return modelVersionSchema.nullable().parse(JSON.parse(text)) ?? undefined
  }

  /** The copy is durable on return. */
  async send(node: IdentifiedNode, copy: ModelCopy): Promise<void> {
    const data = encryptMessage(this.#secret, { storeUuid: node.storeUuid }, JSON.stringify(copy))
    const response = await this.#requests.request(node, {
      method: 'POST',
      path: modelCopyTarget,
      headers: { 'Content-Length': String(data.length), 'Content-Type': 'application/octet-stream' },
      body: new SentBody(data),
      checksum: formatChecksum(crc32(data)),
      signal: AbortSignal.timeout(requestMsMax),
    })
    if (response.status !== 204) throw await errorResponseOf(node, response)
    await drain(response)
  }

  /** Requests in progress fail. */
  close(): Promise<void> {
    return this.#requests.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}
