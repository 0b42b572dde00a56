import type { PhotoEntry } from '../photo-metadata.js'

/**
 * 'escaped': the blob is not under its own name. 'replaced': there was an older file with other contents. 'left': the file that was
 * there stays.
 */
export type ExportOutcome = 'written' | 'escaped' | 'replaced' | 'left'

/** The interface to the target of an export. It takes one blob at a time. */
export interface ExportSink {
  /** How many blobs have metadata that their files cannot hold. */
  readonly listed?: number
  /** When it resolves, the blob is complete. */
  write(entry: PhotoEntry): Promise<ExportOutcome>
  /** Removes everything that is incomplete. */
  close(): Promise<void>
}
