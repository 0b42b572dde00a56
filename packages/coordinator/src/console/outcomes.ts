// Keeps the outcomes of recent changes, for a page whose response was lost. A change that arrives twice is made once.
import type { Requester } from '@backpack/http-server'
import { within } from '@backpack/system'
import { LRUCache } from 'lru-cache'
import { setupCodeHeader } from '../api/auth/setup-code.js'
import type { Core } from '../core/index.js'
import type { ConsoleCall } from './call.js'

interface Change {
  readonly outcome: Promise<unknown>
  /** Set while the change runs. */
  readonly noteRecall?: (requester: Requester) => void
}

/** For each key, in characters of JSON. The page asks within seconds. An outcome can have the secret of a new key, so it does not stay. */
const bounds = { max: 200, maxSize: 8 * 1024 * 1024, ttl: 120_000, ttlAutopurge: true }
/** Longer than the page's pauses between two recalls. */
const recallWaitMs = 6_000

const changes = new WeakMap<Core, Map<string | undefined, LRUCache<string, Change>>>()

/**
 * The header x-backpack-change has a random name for the change. With x-backpack-recall, the request only asks for the outcome, and
 * the result is undefined if this process does not know it. The signature must have been verified.
 */
export function once(call: ConsoleCall, run: (call: ConsoleCall) => unknown): Promise<unknown> | undefined {
  const { headers, target, requester } = call.request
  const id = headers.get('x-backpack-change')
  if (id === undefined) return Promise.try(run, call)
  const recent = changes
    .getOrInsertComputed(call.core, () => new Map())
    .getOrInsertComputed(call.signature?.claim.user, () => new LRUCache(bounds))
  const name = JSON.stringify([headers.get(setupCodeHeader), target, id])
  const known = recent.get(name)
  if (requester !== undefined) known?.noteRecall?.(requester)
  if (known !== undefined || headers.has('x-backpack-recall')) return known?.outcome
  const noteRecall = requester && awaitRecalls(requester)
  const outcome = Promise.try(run, call)
  // The time begins when the change has ended.
  recent.set(name, { outcome, ...(noteRecall && { noteRecall }) }, { ttl: 0, size: 1 })
  const keep = (result: unknown) =>
    recent.set(name, { outcome }, { size: JSON.stringify([name, result]).length })
  outcome.then(keep, (error: unknown) => keep(String(error)))
  return outcome
}

/**
 * A write is sent only while somebody waits for it, so a cut connection would end a move between its copy and its delete. This makes
 * `requester` hold its writes until a recall takes its place. Returns the function that announces one.
 */
function awaitRecalls(requester: Requester): (recall: Requester) => void {
  const turnOf = (sender: Requester) => ({
    hasLeft: sender.hasLeft.bind(sender),
    next: Promise.withResolvers<true>(),
    isReplaced: undefined as Promise<true | undefined> | undefined,
  })
  let latest = turnOf(requester)
  requester.hasLeft = async () => {
    for (let turn = latest; await turn.hasLeft(); turn = latest)
      if ((await (turn.isReplaced ??= within(recallWaitMs, turn.next.promise))) !== true) return true
    return false
  }
  return (recall) => {
    latest.next.resolve(true)
    latest = turnOf(recall)
  }
}
