// What distinguishes the name index from the change index. The rest of this folder keeps either one up to date from the index logs.
import type { IndexPiece } from '../engine/volume/index-format.js'
import type { Checkpoints, DatabaseOptions, Mark } from './checkpoints.js'

/** The folder of an index in the store's directory. */
export type IndexName = 'names' | 'changes'

export interface IndexKind<Query, Result> {
  /** If this number changes, every store rebuilds its index. */
  readonly format: number
  /** Whether requests fail without the index. On a full disk, such an index may use ballast or a temporary directory. */
  readonly isEssential: boolean
  /** Throws the errors of LevelDB, and IndexDamaged. */
  open(options: TableOptions): Promise<IndexTable<Query, Result>>
}

export interface TableOptions extends DatabaseOptions {
  /** `DIR/volumes` */
  readonly volumesPath: string
  /** Where each volume ends now. */
  readonly volumes: readonly { readonly id: number; readonly endBytes: number }[]
}

export interface WorkFigures {
  readonly done: number
  readonly total: number
}

export interface QueryContext {
  /** Whether the disk is full up to its reserve. */
  readonly isShort: boolean
  /** Makes a change between the other changes to the index. Rejects if the index has been closed meanwhile. */
  readonly inTurn: (change: () => Promise<void>) => Promise<void>
}

/** The changes to an open index. They come one at a time. */
export interface TableWriter {
  readonly checkpoints: Checkpoints
  /** Adds records of a volume, and the mark after them. Returns false if another call with the same records must continue. */
  apply(piece: IndexPiece, volumeId: number, mark: Mark): Promise<boolean>
  /** Takes the records of a volume that is about to be removed. All its records have been applied. */
  forget(piece: IndexPiece, volumeId: number): Promise<void>
}

export interface IndexTable<Query, Result> extends TableWriter {
  query(query: Query, context: QueryContext): Promise<Result>
  /** See IndexStatus. */
  readonly attributes?: WorkFigures | undefined
  readonly sweeper?: TableSweeper
}

/** Changes to an index that do not come from the index logs. */
export interface TableSweeper {
  readonly hasWork: boolean
  /** Whether a query would be wrong until the work is done. */
  readonly mustRestore: boolean
  /** Does one batch of the work. */
  step(): Promise<void>
}
