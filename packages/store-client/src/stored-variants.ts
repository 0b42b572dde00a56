// Leaves the sizes that were made of a photo with a node that has it, and fetches them again. A node may drop a size at any time.
import { crc32, storedVariantBytesMax, pathOfName, variantsTarget } from '@backpack/protocol'
import { blobOf, checksumOfEtag, drain, readBytes, errorResponseOf } from './node-responses.js'
import type { StoreNode } from './node-client.js'
import type { NodeResponse } from './node-exchange.js'
import { SentBody } from './sent-body.js'
import type { StoreRequests } from './store-requests.js'

export interface SizeAddress {
  /** Of the original, as the store knows it. */
  readonly name: string
  /** Of the original: 16 hex digits. */
  readonly version: string
  /** Tells the sizes of one photo apart. See variantKeyPattern. */
  readonly key: string
}

export interface StoredVariant {
  readonly contentType: string
  readonly data: Buffer
}

/** Refusals that only mean that the size is not there. NAME_RESERVED is what an earlier release says. */
const notKeptCodes: ReadonlySet<unknown> = new Set([
  'NOT_FOUND',
  'NAME_RESERVED',
  'NAME_INVALID',
  'NAME_TOO_LONG',
  'BLOB_TOO_LARGE',
  'DISK_FULL',
  'WRITE_FAILED',
])

export class StoredVariants {
  readonly #requests: StoreRequests

  constructor(requests: StoreRequests) {
    this.#requests = requests
  }

  /** Undefined unless the node has the whole size, and serves its original in this version. Throws NODE_AWAY and NODE_REFUSED. */
  async get(node: StoreNode, address: SizeAddress): Promise<StoredVariant | undefined> {
    if (!address.name.isWellFormed()) return undefined
    const headers = { 'X-Backpack-Version': address.version }
    const answer = await this.#requests.ask(node, { method: 'GET', path: pathOf(address), headers })
    if (answer.status !== 200) return requireNotKept(node, answer)
    // A node ends the answer early if it drops the size meanwhile.
    const data = await readBytes(answer.body, storedVariantBytesMax).catch(() => undefined)
    const { etag, contentType } = blobOf(node, answer)
    return data !== undefined && checksumOf(data) === checksumOfEtag(etag) ? { contentType, data } : undefined
  }

  /** Returns whether the node has kept it, in place of one with the same address. Throws NODE_AWAY and NODE_REFUSED. */
  async put(node: StoreNode, address: SizeAddress, { contentType, data }: StoredVariant): Promise<boolean> {
    if (!address.name.isWellFormed() || data.length > storedVariantBytesMax) return false
    const answer = await this.#requests.ask(node, {
      method: 'PUT',
      path: pathOf(address),
      headers: {
        'Content-Length': String(data.length),
        'Content-Type': contentType,
        'X-Backpack-Version': address.version,
      },
      body: new SentBody(data),
      checksum: checksumOf(data),
    })
    const isKept = answer.status === 201
    await (isKept ? drain(answer) : requireNotKept(node, answer))
    return isKept
  }
}

function pathOf({ name, key }: SizeAddress): string {
  return variantsTarget + encodeURIComponent(key.toWellFormed()) + pathOfName(name)
}

function checksumOf(data: Buffer): string {
  return crc32(data).toString(16).padStart(8, '0')
}

async function requireNotKept(node: StoreNode, answer: NodeResponse): Promise<undefined> {
  const refusal = await errorResponseOf(node, answer)
  if (!notKeptCodes.has(refusal.details['code'])) throw refusal
}
