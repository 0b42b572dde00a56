// What the listeners have served together, for the metrics.
import { ResponseCounts } from '@backpack/http-server'
import type { JobStatus } from '@backpack/system'
import { ImageProblems } from './image-problems.js'
import type { KeyMeter } from './key-activity/key-meter.js'
import { RequestOutcomes } from './request-outcomes.js'
import type { TrafficMeter } from './traffic/traffic-meter.js'

/** What a worker has in use. */
interface Gauges {
  readonly connections: number
  readonly uploads: number
  readonly bodyMemoryBytes: number
  readonly spoolFiles: number
}

interface Workers {
  readonly count: number
  readonly group: {
    readonly restarts: number
    /** Brings the counts up to date. Never rejects. */
    collect(): Promise<void>
  }
}

export class ServedCounts {
  /** Undefined if this process serves all requests itself. */
  workers: Workers | undefined
  /** By pid. */
  readonly workerGauges = new Map<number, Gauges>()
  /** The failing jobs, by pid. */
  readonly workerJobs = new Map<number, readonly JobStatus[]>()
  readonly outcomes = new RequestOutcomes()
  readonly imageProblems = new ImageProblems()
  /** The lines that workers could not write to the request log. */
  lostLinesOfWorkers = 0
  readonly responses = new ResponseCounts()
  readonly listeners = new Set<{ readonly connections: number; readonly connectionsMax: number }>()
  /** Where this coordinator serves S3 now, as an error message names it. */
  readonly s3Endpoints = new Set<string>()
  connectionsRefused = 0
  /** The requests for S3 and images that did not need node:http. */
  fastPathRequests = 0
  /** Photos, ranges and variants that were sent since the start. */
  filesRead = 0
  readonly traffic: TrafficMeter
  readonly keys: KeyMeter
  /** Whether a listener has been opened that serves image variants. */
  servesVariants = false
  /** Whether the image configuration has an allow-list. */
  restrictsVariants = false
  /** The names of the watermarks in the image configuration. */
  marks: readonly string[] = []
  /** Why the buckets that the start has declared are not in effect. */
  findDeclarationProblem: (() => string | undefined) | undefined

  constructor(traffic: TrafficMeter, keys: KeyMeter) {
    this.keys = keys
    this.traffic = traffic
  }

  get allowsAnyVariant(): boolean {
    return this.servesVariants && !this.restrictsVariants
  }

  get connections(): number {
    return [...this.listeners].reduce(
      (sum, { connections }) => sum + connections,
      this.workerTotals.connections,
    )
  }

  get workerTotals(): Gauges {
    const sum = (name: keyof Gauges) =>
      [...this.workerGauges.values()].reduce((total, each) => total + each[name], 0)
    return {
      connections: sum('connections'),
      uploads: sum('uploads'),
      bodyMemoryBytes: sum('bodyMemoryBytes'),
      spoolFiles: sum('spoolFiles'),
    }
  }

  countPhotoResponse(method: string, status: number, isPhoto = true): void {
    this.responses.add(method, status)
    if (isPhoto && method === 'GET' && (status === 200 || status === 206)) this.filesRead++
  }
}
