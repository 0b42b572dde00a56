// The messages between a store and the process of an index. They travel in arrays.
import type { KnownVolume } from './index-folder.js'
import type { IndexStatus } from './index-keeper.js'
import type { IndexName } from './index-kind.js'

export interface WorkerOrders {
  readonly name: IndexName
  /** The folder of the index. */
  readonly path: string
  /** `DIR/volumes` */
  readonly volumesPath: string
  readonly uuid: string
  /** The last process of this store has verified the tables, and closed them. */
  readonly isVerified?: boolean
}

export type IndexRequest =
  | { readonly kind: 'open'; readonly orders: WorkerOrders }
  | { readonly kind: 'follow'; readonly volumes: readonly KnownVolume[]; readonly isShort: boolean }
  | { readonly kind: 'query'; readonly query: unknown }
  | { readonly kind: 'release'; readonly volumeId: number }
  | { readonly kind: 'startAgain'; readonly volumeId: number }
  | { readonly kind: 'close' }

export interface SentRequest {
  readonly id: number
  readonly indexId: number
  readonly request: IndexRequest
}

export interface IndexResponse {
  /** The id of the request. */
  readonly id: number
  /** If it was a query that succeeded. */
  readonly result?: unknown
  /** If it was a release that has made progress, and must be requested again. */
  readonly isPending?: boolean
  /** If it was a close. See WorkerOrders. */
  readonly isVerified?: boolean
  readonly error?: string | undefined
  /** Undefined if the index is closed. */
  readonly status?: IndexStatus | undefined
}

/** A message for the log. */
export interface IndexNote {
  /** Undefined if it concerns all indexes. */
  readonly indexId?: number
  readonly reason: string
  /** LevelDB did not load. */
  readonly missing: boolean
}

/** The index has begun to have pending attributes. */
export interface PendingNote {
  readonly pendingIndexId: number
}

/** The process has lowered its priority for long work, and all of that has ended. */
export interface SettledNote {
  readonly hasSettled: true
}

export type ProcessMessage = IndexResponse | IndexNote | PendingNote | SettledNote

/** Returns a function that collects the messages of one turn of the event loop, and sends them together. */
export function batchedPerTurn<Message>(send: (messages: Message[]) => void): (message: Message) => void {
  const waiting: Message[] = []
  return (message) => {
    if (waiting.push(message) === 1) setImmediate(() => send(waiting.splice(0)))
  }
}
