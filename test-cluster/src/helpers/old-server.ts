// Gives a new server the contents that years of use leave behind, for the growth test and its benchmark.
import { hash } from 'node:crypto'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { contentOf, etagOf, type Needle, versionOf, VolumeBuilder } from './volume-builder.js'

export interface OldServerShape {
  /** Including the deleted ones. They are numbered from 0, in the order of their age. */
  readonly photos: number
  /** From 4,096 bytes on, no two photos begin in the same page. A photo is never smaller than `tinyPhoto`. */
  readonly photoBytes: number
  /** The oldest photos came by a move. They share one version, one volume and the folder `moved/`, and none of them is deleted. */
  readonly movedRatio: number
  /** The fraction of all photos that was deleted two days ago. */
  readonly deletedRatio: number
  /** After the move, one in this many photos was uploaded in parts, and another one has a stored variant. */
  readonly specialEvery: number
  /** The needles in each volume after the move. */
  readonly volumeNeedles: number
  /** The records in each index block after the move. A site with an upload every few seconds has 1. */
  readonly blockRecords: number
}

/** A PNG image of 8 × 8 pixels. Decoders ignore the bytes after its end. */
export const tinyPhoto = Buffer.from(
  'iVBORw0KGgoAAAANSUhEUgAAAAgAAAAICAAAAADhZOFXAAAADElEQVR4nGNgoA4AAABIAAEuuDx+AAAAAElFTkSuQmCC',
  'base64',
)
/** The photos in each folder. */
export const folderPhotos = 20

const dayMs = 86_400_000
const ageMs = { move: 5 * 365 * dayMs, lastUpload: 3 * dayMs, deletes: 2 * dayMs }
const movedBlockRecords = 1_000
const nothing = Buffer.alloc(0)

/** The key of a photo in the bucket `photos`. Neighbouring folders were not uploaded together. */
export function keyOf(shape: OldServerShape, photo: number): string {
  const folder = hex(Math.imul(Math.floor(photo / folderPhotos), 0x9e37_79b1) >>> 0, 8)
  return `${photo < movedCount(shape) ? 'moved' : 'albums'}/${folder}/${String(photo).padStart(9, '0')}.png`
}

/** The deleted photos are spread evenly. */
export function kindOf(shape: OldServerShape, photo: number) {
  const position = photo - movedCount(shape)
  if (position < 0) return 'moved'
  const deletedBefore = (at: number) =>
    Math.floor((at * Math.round(shape.deletedRatio * shape.photos)) / (shape.photos - movedCount(shape)))
  if (deletedBefore(position + 1) > deletedBefore(position)) return 'deleted'
  const turn = (position - deletedBefore(position)) % shape.specialEvery
  return turn === 0 ? 'multipart' : turn === 1 ? 'resized' : 'plain'
}

/** The keys of the oldest photos of one kind. */
export function keysOf(
  shape: OldServerShape,
  kind: ReturnType<typeof kindOf>,
  countMax = Infinity,
): string[] {
  const keys: string[] = []
  for (let photo = 0; photo < shape.photos && keys.length < countMax; photo++)
    if (kindOf(shape, photo) === kind) keys.push(keyOf(shape, photo))
  return keys
}

/** Fills the bucket `photos` of a stopped server that has run once. Its next start indexes the photos. Then call storeVariants(). */
export function writeOldServer(
  { directory, disks }: { directory: string; disks: readonly string[] },
  shape: OldServerShape,
): void {
  const nowMs = Date.now()
  const namespace = backdateBucket(directory, nowMs - ageMs.move - dayMs)
  for (const disk of disks) {
    for (const index of ['names', 'changes']) rmSync(join(disk, index), { recursive: true, force: true })
    let volume = new VolumeBuilder(disk, movedBlockRecords)
    let position = -movedCount(shape)
    for (const needle of needlesOf(shape, namespace, nowMs)) {
      if (position >= 0 && position % shape.volumeNeedles === 0) {
        volume.close()
        volume = new VolumeBuilder(disk, shape.blockRecords)
      }
      volume.add(needle)
      position++
    }
    volume.close()
    // New writes begin in an empty volume, whatever the number of photos.
    new VolumeBuilder(disk, 1).close()
  }
}

/** `get` requests a path from the running server, and rejects unless that succeeds. */
export async function storeVariants(
  shape: OldServerShape,
  get: (path: string) => Promise<unknown>,
): Promise<void> {
  for (const key of keysOf(shape, 'resized')) await get(`/photos/${key}?w=4`)
}

/** How many records writeOldServer() gives each disk. */
export function recordCount(shape: OldServerShape): number {
  const records = { moved: 1, plain: 1, resized: 1, deleted: 2, multipart: 4 }
  let count = 0
  for (let photo = 0; photo < shape.photos; photo++) count += records[kindOf(shape, photo)]
  return count
}

export function storeUrls(directory: string): string[] {
  const stores = JSON.parse(readTree(directory).nodes['/servers-map'].text) as Record<
    string,
    { port: string }
  >
  return Object.values(stores).map(({ port }) => `http://127.0.0.1:${port}`)
}

