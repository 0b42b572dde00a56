// The messages between a store and the process of its name index. They travel in arrays.
import type { KnownVolume } from './name-folder.js'
import type { NamesStatus } from './name-keeper.js'
import type { PageQuery } from './name-page.js'
import type { PageFormat } from './page-text.js'

export interface WorkerOrders {
  /** `DIR/names` */
  readonly path: string
  /** `DIR/volumes` */
  readonly volumesPath: string
  readonly uuid: string
}

export type NamesRequest =
  | { readonly kind: 'open'; readonly orders: WorkerOrders }
  | { readonly kind: 'follow'; readonly volumes: readonly KnownVolume[]; readonly isShort: boolean }
  | { readonly kind: 'list'; readonly query: PageQuery; readonly format: PageFormat }
  | { readonly kind: 'release'; readonly volumeId: number }
  | { readonly kind: 'startAgain'; readonly volumeId: number }
  | { readonly kind: 'close' }

export interface SentRequest {
  readonly id: number
  readonly indexId: number
  readonly request: NamesRequest
}

export interface NamesResponse {
  /** The id of the request. */
  readonly id: number
  /** If it was a listing that succeeded. Buffers are outside V8's heap, and would cause at least twice as many major collections. */
  readonly page?: string | undefined
  /** If it was a release that has made progress, and must be requested again. */
  readonly isPending?: boolean
  readonly error?: string | undefined
  /** Undefined if the index is closed. */
  readonly status?: NamesStatus | undefined
}

/** A message for the log. */
export interface NamesNote {
  /** Undefined if it concerns all indexes. */
  readonly indexId?: number
  readonly reason: string
  /** LevelDB did not load. */
  readonly missing: boolean
}

/** Returns a function that collects the messages of one turn of the event loop, and sends them together. */
export function batchedPerTurn<Message>(send: (messages: Message[]) => void): (message: Message) => void {
  const waiting: Message[] = []
  return (message) => {
    if (waiting.push(message) === 1) setImmediate(() => send(waiting.splice(0)))
  }
}
