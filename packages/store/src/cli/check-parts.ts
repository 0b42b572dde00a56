// Verifies the multipart objects of buckets as far as one store can: the parts that their lists place in this store's shard must be
// here. Lists and parts in other shards are left to `backpack-cluster bucket check`. See docs/design/formats/buckets.md.
import { parseJson } from '@backpack/system'
import * as z from 'zod'
import { StoreError } from '../errors.js'
import type { Store } from '../store.js'

export const partsPrefix = '-/p/'
const objectPattern = /^-\/b\/([^/]+)\//
const pointerHeader = 'x-amz-meta-backpack-parts'
const namesMax = 1_000

const listSchema = z.object({
  parts: z.array(z.object({ id: z.string(), shardId: z.string(), sizeBytes: z.number() })),
})

export interface PartsReport {
  /** The multipart objects in this store. */
  readonly objects: number
  /** How many of them lack their list or a part that belongs here. */
  readonly damaged: number
  /** The stored names of the first 1,000 of those. */
  readonly damagedNames: readonly string[]
  /** How many of the others may have their list or parts in other shards. */
  readonly unverified: number
}

interface ObjectParts {
  /** The shard ids of the parts for which the store has a needle, live or deleted. */
  readonly known: readonly string[]
  /** The shard ids of the parts that it cannot serve. */
  readonly lacking: ReadonlySet<string>
}

/** Throws the signal's reason. */
export async function checkParts(store: Store, signal: AbortSignal): Promise<PartsReport> {
  // A store does not know the id of its shard. It is the one that the lists give for most of its parts.
  const votes = new Map<string, number>()
  for await (const { parts } of objectsOf(store, signal))
    for (const id of typeof parts === 'object' ? parts.known : []) votes.set(id, (votes.get(id) ?? 0) + 1)
  const [ownId = ''] = [...votes].sort(([, one], [, other]) => other - one)[0] ?? []
  const damagedNames: string[] = []
  let objects = 0
  let damaged = 0
  let unverified = 0
  for await (const { name, parts } of objectsOf(store, signal)) {
    objects++
    if (parts === 'deleted' || (parts !== 'absent' && parts.lacking.has(ownId))) {
      if (damaged++ < namesMax) damagedNames.push(name)
    } else if (parts === 'absent' || parts.lacking.size > 0) unverified++
  }
  return { objects, damaged, damagedNames, unverified }
}

async function* objectsOf(store: Store, signal: AbortSignal) {
  for await (const { info } of store.scan()) {
    signal.throwIfAborted()
    const { name, sizeBytes } = info
    const namespace = sizeBytes === 0 ? objectPattern.exec(name)?.[1] : undefined
    if (namespace === undefined) continue
    const pointer = (await store.head(name).catch(ifDamaged))?.headers?.[pointerHeader]
    if (pointer === undefined) continue
    const [uploadId, listId = ''] = pointer.split(' ')
    yield { name, parts: await partsOf(store, `${partsPrefix}${namespace}/${uploadId}/`, listId) }
  }
}

/** 'absent' and 'deleted' are about the list. */
async function partsOf(
  store: Store,
  folder: string,
  listId: string,
): Promise<ObjectParts | 'absent' | 'deleted'> {
  const find = (id: string) => store.openBlob(folder + id, { withData: false }).catch(ifDamaged)
  const text = (await store.get(`${folder}list.${listId}`).catch(ifDamaged))?.data.toString()
  const list = listSchema.safeParse(parseJson(text ?? '')).data
  if (list === undefined) return (await find(`list.${listId}`))?.deleted ? 'deleted' : 'absent'
  const known: string[] = []
  const lacking = new Set<string>()
  for (const { id, shardId, sizeBytes } of list.parts) {
    const blob = await find(id)
    if (blob !== undefined) known.push(shardId)
    if (blob === undefined || blob.deleted || blob.info.sizeBytes !== sizeBytes) lacking.add(shardId)
  }
  return { known, lacking }
}

/** The check of the volumes reports damage. */
function ifDamaged(error: unknown): undefined {
  if (!(error instanceof StoreError)) throw error
  return undefined
}
