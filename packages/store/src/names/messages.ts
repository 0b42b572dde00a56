// The messages between the store and the worker of its name index.
import type { FollowedVolume } from './log-follower.js'
import type { NamesStatus } from './name-keeper.js'
import type { PageQuery } from './name-page.js'

export interface WorkerOrders {
  /** `DIR/names` */
  readonly path: string
  /** `DIR/volumes` */
  readonly volumesPath: string
  readonly uuid: string
}

export type NamesRequest =
  | { readonly kind: 'follow'; readonly volumes: readonly FollowedVolume[]; readonly isShort: boolean }
  | { readonly kind: 'list'; readonly query: PageQuery }
  | { readonly kind: 'release'; readonly volumeId: number }
  | { readonly kind: 'startAgain'; readonly volumeId: number }
  | { readonly kind: 'close' }

export interface NamesResponse {
  /** Of the request. */
  readonly id: number
  /** Lines of JSON, if it was a listing that succeeded. */
  readonly lines?: string | undefined
  readonly error?: string | undefined
  readonly status: NamesStatus
}

/** Without an `id`: a message for the log. `missing`: there is no LevelDB for this platform. */
export interface NamesNote {
  readonly reason: string
  readonly missing: boolean
}
