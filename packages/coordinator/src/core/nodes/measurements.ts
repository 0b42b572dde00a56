// What the choice of a shard depends on, besides the model: the statistics of the nodes, the speed of recent uploads, and
// how full a disk may become. These are plain values of one moment, so that the choice is a pure function.

import type { DiskReport, EffectiveRetention } from '@backpack/protocol'
import type { DiskIdentity, ReportedJob } from '@backpack/system'
import type { FreeSpaceLimits } from '../limits.js'

export interface IndexBuild {
  readonly kind: 'name-index' | 'name-attributes' | 'change-index'
  /** From 0 to 1. */
  readonly progress: number
}

/** See `sizes` in the statistics of a store. */
export interface VariantFigures {
  readonly count: number
  readonly diskBytes: number
  readonly bytesMax: number
  readonly limitedBy: 'size' | 'memory' | 'disk'
  readonly usedRatio: number
  readonly evictionAgeMs?: number | undefined
  /** @internal */
  readonly room: {
    readonly sizeBytes: number
    readonly diskBytes: number
    readonly count?: number | undefined
  }
}

export interface NodeFigures {
  /** The size of volumes and index logs, including uploads since the node was polled. */
  readonly usedBytes: number
  /** How much the node's disk can take until its reserve is reached. Undefined if the node does not know that. */
  readonly availableBytes: number | undefined
  /** Undefined if the node cannot reach its directory. */
  readonly disk?: DiskIdentity | undefined
  /** What deleted photos occupy, and why compaction does not reclaim it. */
  readonly deletedSpace: {
    readonly retainedBytes: number
    readonly garbageBytes: number
    readonly obstacle?: string | undefined
    readonly lackingBytes?: number | undefined
    readonly yields?: boolean | undefined
    readonly yieldedUntilMs?: number | undefined
  }
  /** The periods that the node applies, and the revision of the setting that it has. */
  readonly retention: EffectiveRetention & {
    readonly revision: number
    readonly isAwaited: boolean
    readonly hasRoomElsewhere?: boolean | undefined
  }
  /** The number of live blobs, including uploads since the node was polled. Undefined if the node cannot tell. */
  readonly blobs: number | undefined
  /** The live blobs and the tombstones. Undefined if the node cannot tell. */
  readonly names?: number | undefined
  /** How many blobs and tombstones were replaced since the node has started. */
  readonly replacedNeedles: number
  /** Undefined if its disk was too full to save one. */
  readonly storeUuid?: string | undefined
  /** How far this process' clock is ahead of the node's; below 0 if it is behind. */
  readonly clockAheadMs: number
  /** What the node's clock showed, in ms since 1970. */
  readonly clockMs: number
  /** @internal The node may have dropped the tombstones from before this time. */
  readonly tombstonesSafeBeforeMs: number
  /** The time in the highest version that the node has. */
  readonly highestVersionMs: number
  /** Whether the node asks for the cluster's time. */
  readonly needsClusterTime: boolean
  /** The model version of the bucket digests that it has. */
  readonly digestsModel: number
  /** Whether it serves photos. */
  readonly isReady: boolean
  /** Whether its name index is disabled or stuck. */
  readonly refusesListings: boolean
  readonly diskLoad: DiskReport
  /** Volumes that were sealed after a disk failure. */
  readonly sealedVolumes: number
  /** Photos that are known to be damaged. */
  readonly damagedBlobs: number
  /** @internal The stored names of up to 100 of them. Strangers must not see them. */
  readonly damagedNames?: readonly string[] | undefined
  /** @internal The incomplete writes that the node has recently discarded at a start. */
  readonly rolledBack?:
    | { readonly count: number; readonly writes: readonly { readonly name: string }[] }
    | undefined
  /** @internal */
  readonly variants?: VariantFigures | undefined
  /** Undefined unless the node erases. */
  readonly isErasureFailing?: boolean | undefined
  /** @internal */
  readonly failingJobs?: readonly ReportedJob[] | undefined
  /** @internal */
  readonly indexBuilds?: readonly IndexBuild[] | undefined
  /** @internal The present pass. Undefined if the node does not scrub. */
  readonly scrub?:
    | {
        readonly startedAtMs: number
        readonly progress: number
        readonly readBytes: number
        readonly periodMs: number
        readonly totalBytes: number
      }
    | undefined
  readonly packageVersion: string
  /** Who can use the node without a signature. Undefined if it has a cluster secret. */
  readonly openTo?: 'machine' | 'network' | undefined
}

export interface WriteMeasurement {
  /** Microseconds per byte of recent uploads, including failures and the trend. */
  readonly usPerByte: number
  /** From 1 for a new measurement down to 0 for an old one that no longer counts. */
  readonly confidence: number
}

export interface NodeMeasurement {
  /** Whether it responded to the last request. */
  readonly up: boolean
  /** Undefined if the node never sent them, or not for a while. */
  readonly figures: NodeFigures | undefined
  /** Undefined if there were no recent uploads to the node. */
  readonly write: WriteMeasurement | undefined
}

export interface Measurements {
  readonly freeSpaceLimits: FreeSpaceLimits
  /** Bytes in flight to each shard, by its id. They are not part of any other size yet. */
  readonly inFlightBytes: ReadonlyMap<string, number>
  /** Uploads in flight to each shard, by its id. */
  readonly inFlightUploads: ReadonlyMap<string, number>
  /** The time per byte that is assumed for a node without measurements: that of the typical measured node. */
  readonly usualUsPerByte: number
  readonly node: (id: string) => NodeMeasurement
  /** Returns a number from 0 to below 1. */
  readonly random: () => number
}
