import type { BlobHeaders } from '@backpack/protocol'

export interface PutBlobOptions {
  /** Stored unchanged. If undefined, the store derives it from the name. */
  readonly contentType?: string
  /**
   * Cache-Control, Content-Disposition, Content-Encoding, Content-Language, Expires and `x-amz-meta-…`. Readers of the photo get
   * them with it.
   */
  readonly headers?: BlobHeaders
  /** From then on the photo counts as deleted. Milliseconds since 1970, rounded up to whole seconds. */
  readonly expiresAtMs?: number
  /** How many bytes the body must have. Default: any number. */
  readonly sizeBytes?: number
  /** To overwrite a blob: the shard that has it. */
  readonly shardId?: string
  /** How many nodes get it before the response. The others get it through the queue. Default: the option `copies` of the coordinator. */
  readonly copies?: number
}
