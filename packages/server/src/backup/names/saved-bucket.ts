// A bucket in a backup, as a rewind reads it.
import { compareCodePoints, crc32, formatChecksum, headersInLines, namespaceOf } from '@backpack/protocol'
import { fetchedVersionOf, gone, type SavedBucket, type SavedVersion } from '@backpack/coordinator/core'
import { formatLocalTime } from '@backpack/system'
import { buffer } from 'node:stream/consumers'
import { refuse } from '../problems.js'
import { byTime, pickGeneration, readGenerations } from '../generations.js'
import { type BackupContents, bucketsOf, indexesOf, lostVersionsOf, volumesOf } from '../manifest.js'
import type { Target } from '../open-target.js'
import { DamagedIndex, encodeIndexFile, type IndexedNeedle } from './index-file.js'
import { NameIndex, repairsMax } from './name-index.js'
import type { BackupFiles } from '../volumes/backup-files.js'
import { needlesInSegment } from '../volumes/needles-in-segment.js'
import {
  hasDamage,
  type IndexFile,
  type SegmentFile,
  SegmentFiles,
  type VolumeBackup,
} from '../volumes/segment-files.js'
import { listIdOf, segmentsIn } from '../volumes/segment-list.js'
import { withoutData } from '../volumes/source-volume.js'

const bufferedBytesMax = 1024 * 1024

export interface WantedBucket {
  readonly name: string
  readonly namespace: string
  /** Infinity: the latest state, whatever its date is. */
  readonly toMs: number
  readonly signal: AbortSignal
  /** Called for each segment that must be read because the name index lacks it. */
  readonly onScan: () => void
  /** Called, perhaps more than once, for a volume whose objects are left out because its catalogue cannot be rebuilt. */
  readonly onLostVolume: (volume: VolumeBackup) => void
}

export interface OpenSavedBucket extends SavedBucket {
  readonly namespace: string
  /** The time of the last generation until the time. */
  readonly createdAtMs: number
  /** The times of the intact generations before that one, the newest first. */
  readonly earlierMs: readonly number[]
  readonly problems: readonly string[]
}

/**
 * Reads the last generation until the time, and the later ones: they have the objects which were uploaded between the two times. Of an
 * earlier generation, only the objects count that have vanished from the server. The others were deleted, if the later ones lack them.
 * If a file of the catalogue turns out to be damaged, it is rebuilt, and the listing continues after its last name.
 */
