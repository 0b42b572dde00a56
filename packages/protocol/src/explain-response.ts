// With `X-Backpack-Explain: 1`, the response to an upload says how its shard was chosen. Error responses do, too.
import type { IncomingHttpHeaders } from 'node:http'
import { detailOf } from './errors.js'

export interface RecordedChoice<Explanation> {
  /** To be passed to the upload. Undefined if the client did not request it. */
  readonly onChoice: ((explanation: Explanation) => void) | undefined
  /** What to add to the JSON response: `explain`, or nothing. If there were several choices, the last one counts. */
  fields(): { readonly explain?: Explanation }
}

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
