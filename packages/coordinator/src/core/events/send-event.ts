// One attempt to deliver a message, signed as the Standard Webhooks specification says.
import { bucketsMapCodec, type ClusterTree, readIfValid, treePaths } from '@backpack/cluster-model'
import { Secret, webhookSignatureOf } from '@backpack/protocol'
import { sendWebhook, type WebhookRequest } from '@backpack/store-client'
import { hash } from 'node:crypto'

export interface EventTarget {
  readonly id: string
  readonly revision: number
  readonly url: Secret
  readonly secret: Secret
  readonly authorization: Secret | undefined
}

/** Undefined if the bucket has no target. Throws the errors of the tree. */
export async function readEventTarget(tree: ClusterTree, bucket: string): Promise<EventTarget | undefined> {
  const { events, eventTarget, eventAuthorization } =
    (await readIfValid(tree, treePaths.bucketsMap, bucketsMapCodec))?.get(bucket) ?? {}
  if (events === undefined || eventTarget === undefined) return undefined
  const { id, revision } = events
  const authorization = eventAuthorization === undefined ? undefined : new Secret(eventAuthorization)
  return {
    id,
    revision,
    authorization,
    url: new Secret(eventTarget.url),
    secret: new Secret(eventTarget.secret),
  }
}

/** Throws like sendWebhook(). */
export async function sendEvent(
  { url, secret, authorization }: EventTarget,
  body: string,
  options: Pick<WebhookRequest, 'signal' | 'connections'>,
): Promise<void> {
  const id = webhookIdOf(body)
  const timestamp = String(Math.floor(Date.now() / 1_000))
  const headers = {
    'webhook-id': id,
    'webhook-timestamp': timestamp,
    'webhook-signature': webhookSignatureOf(secret.reveal(), { id, timestamp, body }),
  }
  await sendWebhook(url, { ...options, json: body, headers, authorization })
}

export function webhookIdOf(body: string): string {
  return `msg_${hash('sha256', body).slice(0, 32)}`
}
