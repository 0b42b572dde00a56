// The sender of a request, as the audit log and the request log name it. Pure.
import type { ClientActor, ClusterSnapshot } from '@backpack/cluster-model'
import type { ApiRequest } from '../common/messages.js'
import { isKnownKey, verifiedAnywhere } from './bucket-rights.js'
import type { Signature } from './signature.js'

interface SignedCall {
  readonly core: { readonly snapshot: () => ClusterSnapshot }
  readonly request: Pick<ApiRequest, 'client'>
  readonly signature: Signature | undefined
}

/** For the option `actor` of an edit. Call it before the edit, which may remove the key. */
export function clientActor(via: ClientActor['via'], { core, request, signature }: SignedCall): ClientActor {
  return { via, ...keyOf(core.snapshot(), signature), address: request.client }
}

/** The name of an unknown key is left out: a client that has swapped its two credentials sends its secret in that place. */
export function keyOf(
  snapshot: ClusterSnapshot,
  signature: Signature | undefined,
): Pick<ClientActor, 'key' | 'claimedKey'> {
  if (signature === undefined) return { key: null }
  const { user } = signature.claim
  if (verifiedAnywhere(snapshot, signature) !== undefined) return { key: user }
  return isKnownKey(snapshot, user) ? { key: null, claimedKey: user } : { key: null }
}
