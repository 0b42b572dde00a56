// The interface to store nodes over HTTP, for coordinator and replicator. http-node-client.ts implements it.
import type { BlobMetadata, BlobHeaders } from '@backpack/protocol'
import type { Readable } from 'node:stream'
import type { HistoryPage, HistoryQuery, VersionAddress, WantedBytes } from './history-messages.js'

export interface StoreNode {
  readonly id: string
  /** `http://host:port`, without a trailing slash. */
  readonly url: string
  /** The requests are signed for this store. Undefined: the store is queried for it. */
  readonly storeUuid?: string | undefined
  /** @internal See hasFixedUuid(). */
  readonly localDirectory?: string | undefined
  /** @internal */
  readonly machine?: object | undefined
}

/** `backpack start` records the UUIDs of its own stores. So whatever reports another UUID at such an address is not that store. */
export function hasFixedUuid({ storeUuid, localDirectory, machine }: StoreNode): boolean {
  return storeUuid !== undefined && (localDirectory ?? machine) !== undefined
}

export type ResponseHeaders = Readonly<Record<string, string | string[] | undefined>>

export interface NodeResponse {
  readonly status: number
  readonly headers: ResponseHeaders
  /** Read it to its end or destroy it: until then it holds a connection. It fails with the same errors as the request. */
  readonly body: Readable
}

/** One blob, as described by the headers of a store's response. */
export interface NodeBlob {
  /** Sixteen hex digits. */
  readonly version: string
  /** With quotes: `"<version>-<checksum>"`. */
  readonly etag: string
  readonly sizeBytes: number
  readonly contentType: string
  readonly lastModified: string | undefined
  /** The headers stored at upload, by lower-case name: Cache-Control, Content-Disposition and others. */
  readonly headers?: BlobHeaders | undefined
  /** From then on the blob counts as deleted. Undefined if it does not expire. */
  readonly expiresAtMs?: number | undefined
  /** The checksum of the headers and the expiry, as eight hex digits. Undefined if the blob has neither. */
  readonly detailsChecksum?: string | undefined
  /** Only from a lookup that asked for a variant, and only if the node has decided about it. */
  readonly variant?: VariantLookup | undefined
}

export interface VariantAddress {
  /** The name of the original, as the store knows it. */
  readonly name: string
  /** The version of the original: 16 hex digits. */
  readonly version: string
  /** Distinguishes the variants of one photo. See variantKeyPattern. */
  readonly key: string
}

export interface StoredVariant {
  readonly contentType: string
  readonly data: Buffer
  /** The CRC-32 of the data, if it is known. */
  readonly checksum?: number | undefined
}

export interface VariantLookup {
  readonly nodeId: string
  /** Verified. Undefined if the node does not have it. */
  readonly stored: StoredVariant | undefined
}

/** What a node reports for a blob that it does not serve. */
export type Absence =
  | { readonly outcome: 'missing' }
  | {
      readonly outcome: 'deleted'
      readonly version: string | undefined
      /** The blob was not deleted: it has expired. */
      readonly ended?: true
    }

export type HeadResult = { readonly outcome: 'found'; readonly blob: NodeBlob } | Absence

/** 'on disk': the node has a needle of the name, and must read its disk to say more. */
export type PeekResult = HeadResult | { readonly outcome: 'on disk' }

export type FenceResult = PeekResult | { readonly outcome: 'being written' }

export type GetResult =
  { readonly outcome: 'found'; readonly blob: NodeBlob; readonly body: Readable } | Absence

export type PutNodeResult =
  /** `created` is false when the node already had exactly this needle (204). */
  | { readonly outcome: 'stored'; readonly created: boolean; readonly version: string; readonly etag: string }
  /** 409: the node has a newer version of the blob, or its tombstone. */
  | { readonly outcome: 'older'; readonly version: string | undefined }

export type DeleteNodeResult =
  | { readonly outcome: 'deleted'; readonly version: string }
  | { readonly outcome: 'missing' }
  | { readonly outcome: 'older'; readonly version: string | undefined }

