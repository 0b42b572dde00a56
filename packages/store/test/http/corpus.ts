// The corpus of raw requests: what is sent, and which responses both paths must give. Data only.
import { conditionEntries } from './corpus-conditions.js'
import { framingEntries } from './corpus-framing.js'
import { lengthEntries } from './corpus-lengths.js'
import { nameEntries } from './corpus-names.js'

export interface CorpusEntry {
  readonly title: string
  /** Written chunk by chunk, each delivered before the next; one byte per character. */
  readonly send: string | readonly string[]
  /** Status of every response, in order. */
  readonly status: readonly number[]
  /** The request is a HEAD: its responses have no body. */
  readonly head?: boolean
  /** The client half-closes after the last chunk. */
  readonly endsEarly?: boolean
  /** The server must close the connection after the last response; else it must serve another request on it. */
  readonly closes?: boolean
  /** Of the last response; undefined: must be absent. */
  readonly headers?: Readonly<Record<string, string | undefined>>
  /** Of the last response. */
  readonly body?: string
  /** The code in the last response's JSON. */
  readonly code?: string
}

export const corpus: readonly CorpusEntry[] = [
  ...nameEntries,
  ...framingEntries,
  ...lengthEntries,
  ...conditionEntries,
]
