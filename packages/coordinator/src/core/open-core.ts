// Opens the core, and leads from each member of its interface to the code that does the work.
import { type Closer, openCluster } from '@backpack/cluster-model'
import { hostname } from 'node:os'
import { BucketPhotos } from './bucket/bucket-photos.js'
import type { Core, CoreShard } from './core.js'
import type { CoreContext } from './core-context.js'
import { handleDelete } from './delete/handle-delete.js'
import { makeContext } from './make-context.js'
import { queryNode } from './nodes/query-node.js'
import { ShardSizes } from './nodes/shard-sizes.js'
import type { ResolvedOptions } from './options.js'
import { handleGet, handleHead } from './read/handle-read.js'
import { inspectReplicas, locateBlob } from './read/locate-blob.js'
import { readFromNodes } from './read/read-from-nodes.js'
import { shardToRead } from './read/shard-to-read.js'
import { findOriginal, readVariant, storeVariant } from './variants.js'
import { prepareSpool } from './receive/spool-file.js'
import { ClusterStatus } from './status/cluster-status.js'
import { handleDeletedVersions, handleUndelete } from './undelete/handle-undelete.js'
import { handlePut } from './upload/handle-put.js'

/**
 * Resolves when the model has been read. Adds a function to `closers` for everything that it starts, even if it throws TREE_AWAY,
 * CLIENT_MISSING or SPOOL_FAILED.
 */
export async function openCore(options: ResolvedOptions, closers: Closer[]): Promise<Core> {
  await prepareSpool(options.spoolDirectory)
  const { tree, watch, queue } = await openCluster(options, closers)
  const sizes = new ShardSizes({ tree, watch, log: options.log }, `${hostname()}:${process.pid}`)
  closers.push(() => sizes.close())
  const context = makeContext(options, { tree, watch, queue, sizes }, closers)
  return { ...context, ...coreOf(context) }
}

function coreOf(context: CoreContext): Core {
  const { tree, watch, nodes, health, receiver, served, limits, log } = context
  return {
    put: (request) => handlePut(context, request),
    shard: (id) => new ShardBlobs(context, id),
    bucket: (name) => new BucketPhotos(context, name),
    replicas: {
      forward: (blob, attempt) => readFromNodes(context, blob, attempt),
      locate: (blob) => locateBlob(context, blob),
      inspect: (blob) => inspectReplicas(context, blob),
      stats: (node) =>
        queryNode(health, node, () =>
          nodes.getJson(node, '/-/stats', AbortSignal.timeout(limits.statsAnswerMs)),
        ),
    },
    variants: {
      findOriginal: (address) => findOriginal(context, address),
      read: (original, key, accept) => readVariant(context, { original, key }, accept),
      store: (original, key, variant) => storeVariant(context, { original, key }, variant),
      watchUploads: (watcher) => {
        context.images.watcher = watcher
      },
    },
    receiver,
    status: new ClusterStatus(context),
    served,
    snapshot: () => watch.snapshot,
    tree,
    limits,
    log,
  }
}

class ShardBlobs implements CoreShard {
  readonly #context: CoreContext
  readonly #id: string

  constructor(context: CoreContext, id: string) {
    this.#context = context
    this.#id = id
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
    return handleDelete(this.#context, { shardId: this.#id, name })
  }

  undelete(name: string, options?: { readonly version?: string | undefined }) {
    return handleUndelete(this.#context, { shardId: this.#id, name, version: options?.version })
  }

  deletedVersions(name: string) {
    return handleDeletedVersions(this.#context, { shardId: this.#id, name })
  }
}
