// `backup.json`, which lists everything in a backup. docs/design/formats/backup.md is the specification.
import { replacePrivateFile } from '@backpack/system'
import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'
import { dataFiles } from '../data-directory.js'
import { refuse } from './backup-internals.js'

const format = 1
/** Without a manifest the segments are useless, so there are two. */
const spareManifest = 'backup.spare.json'

const count = z.int().min(0)

const volumeSchema = z.object({
  id: z.int().min(1),
  superblock: z.string().regex(/^[0-9a-f]{128}$/),
  stamp: z.string().optional(),
  segments: z
    .array(
      z.object({
        sizeBytes: z.int().min(1),
        sha256: z.string().regex(/^[0-9a-f]{64}$/),
        needlesChecksum: count,
        damagedBytes: count,
      }),
    )
    .readonly(),
})

const contentsSchema = z.object({
  createdAt: z.string(),
  model: z.record(z.string(), z.string()),
  shards: z.array(
    z.object({
      id: z.string(),
      nodeUuids: z.array(z.string()),
      stores: z.array(z.object({ uuid: z.string(), volumes: z.array(volumeSchema) })),
      history: z
        .object({
          keptSinceMs: count,
          restored: z.array(z.object({ fromMs: count, untilMs: count })).readonly(),
        })
        .optional(),
    }),
  ),
  gaps: z.array(z.string()),
  damage: z.array(z.string()).default([]),
})

const fileSchema = z.union([
  z.object({ format: z.literal(format), state: z.enum(['empty', 'restoring']) }),
  z.object({
    format: z.literal(format),
    state: z.literal('complete'),
    sha256: z.string(),
    contents: contentsSchema,
  }),
])

export type BackupContents = z.output<typeof contentsSchema>

/** 'empty': the first backup has not finished. 'restoring': this is no backup, but the directory of an unfinished restore. */
export type Manifest =
  | { readonly state: 'empty' | 'restoring'; readonly contents?: undefined }
  | { readonly state: 'complete'; readonly contents: BackupContents }

/** Undefined if the directory has none. `isSpare`: backup.json is damaged or missing. Refuses if both files are unusable. */
export async function readManifest(
  directory: string,
): Promise<(Manifest & { isSpare: boolean }) | undefined> {
  const main = await readManifestFile(join(directory, dataFiles.backup))
  if (typeof main === 'object') return { ...main, isSpare: false }
  const spare = await readManifestFile(join(directory, spareManifest))
  if (typeof spare === 'object') return { ...spare, isSpare: true }
  if (main === 'missing') return undefined
  refuse(
    `${join(directory, dataFiles.backup)} is damaged, or not the manifest of a backup`,
    'Nothing was changed. Check the path, or use another directory.',
  )
}

/** Atomic, and durable when it resolves. */
export function writeManifest(directory: string, manifest: Manifest): Promise<void> {
  return replacePrivateFile(join(directory, dataFiles.backup), encode(manifest))
}

export function writeSpareManifest(directory: string, manifest: Manifest): Promise<void> {
  return replacePrivateFile(join(directory, spareManifest), encode(manifest))
}

export function volumesOf(contents: Pick<BackupContents, 'shards'> | undefined) {
  return contents?.shards.flatMap(({ stores }) => stores.flatMap(({ volumes }) => volumes)) ?? []
}

export function segmentsOf(contents: Pick<BackupContents, 'shards'> | undefined) {
  return volumesOf(contents).flatMap(({ segments }) => segments)
}

export function hashesOf(contents: BackupContents | undefined): Set<string> {
  return new Set(segmentsOf(contents).map(({ sha256 }) => sha256))
}

export function totalsOf(contents: BackupContents): { sizeBytes: number; damagedBytes: number } {
  const segments = segmentsOf(contents)
  return {
    sizeBytes: segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    damagedBytes: segments.reduce((sum, { damagedBytes }) => sum + damagedBytes, 0),
  }
}

function encode({ state, contents }: Manifest): string {
  return `${JSON.stringify({ format, state, ...(contents && { sha256: checksumOf(contents), contents }) })}\n`
}

async function readManifestFile(path: string): Promise<Manifest | 'missing' | 'damaged'> {
  let json: { format?: unknown; contents?: unknown } | null
  try {
    json = JSON.parse(await readFile(path, 'utf8')) as typeof json
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT' || code === 'ENOTDIR') return 'missing'
    if (error instanceof SyntaxError || code === 'EIO') return 'damaged'
    throw error
  }
  if (typeof json?.format === 'number' && json.format > format)
    refuse(
      `${path} has format ${json.format}, and this release reads format ${format}`,
      'Install a newer release.',
    )
  const { data } = fileSchema.safeParse(json)
  if (data === undefined) return 'damaged'
  return data.state !== 'complete' || data.sha256 === checksumOf(json?.contents) ? data : 'damaged'
}

function checksumOf(contents: unknown): string {
  return createHash('sha256').update(JSON.stringify(contents)).digest('hex')
}
