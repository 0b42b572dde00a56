// Where a backup keeps its files: a directory, or a bucket of an S3 service. Paths are relative, with slashes.

export interface FileSlice {
  readonly offsetBytes: number
  readonly lengthBytes: number
  /** The size of the whole file. */
  readonly fileBytes: number
}

export interface FileContent {
  readonly sizeBytes: number
  /** May be called again for another attempt. */
  readonly open: () => AsyncIterable<Buffer> | Iterable<Buffer>
}

export interface BackupFiles {
  /** The path as messages show it. */
  readonly nameOf: (path: string) => string
  /** The name under which a file with this SHA-256 is stored: 64 hex digits. */
  readonly nameOfHash: (sha256: string) => string
  /** The sizes of all files below the folder, by path. */
  readonly list: (folder: string) => Promise<Map<string, number>>
  /** May end early if the file is too short. isUnreadable() is true of the error for a missing or damaged file. */
  readonly read: (path: string, slice?: FileSlice) => AsyncIterable<Buffer>
  /** Creates or replaces a file as a whole, and verifies it. If `content` throws, nothing changes. */
  readonly write: (path: string, content: FileContent) => Promise<void>
  /**
   * Compares the checksum that the service has recorded with that of the upload. A missing file is 'damaged'. 'unknown': only reading it
   * can tell.
   */
  checkWithoutReading?(path: string): Promise<'intact' | 'damaged' | 'unknown'>
  /** The file may be missing. */
  readonly remove: (path: string) => Promise<void>
  /** Makes it durable that these files were written or removed. */
  readonly sync: (paths: Iterable<string>) => Promise<void>
  /** Whether the error of a read concerns only that file. */
  readonly isUnreadable: (error: unknown) => boolean
}
