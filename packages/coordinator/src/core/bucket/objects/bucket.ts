// What programs can do with a bucket: photos that have a name, and no shard id. core.ts leads to the code of each call.
import type { BlobHeaders } from '@backpack/protocol'
import type { Readable } from 'node:stream'
import type { ImageFacts } from '../../image-options.js'
import type { ObjectAttributes, ObjectChecksum } from '../../object-attributes.js'
import type { RewindCallbacks, RewindOptions, RewindReport } from './rewind-types.js'
import type { ShardVersions, UndeleteReceipt } from './undelete-types.js'

/** If an iterable throws, even after its last bytes, nothing is stored, and the call throws the same. */
export type PhotoBody = Uint8Array | AsyncIterable<Uint8Array>

export interface ListedPhoto {
  readonly name: string
  readonly sizeBytes: number
  /** With its quotes. */
  readonly etag: string
  /** Sixteen hex digits. */
  readonly version: string
  /** CRC-32 of all bytes, as eight hex digits. */
  readonly checksum: string
  readonly modifiedAtMs: number
  /** Where it is now. No call needs it. */
  readonly shardId: string
  /** Only in the result of an upload that was measured. */
  readonly image?: ImageFacts
  /** Internal: the library never returns them. A listing has only `etag` and `modifiedAtMs` for certain. */
  readonly attributes?: ObjectAttributes | undefined
}

export interface Photo extends ListedPhoto {
  readonly contentType: string
  readonly headers: BlobHeaders | undefined
  readonly expiresAtMs: number | undefined
}

export interface OpenPhoto {
  readonly photo: Photo
  /** The bytes that the body has, both included. Undefined if no range was requested. */
  readonly range: { readonly start: number; readonly end: number } | undefined
  /** Ends with an error if the rest cannot be read. Read it to its end, or destroy it. */
  readonly body: Readable
}

/** From `start` to `end`, which is included and may be beyond the end of the photo, or the `last` N bytes. */
export type PhotoRange =
  { readonly start: number; readonly end?: number | undefined } | { readonly last: number }

/** ETags with commas between them, or `*`. If one does not hold, the call throws PRECONDITION_FAILED (details.exists). */
export interface WriteConditions {
  readonly ifMatch?: string | undefined
  readonly ifNoneMatch?: string | undefined
}

export interface PhotoOptions {
  /** Default: by the extension of the name. */
  readonly contentType?: string | undefined
  /** Cache-Control, Content-Disposition, Content-Encoding, Content-Language, Expires and `x-amz-meta-…`. */
  readonly headers?: BlobHeaders | undefined
  /** From then on the photo counts as deleted. */
  readonly expiresAtMs?: number | undefined
}

export interface BodyOptions {
  /** How many bytes the body must have. A photo of more than 1 GiB needs it. */
  readonly sizeBytes?: number | undefined
  /** Who uploads, for the limits that clients share. */
  readonly client?: string | undefined
}

/** What writes accept inside the coordinator, but not from callers of the library. */
export interface InternalOptions {
  /** The attributes of complete() are added to those of begin(). What a `receive` function supplies takes precedence. */
  readonly attributes?: ObjectAttributes | undefined
  /** If `ifNoneMatch` does not hold, the call throws ACCESS_DENIED with this message. */
  readonly overwriteRefusal?: string | undefined
  /** Whether the conditions refer to s3EtagOf() instead of `etag`. */
  readonly comparesS3Etag?: boolean | undefined
  /** For complete(), and for a put() that needs several parts. It is called before the photo is written, and may throw to prevent that. */
  readonly checksumsOf?: ((upload: PartsToComplete) => Promise<CompletedChecksums>) | undefined
  /** For complete(): as in BodyOptions. */
  readonly client?: string | undefined
  /** For put(): what its event calls the operation. Default: `Put`. */
  readonly operation?: 'Post' | 'Copy' | undefined
  /** For parts(): whether they come with `attributes.checksum`, at the cost of a lookup each. */
  readonly withChecksums?: boolean | undefined
}

