// Repair requests from admins, and the repair state that replicators report for a shard.
import * as z from 'zod'
import { idTextSchema } from './znode-schemas.js'

const processSchema = z.looseObject({ hostname: z.string(), pid: z.int() })

const differencesSchema = z.looseObject({
  /** Photos that the node does not have. */
  missing: z.number(),
  /** Photos that were deleted, but not on this node. */
  extra: z.number(),
  /** Photos of which it has another version. */
  different: z.number(),
  /** Photos that it has, but cannot read any more. */
  damaged: z.number(),
})

const nodesSchema = z.record(idTextSchema, differencesSchema)

const resultSchema = z.looseObject({
  by: processSchema,
  startedAtMs: z.number(),
  endedAtMs: z.number(),
  /** Whether the nodes have the same photos now, and no shard of their buckets has a superseded one. */
  equal: z.boolean(),
  /** The first half of `equal`. */
  nodesEqual: z.boolean().optional(),
  /** Set if the repair has finished, and its only problems are photos without an intact copy. */
  hasOnlyLosses: z.boolean().optional(),
  /** The replicas of objects that were replaced or deleted in another shard of their bucket. */
  superseded: z.number().optional(),
  /** The copies and deletes that were applied to nodes, and those that failed. */
  copied: z.number(),
  deleted: z.number(),
  failed: z.number(),
  /** What was found, by server. */
  nodes: nodesSchema,
  /** Why the nodes may still differ, in sentences without a full stop. */
  problems: z.array(z.string()),
  /** Only this server was repaired. */
  node: idTextSchema.optional(),
})

/** A child of `/repair-requests`. */
export const repairRequestSchema = z.looseObject({
  shard: idTextSchema,
  /** Only this server gets what it lacks. Missing: all of the shard. */
  node: idTextSchema.optional(),
  /** Only compare. */
  dryRun: z.boolean().default(false),
  askedAtMs: z.number(),
  /** How it ended. Missing until then. */
  result: resultSchema.optional(),
})

/** `/repair-state/<shard>` */
export const repairStateSchema = z.looseObject({
  phase: z.enum(['comparing', 'copying', 'done']),
  /** Who repairs the shard, or did so last. */
  by: processSchema,
  /** The start of the current repair, or the last one. Times are in ms since 1970. */
  startedAtMs: z.number(),
  updatedAtMs: z.number(),
  /** Whether the current repair only compares. */
  dryRun: z.boolean().default(false),
  /** Copies and deletes that are done, and how many there will probably be. */
  done: z.number(),
  total: z.number(),
  /** The estimated remaining time. Missing while it is unknown. */
  restMs: z.number().optional(),
  nodes: nodesSchema,
  /** The last repair that ended, and the last one that only compared. */
  last: resultSchema.optional(),
  lastDryRun: resultSchema.optional(),
})

export type RepairRequest = z.output<typeof repairRequestSchema>
export type NodeDifferences = z.output<typeof differencesSchema>
export type RepairResult = z.output<typeof resultSchema>
export type RepairState = z.output<typeof repairStateSchema>
