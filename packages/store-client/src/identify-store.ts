// Identifies the store that responds at an address. Only a daemon with the cluster secret can prove its identity.
import { codeOf, identityTarget, isProofOf, type Secret, storeUuidPattern } from '@backpack/protocol'
import { randomBytes } from 'node:crypto'
import * as z from 'zod'

const identitySchema = z.object({ uuid: z.string().regex(storeUuidPattern), proof: z.string() })
const challengeBytes = 16

/**
 * `getJson` queries the store. Returns undefined if it has no UUID, as in earlier releases, or no cluster secret or another one. Throws
 * NODE_AWAY.
 */
export async function identifyStore(
  secret: Secret,
  getJson: (target: string) => Promise<unknown>,
): Promise<string | undefined> {
  const challenge = randomBytes(challengeBytes).toString('hex')
  let response: unknown
  try {
    response = await getJson(`${identityTarget}?challenge=${challenge}`)
  } catch (error) {
    if (codeOf(error) === 'NODE_REFUSED') return undefined
    throw error
  }
  const parsed = identitySchema.safeParse(response)
  if (!parsed.success) return undefined
  const { uuid: storeUuid, proof } = parsed.data
  return isProofOf(secret, { storeUuid, proof }, challenge) ? storeUuid : undefined
}
