import type { SpaceGuard } from '@backpack/system'
import type { StoreChanges } from '../changes/store-changes.js'
import type { BlobFinder } from '../engine/blob/blob-finder.js'
import type { Compactor } from './compact/compactor.js'
import type { TrashHolds } from './compact/trash-holds.js'
import type { DeletionTimes } from '../engine/volume/deletion-times.js'
import type { StoreContext } from '../open-context.js'

/** The dependencies of a store's background maintenance. */
export interface MaintenanceContext extends StoreContext {
  readonly finder: BlobFinder
  readonly changes: StoreChanges
  readonly compactor: Compactor
  readonly deletionTimes: DeletionTimes
  readonly trashHolds: Pick<TrashHolds, 'isHeld'>
  readonly space: SpaceGuard
  /** Runs `work` while nobody else writes under the name. */
  holding<T>(name: string, work: () => Promise<T>): Promise<T>
  /** Writes the tombstone of an expired blob. It does nothing if the name has something newer. */
  deleteVersion(name: Buffer, version: bigint): Promise<void>
  /** Called if the store cannot continue. */
  readonly onFatal: (error: Error) => void
}
