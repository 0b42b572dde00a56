// Keys protect nothing while a store of the bucket serves its photos to anybody.
import { urlOf } from '@backpack/protocol'
import type { BucketEntry } from '../schema/acl-schemas.js'
import { hasLocalStores } from '../watch/build-snapshot.js'
import { bucketsMapCodec } from '../znode-codec.js'
import { treePaths } from '../znode-paths.js'
import { type EditPlan, listIds, refuse } from './plans/edit-plan.js'
import { rightsOfEntry } from './plans/public-access.js'
import type { ClusterModel } from './read-model.js'

/** @internal Returns the ids of those that answer strangers. */
export type FindOpenStores = (stores: readonly { id: string; url: string }[]) => Promise<readonly string[]>

/** Throws EDIT_REFUSED if the plan makes a bucket private on such a store. The stores of a server always have a secret. */
export async function requireClosedStores(
  model: ClusterModel,
  { writes }: EditPlan,
  findOpenStores: FindOpenStores | undefined,
): Promise<void> {
  const data = writes.findLast(({ path }) => path === treePaths.bucketsMap)?.data
  if (findOpenStores === undefined || data === undefined || hasLocalStores(model)) return
  const closing = [...bucketsMapCodec.decode(treePaths.bucketsMap, data)].filter(
    ([name, entry]) => privacyOf(entry) > privacyOf(model.buckets?.get(name)),
  )
  if (closing.length === 0) return
  const storesOf = ({ shards }: BucketEntry) => shards.flatMap(({ id }) => model.shards?.get(id)?.nodes ?? [])
  const ids = new Set(closing.flatMap(([, entry]) => storesOf(entry)))
  const open = await findOpenStores(
    [...(model.servers ?? [])].flatMap(([id, server]) => (ids.has(id) ? { id, url: urlOf(server) } : [])),
  )
  for (const [name, entry] of closing) {
    const own = storesOf(entry).filter((id) => open.includes(id))
    if (own.length > 0)
      refuse(
        `Bucket ${name} cannot become private, because anybody can read and delete its photos through the store of server ${listIds(own)}. ` +
          'First give all daemons a cluster secret, with --cluster-secret-file',
      )
  }
}

/** 0 for a bucket that is open or does not exist, 1 if anybody may read every object, and otherwise 2. */
function privacyOf(entry: BucketEntry | undefined): number {
  if (entry === undefined) return 0
  const rights = rightsOfEntry(entry)
  if (rights.some(({ kind }) => kind === 'write')) return 0
  return rights.some(({ kind, patterns }) => kind === 'read' && patterns.includes('*')) ? 1 : 2
}
