// Asks coordinators how they would choose a shard now. Each has its own measurements, so their responses may differ.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import { detailOf } from '@backpack/protocol'
import * as z from 'zod'
import { requestJson } from '../request-json.js'

const timeoutMs = 3_000

const nodeSchema = z.object({
  node: z.string(),
  up: z.boolean(),
  usPerByte: z.number().nullable(),
  confidence: z.number(),
  usedBytes: z.number().nullable(),
  availableBytes: z.number().nullable(),
  blobs: z.number().nullable(),
})

const factorsSchema = z.object({
  free: z.number(),
  spacePain: z.number(),
  writePain: z.number(),
  awayPain: z.number(),
  unknownPain: z.number(),
  imbalancePain: z.number(),
})

const shardSchema = z.object({
  shard: z.string(),
  probability: z.number(),
  excluded: z.string().optional(),
  reason: z.string().optional(),
  pain: z.number().optional(),
  weight: z.number().optional(),
  softlyFull: z.boolean().optional(),
  factors: factorsSchema.optional(),
  nodes: z.array(nodeSchema).default([]),
})

const explanationSchema = z.object({
  sizeBytes: z.number(),
  among: z.string(),
  freeSpaceLimits: z.object({ soft: z.number(), hard: z.number() }),
  usualUsPerByte: z.number(),
  shards: z.array(shardSchema),
})

export type ShardExplanation = z.output<typeof shardSchema>
export type Explanation = z.output<typeof explanationSchema>

/** The response of the coordinator at this address, or why there was none. */
export type CoordinatorResponse =
  | { readonly coordinator: string; readonly explanation: Explanation }
  | { readonly coordinator: string; readonly error: string }

interface ExplainRequest {
  readonly snapshot: ClusterSnapshot
  readonly sizeBytes: number
  readonly signal: AbortSignal
}

/** Queries all concurrently, each with its own deadline. */
export function queryCoordinators(
  urls: readonly string[],
  request: ExplainRequest,
): Promise<CoordinatorResponse[]> {
  return Promise.all(urls.map((url) => queryOne(url, request)))
}

async function queryOne(
  coordinator: string,
  { snapshot, sizeBytes, signal }: ExplainRequest,
): Promise<CoordinatorResponse> {
  const request = {
    url: coordinator,
    path: `/-/explain?size=${sizeBytes}`,
    signWith: snapshot,
    timeoutMs,
    signal,
  }
  try {
    return { coordinator, explanation: await requestJson(explanationSchema, request) }
  } catch (error) {
    signal.throwIfAborted()
    return { coordinator, error: describeFailure(error) }
  }
}

function describeFailure(error: unknown): string {
  const status = detailOf(error, 'status')
  if (typeof status === 'number') return `it responds with ${status}; is it older than this command?`
  if (error instanceof z.ZodError) return 'its response is invalid'
  return `it does not respond within ${timeoutMs / 1000} s`
}
