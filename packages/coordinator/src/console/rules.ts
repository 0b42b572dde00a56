// What a bucket does by itself: its lifecycle rules and its webhook. Also the keys that depend on it.
import type { BucketRules } from '@backpack/console'
import { commandFor } from '../api/status/console-page.js'
import { allowedBucket, type ConsoleCall, maySeeHealth } from './call.js'
import { keysOnlyFor } from './lost-access.js'

/** Only administrators learn about the webhook and the keys. Nobody learns the webhook's secret, its header or the path of its URL, which may be a secret too. */
export function describeRules(call: ConsoleCall): BucketRules {
  const { name, lifecycle = [], events } = allowedBucket(call, 'manage')
  if (!maySeeHealth(call)) return { lifecycle }
  const command = commandFor(call.core.snapshot(), `bucket notify ${name} URL`)
  const endingKeys = keysOnlyFor(call, name)
  if (events === undefined) return { lifecycle, endingKeys, webhook: { command } }
  const { receiver, kinds, prefix, suffix, format, hasAuthorization = false } = events
  const target = { receiver, kinds, prefix, suffix, format, hasAuthorization }
  return { lifecycle, endingKeys, webhook: { command, target } }
}
