// The headers of a plain request that only stores know.
import { FastPathRequest, type OwnHeaders } from '@backpack/http-server'
import { type Fence, fenceHeader, hasTrailingDeadline, parseFence } from '@backpack/protocol'
import { parseVersion } from '../../engine/volume/blob-version.js'

const versionHeader = 'x-backpack-version'
/** The signature of a daemon. It does not change a response, so it matters only for a request with a body. */
const signatureHeader = 'x-backpack-signature'

export interface StoreHeaders {
  /** The version of a copy. */
  readonly version: bigint | undefined
  readonly signature: string | undefined
  readonly fence: Fence | undefined
  /** The fence as it was sent and signed. */
  readonly fenceText: string | undefined
}

export const storeHeaders: OwnHeaders<StoreHeaders> = {
  withBody: new Set([versionHeader, signatureHeader, fenceHeader]),
  withoutBody: new Set([fenceHeader]),
  ignored: new Set([signatureHeader]),
  read(values) {
    const text = values.get(versionHeader)
    const version = text === undefined ? undefined : parseVersion(text)
    if (text !== undefined && version === undefined) return undefined
    const fenceText = values.get(fenceHeader)
    const fence = fenceText === undefined ? undefined : parseFence(fenceText)
    if (fenceText !== undefined && (fence === undefined || hasTrailingDeadline(fence))) return undefined
    return { version, signature: values.get(signatureHeader), fence, fenceText }
  },
}

export class StoreRequest extends FastPathRequest<StoreHeaders> {
  constructor() {
    super(storeHeaders)
  }
}
