// The messages between the daemon and its child processes.
import type { ClusterErrorCode } from '@backpack/protocol'
import type { Size } from '../variant.js'
import type { ImageFacts, ImageLimits } from '../../../core/index.js'

export interface Picture {
  readonly contentType: string
  readonly data: Buffer
}

export interface Job {
  readonly original: Buffer
  /** Undefined requests the ImageFacts instead of a variant. */
  readonly size: Size | undefined
  readonly limits: ImageLimits
}

export type JobEnd =
  | { readonly result: Picture | ImageFacts }
  | { readonly code: ClusterErrorCode; readonly message: string; readonly isSpent?: true }
