// The generation of variants for stored photos, as the tree records it. A server has one at a time. Commands and the console start and
// cancel it by writing the record, and the leading coordinator saves its progress there. See docs/design/formats/variants.md.
import {
  changeNode,
  type ClusterTree,
  jsonCodec,
  readNode,
  treePaths,
  withFallback,
} from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import { randomUUID } from 'node:crypto'
import * as z from 'zod'

const variantsMax = 16
const count = z.number().min(0)
const timeMs = z.int().min(0).max(8.64e15)

export const generationRequestSchema = z.strictObject({
  bucket: z.string(),
  prefix: z.string().max(1_024),
  /** Query strings, or names from `sizes`. None stands for the presets. */
  variants: z.array(z.string().max(1_024)).max(variantsMax, `must be at most ${variantsMax}`),
})

export const generationPlanSchema = z.object({
  ...generationRequestSchema.shape,
  namespace: z.string(),
  objects: count,
  /** False if the listing took too long. Then `objects` is the last count of the whole bucket. */
  isCounted: z.boolean(),
  /** How many objects the estimates are based on. */
  sampled: count,
  missingVariants: count,
  /** In each copy. */
  neededBytes: count,
  durationMs: count,
  processes: count,
  /** False if the generation would stop early. A warning then has the remedy. */
  fits: z.boolean(),
  warnings: z.array(z.string()),
})

const progressSchema = z.object({
  /** The cursor of the scan. Every object before it has been counted. */
  cursor: z.string().optional(),
  /** An object that has got at least one variant, has had all of them already, or was deleted or replaced meanwhile. */
  generated: count,
  present: count,
  changed: count,
  notImages: count,
  failed: count,
  variants: count,
  variantBytes: count,
  /** These two name only the first few. */
  notImageNames: z.array(z.string()),
  failures: z.array(z.object({ name: z.string(), reason: z.string() })),
})

const recordSchema = z.object({
  format: z.literal(1),
  id: z.string(),
  ...generationRequestSchema.shape,
  namespace: z.string(),
  objects: count,
  state: z.enum(['running', 'finished', 'cancelled', 'stopped']),
  /** Why it has stopped, or what a running one waits for. */
  reason: z.string().optional(),
  startedAtMs: timeMs,
  savedAtMs: timeMs,
  restMs: count.optional(),
  progress: progressSchema,
})

export type GenerationRequest = z.output<typeof generationRequestSchema>
export type GenerationPlan = z.output<typeof generationPlanSchema>
export type GenerationProgress = z.output<typeof progressSchema>
export type Generation = z.output<typeof recordSchema>

/** Stores nothing. Throws SIZE_INVALID, MARK_MISSING, and like a listing of the bucket. */
export type GenerationPlanner = (request: GenerationRequest) => Promise<GenerationPlan>

const codec = withFallback<Generation | undefined>(jsonCodec(recordSchema), () => undefined)

/** Undefined if there has been none, or its record is unreadable. Throws the errors of the tree, like the other functions. */
export function readGeneration(tree: ClusterTree): Promise<Generation | undefined> {
  return readNode(tree, treePaths.generation, codec)
}

/** If the same generation is running already, returns that. Throws COORDINATOR_BUSY if another one is. */
export async function startGeneration(
  tree: ClusterTree,
  {
    bucket,
    namespace,
    prefix,
    variants,
    objects,
  }: GenerationRequest & Pick<Generation, 'namespace' | 'objects'>,
): Promise<Generation> {
  const counts = {
    generated: 0,
    present: 0,
    changed: 0,
    notImages: 0,
    failed: 0,
    variants: 0,
    variantBytes: 0,
  }
  const wanted: Generation = {
    format: 1,
    id: randomUUID(),
    bucket,
    namespace,
    prefix,
    variants,
    objects,
    state: 'running',
    startedAtMs: Date.now(),
    savedAtMs: Date.now(),
    progress: { ...counts, notImageNames: [], failures: [] },
  }
  const change = (present?: Generation) => (present?.state === 'running' ? undefined : wanted)
  const running =
    (await changeNode<Generation | undefined>(tree, treePaths.generation, codec, change)) ?? wanted
  const subjectOf = (each: Generation) =>
    JSON.stringify([each.namespace, each.prefix, each.variants.toSorted()])
  if (subjectOf(running) === subjectOf(wanted)) return running
  throw new ClusterError(
    'COORDINATOR_BUSY',
    `Variants are already being generated in bucket ${running.bucket}: wait for the end of that run, or cancel it`,
  )
}

/** Returns undefined if none was running. */
export async function cancelGeneration(tree: ClusterTree): Promise<Generation | undefined> {
  let cancelled: Generation | undefined
  await changeNode(tree, treePaths.generation, codec, (present) => {
    const ending = { state: 'cancelled', reason: undefined, savedAtMs: Date.now() } as const
    return (cancelled = present?.state === 'running' ? { ...present, ...ending } : undefined)
  })
  return cancelled
}

/** Writes nothing if that generation has ended or was replaced, so a former leader cannot undo a cancellation. */
export async function saveGeneration(tree: ClusterTree, generation: Generation): Promise<void> {
  await changeNode(tree, treePaths.generation, codec, (present) =>
    present?.id === generation.id && present.state === 'running'
      ? { ...generation, savedAtMs: Date.now() }
      : undefined,
  )
}
