// Orders an unconditional write among concurrent ones, without a lock. See docs/design/protocol.md#locks-and-intents.
//
// A concurrent write with a higher version counts as having come later, so the lower one may be acknowledged although it has lost.
// That is wrong if the winner is a conditional write that did not see it:
//
//   C1   finds x at v2, as its If-Match requires, and records the intent to write v7
//   C2   stores v4 without a condition on node A, and cannot reach B
//   C1   stores v7 on B, and cannot reach A
//
// In the order v2, v4, v7, the condition of C1 was false. So C2 reads the intent, and sends its write again as v8.
import type { CopyRecord, ServerNode, Shard } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { isDeepStrictEqual } from 'node:util'
import { isConditional } from '../clock/version-clock.js'
import type { ConsistencyScope } from './consistency-context.js'
import { findName, type NameLookup } from './find-name.js'
import type { WriteIntent } from './intent-reader.js'
import { unread } from './name-query.js'
import { fenceOtherShards, type OtherShards, requireNoRivalElsewhere } from './other-shards.js'
import { writeConflict } from './write-conflict.js'

/** A write that at least one node has stored. */
interface SentWrite {
  readonly shard: Shard
  readonly version: string
  /** The nodes that have stored it. */
  readonly holders: readonly ServerNode[]
  /** The nodes that have it, or something newer. */
  readonly nodes: readonly ServerNode[]
  /** The highest version of the nodes that rejected it because they have something newer. */
  readonly newer: string | undefined
  readonly isDeletion?: boolean
}

export class UnconditionalWrite {
  readonly #scope: ConsistencyScope
  readonly #name: string
  readonly #before: NameLookup | undefined
  readonly #recordBefore: CopyRecord
  readonly #startedAtMs = performance.now()
  /** The ids of the shards that have taken an earlier version of this write. */
  readonly #storedIn = new Set<string>()
  #elsewhere: OtherShards | undefined

  /** Takes the stored name, and the lookup with which the write began. */
  constructor(scope: ConsistencyScope, name: string, before?: NameLookup) {
    this.#scope = scope
    this.#name = name
    this.#before = before
    this.#recordBefore = scope.context.currentCopies.record
  }

  /** What the other shards had after the write. Undefined if they could not be queried. */
  get elsewhere(): OtherShards | undefined {
    return this.#elsewhere
  }

  /** See requireNoRivalElsewhere(). */
  recheck(shardId: string, version: string): Promise<void> {
    return requireNoRivalElsewhere(this.#scope, { name: this.#name, shardId, version })
  }

  /** Undefined if the write may be acknowledged. Otherwise it must be sent again, with a version above the returned one. Throws COORDINATOR_BUSY and NODES_AWAY. */
  async versionToExceed(sent: SentWrite): Promise<string | undefined> {
    const { shard, version, newer, holders } = sent
    const isOnAllNodes = shard.nodes.every(({ id }) => holders.some((each) => each.id === id))
    if (newer !== undefined && !this.#hasQueriedAllOf(shard)) return newer
    // Until then, another write could rely on a node that lacks this one.
    if (sent.nodes.length < shard.nodes.length)
      await this.#scope.context.currentCopies.recordHolders(shard, sent.nodes)
    // After an error, the missing copies must still be queued. removeOlderCopies() repeats the lookup, and reports it.
    const elsewhere = await fenceOtherShards(this.#scope, this.#name, shard.id).catch(ignoreCoded)
    this.#elsewhere = elsewhere
    const rival = elsewhere?.newest?.version ?? ''
    if (rival > version && isConditional(rival)) return rival
    // The usual case, which needs no ZooKeeper: every node now rejects a conditional write that has not seen this one.
    if (isOnAllNodes && rival <= version && (elsewhere?.unreachable.length ?? 0) === 0) return undefined
    if (this.#mayHaveUnseenRival(sent, elsewhere)) return [version, rival, newer ?? ''].sort().at(-1)
    // A conditional write that has no intent yet looks the name up later, and finds this write.
    const intents = await this.#scope.context.intents.read(this.#name)
    const later = intents?.filter((intent) => version < intent.version)
    // A conditional write removes the intent of the conditional write that it has seen, and that one may have overlooked this write.
    const mayHaveOverlooked = ({ expected }: WriteIntent) => expected < version || isConditional(expected)
    const toExceed = later === undefined ? newer : later.findLast(mayHaveOverlooked)?.version
    if (toExceed !== undefined || isOnAllNodes || (later?.length ?? 0) > 0) return toExceed
    if (later === undefined || (await this.#mayIntentBeGone(sent))) await this.#requireNoRival(sent)
    return undefined
  }

  /**
   * An unreachable shard may have a higher version, whose writer looked at this shard just before this write arrived. A reader without that
   * shard would return this write, and later readers the other one. A version that is chosen after the arrival exceeds every such write.
   * Later writers find this one, and leave a tombstone here.
   */
  #mayHaveUnseenRival({ shard, isDeletion }: SentWrite, elsewhere: OtherShards | undefined): boolean {
    if (isDeletion === true || this.#storedIn.has(shard.id)) return false
    this.#storedIn.add(shard.id)
    // One server has no writer that reaches a shard which this one has missed from the start.
    const missed = this.#scope.context.tree.servers === undefined ? this.#before?.unreachable : undefined
    return elsewhere?.unreachable.some(({ id }) => missed?.some((each) => each.id === id) !== true) === true
  }

  /**
   * A conditional write that has missed the holders is acknowledged only after it has recorded them as outdated. One that has failed keeps
   * its intent until the cleanup has seen that twice.
   */
  async #mayIntentBeGone({ shard, holders }: SentWrite): Promise<boolean> {
    const { currentCopies, limits } = this.#scope.context
    const record = await currentCopies.latest().catch(ignoreCoded)
    if (record === undefined || performance.now() - this.#startedAtMs > limits.intentsCheckedEveryMs)
      return true
    const hasStayedCurrent = (node: ServerNode) =>
      isDeepStrictEqual(record.stores[node.id], this.#recordBefore.stores[node.id]) &&
      currentCopies.areEnough(shard, [node])
    return !holders.some(hasStayedCurrent)
  }

  /**
   * While this write waited, a conditional one may have reached every node, which ends its intent. Then nothing tells whether it has seen
   * this write. An acknowledgement could be a loss, and sending again could undo a rightful successor, so the client must decide.
   */
  async #requireNoRival({ shard, version }: SentWrite): Promise<void> {
    const lookup = await findName(this.#scope, this.#name, 'write').catch(ignoreCoded)
    const isChecked = lookup?.responses.some((each) => each.shard.id === shard.id && each.result !== unread)
    const newest = lookup?.newest?.version ?? ''
    if (isChecked !== true || (newest > version && isConditional(newest)))
      throw writeConflict({ mayBeStored: true })
  }

  /** Otherwise a newer version on a node may have been acknowledged before this write began. */
  #hasQueriedAllOf({ id, nodes }: Shard): boolean {
    return this.#before?.responses.filter(({ shard }) => shard.id === id).length === nodes.length
  }
}

function ignoreCoded(error: unknown): undefined {
  if (codeOf(error) === undefined) throw error
  return undefined
}
