// A manifest, which lists everything in one state of a backup. docs/design/formats/backup.md is the specification.
import { bucketsMapCodec, type NamedBucket, treePaths } from '@backpack/cluster-model'
import { hasCode } from '@backpack/transfer'
import { createHash } from 'node:crypto'
import { text } from 'node:stream/consumers'
import * as z from 'zod'
import { dataFiles } from '../directory/data-directory.js'
import { refuse } from './problems.js'
import { DecryptionError } from './off-site/encryption.js'
import { writeJsonFile } from './state-file.js'
import type { BackupFiles } from './volumes/backup-files.js'
import {
  type IndexFile,
  type LostVersion,
  segmentBytesOf,
  type SegmentFile,
} from './volumes/segment-files.js'
import { segmentsSchema } from './volumes/segment-list.js'

/** A manifest without contents has never changed. */
const emptyFormat = 1
/** In the formats before it, the manifest itself lists the segments. */
const format = 3
/** Without a manifest the segments are useless, so there are two. */
export const spareManifest = 'backup.spare.json'

const count = z.int().min(0)
const sha256 = z.string().regex(/^[0-9a-f]{64}$/)

const storedSchema = z.object({ sha256, sizeBytes: count })
const indexesSchema = z
  .array(storedSchema.extend({ headerBytes: count, deletionsBytes: count.optional() }))
  .readonly()

const splitSchema = z.object({
  runsSinceSurvey: count,
  uncounted: count,
  isSmall: z.literal(true).optional(),
})

const lostSchema = z
  .array(
    z.object({
      name: z.string().min(1),
      version: z.string().regex(/^[0-9a-f]{16}$/),
      kind: z.enum(['lost', 'tombstone']),
      expirySeconds: count,
    }),
  )
  .readonly()

export const volumeSchema = z.object({
  id: z.int().min(1),
  superblock: z.string().regex(/^[0-9a-f]{128}$/),
  stamp: z.string().optional(),
  compared: z.object({ mark: z.string(), inode: z.string(), indexAtBytes: count }).partial().optional(),
  segments: segmentsSchema,
  torn: z.array(z.string()).readonly().optional(),
  lost: lostSchema.optional(),
  list: z
    .object({
      files: z.tuple([storedSchema, storedSchema]).readonly(),
      sizeBytes: count,
      damagedBytes: count,
      indexes: indexesSchema,
    })
    .optional(),
})

const contentsSchema = z.object({
  createdAt: z.string(),
  model: z.record(z.string(), z.string()),
  shards: z.array(
    z
      .object({
        id: z.string(),
        nodeUuids: z.array(z.string()),
        ownerUuids: z.array(z.string()).optional(),
        stores: z.array(
          z.object({ uuid: z.string(), volumes: z.array(volumeSchema), lost: lostSchema.optional() }),
        ),
        history: z
          .object({
            keptSinceMs: count,
            restored: z.array(z.object({ fromMs: count, untilMs: count })).readonly(),
          })
          .optional(),
      })
      .transform(({ ownerUuids, ...shard }) => ({ ...shard, nodeUuids: ownerUuids ?? shard.nodeUuids })),
  ),
  gaps: z.array(z.string()),
  isUncertain: z.boolean().optional(),
  damage: z.array(z.string()).default([]),
  serverId: z.string().optional(),
  startOptions: z.string().optional(),
  marks: z.array(storedSchema.extend({ file: z.string() })).optional(),
  isSingleStore: z.boolean().optional(),
  keep: z.object({ daily: z.int().min(1), weekly: count, isChosen: z.boolean() }).optional(),
  indexes: indexesSchema.optional(),
  objects: count.optional(),
  markedObjects: count.optional(),
  firstExpirySeconds: count.optional(),
  loss: z.object({ objects: count, atMs: count }).optional(),
  vanished: z
    .object({ objects: count, sizeBytes: count, buckets: z.array(z.string()), indexes: indexesSchema })
    .optional(),
  oldestDeletionMs: count.optional(),
  earlierCount: count.optional(),
  split: splitSchema.optional(),
})

const choiceSchema = z.object({ createdAt: z.iso.datetime(), at: z.string().optional() })

const fileSchema = z.union([
  z.object({
    format: z.literal(emptyFormat),
    state: z.enum(['empty', 'restoring']),
    finished: z.array(z.string()).optional(),
    choice: choiceSchema.optional(),
  }),
  z.object({
    format: z.literal([1, 2, format]),
    state: z.literal('complete'),
    sha256: z.string(),
    contents: contentsSchema,
  }),
])

export type BackupContents = z.output<typeof contentsSchema>

/** The objects of a state that the server has lost since, without a deletion. `indexes` lists their needles. */
export type Vanished = NonNullable<BackupContents['vanished']>

/** The generation that a restore has begun, and the text of the `--at` that chose it. */
export type RestoreChoice = z.output<typeof choiceSchema>

/** 'empty': the first backup has not finished. 'restoring': this is no backup, but the directory of an unfinished restore. */
export type Manifest =
  | {
      readonly state: 'empty' | 'restoring'
      readonly contents?: undefined
      /** The fingerprints of the volumes that the restore has finished. */
      readonly finished?: readonly string[] | undefined
      readonly choice?: RestoreChoice | undefined
    }
  | { readonly state: 'complete'; readonly contents: BackupContents }

