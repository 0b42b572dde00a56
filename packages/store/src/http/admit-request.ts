// Decides whether the store's state allows a request. The routes, the fast path, batches and direct calls all ask admitRequest(), so
// they cannot disagree. Only the routes report a rejection: the others pass on to them what they may not serve.
//
// Two checks are not part of this. The signature comes before (auth/request-access.ts), because admission lets a request raise the
// store's configuration version. Whether the store is writable, and whether a write's fence holds, is checked afterwards by the engine,
// because both can change while a body arrives. docs/design/protocol.md explains fences and unverified stores.
import {
  batchTarget,
  batchTombstonesTarget,
  type Fence,
  lossesTarget,
  scanOrderTarget,
  variantsTarget,
} from '@backpack/protocol'
import { StoreError } from '../errors.js'
import type { Store } from '../store.js'
import { isAboutBlobs, isAboutHistory, isReservedTarget } from './blob-target.js'

/**
 * - `admitted`: serve the request.
 * - `wait`: the store has just started, and does not know yet whether it was restored. Await `lineage.verdictAwaited`, and ask again.
 * - `misplaced`: reject it. The store has the disk of another shard.
 * - `outdated`: reject it. Its sender has an older configuration than the store has seen.
 * - `unverified`: the store was restored, and may show only what was written since it started. Only a handler that checks each needle
 *   with `lineage.requireVerified()`, or rejects the request itself, may serve it.
 */
export type Admission = 'admitted' | 'wait' | 'misplaced' | 'outdated' | 'unverified'

interface Rules {
  /** Its response could show a client a blob that was deleted after the backup from which the store was restored. */
  readonly needsVerified: boolean
  /** It would confuse the blobs of another shard with those of this one. */
  readonly needsOwnDisk: boolean
  /**
   * The store adopts a newer configuration version from its fence. Never so for a read of a blob: anybody may send one, perhaps through
   * a proxy that passes on all headers, and a high version would make the store reject every coordinator.
   */
  readonly raisesModel: boolean
  /** An older configuration version is rejected now. That of a write is checked later, under the lock of its name. */
  readonly needsCurrentModel: boolean
}

// biome-ignore format: a table
const rulesByKind = {
  read:               { needsVerified: true,  needsOwnDisk: true,  raisesModel: false, needsCurrentModel: true },
  // With the disk of another shard, a variant counts as missing, and a listing is rejected as unverified.
  'variant read':     { needsVerified: true,  needsOwnDisk: false, raisesModel: false, needsCurrentModel: true },
  listing:            { needsVerified: true,  needsOwnDisk: false, raisesModel: true,  needsCurrentModel: true },
  // Replicators read batches, and must see all that is stored. Batched lookups are admitted again as a `read` when their body is there.
  'batch read':       { needsVerified: false, needsOwnDisk: true,  raisesModel: true,  needsCurrentModel: true },
  // A direct lookup combines those two admissions.
  lookup:             { needsVerified: true,  needsOwnDisk: true,  raisesModel: true,  needsCurrentModel: true },
  'deleted versions': { needsVerified: false, needsOwnDisk: true,  raisesModel: false, needsCurrentModel: true },
  write:              { needsVerified: false, needsOwnDisk: true,  raisesModel: true,  needsCurrentModel: false },
  // An outdated coordinator finds the current version in the statistics.
  statistics:         { needsVerified: false, needsOwnDisk: false, raisesModel: true,  needsCurrentModel: false },
  'other read':       { needsVerified: false, needsOwnDisk: false, raisesModel: false, needsCurrentModel: true },
  'other write':      { needsVerified: false, needsOwnDisk: false, raisesModel: true,  needsCurrentModel: false },
} as const satisfies Record<string, Rules>

export type RequestKind = keyof typeof rulesByKind

export function kindOfRequest(method: string, target: string): RequestKind {
  if (method !== 'GET' && method !== 'HEAD') {
    if (target === batchTombstonesTarget || target.startsWith(lossesTarget)) return 'write'
    if (target.startsWith(`${batchTarget}/`)) return 'batch read'
    if (isAboutHistory(target)) return 'deleted versions'
    return isAboutBlobs(target) ? 'write' : 'other write'
  }
  if (!isReservedTarget(target)) return 'read'
  if (target.startsWith(variantsTarget)) return 'variant read'
  if (target.startsWith('/-/names') || target.startsWith(scanOrderTarget)) return 'listing'
  if (target === '/-/stats') return 'statistics'
  return isAboutBlobs(target) || target.startsWith(lossesTarget) ? 'deleted versions' : 'other read'
}

/**
 * Call it for a request that has a permit. It may be called repeatedly for one request, and allocates nothing unless the fence has a
 * new configuration version. `readsUnverified` is for replicators, which must read a restored store in order to repair it.
 *
 * For example, a store restarts from a snapshot in which `cat` was not yet deleted:
 *
 *     GET /cat    wait          the store cannot tell that its disk was rolled back
 *     PUT /dog    admitted      a new write is as current here as on any node
 *                               a replicator notices the rollback, and marks the store unverified
 *     GET /cat    unverified    the route finds an old needle and responds with 502, so the coordinator asks a sibling
 *     GET /dog    unverified    the route finds a new needle, and serves it
 *                               a repair copies the tombstone of `cat`, and marks the store verified
 *     GET /cat    admitted      410
 */
export function admitRequest(
  { lineage, fences }: Pick<Store, 'lineage' | 'fences'>,
  kind: RequestKind,
  fence: Fence | undefined,
  readsUnverified = false,
): Admission {
  const rules: Rules = rulesByKind[kind]
  const needsVerified = rules.needsVerified && !readsUnverified
  if (needsVerified && lineage.verdictAwaited !== undefined) return 'wait'
  if (rules.needsOwnDisk && lineage.isMisplaced) return 'misplaced'
  if (rules.raisesModel) fences.learn(fence)
  if (rules.needsCurrentModel && fences.isOutdated(fence)) return 'outdated'
  return needsVerified && lineage.refusesUnverified ? 'unverified' : 'admitted'
}

/** STORE_MISPLACED or MODEL_OUTDATED. Undefined if the admission is no rejection. */
export function rejectionOf({ fences }: Pick<Store, 'fences'>, admission: Admission): StoreError | undefined {
  if (admission === 'outdated') return fences.outdatedError()
  if (admission !== 'misplaced') return undefined
  return new StoreError(
    'STORE_MISPLACED',
    'This store has the disk of another shard. Return the disks to their own stores, or keep these files and start it with another, empty directory',
  )
}
