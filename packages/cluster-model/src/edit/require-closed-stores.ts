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
  const storesOf = (entry?: BucketEntry) =>
    entry?.shards.flatMap(({ id }) => model.shards?.get(id)?.nodes ?? []) ?? []
  // All stores of a bucket that becomes more private, and the new ones of a bucket that grows.
  const checked = [...bucketsMapCodec.decode(treePaths.bucketsMap, data)].map(([name, entry]) => {
    const before = model.buckets?.get(name)
    const exempt =
      privacyOf(entry) > privacyOf(before) ? [] : storesOf(privacyOf(entry) === 0 ? entry : before)
    return { name, stores: storesOf(entry).filter((id) => !exempt.includes(id)) }
  })
  const ids = new Set(checked.flatMap(({ stores }) => stores))
  if (ids.size === 0) return
  const open = await findOpenStores(
    [...(model.servers ?? [])].flatMap(([id, server]) => (ids.has(id) ? { id, url: urlOf(server) } : [])),
  )
  for (const { name, stores } of checked) {
    const own = stores.filter((id) => open.includes(id))
    if (own.length > 0)
      refuse(
        `Bucket ${name} cannot be private on store ${listIds(own)}, because anybody can read and delete the photos of that store. ` +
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
