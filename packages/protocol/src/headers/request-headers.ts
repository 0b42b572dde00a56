// The headers of the cluster's HTTP APIs, and how requests use them. Pure functions.
import type { IncomingHttpHeaders } from 'node:http'
import { ClusterError, detailOf } from '../errors.js'

export const copiesHeader = 'X-Backpack-Copies'
export const shardHeader = 'X-Backpack-Shard'
export const versionHeader = 'X-Backpack-Version'

const copiesMax = 100

/** Undefined for a chunked body. A missing length counts as 0: the API of 2013 responds to both with 411. */
export function announcedBytes(headers: IncomingHttpHeaders): number | undefined {
  if (headers['transfer-encoding'] !== undefined) return undefined
  return Number(headers['content-length'] ?? 0)
}

const conditions = ['if-match', 'if-none-match', 'if-unmodified-since'] as const

/** An upload goes to any shard, so a condition on an existing blob cannot be checked. Ignoring it would lose data. */
export function refuseConditions(headers: IncomingHttpHeaders): void {
  if (conditions.every((name) => headers[name] === undefined)) return
  throw new ClusterError('CONDITION_REFUSED', 'A coordinator does not support conditional uploads or deletes')
}

/** Undefined if the client does not specify it. Throws COPIES_INVALID. */
export function copiesWanted(headers: IncomingHttpHeaders): number | undefined {
  const text = headers['x-backpack-copies']
  if (text === undefined) return undefined
  const copies = typeof text === 'string' && /^\d{1,3}$/.test(text) ? Number(text) : 0
  if (copies < 1 || copies > copiesMax) {
    throw new ClusterError('COPIES_INVALID', `${copiesHeader} must be a whole number from 1 to ${copiesMax}`)
  }
  return copies
}

/** The client's headers that are passed on, because nodes evaluate them. */
const forwarded = [
  'range',
  'if-range',
  'if-none-match',
  'if-modified-since',
  'if-match',
  'if-unmodified-since',
] as const

export function forwardedHeaders(headers: IncomingHttpHeaders): Record<string, string> {
  const chosen: Record<string, string> = {}
  for (const name of forwarded) {
    const value = headers[name]
    if (typeof value === 'string') chosen[name] = value
  }
  return chosen
}

/** Requests what a store has, even if the store is unverified. Replicators send it. */
export const unverifiedHeader = 'x-backpack-in-doubt'

export interface RecordedChoice<Explanation> {
  /** To be passed to the upload. Undefined if the client did not request it. */
  readonly onChoice: ((explanation: Explanation) => void) | undefined
  /** What to add to the JSON response: `explain`, or nothing. If there were several choices, the last one counts. */
  fields(): { readonly explain?: Explanation }
}

/** With `X-Backpack-Explain: 1`, the response to an upload says how its shard was chosen. Error responses do, too. */
export function recordChoice<Explanation extends object>(
  headers: IncomingHttpHeaders,
): RecordedChoice<Explanation> {
  let last: Explanation | undefined
  const wanted = headers['x-backpack-explain'] === '1'
  return {
    onChoice: wanted ? (explanation) => (last = explanation) : undefined,
    fields: () => (last === undefined ? {} : { explain: last }),
  }
}

/** If no shard fits, `reasons` has a sentence for each shard, by its id. */
export function reasonFields(error: unknown): { readonly reasons?: Readonly<Record<string, string>> } {
  const reasons = detailOf(error, 'reasons') as Readonly<Record<string, string>> | undefined
  return reasons === undefined || Object.keys(reasons).length === 0 ? {} : { reasons }
}