export interface PartsToComplete {
  /** From the attributes of begin(). Undefined also if the upload is closed, and the completion is a repetition. */
  readonly planned: ObjectChecksum | undefined
  readonly parts: readonly UploadedPart[]
  /** The same parts with `attributes.checksum`. */
  readonly lookUpChecksums: () => Promise<readonly UploadedPart[]>
}

export interface CompletedChecksums {
  /** It becomes an attribute of the photo. */
  readonly whole?: ObjectChecksum | undefined
  /** For the part list: a value in Base64 for each part. */
  readonly ofParts?: { readonly algorithm: string; readonly values: readonly string[] } | undefined
}

export interface PageOptions {
  readonly prefix?: string | undefined
  /** Names that have this after the prefix are grouped up to that point, like the files of a folder. */
  readonly delimiter?: string | undefined
  /** Continue after this name or folder. */
  readonly after?: string | undefined
  /** Photos and folders together. 1 to 1,000, which is the default. */
  readonly limit?: number | undefined
}

/** In the order of UTF-8 bytes. */
export interface PhotoPage {
  readonly photos: readonly ListedPhoto[]
  readonly prefixes: readonly string[]
  /** The `after` of the next page. Undefined if this is the last one. */
  readonly next: string | undefined
}

export interface TrashOptions {
  readonly prefix?: string | undefined
  /** Only names after this one. */
  readonly after?: string | undefined
  /** Only what was deleted or overwritten after this time, in ms since 1970. */
  readonly sinceMs?: number | undefined
  /** Only what was deleted or overwritten up to this time. */
  readonly untilMs?: number | undefined
  readonly signal?: AbortSignal | undefined
}

/** A version that was deleted or overwritten. */
export interface TrashEntry {
  readonly name: string
  /** What undelete() takes. */
  readonly version: string
  readonly sizeBytes: number
  /** When it was uploaded. */
  readonly modifiedAtMs: number
  /** When it was deleted or overwritten. */
  readonly replacedAtMs: number
  /** Whether it was deleted, and not overwritten. */
  readonly deleted: boolean
  /** Undefined without retention: it can be restored until its space is reclaimed. */
  readonly restorableUntilMs: number | undefined
}

/** Iterate over it once. The entries are in the order of their names' UTF-8 bytes, and for each name the newest comes first. */
export interface TrashListing extends AsyncIterable<TrashEntry> {
  /** What was replaced before this time may be missing. Infinity if that holds for any time. Final after the iteration. */
  readonly completeSinceMs: number
}

/**
 * A name is any well-formed text of 1 to 1,024 bytes. Nothing here checks the access list. Every call can throw BUCKET_UNKNOWN,
 * NAME_INVALID, NAME_TOO_LONG, and NODES_AWAY if the result depends on a shard that is unreachable.
 */
export interface Bucket<Body = PhotoBody, Extra = unknown> {
  readonly name: string
  /**
   * Replaces the photo of this name, wherever it is. Has the guarantees and errors of Coordinator.put(). A bucket that accepts
   * only images also throws IMAGE_UNSUPPORTED, IMAGE_TOO_LARGE, IMAGE_FAILED and NOT_CONFIGURED, here and in `uploads`.
   */
  put(
    name: string,
    body: Body,
    options?: PhotoOptions & BodyOptions & WriteConditions & Extra,
  ): Promise<ListedPhoto>
  /** Undefined if there is no such photo. Throws RANGE_INVALID (details.sizeBytes). */
  get(name: string, options?: { readonly range?: PhotoRange | undefined }): Promise<OpenPhoto | undefined>
  head(name: string): Promise<Photo | undefined>
  /** Returns whether there was such a photo. */
  delete(name: string, options?: WriteConditions & Extra): Promise<boolean>
  /** Restores this version, or else the one before the current one. Has the guarantees and errors of Coordinator.undelete(). */
  undelete(name: string, options?: { readonly version?: string | undefined }): Promise<UndeleteReceipt>
  /** Lists the versions that undelete() could restore. */
  deletedVersions(name: string): Promise<ShardVersions>
  /** Lists the deleted and overwritten versions that can be restored, at most about 1,000 for each name. */
  listTrash(options?: TrashOptions): Promise<TrashListing>
  /** Reports what rewind() would do, and changes nothing. Throws INVALID_OPTIONS, and HISTORY_INCOMPLETE for `deleteNewer`. */
  planRewind(options: RewindOptions): Promise<RewindReport>
  /**
   * Returns the objects to their content and metadata at `toMs`, by writing new versions. It never replaces a write that began after
   * the call. Before it changes anything, it throws like planRewind(), and OUT_OF_SPACE. Later it throws like put(), and the reason of
   * `signal`. What it has written by then stays, and another call does the rest.
   */
  rewind(options: RewindOptions & RewindCallbacks): Promise<RewindReport>
  /** Has every photo that was acknowledged before the call, and none that was deleted before it. */
  list(options?: PageOptions): Promise<PhotoPage>
  readonly uploads: PartUploads<Body, Extra>
}

