// The plan and the state of a generation in sentences, for the commands and the console. Pure.
import { countOf, describeAge, formatBytes, formatCount } from '@backpack/system'
import type {
  Generation,
  GenerationPlan,
  GenerationProgress,
  GenerationRequest,
} from '../generation-record.js'

/** `generation` in `status --json`, and the output of `generate --json`. */
export interface GenerationReport
  extends Pick<Generation, 'bucket' | 'prefix' | 'variants' | 'state' | 'reason' | 'startedAtMs' | 'objects'>,
    Pick<GenerationProgress, 'notImageNames' | 'failures'> {
  readonly counts: Omit<GenerationProgress, 'cursor' | 'notImageNames' | 'failures'>
  /** How many objects have been handled. `objects` is the number in the plan. */
  readonly done: number
  /** From 0 to 1. */
  readonly progress: number
  /** The expected end, while it runs. */
  readonly endsAtMs?: number | undefined
  readonly endedAtMs?: number | undefined
  readonly title: string
  readonly summary: string
}

/** The leader saves the progress several times within this time. */
const silenceMsMax = 60_000

export function describeGeneration(generation: Generation, nowMs: number): GenerationReport {
  const { bucket, prefix, variants, state, startedAtMs, savedAtMs, restMs, objects } = generation
  const { cursor: _, notImageNames, failures, ...counts } = generation.progress
  const { generated, present, changed, notImages, failed } = counts
  const done = generated + present + changed + notImages + failed
  const isRunning = state === 'running'
  const isSilent = isRunning && nowMs - savedAtMs > silenceMsMax
  const reason = isSilent
    ? 'No server is working on it. It continues when the server runs.'
    : generation.reason
  const verb = {
    running: 'Generating',
    finished: 'Generated',
    cancelled: 'Cancelled generating',
    stopped: 'Stopped generating',
  }
  const others = Object.entries({
    'already complete': present,
    'changed meanwhile': changed,
    'not images': notImages,
    failed,
  })
  return {
    bucket,
    prefix,
    variants,
    state,
    reason,
    startedAtMs,
    objects,
    done,
    counts,
    notImageNames,
    failures,
    // Objects can be added after the plan, and a scan can deliver one twice.
    progress: state === 'finished' ? 1 : Math.min(0.99, done / Math.max(1, objects)),
    endsAtMs: isRunning && reason === undefined && restMs !== undefined ? savedAtMs + restMs : undefined,
    endedAtMs: isRunning ? undefined : savedAtMs,
    title: `${verb[state]} ${subjectOf(generation)}`,
    summary: [
      `${countOf(counts.variants, 'variant')} (${formatBytes(counts.variantBytes)}) of ${countOf(generated, 'photo')}`,
      ...others.flatMap(([label, count]) => (count === 0 ? [] : `${label}: ${formatCount(count)}`)),
    ].join('; '),
  }
}

/** Without its warnings. */
export function describePlan(plan: GenerationPlan): string[] {
  const { objects, isCounted, sampled, missingVariants, neededBytes, durationMs, processes } = plan
  const subject = `Generate ${subjectOf(plan)}: ${isCounted ? '' : 'up to about '}${countOf(objects, 'object')}.`
  if (sampled === 0) return [subject]
  const basis = `Estimated from ${sampled === objects ? 'all of them' : `a sample of ${sampled}`}`
  if (missingVariants === 0) return [subject, `${basis}: nothing to generate.`]
  // describeAge() rounds down, which would make 47 hours one day.
  const time =
    durationMs < 2 * 3_600_000
      ? describeAge(Math.max(1_000, durationMs))
      : describeHours(durationMs / 3_600_000)
  return [
    subject,
    `${basis}: ${countOf(missingVariants, 'missing variant')}, ${formatBytes(neededBytes)} in each copy, ` +
      `and about ${time} with ${processes} idle image ${processes === 1 ? 'process' : 'processes'}.`,
  ]
}

function describeHours(hours: number): string {
  return hours < 72 ? `${Math.round(hours)} h` : `${Math.round(hours / 24)} d`
}

function subjectOf({ bucket, prefix, variants }: GenerationRequest): string {
  return `${variants.join(', ')} for ${prefix === '' ? bucket : `${bucket}/${prefix}`}`
}
