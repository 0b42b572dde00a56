// The context of a gateway's handlers: its coordinator, and the gateway's own dependencies.
import type { ClusterSnapshot, ServerNode, Shard } from '@backpack/cluster-model'
import type { BodySender, ServerLimits } from '@backpack/http-server'
import type { BlobAddress, BlobMetadata } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import type { HeadResult, ReadEnd, StoreRequests } from '@backpack/store-client'
import type { IncomingMessage } from 'node:http'
import type { ClientAddresses } from './client-addresses.js'
import type { GatewayConfig } from './config/gateway-config.js'
import type { LiveConfig } from './config/live-config.js'
import type { RecentErrors } from './recent-errors.js'
import type { RequestRates } from './request-rates.js'

/** All that a gateway needs of its coordinator. The coordinator implements it in open-gateway.ts. */
export interface GatewayCoordinator {
  /** Stores a blob and resolves when it is safe. */
  readonly put: (upload: GatewayUpload) => Promise<StoredUpload>
  /** Returns the version of the tombstone. Undefined if there was no such blob. */
  readonly delete: (blob: BlobAddress) => Promise<string | undefined>
  /** Tries the nodes of the shard in turn until one returns a result. Throws NODES_AWAY. */
  readonly readFromNodes: (
    blob: { readonly shard: Shard; readonly name: string },
    attempt: (node: ServerNode) => Promise<ReadEnd>,
  ) => Promise<Exclude<ReadEnd, { outcome: 'failed' }>>
  /** Sends the requests of these attempts. */
  readonly reads: StoreRequests
  /** Asks one node whether it has a blob. */
  readonly headAt: (node: ServerNode, path: string) => Promise<HeadResult>
  /** Queues a read repair for the nodes that lack a blob. */
  readonly noteMissing: (found: {
    readonly shardId: string
    readonly name: string
    readonly lacking: readonly ServerNode[]
    readonly from: ServerNode
  }) => void
  /** Requests the statistics of one node. */
  readonly statsAt: (node: ServerNode) => Promise<unknown>
  /** When the coordinator last polled all nodes for their statistics. */
  readonly statsAskedAtMs: () => number
  /** Whether the node responded to the last request, as far as is known. */
  readonly isUp: (node: ServerNode) => boolean
  /** Receives a body that is not a blob, within the limits of an upload. */
  readonly receive: (body: GatewayBody) => Promise<Buffer>
  /** The current model of the cluster. */
  readonly snapshot: () => ClusterSnapshot
  readonly limits: GatewayLimits
  readonly log: DaemonLog
  /** Returns a number from 0 to below 1. */
  readonly random: () => number
  /** The version of the coordinator's package. */
  readonly version: string
}

export interface GatewayLimits extends ServerLimits {
  /** How much of a response may be buffered for a slow client. */
  readonly answerBufferBytesMax: number
}

export interface GatewayBody {
  readonly request: IncomingMessage
  readonly sizeBytes: number
  readonly sender: BodySender
}

/** The body is the blob. */
export interface GatewayUpload extends GatewayBody {
  readonly name: string
  /** If undefined, the coordinator chooses among the shards that `mayUse` allows. */
  readonly shardId: string | undefined
  /** Called before and after the body has arrived. */
  readonly mayUse: (shard: Shard) => boolean
  readonly contentType: string | undefined
  /** The metadata of the blob: its stored headers and its expiry. */
  readonly details: BlobMetadata | undefined
  /** How many copies to wait for. Default: the coordinator's setting. */
  readonly copies: number | undefined
  /** Called when the upload was admitted and its body is about to be read. */
  readonly beforeBody: () => void
  /** Gets the explanation of each choice of a shard, for the client. */
  readonly onChoice: ((explanation: object) => void) | undefined
}

export interface StoredUpload {
  readonly shardId: string
  readonly version: string
  readonly etag: string
  /** The nodes that have a copy now. */
  readonly nodes: readonly ServerNode[]
  /** The image properties that the coordinator measured. */
  readonly image?: object | undefined
  /** Less than that of the request if it was a form. */
  readonly sizeBytes: number
}

export interface GatewayContext extends GatewayCoordinator {
  /** The current configuration. It may change between two requests. */
  readonly config: () => GatewayConfig
  readonly liveConfig: LiveConfig
  readonly rates: RequestRates
  readonly recentErrors: RecentErrors
  readonly clients: ClientAddresses
  readonly draining: () => boolean
}