/** A photo that the node has, or can restore. */
export interface NodeVersion {
  /** Sixteen hex digits. */
  readonly version: string
  readonly etag: string
  readonly sizeBytes: number
  readonly contentType?: string | undefined
  readonly modifiedAtMs: number
  readonly headers?: BlobHeaders | undefined
  readonly expiresAtMs?: number | undefined
  /** When it was deleted or overwritten, in ms since 1970. Undefined: it is the current photo. */
  readonly replacedAtMs?: number | undefined
  /** Whether it was deleted, and not overwritten. */
  readonly deleted: boolean
}

export interface NodeVersions {
  /** The newest version, even if it was deleted. Undefined: the node does not know the name. */
  readonly present?: string | undefined
  /** The newest first. */
  readonly versions: readonly NodeVersion[]
  /** How long the node retains them. Undefined: only until their space is needed. */
  readonly keepDeletedMs?: number | undefined
  /** Older versions were in the trash when that was emptied. */
  readonly emptiedBefore?: string | undefined
}

/** What a write was planned on. A store rejects the write if that is out of date. */
export interface WriteFence {
  /** On the clock of performance.now(). It is read again before each send, and when a body that was still arriving has ended. */
  readonly deadlineMs?: number | undefined
  /** The version of the cluster model. Default: the present one for a name in a bucket, else none. */
  readonly model?: number | undefined
  /** The newest version that a conditional write saw, or `noVersion`. If the store has a newer one, the outcome is 'older'. */
  readonly expected?: string | undefined
  /** On the clock of performance.now(). The store rejects the write if its name may have been fenced since then. */
  readonly sinceMs?: number | undefined
  /** Called after such a rejection, and first of all without `sinceMs`. Unless it throws, the write is sent with the time of this call. */
  readonly recheck?: (() => Promise<unknown>) | undefined
}

export interface UndeleteNodeOptions {
  readonly fence?: WriteFence | undefined
  /** The photo to restore. */
  readonly version: string
  /** The version of the restored photo: the same on every node. */
  readonly newVersion: string
}

export type UndeleteNodeResult =
  | { readonly outcome: 'stored'; readonly version: string; readonly etag: string }
  /** The node has something newer than `newVersion`. */
  | { readonly outcome: 'older'; readonly version: string | undefined }
  /** The node does not have the photo any more. */
  | { readonly outcome: 'missing' }

export interface PutNodeOptions {
  readonly sizeBytes: number
  readonly contentType: string | undefined
  /** The same for every node that is tried, and for all copies. */
  readonly version?: string | undefined
  /**
   * CRC-32 of the body, as eight hex digits, like in the ETag. Required when requests are signed: stores refuse the body without
   * it.
   */
  readonly checksum?: string | undefined
  /** The body is a stream that is still arriving, so `checksum` is ignored. */
  readonly isArriving?: boolean | undefined
  /** Undefined for most blobs. */
  readonly metadata?: BlobMetadata | undefined
  /** For a body that is arriving: `metadata` has placeholders, and this returns metadata of the same length once the body has ended. */
  readonly finalMetadata?: (() => BlobMetadata | undefined) | undefined
  readonly fence?: WriteFence | undefined
  readonly signal?: AbortSignal | undefined
}

export interface ScanBatch {
  /** Selects the read-ahead of the store. */
  readonly scanId: string
  readonly names: readonly string[]
}

export interface ScannedPhoto {
  /** The index of its name in the request. */
  readonly place: number
  /** As in the response of `/-/blobs/read`. */
  readonly status: number
  readonly version: string
  /** Verified. Undefined unless the status is 200. */
  readonly data: Buffer | undefined
}

/** A body that can be sent again after a node has failed: bytes, or a function that opens a new stream each time. */
export type ResendableBody = Buffer | (() => Readable)

/**
 * `path` is the blob's target on the node. Every call throws the signal's reason when it is aborted, and two errors:
 * NODE_AWAY: no connection, no response within the deadline, or a 503 (then with details.status and details.code).
 * NODE_REFUSED: any other status, with details.status and details.code.
 * A request with a fence also throws DEADLINE_EXCEEDED and MODEL_OUTDATED (details.model).
 */
