// Stores the variants of a photo on a node that has the original, and fetches them again. A node may drop a variant at any time.
import {
  type ClusterError,
  crc32,
  formatChecksum,
  storedVariantBytesMax,
  pathOfName,
  variantsTarget,
} from '@backpack/protocol'
import {
  blobOf,
  checksumOfEtag,
  readBytes,
  errorIn,
  errorResponseBytesMax,
  errorResponseOf,
} from '../node-responses.js'
import type { StoredVariant, StoreNode, VariantAddress } from '../node-client.js'
import { SentBody } from '../dispatch/sent-body.js'
import type { StoreRequests } from '../dispatch/store-requests.js'

/** Error codes that only mean that the variant is not stored. */
const notStoredCodes: ReadonlySet<unknown> = new Set([
  'NOT_FOUND',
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

  /** Undefined unless the node has the whole variant, and serves its original in this version. Throws NODE_AWAY and NODE_REFUSED. */
  async get(node: StoreNode, address: VariantAddress): Promise<StoredVariant | undefined> {
    if (!address.name.isWellFormed()) return undefined
    const headers = { 'X-Backpack-Version': address.version }
    const response = await this.#requests.request(node, { method: 'GET', path: pathOf(address), headers })
    if (response.status !== 200) return requireNotStored(await errorResponseOf(node, response))
    // A node ends the response early if it drops the variant meanwhile.
    const data = await readBytes(response.body, storedVariantBytesMax).catch(() => undefined)
    const { etag, contentType } = blobOf(node, response)
    return data !== undefined && checksumOf(data) === checksumOfEtag(etag) ? { contentType, data } : undefined
  }

  /** Returns whether the node has stored it, replacing any variant with the same address. Throws NODE_AWAY and NODE_REFUSED. */
  async put(
    node: StoreNode,
    address: VariantAddress,
    { contentType, data }: StoredVariant,
  ): Promise<boolean> {
    if (!address.name.isWellFormed() || data.length > storedVariantBytesMax) return false
    const request = {
      method: 'PUT',
      path: pathOf(address),
      headers: {
        'Content-Length': String(data.length),
        'Content-Type': contentType,
        'X-Backpack-Version': address.version,
      },
      body: new SentBody(data),
      checksum: checksumOf(data),
      mayRepeat: 'rarely',
    } as const
    const response = await this.#requests.requestWhole(node, request, errorResponseBytesMax)
    const status = response.status
    const text = response.body.toString('utf8')
    response.release()
    if (status !== 201) requireNotStored(errorIn(node, status, text))
    return status === 201
  }
}

function pathOf({ name, key }: VariantAddress): string {
  return variantsTarget + encodeURIComponent(key.toWellFormed()) + pathOfName(name)
}

function checksumOf(data: Buffer): string {
  return formatChecksum(crc32(data))
}

function requireNotStored(error: ClusterError): undefined {
  if (!notStoredCodes.has(error.details['code'])) throw error
}
