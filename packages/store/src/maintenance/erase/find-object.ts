// Finds what the disks have of an object: its own needles, and the parts of its multipart uploads. A part has only the ID of its upload in its
// name. The record of the upload, its markers and its list tell whose it is; see docs/design/formats/buckets.md.
import { defaultErasureMs, isErasureRecord, namespaceInName } from '@backpack/protocol'
import * as z from 'zod'
import { versionMs } from '../../engine/volume/blob-version.js'
import { type FindOptions, findNames, type NameOnDisk, type NeedleOnDisk } from './find-name.js'
import type { MeantNames } from './meant-names.js'

const recordPattern = /^-\/u\/([^/]+)\/(.*)\p{Cc}([0-9a-f]{32})$/su
const partPattern = /^-\/p\/([^/]+)\/([0-9a-f]{32})\/(list\.)?/
const ownerPattern = /\{"format":1,"name":("(?:[^"\\]|\\.)*")/
const pointerPattern = /backpack-parts\W*([0-9a-f]{32})/

export interface ObjectOnDisk extends NameOnDisk {
  /** In parts whose object can no longer be told. */
  readonly unownedBytes: number
  /** The namespaces of all buckets that have needles on these disks. */
  readonly namespaces: readonly string[]
  /** The version of the latest erasure of it. For a folder, `needles` has only what is older. */
  readonly erasedBefore: bigint | undefined
}

/** Throws like findNames(). */
export async function findObject(
  directories: readonly string[],
  meant: MeantNames,
  options: FindOptions,
): Promise<ObjectOnDisk> {
  const found = await findNeedles(directories, meant, options)
  const records = found.needles.filter(({ name }) => isErasureRecord(name)).map(({ version }) => version)
  const erasedBefore = records.sort((one, other) => (one < other ? -1 : 1)).at(-1)
  const needles = found.needles.flatMap((needle): NeedleOnDisk | [] => {
    if (isErasureRecord(needle.name)) return []
    if (erasedBefore === undefined) return needle
    if (needle.version >= erasedBefore) return meant.isFolder ? [] : needle
    const goneByMs = Math.min(needle.goneByMs ?? Infinity, versionMs(erasedBefore) + defaultErasureMs)
    return needle.state === 'old' ? { ...needle, goneByMs } : needle
  })
  return { ...found, needles, erasedBefore }
}

async function findNeedles(
  directories: readonly string[],
  meant: MeantNames,
  options: FindOptions,
): Promise<Omit<ObjectOnDisk, 'erasedBefore'>> {
  const namespaces = new Set<string>()
  /** By the ID of an upload: whether it is one of this object. */
  const isOwn = new Map<string, boolean>()
  const currentUploads = new Set<string>()
  const own = await findNames(directories, {
    ...options,
    isWanted: (name) => {
      const namespace = namespaceInName(name)
      if (namespace === undefined) return meant.matches(name)
      namespaces.add(namespace)
      if (isErasureRecord(name)) return meant.isErasedBy(name)
      const [, , key, uploadId] = recordPattern.exec(name) ?? []
      if (key !== undefined && uploadId !== undefined) isOwn.set(uploadId, meant.matchesKey(namespace, key))
      return meant.matches(name)
    },
    keepsStart: true,
  })
  for (const { state, start = '' } of own.needles) {
    const uploadId = pointerPattern.exec(start)?.[1]
    if (uploadId === undefined) continue
    isOwn.set(uploadId, true)
    if (state === 'present') currentUploads.add(uploadId)
  }
  if (namespaces.size === 0) return { ...own, unownedBytes: 0, namespaces: [] }

  const lists = await findNames(directories, {
    ...options,
    isWanted: (name) => {
      const [, , uploadId = '', list] = partPattern.exec(name) ?? []
      return list !== undefined && !isOwn.has(uploadId)
    },
    keepsStart: true,
  })
  for (const { name, start = '' } of lists.needles) {
    const [, namespace = '', uploadId = ''] = partPattern.exec(name) ?? []
    const key = z.string().safeParse(JSON.parse(ownerPattern.exec(start)?.[1] ?? 'null')).data
    if (key !== undefined) isOwn.set(uploadId, meant.matchesKey(namespace, key))
  }

  const parts = await findNames(directories, {
    ...options,
    isWanted: (name) => {
      const [, , uploadId, list] = partPattern.exec(name) ?? []
      return uploadId !== undefined && list === undefined && isOwn.get(uploadId) !== false
    },
  })
  const needles: NeedleOnDisk[] = [...own.needles]
  let unownedBytes = 0
  for (const part of parts.needles) {
    const uploadId = partPattern.exec(part.name)?.[2] ?? ''
    const isLeftOver = part.state === 'present' && !currentUploads.has(uploadId)
    if (isOwn.has(uploadId)) needles.push(isLeftOver ? { ...part, state: 'old' } : part)
    else if (part.state === 'present' || part.state === 'old') unownedBytes += part.lengthBytes
  }
  return { needles, unknownBytes: own.unknownBytes, unownedBytes, namespaces: [...namespaces] }
}