export interface NodeClient extends AsyncDisposable {
  /** See StoredVariants. */
  readonly variants: {
    get(node: StoreNode, address: VariantAddress): Promise<StoredVariant | undefined>
    put(node: StoreNode, address: VariantAddress, variant: StoredVariant): Promise<boolean>
  }
  /** See StoreHistoryClient. */
  readonly history: {
    page(node: StoreNode, query: HistoryQuery, signal?: AbortSignal): Promise<HistoryPage>
    read(
      node: StoreNode,
      wanted: WantedBytes,
      signal?: AbortSignal,
    ): Promise<AsyncIterable<Buffer> | Iterable<Buffer> | undefined>
    find(node: StoreNode, wanted: VersionAddress, signal?: AbortSignal): Promise<string | undefined>
  }
  /** See PhotoBatches. */
  readonly batches: {
    scan(node: StoreNode, batch: ScanBatch, signal?: AbortSignal): Promise<ScannedPhoto[]>
  }
  head(node: StoreNode, path: string, signal?: AbortSignal): Promise<HeadResult>
  /**
   * Like head(), but by name, and batched with concurrent lookups. The blob has no date and no metadata checksum. `variantKey` also
   * asks for that variant of it.
   */
  lookUp(node: StoreNode, name: string, variantKey?: string): Promise<HeadResult>
  /** Whether the node is a store of this process. */
  isDirect(node: StoreNode): boolean
  /** True if the node is a store of this process, and lookUp() would find nothing now. False says nothing. With `fences`, true also stands for fenceName(). */
  lacks(node: StoreNode, name: string, fences?: boolean): boolean
  /** The first step of lookUp(), which the node serves from memory. */
  peek(node: StoreNode, name: string, variantKey?: string): Promise<PeekResult>
  /** Like peek(). Afterwards the node rejects the writes of this name whose fence has an earlier `sinceMs`. */
  fenceName(node: StoreNode, name: string): Promise<FenceResult>
  /** The second step of lookUp(). */
  lookUpOnDisk(node: StoreNode, name: string, variantKey?: string): Promise<HeadResult>
  get(node: StoreNode, path: string, signal?: AbortSignal): Promise<GetResult>
  put(node: StoreNode, path: string, body: ResendableBody, options: PutNodeOptions): Promise<PutNodeResult>
  delete(
    node: StoreNode,
    path: string,
    version?: string,
    signal?: AbortSignal,
    fence?: WriteFence,
  ): Promise<DeleteNodeResult>
  /** The versions that the node can restore. */
  deletedVersions(node: StoreNode, path: string, signal?: AbortSignal): Promise<NodeVersions>
  /** Restores a deleted or overwritten photo. */
  undelete(node: StoreNode, path: string, options: UndeleteNodeOptions): Promise<UndeleteNodeResult>
  /** Gets one of the node's own routes. `/-/stats` is in its short form by default. Returns the parsed JSON (at most 16 MiB) unchecked. */
  getJson(node: StoreNode, target: string, signal?: AbortSignal, form?: 'full'): Promise<unknown>
  /** Sends a POST to one of the node's own routes, with `json` as its body. Returns the parsed JSON of its response unchecked. */
  post(node: StoreNode, target: string, signal?: AbortSignal, json?: object): Promise<unknown>
  /** As getJson(), for responses of any length, such as `/-/digest`. The caller must read the stream to its end or destroy it. */
  getStream(node: StoreNode, target: string, signal?: AbortSignal): Promise<Readable>
  /** The response of `/-/names` to this query. */
  getNames(node: StoreNode, query: string): Promise<string>
  /**
   * The UUID of the store that responds at the node's address, if it proves that it has the cluster secret. Undefined if it does
   * not, and without a secret.
   */
  identify(node: StoreNode, signal?: AbortSignal): Promise<string | undefined>
  close(): Promise<void>
}
