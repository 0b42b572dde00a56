// The headers of a plain request that only stores know.
import { FastPathRequest, type OwnHeaders } from '@backpack/http-server'
import { parseVersion } from '../../engine/volume/blob-version.js'

const versionHeader = 'x-backpack-version'
/** The signature of a daemon. It does not change a response, so it matters only for a request with a body. */
const signatureHeader = 'x-backpack-signature'

export interface StoreHeaders {
  /** The version of a copy. */
  readonly version: bigint | undefined
  readonly signature: string | undefined
}

export const storeHeaders: OwnHeaders<StoreHeaders> = {
  withBody: new Set([versionHeader, signatureHeader]),
  ignored: new Set([signatureHeader]),
  read(values) {
    const text = values.get(versionHeader)
    const version = text === undefined ? undefined : parseVersion(text)
    if (text !== undefined && version === undefined) return undefined
    return { version, signature: values.get(signatureHeader) }
  },
}

export class StoreRequest extends FastPathRequest<StoreHeaders> {
  constructor() {
    super(storeHeaders)
  }
}
