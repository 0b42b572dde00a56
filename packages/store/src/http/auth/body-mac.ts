// Compares a body with the seal in the signature of its request. So a captured request cannot bring another body.
import { type ExpectedMac, MacCheck } from '@backpack/protocol'
import { StoreError } from '../../errors.js'

/** True if nobody gave a seal. */
export function matchesMac(body: Buffer, seal: ExpectedMac | undefined): boolean {
  if (seal === undefined) return true
  const check = new MacCheck(seal)
  check.add(body)
  return check.fits()
}

/** Throws SIGNATURE_INVALID. */
export function requireMac(body: Buffer, seal: ExpectedMac | undefined): Buffer {
  if (!matchesMac(body, seal)) throw otherBody()
  return body
}

/** Throws SIGNATURE_INVALID. Call it after the last part was added. */
export function requireFit(check: MacCheck | undefined, tag?: readonly Buffer[]): void {
  if (check?.fits(tag) === false) throw otherBody()
}

/**
 * Passes `sizeBytes` on; what follows them belongs to the seal. In place of their end it throws SIGNATURE_INVALID if they do not fit the
 * seal.
 */
export async function* authenticatedChunks(
  parts: AsyncIterable<Buffer>,
  seal: ExpectedMac,
  sizeBytes: number,
) {
  const check = new MacCheck(seal)
  const tag: Buffer[] = []
  let restBytes = sizeBytes
  for await (const part of parts) {
    const data = part.subarray(0, restBytes)
    restBytes -= data.length
    if (data.length < part.length) tag.push(Buffer.from(part.subarray(data.length)))
    if (data.length === 0) continue
    check.add(data)
    yield data
  }
  requireFit(check, tag)
}

function otherBody(): StoreError {
  return new StoreError('SIGNATURE_INVALID', 'The body is not the one that was signed')
}
