// A worker reports what it has counted, and the parent adds it to its own counters. So the metrics and the console show one server, and
// never decrease when a worker is replaced.
import type { ResponseCounts } from '@backpack/http-server'
import type { JobStatus } from '@backpack/system'
import type { ImageContext, ImageService } from '../api/images/index.js'
import type { Core, ImageProblemCounts, KeyCounts, OutcomeCounts, TrafficIncrease } from '../core/index.js'

const servedCounters = ['connectionsRefused', 'fastPathRequests', 'filesRead'] as const
const uploadCounters = [
  'uploaded',
  'uploadedBytes',
  'failed',
  'refused',
  'directCopies',
  'queuedCopies',
] as const

type Responses = ReturnType<ResponseCounts['take']>

/** The counters are increases since the previous report. */
export interface WorkerCounts {
  readonly served: Record<(typeof servedCounters)[number], number>
  readonly uploads: Record<(typeof uploadCounters)[number], number>
  readonly responses: Responses
  readonly outcomes: OutcomeCounts
  readonly imageProblems: ImageProblemCounts
  readonly traffic: TrafficIncrease
  readonly keys: KeyCounts
  readonly failingJobs: readonly JobStatus[]
  readonly lostLines: number
  readonly images:
    | { readonly responses: Responses; readonly variants: ImageContext['maker']['counts'] }
    | undefined
  readonly gauges: Core['served']['workerTotals']
}

export function takeCounts(core: Core, images: ImageService | undefined): WorkerCounts {
  const { served, status, requestLog } = core
  const { uploads, bodyMemoryBytes, spoolFiles } = status.figures()
  const imageResponses = images?.responses.take() ?? []
  return {
    served: take(served, servedCounters),
    uploads: take(status.uploads, uploadCounters),
    responses: served.responses.take(),
    outcomes: served.outcomes.take(),
    imageProblems: served.imageProblems.take(),
    traffic: served.traffic.take(),
    keys: served.keys.take(),
    failingJobs: core.status.jobs.status().filter(({ failing }) => failing),
    lostLines: requestLog?.takeLostLines() ?? 0,
    images:
      images === undefined
        ? undefined
        : { responses: imageResponses, variants: take(images.variantCounts, ['made', 'found', 'failed']) },
    gauges: { connections: served.connections, uploads: uploads.inFlight, bodyMemoryBytes, spoolFiles },
  }
}

export async function addCounts(
  core: Core,
  openImages: () => Promise<ImageService>,
  counts: WorkerCounts,
): Promise<void> {
  add(core.served, counts.served)
  add(core.status.uploads, counts.uploads)
  core.served.responses.addAll(counts.responses)
  core.served.outcomes.add(counts.outcomes)
  core.served.imageProblems.add(counts.imageProblems)
  core.served.traffic.add(counts.traffic)
  core.served.keys.add(counts.keys)
  core.served.lostLinesOfWorkers += counts.lostLines
  if (counts.images === undefined) return
  const images = await openImages()
  images.responses.addAll(counts.images.responses)
  add(images.variantCounts, counts.images.variants)
}

/** Returns the counters, and sets them to zero. */
function take<Name extends string>(
  counters: NoInfer<Record<Name, number>>,
  names: readonly Name[],
): Record<Name, number> {
  const taken = Object.fromEntries(names.map((name) => [name, counters[name]])) as Record<Name, number>
  for (const name of names) counters[name] = 0
  return taken
}

function add<Name extends string>(
  counters: NoInfer<Record<Name, number>>,
  increases: Record<Name, number>,
): void {
  for (const name in increases) counters[name] += increases[name]
}
