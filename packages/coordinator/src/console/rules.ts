// What a bucket does by itself: its lifecycle rules and its webhook.
import { programFor } from '@backpack/cluster-model'
import type { BucketRules } from '@backpack/console'
import { allowedBucket, type ConsoleCall, maySeeHealth } from './call.js'

/** Only administrators learn about the webhook. Nobody learns its secret, its header or the path of its URL, which may be a secret too. */
export function describeRules(call: ConsoleCall): BucketRules {
  const { name, lifecycle = [], events } = allowedBucket(call, 'manage')
  if (!maySeeHealth(call)) return { lifecycle }
  const command = `${programFor(call.core.snapshot())} bucket notify ${name}`
  if (events === undefined) return { lifecycle, webhook: { command } }
  const { receiver, kinds, prefix, suffix, format, hasAuthorization = false } = events
  const target = { receiver, kinds, prefix, suffix, format, hasAuthorization }
  return { lifecycle, webhook: { command, target } }
}
