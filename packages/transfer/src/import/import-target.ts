// The interface to the target of an import: a data directory, or a daemon over HTTP.
import type { PhotoInfo } from '../photo-info.js'
import type { PhotoDetails } from '../client/photo-details.js'

/** The checksum is the CRC-32 of the data. */
export type TargetBlob = Pick<PhotoInfo, 'sizeBytes' | 'checksum' | 'contentType' | 'headers' | 'expiresAtMs'>

export interface TargetPut extends PhotoDetails {
  readonly name: string
  readonly sizeBytes: number
  readonly contentType: string | undefined
  /** VERSION_CONFLICT if a newer blob has the name, or had it until it was deleted. Undefined: a version newer than all others. */
  readonly version: bigint | undefined
  /** Refuses with PRECONDITION_FAILED if there is already a blob with this name. */
  readonly onlyNew: boolean
  readonly signal: AbortSignal
  /** Returns the bytes. It is called again if the upload has to be repeated. */
  open(): AsyncIterable<Buffer> | Buffer
}

export interface ImportTarget {
  /** So many small blobs may be under way at once, because they go there together. It may change. Default: 0. */
  readonly smallAtOnceMax?: number
  /** Throws if nothing can be stored under this name. */
  checkName?(name: string): void
  /** Returns what is stored under a name. Returns undefined if there is nothing or if it was deleted. */
  head(name: string): Promise<TargetBlob | undefined>
  /** Stores a blob. Returns the checksum that the store computed. */
  put(put: TargetPut): Promise<number>
  /** Yields the bytes of a blob. Throws READ_FAILED if there is none. */
  read(name: string): AsyncIterable<Buffer>
  close(): Promise<void>
}
