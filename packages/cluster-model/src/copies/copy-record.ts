// The record of which stores have every acknowledged write of their shard. docs/design/protocol.md#current-copies has its invariant,
// and docs/design/formats/current-copies.md its format. One znode holds all shards, so that one conditional change can decide them all.
import { ClusterError, messageOf } from '@backpack/protocol'
import { sleep } from '@backpack/system'
import { isDeepStrictEqual } from 'node:util'
import * as z from 'zod'
import { changeNode } from '../change-node.js'
import type { ClusterTree } from '../tree/cluster-tree.js'
import { isConflict } from '../tree/write-node.js'
import { jsonCodec, type ZnodeCodec } from '../znode-codec.js'
import { treePaths } from '../znode-paths.js'

export interface CopyEntry {
  readonly shard: string
  /** The entry says nothing about another store that has got the same id. */
  readonly uuid?: string | undefined
  /** 'new' means the same as no entry, unless a field below is set: the store has not been compared since it was added, wiped or restored. */
  readonly state: 'current' | 'outdated' | 'new'
  /** The revision of the record in which the store got this state. */
  readonly revision: number
  /** When the store became outdated, in ms since 1970. It is shown to the owner, and orders nothing. */
  readonly sinceMs?: number | undefined
  /** The revision in which its comparison began. A write that misses the store removes it. */
  readonly joining?: number | undefined
  /** While the record does not apply to the shard: the ids of the stores that have taken the writes that this one has missed. */
  readonly lacksWritesOf?: readonly string[] | undefined
  /** Set if the store was current until the owner promoted a sibling. It may have writes that the current stores lack. */
  readonly isUnmerged?: true | undefined
  /** Set if the owner has made the store current, and no comparison has done so since. */
  readonly isPromoted?: true | undefined
  /**
   * Set if a separate store runs without its data, and no sibling had as much: the state that it had. The entry then counts
   * as outdated whatever the store's UUID is, so that the shard waits for that disk or for the owner.
   */
  readonly emptiedWhile?: CopyEntry['state'] | undefined
  /** Set if a separate store was in the shard when that was first seen with data, and has not been compared since. */
  readonly isOriginal?: true | undefined
}

/** By server id. */
export type CopyEntries = Readonly<Record<string, CopyEntry>>

export interface CopyRecord {
  /** Both have the same fields. The migration sets 2, and a change keeps the format. */
  readonly format: 1 | 2
  /** Each change adds one. 0: there is no record. */
  readonly revision: number
  /** The last revision in which a store ceased to be current or was emptied as an original, or its `lacksWritesOf` grew. */
  readonly reducedIn: number
  readonly stores: CopyEntries
}

export const emptyCopyRecord: CopyRecord = { format: 1, revision: 0, reducedIn: 0, stores: {} }

const count = z.int().min(0)

const plainCodec: ZnodeCodec<CopyRecord> = jsonCodec(
  z.object({
    format: z.literal([1, 2]),
    revision: count,
    reducedIn: count,
    stores: z.record(
      z.string(),
      z.object({
        shard: z.string(),
        uuid: z.string().optional(),
        state: z.enum(['current', 'outdated', 'new']),
        revision: count,
        sinceMs: z.number().optional(),
        joining: count.optional(),
        lacksWritesOf: z.array(z.string()).optional(),
        isPromoted: z.literal(true).optional(),
        isUnmerged: z.literal(true).optional(),
        emptiedWhile: z.enum(['current', 'outdated', 'new']).optional(),
        isOriginal: z.literal(true).optional(),
      }),
    ),
  }),
)

const path = treePaths.currentCopies

/** An unreadable record stops every start and backup, so the error names the way out. */
export const copyRecordCodec: ZnodeCodec<CopyRecord> = {
  ...plainCodec,
  decode(shownPath, data) {
    try {
      return plainCodec.decode(shownPath, data)
    } catch (error) {
      throw new ClusterError(
        'MODEL_INVALID',
        `${messageOf(error)}. It is unknown which copies are current. If a later version has written the record, upgrade. Otherwise discard it with \`backpack alarm dismiss /current-copies --file DIRECTORY\``,
        { path },
      )
    }
  },
}

const leaseMs = 500
/** No znode reaches this version. */
const impossibleVersion = 2 ** 31 - 1

/** For how long readLatestCopyRecord() may be trusted, counted from the call. A file is cheap to read, so it is read every time. */
export function copyLeaseMsOf(tree: ClusterTree): number {
  return tree.servers === undefined ? 0 : leaseMs
}

/** The result is at least as new as anything that was read from this tree before. Throws MODEL_INVALID and the errors of the tree. */
export async function readCopyRecord(tree: ClusterTree): Promise<CopyRecord> {
  const node = await tree.get(path)
  return node === undefined ? emptyCopyRecord : copyRecordCodec.decode(path, node.data)
}

/**
 * Afterwards, reads of this tree include every change that was made before the call. A ZooKeeper server that has lost its majority still
 * serves reads for a while. A write must pass through the majority, even one that fails, and later reads are ordered after it.
 */
export async function syncWithMajority(tree: ClusterTree): Promise<void> {
  if (tree.servers === undefined) return
  await tree.set(path, Buffer.alloc(0), impossibleVersion).catch((error: unknown) => {
    if (!isConflict(error)) throw error
  })
}

/** The result includes every change that was made before the call. */
export async function readLatestCopyRecord(tree: ClusterTree): Promise<CopyRecord> {
  await syncWithMajority(tree)
  return readCopyRecord(tree)
}

/** Returns the new entries. It is called again if somebody else changes the record first. */
export type CopyPlan = (record: CopyRecord) => CopyEntries | Promise<CopyEntries>

/** Returns the record after the change. A plan that changes nothing writes nothing. Throws like readCopyRecord() and `plan`. */
export async function changeCopyRecord(tree: ClusterTree, plan: CopyPlan): Promise<CopyRecord> {
  const record = await changeNode(tree, path, copyRecordCodec, async (before = emptyCopyRecord) => {
    const stores = await plan(before)
    if (isDeepStrictEqual(stores, before.stores)) return undefined
    const revision = before.revision + 1
    const isReduced =
      Object.entries(before.stores).some(
        ([id, { state }]) => state === 'current' && stores[id]?.state !== 'current',
      ) ||
      Object.entries(stores).some(
        ([id, { lacksWritesOf = [], emptiedWhile }]) =>
          (emptiedWhile === 'new' && before.stores[id]?.emptiedWhile === undefined) ||
          lacksWritesOf.length > (before.stores[id]?.lacksWritesOf?.length ?? 0),
      )
    return { ...before, revision, reducedIn: isReduced ? revision : before.reducedIn, stores }
  })
  return record ?? emptyCopyRecord
}

/** Like changeCopyRecord(), but resolves only when no coordinator relies on a store that the change has made not current. */
export async function reduceCopyRecord(tree: ClusterTree, plan: CopyPlan): Promise<CopyRecord> {
  let revisionBefore = Number.POSITIVE_INFINITY
  const record = await changeCopyRecord(tree, (before) => {
    revisionBefore = Math.min(revisionBefore, before.revision)
    return plan(before)
  })
  if (record.reducedIn > revisionBefore) await sleep(copyLeaseMsOf(tree))
  return record
}
