// Keeps the outcomes of recent changes, for a page whose response was lost. A change that arrives twice is made once.
import { LRUCache } from 'lru-cache'
import { setupCodeHeader } from '../api/auth/setup-code.js'
import type { Core } from '../core/index.js'
import type { ConsoleCall } from './call.js'

/** The page asks within seconds. An outcome can have the secret of a new key, so it does not stay. */
const bounds = { max: 200, ttl: 120_000, ttlAutopurge: true }

const outcomes = new WeakMap<Core, LRUCache<string, Promise<unknown>>>()

/**
 * The header x-backpack-change has a random name for the change. With x-backpack-recall, the request only asks for the outcome, and
 * the result is undefined if this process does not know it. The signature must have been verified.
 */
export function once(call: ConsoleCall, run: (call: ConsoleCall) => unknown): Promise<unknown> | undefined {
  const { headers, target } = call.request
  const id = headers.get('x-backpack-change')
  if (id === undefined) return Promise.try(run, call)
  const recent = outcomes.getOrInsertComputed(call.core, () => new LRUCache(bounds))
  const name = JSON.stringify([call.signature?.claim.user, headers.get(setupCodeHeader), target, id])
  if (!recent.has(name) && !headers.has('x-backpack-recall')) recent.set(name, Promise.try(run, call))
  return recent.get(name)
}
