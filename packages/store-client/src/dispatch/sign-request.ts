// Signs requests to stores that have a cluster secret. Every client of a store signs in this way.
import {
  type Secret,
  signDaemonRequest,
  daemonSignatureHeader,
  metadataToSign,
  trimHeaderValue,
} from '@backpack/protocol'

export interface RequestToSign {
  readonly method: string
  /** Sent unchanged. */
  readonly path: string
  /** Content-Type and X-Backpack-Version are signed. They must be spelled exactly like this. The metadata of a PUT is signed too. */
  readonly headers: Readonly<Record<string, string>>
  /** The size of the body. 0: no body. */
  readonly sizeBytes?: number | undefined
  /** CRC-32 of the body, as eight hex digits. */
  readonly checksum?: string | undefined
  /** The MAC of the body. Required for a store whose UUID is known. */
  readonly seal?: string | undefined
}

/**
 * Adds the signature to the headers. Without a secret they stay unchanged. Send them within five minutes: then the signature
 * expires.
 */
export function signRequest(
  secret: Secret | undefined,
  { method, path, headers, sizeBytes = 0, checksum, seal }: RequestToSign,
  storeUuid?: string,
): Readonly<Record<string, string>> {
  if (secret === undefined) return headers
  const signature = signDaemonRequest(secret, {
    method,
    target: path,
    sizeBytes,
    checksum,
    seal,
    storeUuid,
    version: headers['X-Backpack-Version'],
    contentType: headers['Content-Type'] && trimHeaderValue(headers['Content-Type']),
    details: method === 'PUT' ? metadataToSign(headers) : undefined,
  })
  return { ...headers, [daemonSignatureHeader]: signature }
}
