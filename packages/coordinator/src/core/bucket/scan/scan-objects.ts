// Yields the objects of a bucket in the order of the disks, one shard after the other. docs/design/scan.md has the design.
import type { Shard } from '@backpack/cluster-model'
import { ClusterError, codeOf, messageOf, type ScanLine } from '@backpack/protocol'
import { anySignal, parseOptions, sleep, ThreadSlices } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import * as z from 'zod'
import { bucketOf } from '../../consistency/current-bucket.js'
import { type BucketScope, prefixOf } from '../objects/bucket-scope.js'
import { textSchema } from '../objects/list-names.js'
import { requireListable } from '../origin/while-moving.js'
import { beginOrder, type CopyOrder, openOrder } from './copy-order.js'
import { judgeScanned, type LostObject, type ScannedObject } from './read-scanned.js'
import { type CopyPosition, invalidCursor, ScanCursors } from './scan-cursor.js'

const retryMs = 250

export interface ScanOptions {
  readonly prefix?: string | undefined
  /** From an item of a scan with the same prefix and `shardId`. */
  readonly cursor?: string | undefined
  /** Default: all shards. */
  readonly shardId?: string | undefined
  readonly signal?: AbortSignal | undefined
}

/** `restart`: the shard begins again on another copy, so its objects may arrive again. `progress`: the scan is searching or waiting. */
type ScanEvent =
  | ScannedObject
  | LostObject
  | { readonly kind: 'restart'; readonly shardId: string }
  | { readonly kind: 'progress' }

/** The cursor resumes the scan after this item. */
export type ScanItem = ScanEvent & { readonly cursor: string }

const optionsSchema = z.object({ prefix: textSchema })
const progress = { kind: 'progress' } as const

/** The ids of the shards, in the order of a scan. Throws like bucketOf(). */
export function shardIdsOf(scope: BucketScope): string[] {
  return bucketOf(scope)
    .shards.map(({ id }) => id)
    .sort()
}

/**
 * Every object that stays unchanged throughout arrives at least once. Open an object before you ask for the next item. Throws
 * REQUEST_INVALID for a cursor or a shard, INVALID_OPTIONS, LISTING_INCOMPLETE during a move, NODES_AWAY, and like bucketOf().
 */
export async function* scanObjects(
  scope: BucketScope,
  options: ScanOptions = {},
): AsyncGenerator<ScanItem, void, undefined> {
  const { shardId, cursor } = options
  const storedPrefix = prefixOf(scope, 'photo') + parseOptions(optionsSchema, options, ClusterError).prefix
  const cursors = new ScanCursors({ storedPrefix, shardId })
  const selected = () => shardIdsOf(scope).filter((id) => id === (shardId ?? id))
  if (shardId !== undefined && selected().length === 0) {
    const message = `The bucket has no such shard. Its shards are ${shardIdsOf(scope).join(', ')}`
    throw new ClusterError('REQUEST_INVALID', message)
  }
  const from = cursor === undefined ? undefined : cursors.parse(cursor)
  if (from !== undefined && !selected().includes(from.shardId))
    throw invalidCursor('names a shard that the bucket does not have')
  requireListable(scope)
  const ended = new AbortController()
  const signal = anySignal([ended.signal, options.signal ?? ended.signal])
  const request = { storedPrefix, cursors, signal, scanId: randomBytes(8).toString('hex') }
  try {
    let on = from?.on
    for (let id = from?.shardId ?? selected()[0]; id !== undefined; on = undefined) {
      const done: string = id
      yield* new ShardScan(scope, { ...request, shardId: id }, on).items()
      id = selected().find((each) => each > done)
    }
    requireListable(scope)
  } finally {
    ended.abort()
  }
}

interface ShardRequest {
  readonly shardId: string
  readonly storedPrefix: string
  readonly cursors: ScanCursors
  readonly scanId: string
  readonly signal: AbortSignal
}

class ShardScan {
  readonly #scope: BucketScope
  readonly #request: ShardRequest
  readonly #slices = new ThreadSlices()
  /** The errors of the nodes that have refused this scan, or have failed for too long, by id. */
  readonly #excluded = new Map<string, unknown>()
  #on: CopyPosition | undefined
  /** Undefined if the scan has advanced since the last failure. */
  #failingSinceMs: number | undefined

  constructor(scope: BucketScope, request: ShardRequest, on: CopyPosition | undefined) {
    this.#scope = scope
    this.#request = request
    this.#on = on
  }

