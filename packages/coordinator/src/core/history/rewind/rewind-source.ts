// Where a rewind finds the earlier state of a bucket. The plan, the rules and the writes know only this interface.
import type { Photo, PhotoBody } from '../../bucket/objects/bucket.js'
import type { PartsPointer } from '../../bucket/objects/photo-of.js'
import type { LeftOut, LeftPrivate } from '../../bucket/objects/rewind-types.js'
import type { ObjectVersion } from '../versions/history.js'

export interface RewindSource {
  /** Each call reads the present state anew. */
  changes(): Promise<Changes>
  /** Yields an entry for each of these uploads, in the given order, which must be ascending. */
  uploads(uploadIds: readonly string[]): AsyncIterable<SourceUpload>
}

/** The objects that may differ from their earlier state, by name. Iterate over it once. */
export interface Changes extends AsyncIterable<Change> {
  /** Infinity if there is no such time. It can rise during the iteration. */
  readonly completeSinceMs: number
  /** How many existing objects are left out because they have not changed. Final after the iteration. */
  readonly unchanged: number
  /** Final after the iteration. */
  readonly leftOut?: Readonly<LeftOut> | undefined
}

export interface Change {
  readonly name: string
  readonly current: CurrentVersion
  /** 'absent': there was no object. 'lost': there was one, but it cannot be read. */
  readonly earlier: SourceBlob | 'absent' | 'lost'
  /** If false, `earlier` is only the newest state that has survived from before the time. */
  readonly isCertain: boolean
  /** The last content of an object that was created after the time, and is deleted now. */
  readonly newer?: SourceBlob | undefined
  /** For an object that is deleted now: its latest version, if that is known for certain. */
  readonly lastPhoto?: Photo | undefined
  /** What the history of the bucket has of this name, with the newest first, as far back as no version is missing. */
  readonly versions?: readonly ObjectVersion[]
  /** What a backup has of this name, without the deletions. It may lack any version. */
  readonly savedVersions?: readonly Pick<ObjectVersion, 'version' | 'photo'>[]
  /** Why `earlier` must not return as public, whatever the versions show. */
  readonly privateIfPublic?: LeftPrivate['reason'] | undefined
  /** Set by keepPrivate() if the object will be private, although it is public now or was so then. */
  readonly privateBecause?: LeftPrivate['reason'] | undefined
  /** The version of a tombstone that the bucket has lost, and that kept the origin's object out. */
  readonly lostDeletion?: string | undefined
  /** Whether the current version must not be replaced, although it is older than the rewind. */
  readonly isProtected?: boolean | undefined
}

export interface CurrentVersion {
  readonly version: string
  /** For a change of tags, this is later than the time in `version`. */
  readonly writtenAtMs: number
  readonly isDeletion: boolean
  /** Undefined for a deletion, and if the object is damaged. */
  readonly photo: Photo | undefined
  readonly pointer: PartsPointer | undefined
  /** Whether a node of its shard lacks it, although that node is up. */
  readonly lacksCopy: boolean
  /** Whether it is listed, but cannot be read to its end. A rewind to a time in the history does not check that. */
  readonly isDamaged?: boolean | undefined
}

/** An object, a part or a part list. */
export interface SourceBlob {
  readonly photo: Photo
  /** For a multipart object, which has no bytes of its own. */
  readonly pointer: PartsPointer | undefined
  /** Whether the bucket has never stored it. The photo then has no version, ETag or checksum. */
  readonly isInOrigin?: boolean
  /** The call or the body throws gone() if no intact copy is left. */
  readonly open: () => Promise<PhotoBody>
}

export interface SourceUpload {
  readonly uploadId: string
  /** Its parts and lists, by their names in its folder. Those that the bucket still has may be left out. */
  readonly blobs: ReadonlyMap<string, SourceBlob>
}

/** Implements RewindSource.uploads() with one pass over the parts and lists that begin with a prefix, in the order of their names. */
export async function* uploadsAmong(
  uploadIds: readonly string[],
  readParts: (prefix: string) => AsyncGenerator<{ name: string; blob: SourceBlob | undefined }>,
): AsyncGenerator<SourceUpload> {
  let prefix = uploadIds[0] ?? ''
  while (uploadIds.at(-1)?.startsWith(prefix) === false) prefix = prefix.slice(0, -1)
  const parts = readParts(prefix)
  try {
    let next = await parts.next()
    for (const uploadId of uploadIds) {
      const blobs = new Map<string, SourceBlob>()
      // A 0 sorts directly after the slash.
      for (; next.done !== true && next.value.name < `${uploadId}0`; next = await parts.next()) {
        const { name, blob } = next.value
        if (blob !== undefined && name.startsWith(`${uploadId}/`))
          blobs.set(name.slice(uploadId.length + 1), blob)
      }
      yield { uploadId, blobs }
    }
  } finally {
    await parts.return(undefined)
  }
}
