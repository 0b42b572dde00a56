// The headers of a plain request that only stores know.
import { FastPathRequest, type OwnHeaders } from '@backpack/http-server'
import {
  attributeHeaders,
  type BlobHeaders,
  type Fence,
  fenceHeader,
  hasTrailingDeadline,
  parseFence,
  protocolHeader,
} from '@backpack/protocol'
import { parseVersion } from '../../engine/volume/blob-version.js'
import { otherProtocolOf } from '../request-protocol.js'

const versionHeader = 'x-backpack-version'
const signatureHeader = 'x-backpack-signature'

export interface StoreHeaders {
  /** The version of a copy. */
  readonly version: bigint | undefined
  readonly signature: string | undefined
  readonly fence: Fence | undefined
  /** The fence as it was sent and signed. */
  readonly fenceText: string | undefined
  /** The only metadata that the fast path stores. */
  readonly attributes: BlobHeaders | undefined
}

/** Most objects of a bucket have one of them. */
const attributeNames = [
  attributeHeaders.etag,
  attributeHeaders.modifiedAtMs,
  attributeHeaders.checksum,
  attributeHeaders.acl,
]

export const storeHeaders: OwnHeaders<StoreHeaders> = {
  withBody: new Set([versionHeader, signatureHeader, fenceHeader, protocolHeader, ...attributeNames]),
  withoutBody: new Set([signatureHeader, fenceHeader, protocolHeader]),
  read(values) {
    if (otherProtocolOf((name) => values.get(name)) !== undefined) return undefined
    const text = values.get(versionHeader)
    const version = text === undefined ? undefined : parseVersion(text)
    if (text !== undefined && version === undefined) return undefined
    const fenceText = values.get(fenceHeader)
    const fence = fenceText === undefined ? undefined : parseFence(fenceText)
    if (fenceText !== undefined && (fence === undefined || hasTrailingDeadline(fence))) return undefined
    let attributes: Record<string, string> | undefined
    for (const name of attributeNames) {
      const value = values.get(name)
      if (value !== undefined) (attributes ??= {})[name] = value
    }
    return { version, signature: values.get(signatureHeader), fence, fenceText, attributes }
  },
}

export class StoreRequest extends FastPathRequest<StoreHeaders> {
  constructor() {
    super(storeHeaders)
  }
}