  async *items(): AsyncGenerator<ScanItem, void, undefined> {
    while (true) {
      let order: CopyOrder | undefined
      try {
        const before = this.#on
        order = (await this.#resume()) ?? (await this.#begin())
        this.#on = order.on
        const isRestart =
          before !== undefined && (before.copy !== order.on.copy || before.after !== order.on.after)
        yield this.#item(isRestart ? { kind: 'restart', shardId: this.#request.shardId } : progress)
        for await (const page of order.pages) yield* this.#itemsOf(order, page)
        return
      } catch (error) {
        this.#noteFailure(error)
      } finally {
        order?.close()
      }
      yield this.#item(progress)
      await sleep(retryMs, { signal: this.#request.signal })
    }
  }

  get #shard(): Shard {
    const shard = bucketOf(this.#scope).shards.find(({ id }) => id === this.#request.shardId)
    if (shard === undefined)
      throw new ClusterError('NODES_AWAY', 'A shard has left the bucket during the scan')
    return shard
  }

  /** Undefined if the shard has to begin. */
  async #resume(): Promise<CopyOrder | undefined> {
    const on = this.#on
    const node = this.#shard.nodes.find(({ id }) => id === on?.nodeId && !this.#excluded.has(id))
    if (on === undefined || node === undefined) return undefined
    const order = await openOrder(this.#scope, node, this.#request, on)
    if (order.on.copy === on.copy) return order
    order.close()
    return undefined
  }

  #begin(): Promise<CopyOrder> {
    return beginOrder(this.#scope, this.#shard, { ...this.#request, excluded: this.#excluded })
  }

  /** Throws unless the failure is that of the scanned copy. */
  #noteFailure(error: unknown): void {
    const { context } = this.#scope
    this.#request.signal.throwIfAborted()
    const nodeId = this.#on?.nodeId
    const code = codeOf(error)
    if (nodeId === undefined || (code !== 'NODE_AWAY' && code !== 'NODE_REFUSED')) throw error
    this.#failingSinceMs ??= performance.now()
    const isLate = performance.now() - this.#failingSinceMs >= context.limits.scanCopyWaitMs
    if (!isLate && code === 'NODE_AWAY') return
    // To begin again would not be faster than to wait for a store that is merely busy.
    const node = this.#shard.nodes.find(({ id }) => id === nodeId)
    if (
      code === 'NODE_AWAY' &&
      node !== undefined &&
      context.isUp(node) &&
      !context.health.disks.isSlow(node)
    )
      throw new ClusterError('COORDINATOR_BUSY', `${messageOf(error)}: try again`, { cause: error })
    context.log.warn(
      { err: error, node: nodeId, bucket: this.#scope.bucketName },
      'a scan cannot continue on its copy',
    )
    this.#excluded.set(nodeId, error)
    this.#failingSinceMs = undefined
  }

  /** The store responds for some of the names, in their present order. A position is passed only when all names before it are done. */
  async *#itemsOf(order: CopyOrder, page: readonly ScanLine[]): AsyncGenerator<ScanItem, void, undefined> {
    const scope = this.#scope
    const { storedPrefix, scanId, signal } = this.#request
    const { node } = order
    const left = new Set(page.filter(([, name]) => name !== undefined))
    let passed = 0
    const advance = () => {
      for (let line = page[passed]; line !== undefined && !left.has(line); line = page[++passed]) {
        this.#on = { ...order.on, after: line[0] }
        this.#failingSinceMs = undefined
      }
    }
    while (left.size > 0) {
      if (this.#slices.isOver) await this.#slices.next()
      const lines = [...left]
      const names = lines.map(([, name]) => storedPrefix + name)
      const batch = await scope.context.model.send(() =>
        scope.context.nodes.batches.scan(node, { scanId, names }, signal),
      )
      const events = await Promise.all(
        batch.map((each) => judgeScanned(scope, { node, scanId, signal }, names[each.place] as string, each)),
      )
      requireListable(scope)
      for (const [at, { place }] of batch.entries()) {
        left.delete(lines[place] as ScanLine)
        advance()
        const event = events[at]
        if (event !== undefined) yield this.#item(event)
      }
    }
    advance()
    yield this.#item(progress)
  }

  #item(event: ScanEvent): ScanItem {
    const { cursors, shardId } = this.#request
    return { ...event, cursor: cursors.format({ shardId, on: this.#on }) }
  }
}
