// The sender of a request, as the audit log and the request log name it. Pure.
import type { ClientActor, ClusterSnapshot, ShardAccess } from '@backpack/cluster-model'
import type { LoggedRequest } from '../../core/index.js'
import type { ApiRequest } from '../common/messages.js'
import { isKnownKey, verifiedAnywhere, verifiedIn } from './bucket-rights.js'
import type { Credentials } from './check-access.js'
import type { Signature } from './signature.js'

interface SignedCall {
  readonly core: { readonly snapshot: () => ClusterSnapshot }
  readonly request: Pick<ApiRequest, 'client'>
  readonly signature: Signature | undefined
}

export type Sender = Pick<LoggedRequest, 'key' | 'claimedKey' | 'presigned'>

/** For the option `actor` of an edit. Call it before the edit, which may remove the key. */
export function clientActor(via: ClientActor['via'], { core, request, signature }: SignedCall): ClientActor {
  const { key, claimedKey } = senderOf(core.snapshot(), signature)
  return { via, key, claimedKey, address: request.client }
}

/**
 * The name of an unknown key is left out: a client that has swapped its two credentials sends its secret in that place. `likely` is
 * searched first, which saves reading the lists of all buckets.
 */
export function senderOf(
  snapshot: ClusterSnapshot,
  signature: Signature | undefined,
  likely: ShardAccess = 'open',
): Sender {
  if (signature === undefined) return { key: null }
  const { user, isLink } = signature.claim
  if ((verifiedIn(likely, signature) ?? verifiedAnywhere(snapshot, signature)) !== undefined)
    return { key: user, presigned: isLink || undefined }
  return { key: null, claimedKey: isKnownKey(snapshot, user) ? user : undefined }
}

/** For a request whose credentials can be read in several ways. */
export function senderAmong(
  snapshot: ClusterSnapshot,
  signatures: readonly (Signature | undefined)[],
): Sender {
  const senders = signatures.map((signature) => senderOf(snapshot, signature))
  return (
    senders.find(({ key }) => key !== null) ?? senders.find(({ claimedKey }) => claimedKey) ?? { key: null }
  )
}

/** The signature of the plain API or the gateway, in the form of those of S3. */
export function asSignature({
  user,
  signature,
  isLink = false,
  isSignedWith,
}: Credentials): Signature | undefined {
  if (signature === undefined) return undefined
  return { claim: { user, isLink, payloadHash: '' }, isMadeWith: isSignedWith }
}