export async function withSavedBucket<Result>(
  target: Target,
  wanted: WantedBucket,
  work: (saved: OpenSavedBucket) => Promise<Result>,
): Promise<Result> {
  const { toMs, signal, onScan, onLostVolume } = wanted
  const { generations, problems } = await readGenerations(target)
  const before = pickGeneration(generations, toMs)
  const createdAtMs = Date.parse(before.createdAt)
  const intact = byTime(generations).flatMap(({ contents }) => contents ?? [])
  const later = intact.filter(({ createdAt }) => Date.parse(createdAt) > toMs).reverse()
  const held = intact.filter(
    (state) => state !== before && !later.includes(state) && state.vanished !== undefined,
  )
  const states = [before, ...later, ...held]
  const namespace = namespaceIn(states, wanted)
  const buckets = states.map((state) => bucketsOf(state).find((each) => each.namespace === namespace))
  const origins = buckets.map((bucket) => bucket?.origin)
  if (origins[0] !== undefined && origins[0].copiedAtMs === undefined)
    problems.push(
      `The backup was made during a move, so it lacks the photos that were only in ${origins[0].source}`,
    )
  const segments = new SegmentFiles(writingToMemory(target.files), { signal })
  const index = new NameIndex(segments, { listsDamaged: true, onScan, onLostVolume })
  const places = new Places(segments)
  const listsOfBefore = new Set(volumesOf(before).map(listIdOf))
  // The files that list vanished objects belong to no volume.
  for (const state of states)
    await places.addSegments(state, (volume) => held.includes(state) && !listsOfBefore.has(listIdOf(volume)))
  const ofLosses: IndexFile[] = []
  for (const shard of [before, ...later].flatMap(({ shards }) => shards)) {
    const file = await indexLosses(segments, shard)
    if (file === undefined) continue
    ofLosses.push(file)
    places.addLosses(shard.id, file)
  }
  const versionOf = (needle: IndexedNeedle): SavedVersion[] => {
    const place = places.of(needle)
    if (place === undefined) return []
    const { version, kind, sizeBytes, expirySeconds } = needle
    const blob = {
      version,
      etag: `"${version}-${formatChecksum(needle.checksum)}"`,
      sizeBytes,
      lastModified: undefined,
      contentType: needle.contentType || 'application/octet-stream',
      headers: headersInLines(Buffer.from(needle.metadata, 'latin1')),
      expiresAtMs: expirySeconds === 0 ? undefined : expirySeconds * 1000,
    }
    const read = () => readData(segments, place.find, needle)
    const open = async () => (sizeBytes > bufferedBytesMax ? read() : buffer(read()))
    return [{ kind, shardId: place.shardId, blob, open }]
  }
  const isExact = createdAtMs === toMs && before.gaps.length + before.damage.length === 0
  const readCatalogue = async () => {
    const [files, ofObjects]: [IndexFile[], IndexFile[]] = [[], [...ofLosses]]
    for (const state of states) {
      const complete = await index.complete(state, [...(state.indexes ?? []), ...files])
      places.addCatalogue(complete)
      const own = indexesOf(complete)
      files.push(...own)
      ofObjects.push(...(held.includes(state) ? await index.filesOfVanished(complete) : own))
    }
    return { files, ofObjects }
  }
  let catalogue = index.repairing(readCatalogue)
  await catalogue
  return work({
    namespace,
    createdAtMs,
    earlierMs: intact.map(({ createdAt }) => Date.parse(createdAt)).filter((atMs) => atMs < createdAtMs),
    aclSettings: buckets.flatMap((bucket) => (bucket?.objectAcls === undefined ? [] : bucket)),
    problems,
    completeSinceMs: isExact ? toMs : Infinity,
    fetchedVersions: origins.flatMap((origin) => (origin ? fetchedVersionOf(origin) : [])),
    isLatest: toMs === Infinity,
    async *names(kind, prefix) {
      const start = namespaceOf({ namespace }, kind)
      let last = ''
      for (let repairs = 0; ; repairs++) {
        const used = catalogue
        const { files, ofObjects } = await used
        try {
          for await (const { name, needles } of index.names(
            kind === 'photo' ? ofObjects : files,
            start + prefix,
          )) {
            if (compareCodePoints(name, last) <= 0) continue
            last = name
            yield { name: name.slice(start.length), versions: needles.flatMap(versionOf) }
          }
          return
        } catch (error) {
          if (!(error instanceof DamagedIndex) || repairs === repairsMax) throw error
          // Several listings run at once, and may meet the same damage.
          if (catalogue === used) catalogue = index.repairing(readCatalogue)
        }
      }
    },
  })
}

/** Returns a catalogue of the versions that the source could not deliver, so that no earlier version passes for the newest. */
async function indexLosses(
  segments: SegmentFiles,
  shard: BackupContents['shards'][number],
): Promise<IndexFile | undefined> {
  const needles = lostVersionsOf(shard).map(withoutData)
  // If an old manifest has no such list, only the headers in the damaged segments can tell.
  for (const volume of volumesOf({ shards: [shard] })) {
    if (volume.lost !== undefined || !hasDamage(volume)) continue
    const listed = { ...volume, segments: (await segmentsIn(segments, volume)) ?? [] }
    for (const [at, { damagedBytes }] of listed.segments.entries())
      for (const needle of damagedBytes > 0
        ? await needlesInSegment(segments, listed, at, { listsDamaged: true })
        : [])
        if (needle.kind === 'lost') needles.push(needle)
  }
  if (needles.length === 0) return undefined
  const { bytes, headerBytes } = encodeIndexFile(
    [''],
    needles.map((needle) => ({ ...needle, segment: '' })),
  )
  return { ...(await segments.addBytes(bytes)), headerBytes }
}

interface Place {
  readonly shardId: string
  readonly find: () => Promise<SegmentFile | undefined>
}