/** Undefined if there is none. `isSpare`: backup.json is damaged or missing. Refuses if both files are unusable. */
export async function readManifest(
  files: BackupFiles,
): Promise<(Manifest & { isSpare: boolean }) | undefined> {
  const main = await readManifestFile(files, dataFiles.backup)
  if (typeof main === 'object') return { ...main, isSpare: false }
  const spare = await readManifestFile(files, spareManifest)
  if (typeof spare === 'object') return { ...spare, isSpare: true }
  if (main === 'other-key' || spare === 'other-key')
    refuse(
      `The backup at ${files.nameOf('')} is encrypted with another key`,
      'Nothing was changed. Give the key with which it was created.',
    )
  if (main === 'missing') return undefined
  refuse(
    `${files.nameOf(dataFiles.backup)} is damaged, or not the manifest of a backup`,
    'Nothing was changed. Check the path, or use another directory.',
  )
}

/** Atomic, and durable when it resolves. */
export async function writeManifest(
  files: BackupFiles,
  manifest: Manifest,
  path: string = dataFiles.backup,
): Promise<void> {
  await writeJsonFile(files, path, encode(manifest))
}

export function volumesOf(contents: Pick<BackupContents, 'shards'> | undefined) {
  return contents?.shards.flatMap(({ stores }) => stores.flatMap(({ volumes }) => volumes)) ?? []
}

/** None of a split state: segmentsIn() reads those of one volume. */
export function segmentsOf(contents: Pick<BackupContents, 'shards'> | undefined) {
  return volumesOf(contents).flatMap(({ segments }) => segments)
}

export function lostVersionsOf({ stores }: BackupContents['shards'][number]): LostVersion[] {
  return stores.flatMap((store) => [store, ...store.volumes].flatMap(({ lost = [] }) => lost))
}

/** The files of the catalogue. */
export function indexesOf(contents: Pick<BackupContents, 'shards' | 'indexes'> | undefined): IndexFile[] {
  return [...(contents?.indexes ?? []), ...volumesOf(contents).flatMap(({ list }) => list?.indexes ?? [])]
}

/** The files that the manifest names, except those of its volumes. */
export function ownFilesOf(contents: BackupContents | undefined): SegmentFile[] {
  return [...(contents?.indexes ?? []), ...(contents?.vanished?.indexes ?? []), ...(contents?.marks ?? [])]
}

export function bucketsOf({
  model,
}: BackupContents): Pick<NamedBucket, 'name' | 'namespace' | 'origin' | 'objectAcls' | 'keptPublic'>[] {
  const text = model[treePaths.bucketsMap]
  const entries =
    text === undefined ? [] : [...bucketsMapCodec.decode(treePaths.bucketsMap, Buffer.from(text))]
  return entries.map(([name, { namespace = name, origin, objectAcls, keptPublic }]) => ({
    name,
    namespace,
    origin,
    objectAcls,
    keptPublic,
  }))
}

export function totalsOf(contents: Pick<BackupContents, 'shards'>): {
  sizeBytes: number
  damagedBytes: number
} {
  const volumes = volumesOf(contents)
  const parts = volumes.flatMap(({ list, segments }): readonly { damagedBytes: number }[] =>
    list ? [list] : segments,
  )
  return {
    sizeBytes: volumes.reduce((sum, volume) => sum + segmentBytesOf(volume), 0),
    damagedBytes: parts.reduce((sum, { damagedBytes }) => sum + damagedBytes, 0),
  }
}

function encode(manifest: Manifest): object {
  if (manifest.state !== 'complete')
    return {
      format: emptyFormat,
      state: manifest.state,
      finished: manifest.finished,
      choice: manifest.choice,
    }
  const { state, contents } = manifest
  return { format, state, sha256: checksumOf(contents), contents }
}

export async function readManifestFile(
  files: BackupFiles,
  path: string,
): Promise<Manifest | 'missing' | 'damaged' | 'other-key'> {
  let json: { format?: unknown; contents?: unknown } | null
  try {
    json = JSON.parse(await text(files.read(path))) as typeof json
  } catch (error) {
    if (error instanceof DecryptionError && error.isOtherKey) return 'other-key'
    if (hasCode(error, 'ENOENT') || hasCode(error, 'ENOTDIR')) return 'missing'
    if (error instanceof SyntaxError || files.isUnreadable(error)) return 'damaged'
    throw error
  }
  if (typeof json?.format === 'number' && json.format > format)
    refuse(
      `${files.nameOf(path)} has format ${json.format}, which this release cannot read`,
      'Install a newer release.',
    )
  const { data } = fileSchema.safeParse(json)
  if (data === undefined) return 'damaged'
  return data.state !== 'complete' || data.sha256 === checksumOf(json?.contents) ? data : 'damaged'
}

function checksumOf(contents: unknown): string {
  return createHash('sha256').update(JSON.stringify(contents)).digest('hex')
}
