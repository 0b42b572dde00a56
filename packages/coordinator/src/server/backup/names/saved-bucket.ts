// A bucket in a backup, as a rewind reads it.
import { bucketsMapCodec, treePaths } from '@backpack/cluster-model'
import { formatLocalTime } from '@backpack/command-line'
import { crc32, formatChecksum, headersInLines, namespaceOf } from '@backpack/protocol'
import { buffer } from 'node:stream/consumers'
import { gone, type SavedBucket, type SavedVersion } from '../../../core/index.js'
import { type BackupFiles, refuse, type SegmentFiles } from '../backup-internals.js'
import { pickGeneration, readGenerations } from '../generations.js'
import { type BackupContents, volumesOf } from '../manifest.js'
import type { Target } from '../open-target.js'
import type { IndexedNeedle } from './index-file.js'
import { NameIndex } from './name-index.js'

const bufferedBytesMax = 1024 * 1024

export interface WantedBucket {
  readonly name: string
  readonly namespace: string
  readonly toMs: number
  readonly signal: AbortSignal
  /** Called for each segment that must be read because the name index lacks it. */
  readonly onScan: () => void
}

export interface OpenSavedBucket extends SavedBucket {
  readonly namespace: string
  /** Of the last generation until the time. */
  readonly createdAtMs: number
  readonly problems: readonly string[]
}

/**
 * Reads the last generation until the time, and also the next one: that has the objects which were uploaded between the two times.
 * `work` is repeated if the index turns out to be damaged.
 */
export async function withSavedBucket<Result>(
  target: Target,
  wanted: WantedBucket,
  work: (saved: OpenSavedBucket) => Promise<Result>,
): Promise<Result> {
  const { toMs, signal } = wanted
  const { generations, problems } = await readGenerations(target)
  const before = pickGeneration(generations, toMs)
  const createdAtMs = Date.parse(before.createdAt)
  const next =
    createdAtMs === toMs ? undefined : generations.findLast((each) => each.createdAtMs > toMs)?.contents
  const states = next === undefined ? [before] : [before, next]
  const namespace = namespaceIn(states, wanted)
  const segments = new target.internals.SegmentFiles(writingToMemory(target.files), { signal })
  const index = new NameIndex(segments, target.internals, wanted.onScan)
  const places = new Map(
    states.flatMap(({ shards }) =>
      shards.flatMap((shard) =>
        volumesOf({ shards: [shard] }).flatMap((volume) =>
          volume.segments.map((segment) => [segment.sha256, { segment, shardId: shard.id }] as const),
        ),
      ),
    ),
  )
  const versionOf = (needle: IndexedNeedle): SavedVersion[] => {
    const place = places.get(needle.segment)
    if (place === undefined) return []
    const { version, kind, sizeBytes, expirySeconds } = needle
    const blob = {
      ...{
        version,
        etag: `"${version}-${formatChecksum(needle.checksum)}"`,
        sizeBytes,
        lastModified: undefined,
      },
      contentType: needle.contentType || 'application/octet-stream',
      headers: headersInLines(Buffer.from(needle.metadata, 'latin1')),
      expiresAtMs: expirySeconds === 0 ? undefined : expirySeconds * 1000,
    }
    const read = () => readData(segments, place.segment, needle)
    const open = async () => (sizeBytes > bufferedBytesMax ? read() : buffer(read()))
    return [{ kind, shardId: place.shardId, blob, open }]
  }
  const isExact = createdAtMs === toMs && before.gaps.length + before.damage.length === 0
  return index.repairing(async () => {
    const files = [...(await index.cover(before, before.indexes ?? []))]
    if (next !== undefined) files.push(...(await index.cover(next, [...(next.indexes ?? []), ...files])))
    return work({
      ...{ namespace, createdAtMs, problems, completeSinceMs: isExact ? toMs : Infinity },
      async *names(kind, prefix) {
        const start = namespaceOf({ namespace }, kind)
        for await (const { name, needles } of index.names(files, start + prefix))
          yield { name: name.slice(start.length), versions: needles.flatMap(versionOf) }
      },
    })
  })
}

/** The bucket with the same namespace, or else the one with the same name, as in the backup of another server. */
function namespaceIn(states: readonly BackupContents[], { name, namespace }: WantedBucket): string {
  const buckets = states.flatMap(({ model }) => {
    const text = model[treePaths.bucketsMap]
    const entries =
      text === undefined ? [] : [...bucketsMapCodec.decode(treePaths.bucketsMap, Buffer.from(text))]
    return entries.map(([each, entry]) => ({ name: each, namespace: entry.namespace ?? each }))
  })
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
  segment: { sha256: string; sizeBytes: number },
  { offsetBytes, sizeBytes, checksum }: IndexedNeedle,
): AsyncGenerator<Buffer> {
  let last: Buffer = Buffer.alloc(0)
  let [doneBytes, found] = [0, 0]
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

/** A rewind only reads the target. What it has to rebuild of the index stays in memory. */
function writingToMemory(files: BackupFiles): BackupFiles {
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
