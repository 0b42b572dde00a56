// The part of the core's interface for blobs outside of buckets.
import type { Shard } from '@backpack/cluster-model'
import type { Requester } from '@backpack/http-server'
import type { NodeBlob } from '@backpack/store-client'
import type { CoreContext } from './core-context.js'
import { handleDelete, type DeleteReceipt } from './delete/handle-delete.js'
import { handleDeletedVersions, handleUndelete } from './history/undelete/handle-undelete.js'
import type { UndeleteReceipt } from './bucket/objects/undelete-types.js'
import type { DeletedVersionsReport } from './history/versions/deleted-versions.js'
import { handleGet, handleHead, type OpenBlob, shardToRead } from './read/read-replicas.js'

/** The blobs of one shard. Every call can throw NAME_INVALID, NAME_RESERVED, NAME_TOO_LONG, MODEL_MISSING and NODES_AWAY. */
export interface CoreShard {
  /** The shard in the current model. Undefined if there is none. Throws MODEL_MISSING. */
  model(): Shard | undefined
  /** Undefined if the blob was deleted or all nodes report that they do not have it. */
  open(name: string): Promise<OpenBlob | undefined>
  head(name: string): Promise<NodeBlob | undefined>
  /** See handleDelete(). */
  delete(name: string): Promise<DeleteReceipt>
  /** See handleUndelete(). */
  undelete(name: string, options?: { readonly version?: string | undefined }): Promise<UndeleteReceipt>
  deletedVersions(name: string): Promise<DeletedVersionsReport>
}

/** It is a class because most requests create one. */
export class ShardBlobs implements CoreShard {
  readonly #context: CoreContext
  readonly #id: string
  readonly #requester: Requester | undefined

  constructor(context: CoreContext, id: string, requester: Requester | undefined) {
    this.#context = context
    this.#id = id
    this.#requester = requester
  }

  model() {
    return shardToRead(this.#context, this.#id)
  }

  open(name: string) {
    return handleGet(this.#context, { shardId: this.#id, name })
  }

  head(name: string) {
    return handleHead(this.#context, { shardId: this.#id, name })
  }

  delete(name: string) {
    return handleDelete(this.#context, { shardId: this.#id, name }, this.#requester)
  }

  undelete(name: string, options?: { readonly version?: string | undefined }) {
    return handleUndelete(this.#context, {
      shardId: this.#id,
      name,
      version: options?.version,
      requester: this.#requester,
    })
  }

  deletedVersions(name: string) {
    return handleDeletedVersions(this.#context, { shardId: this.#id, name })
  }
}