/** Where the needles are. In a split state, the list of a volume is read only for an object that is restored. */
class Places {
  readonly #segments: SegmentFiles
  readonly #bySegment = new Map<string, { shardId: string; segment: SegmentFile }>()
  readonly #byIndex = new Map<string | undefined, { shardId: string; volume?: VolumeBackup }>()

  constructor(segments: SegmentFiles) {
    this.#segments = segments
  }

  async addSegments({ shards }: BackupContents, readsList: (volume: VolumeBackup) => boolean): Promise<void> {
    for (const shard of shards)
      for (const volume of volumesOf({ shards: [shard] }))
        if (volume.list === undefined || readsList(volume)) await this.#add(shard.id, volume)
  }

  addCatalogue({ shards }: BackupContents): void {
    for (const shard of shards)
      for (const volume of volumesOf({ shards: [shard] }))
        for (const { sha256 } of volume.list?.indexes ?? [])
          this.#byIndex.set(sha256, { shardId: shard.id, volume })
  }

  addLosses(shardId: string, { sha256 }: IndexFile): void {
    this.#byIndex.set(sha256, { shardId })
  }

  of({ segment, file }: IndexedNeedle): Place | undefined {
    const home = this.#byIndex.get(file)
    const shardId = (this.#bySegment.get(segment) ?? home)?.shardId
    if (shardId === undefined) return undefined
    const find = async () => {
      if (home?.volume !== undefined && !this.#bySegment.has(segment)) await this.#add(shardId, home.volume)
      return this.#bySegment.get(segment)?.segment
    }
    return { shardId, find }
  }

  async #add(shardId: string, volume: VolumeBackup): Promise<void> {
    for (const segment of (await segmentsIn(this.#segments, volume)) ?? [])
      this.#bySegment.set(segment.sha256, { shardId, segment })
  }
}

/** The bucket with the same namespace, or else the one with the same name, as in the backup of another server. */
function namespaceIn(states: readonly BackupContents[], { name, namespace }: WantedBucket): string {
  const buckets = states.flatMap(bucketsOf)
  const found =
    buckets.find((each) => each.namespace === namespace) ?? buckets.find((each) => each.name === name)
  return (
    found?.namespace ??
    refuse(
      `The backup of ${formatLocalTime(Date.parse(states[0]?.createdAt ?? ''))} has no bucket ${name}`,
      `It has: ${[...new Set(buckets.map((each) => each.name))].join(', ') || '(none)'}.`,
    )
  )
}

/** Throws gone() before the last chunk if the bytes are damaged, so that no upload takes them for complete. */
async function* readData(
  segments: SegmentFiles,
  findSegment: Place['find'],
  { offsetBytes, sizeBytes, checksum }: IndexedNeedle,
): AsyncGenerator<Buffer> {
  const segment = await findSegment()
  if (segment === undefined) throw gone('The backup has no intact list of the volume with this version')
  let last: Buffer = Buffer.alloc(0)
  let doneBytes = 0
  let found = 0
  try {
    for await (const chunk of sizeBytes === 0 ? [] : segments.readSlice(segment, offsetBytes, sizeBytes)) {
      if (last.length > 0) yield last
      last = chunk
      doneBytes += chunk.length
      found = crc32(chunk, found)
    }
  } catch (error) {
    if (!segments.files.isUnreadable(error)) throw error
    doneBytes = -1
  }
  if (doneBytes !== sizeBytes || found !== checksum)
    throw gone('The backup has no intact copy of this version')
  yield last
}

/** A rewind or a restore only reads the target. What it has to rebuild of the index stays in memory. */
export function writingToMemory(files: BackupFiles): BackupFiles {
  const held = new Map<string, Buffer>()
  return {
    ...files,
    write: async (path, { open }) => void held.set(path, Buffer.concat([...(open() as Iterable<Buffer>)])),
    async *read(path, slice) {
      const bytes = held.get(path)
      if (bytes === undefined) yield* files.read(path, slice)
      else yield bytes.subarray(slice?.offsetBytes).subarray(0, slice?.lengthBytes)
    },
  }
}
