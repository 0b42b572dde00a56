// Verifies a body against the MAC in the signature of its request, so a captured request cannot be replayed with another body.
import { type ExpectedMac, MacCheck } from '@backpack/protocol'
import { StoreError } from '../../errors.js'

/** True if no MAC was given. */
export function matchesMac(body: Buffer, mac: ExpectedMac | undefined): boolean {
  if (mac === undefined) return true
  const check = new MacCheck(mac)
  check.add(body)
  return check.fits()
}

/** Throws SIGNATURE_INVALID. */
export function requireMac(body: Buffer, mac: ExpectedMac | undefined): Buffer {
  if (!matchesMac(body, mac)) throw otherBody()
  return body
}

/** Throws SIGNATURE_INVALID. Call it after the last chunk was added. */
export function requireFit(check: MacCheck | undefined, tag?: readonly Buffer[]): void {
  if (check?.fits(tag) === false) throw otherBody()
}

/**
 * Yields the first `sizeBytes`; what follows belongs to the MAC. If they do not match the MAC, it throws SIGNATURE_INVALID instead of
 * ending.
 */
export async function* authenticatedChunks(
  chunks: AsyncIterable<Buffer>,
  mac: ExpectedMac,
  sizeBytes: number,
) {
  const check = new MacCheck(mac)
  const tag: Buffer[] = []
  let restBytes = sizeBytes
  for await (const chunk of chunks) {
    const data = chunk.subarray(0, restBytes)
    restBytes -= data.length
    if (data.length < chunk.length) tag.push(Buffer.from(chunk.subarray(data.length)))
    if (data.length === 0) continue
    check.add(data)
    yield data
  }
  requireFit(check, tag)
}

function otherBody(): StoreError {
  return new StoreError('SIGNATURE_INVALID', 'The body is not the one that was signed')
}