export interface UploadAddress {
  readonly name: string
  readonly uploadId: string
}

export interface UploadedPart
  extends Pick<ListedPhoto, 'sizeBytes' | 'etag' | 'checksum' | 'modifiedAtMs' | 'attributes'> {
  /** 1 to 10,000. */
  readonly number: number
}

export interface PartPageOptions {
  /** Only parts with higher numbers. Default: 0. */
  readonly after?: number | undefined
  /** The maximum number of parts. Default: all. */
  readonly limit?: number | undefined
}

export interface UploadPage {
  /** By name, then by age. */
  readonly uploads: readonly (UploadAddress & { readonly startedAtMs: number })[]
  readonly prefixes: readonly string[]
  /** For the next page. Undefined if this is the last one. */
  readonly next: { readonly after: string; readonly afterUploadId: string | undefined } | undefined
}

export interface CompleteOptions extends WriteConditions {
  /** Every part but the last must have at least this many bytes, or the call throws PART_TOO_SMALL. Default: 0. */
  readonly partBytesMin?: number | undefined
  /** The CRC-32 that the whole must have, or the call throws CHECKSUM_MISMATCH. */
  readonly checksum?: string | undefined
  /** Replaces the expiry of begin(); null removes it. If the expiry has passed, the call throws HEADERS_INVALID. */
  readonly expiresAtMs?: number | null | undefined
  /** Gets the sizes of the parts, and the parts, before anything is written. The call throws what this throws. */
  readonly checkSizes?: ((sizesBytes: readonly number[]) => Promise<void>) | undefined
}

/** Multipart uploads. Calls throw UPLOAD_UNKNOWN once the upload was completed or aborted, or is a day old. */
export interface PartUploads<Body = PhotoBody, Extra = unknown> {
  begin(name: string, options?: PhotoOptions & Extra): Promise<UploadAddress>
  /** Throws PART_INVALID for a wrong number. */
  putPart(
    part: UploadAddress & { readonly number: number },
    body: Body,
    options?: BodyOptions & Extra,
  ): Promise<UploadedPart>
  /** The most recently uploaded part of each number, in order of number. */
  parts(upload: UploadAddress, options?: PartPageOptions & Extra): Promise<UploadedPart[]>
  /** Makes a photo of these parts. It may be repeated. Throws PART_INVALID if one is unknown, or if their numbers do not rise. */
  complete(
    upload: UploadAddress,
    parts: readonly Pick<UploadedPart, 'number' | 'etag'>[],
    options?: CompleteOptions & Extra,
  ): Promise<ListedPhoto>
  abort(upload: UploadAddress): Promise<void>
  list(options?: PageOptions & { readonly afterUploadId?: string | undefined }): Promise<UploadPage>
}

/** Reads `<bucket>/<name>`. Undefined for anything else, such as `<shard>:<name>`: no bucket has a colon, and no shard a slash. */
export function parseBucketAddress(address: string): { bucketName: string; name: string } | undefined {
  const [, bucketName, name = ''] = /^([^:/]+)\/(.*)$/s.exec(address) ?? []
  return bucketName === undefined ? undefined : { bucketName, name }
}
