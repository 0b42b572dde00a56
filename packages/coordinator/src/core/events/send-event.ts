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
}

/** Undefined if the bucket has no target. Throws the errors of the tree. */
export async function readEventTarget(tree: ClusterTree, bucket: string): Promise<EventTarget | undefined> {
  const { events, eventTarget } =
    (await readIfValid(tree, treePaths.bucketsMap, bucketsMapCodec))?.get(bucket) ?? {}
  if (events === undefined || eventTarget === undefined) return undefined
  const { id, revision } = events
  return { id, revision, url: new Secret(eventTarget.url), secret: new Secret(eventTarget.secret) }
}

/** Throws like sendWebhook(). */
export async function sendEvent(
  { url, secret }: EventTarget,
  body: string,
  options: Pick<WebhookRequest, 'signal' | 'connections'>,
): Promise<void> {
  const id = `msg_${hash('sha256', body).slice(0, 32)}`
  const timestamp = String(Math.floor(Date.now() / 1_000))
  const headers = {
    'webhook-id': id,
    'webhook-timestamp': timestamp,
    'webhook-signature': webhookSignatureOf(secret.reveal(), { id, timestamp, body }),
  }
  await sendWebhook(url, { ...options, json: body, headers })
}
