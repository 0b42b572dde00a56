// Finds the objects that are listed, but cannot be read, so that a backup or an origin can replace them. Reading everything may take days,
// so it reads only what a store has reported as damaged, unless it is told otherwise. Missing parts show without a read.
import { codeOf, detailOf } from '@backpack/protocol'
import { Sequence } from '@backpack/system'
import { lossPages } from '@backpack/store-client'
import { Readable } from 'node:stream'
import { finished } from 'node:stream/promises'
import * as z from 'zod'
import { bucketOf } from '../consistency/current-bucket.js'
import { isWhole } from './multipart/verify-parts.js'
import { type BucketWriteScope, folderOfUpload, prefixOf, storedNameOf } from './objects/bucket-scope.js'
import type { PhotoBody } from './objects/bucket.js'
import type { PartsPointer } from './objects/photo-of.js'
import { getPhoto } from './objects/read-photo.js'

const readsAtOnce = 8
const readTriesMax = 3
const reportedMax = 1_000_000

const statsSchema = z.object({
  damagedBlobs: z.object({ count: z.number(), names: z.array(z.string()).default([]) }),
})

/** Takes the name in the bucket. Throws NODES_AWAY if it cannot tell. */
export type DamageCheck = (name: string, pointer: PartsPointer | undefined) => Promise<boolean>

/** An object whose whole name is the prefix is always read. */
export async function damageCheck(
  scope: BucketWriteScope,
  { prefix, readsAll }: { readonly prefix: string | undefined; readonly readsAll: boolean },
): Promise<DamageCheck> {
  const reported = readsAll ? undefined : await queryDamaged(scope)
  const lanes = Array.from({ length: readsAtOnce }, () => new Sequence())
  let reads = 0
  const limit = (read: () => Promise<boolean>) => (lanes[reads++ % readsAtOnce] as Sequence).run(read)
  return async (name, pointer) => {
    const folder = pointer && folderOfUpload(scope, pointer.uploadId)
    const stored = storedNameOf(scope, name)
    const isSuspect =
      reported === undefined ||
      name === prefix ||
      reported.has(stored) ||
      (folder !== undefined && reported.has(folder))
    if (isSuspect) return !(await limit(() => isReadable(async () => (await getPhoto(scope, name))?.body)))
    return pointer !== undefined && !(await limit(() => isWhole(scope, pointer)))
  }
}

/** False if every copy is damaged, or a part is missing. Throws other failures. */
export async function isReadable(open: () => Promise<PhotoBody | undefined>): Promise<boolean> {
  for (let tries = 1; ; tries++) {
    let hasBegun = false
    try {
      const body = await open()
      hasBegun = true
      if (body !== undefined && !(body instanceof Uint8Array)) await finished(Readable.from(body).resume())
      return true
    } catch (error) {
      if (detailOf(error, 'damaged') === true) return false
      if (!hasBegun) throw error
      // A store finds the damage of a large photo only while it sends it, and can then only close the connection.
      if (tries === readTriesMax) return false
    }
  }
}

/** The stored names that the stores know to be damaged, with folders in place of parts. Undefined if a store does not list them all. */
async function queryDamaged(scope: BucketWriteScope): Promise<ReadonlySet<string> | undefined> {
  const { nodes, isUp } = scope.context
  const names = new Set<string>()
  const partPrefix = prefixOf(scope, 'part')
  const add = (name: string) =>
    names.add(name.startsWith(partPrefix) ? name.slice(0, name.indexOf('/', partPrefix.length) + 1) : name)
  for (const node of bucketOf(scope).shards.flatMap((shard) => shard.nodes.filter(isUp))) {
    try {
      const stats = await nodes.getJson(node, '/-/stats')
      const { count = 0, names: listed = [] } = statsSchema.safeParse(stats).data?.damagedBlobs ?? {}
      for (const name of listed) add(name)
      if (count <= listed.length) continue
      if (count > reportedMax) return undefined
      for await (const losses of lossPages(nodes, node)) for (const { name } of losses) add(name)
    } catch (error) {
      if (codeOf(error) === undefined) throw error
      return undefined
    }
  }
  return names
}