export function readStoreStats(directory: string, init?: RequestInit): Promise<StoreStats[]> {
  return Promise.all(
    storeUrls(directory).map(
      async (url) => (await (await fetch(`${url}/-/stats`, init)).json()) as StoreStats,
    ),
  )
}

/** Whether a running server has built its indexes, and has no comparison of its disks to do. The first listing starts the indexes. */
export async function hasFinishedStart(directory: string): Promise<boolean> {
  const { nodes } = readTree(directory)
  const repair = JSON.parse(nodes['/repair-state/1']?.text ?? '{}') as { phase?: string }
  const exits = JSON.parse(nodes['/shard-coordinators/1']?.text ?? '{}') as { ended?: number }
  if (repair.phase !== 'done' || (exits.ended ?? 0) > 0) return false
  return (await readStoreStats(directory)).every(
    // A small store has no change index until it is asked for earlier versions.
    ({ nameIndex, changeIndex }) =>
      nameIndex.state === 'ready' &&
      nameIndex.attributes === undefined &&
      ['ready', 'off'].includes(changeIndex?.state ?? 'off'),
  )
}

interface StoreStats {
  readonly nameIndex: { readonly state: string; readonly attributes?: object }
  /** Version 1.5.0 has none. */
  readonly changeIndex?: { readonly state: string }
  readonly volumes: readonly { readonly indexBytes: number; readonly garbageBytes?: number }[]
  readonly sizes: { readonly count: number }
  readonly jobs: readonly {
    readonly name: string
    readonly running: boolean
    readonly lastRunAtMs?: number
  }[]
}

interface TreeFile {
  readonly nodes: Record<'/buckets-map' | '/servers-map', { text: string }> & {
    '/shard-coordinators/1'?: { text: string }
    '/repair-state/1'?: { text: string }
  }
}

function readTree(directory: string): TreeFile {
  return JSON.parse(readFileSync(join(directory, 'cluster.json'), 'utf8')) as TreeFile
}

/** Returns the namespace of the bucket. */
export function backdateBucket(directory: string, createdAtMs: number): string {
  const tree = readTree(directory)
  const node = tree.nodes['/buckets-map']
  // A benchmark may be given a release that writes format 1.
  const map = JSON.parse(node.text) as { buckets?: object }
  const { photos } = (map.buckets ?? map) as { photos: { namespace: string; createdAtMs: number } }
  photos.createdAtMs = createdAtMs
  node.text = JSON.stringify(map)
  writeFileSync(join(directory, 'cluster.json'), JSON.stringify(tree))
  return photos.namespace
}

function* needlesOf(shape: OldServerShape, namespace: string, nowMs: number): Generator<Needle> {
  const data = Buffer.concat([tinyPhoto], Math.max(shape.photoBytes, tinyPhoto.length))
  const content = contentOf(data, 'image/png', { etag: etagOf(data) })
  const moved = movedCount(shape)
  const stepMs = Math.floor((ageMs.move - ageMs.lastUpload) / (shape.photos - moved))
  for (let photo = 0; photo < shape.photos; photo++) {
    const key = keyOf(shape, photo)
    const atMs = nowMs - ageMs.move + Math.max(0, photo + 1 - moved) * stepMs
    if (kindOf(shape, photo) === 'multipart') yield* multipartNeedles({ namespace, key, atMs, data })
    else yield { name: `-/b/${namespace}/${key}`, atMs, content }
  }
  for (const [at, key] of keysOf(shape, 'deleted').entries())
    yield { name: `-/b/${namespace}/${key}`, atMs: nowMs - ageMs.deletes + at }
}

/** What remains of a completed upload of one part after compaction. */
function multipartNeedles({
  namespace,
  key,
  atMs,
  data,
}: {
  namespace: string
  key: string
  atMs: number
  data: Buffer
}): Needle[] {
  const version = hex(versionOf(atMs), 16)
  const uploadId = version + hash('md5', key).slice(0, 16)
  const folder = `-/p/${namespace}/${uploadId}`
  const listOf = (parts: object[]) => Buffer.from(JSON.stringify({ format: 1, name: key, parts }))
  const part = { id: `00001.${version}`, shardId: '1', sizeBytes: data.length }
  const list = listOf([part])
  const listId = hash('sha256', list).slice(0, 32)
  const checksum = hex(crc32(data), 8)
  const pointer = {
    etag: `${checksum} ${hash('md5', hash('md5', data, 'buffer'))}-1`,
    parts: `${uploadId} ${listId} ${data.length} ${checksum}`,
  }
  return [
    { name: `${folder}/${part.id}`, atMs, content: contentOf(data, '', { etag: etagOf(data) }) },
    { name: `${folder}/list.${listId}`, atMs, content: contentOf(list) },
    { name: `-/b/${namespace}/${key}`, atMs, content: contentOf(nothing, 'image/png', pointer) },
    { name: `${folder}/list.state.completed.${version}`, atMs, content: contentOf(listOf([])) },
  ]
}

function movedCount({ photos, movedRatio }: OldServerShape): number {
  return Math.round(photos * movedRatio)
}

function hex(value: number | bigint, digits: number): string {
  return value.toString(16).padStart(digits, '0')
}
