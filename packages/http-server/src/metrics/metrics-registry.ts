// Prometheus metrics of a daemon. The counts are kept elsewhere and copied here at each scrape.
// docs/reference/metrics.md is generated from the calls of its methods, so names and help texts must be string literals.
import {
  collectDefaultMetrics,
  Counter,
  Gauge,
  Histogram,
  type Metric,
  Registry,
} from '@prometheus-io/client'
import type { ResponseCounts } from './response-counts.js'
import { type ELDHistogram, monitorEventLoopDelay, performance } from 'node:perf_hooks'
import { shareTick } from '@backpack/system'

const checkEveryMs = 1_000
const busyRatio = 0.1
/** With this period, the timer of Prometheus's client never fires. */
const neverMs = 2 ** 31 - 1
const kinds = ['min', 'max', 'mean', 'stddev', 'p50', 'p90', 'p99'] as const

/** In nanoseconds, except for the count of samples. */
type Lag = Readonly<Record<(typeof kinds)[number] | 'count', number>>

let processRegistry: Registry | undefined

export interface RegistryOptions {
  /** Of the registries of one response, only one may have the metrics of the process. Default: true. */
  readonly withProcess?: boolean
  /** For every series. They tell apart the daemons of one response. */
  readonly labels?: Readonly<Record<string, string>>
}

interface Distribution {
  readonly bounds: readonly number[]
  /** The observations between each bound and the one before, and then those above the last bound. */
  readonly counts: readonly number[]
  readonly sum: number
}

export class MetricsRegistry {
  readonly registry = new Registry()
  readonly #prefix: string
  readonly #gauges = new Map<string, Gauge<string>>()
  readonly #counters = new Map<string, Counter<string>>()
  #requests: Counter<string> | undefined

  /** The prefix comes before every name. */
  constructor(prefix: string, { withProcess = true, labels = {} }: RegistryOptions = {}) {
    this.registry.setDefaultLabels(labels)
    this.#prefix = prefix
    if (withProcess) for (const metric of processMetrics()) this.registry.registerMetric(metric)
  }

  get contentType(): string {
    return this.registry.contentType
  }

  render(): Promise<string> {
    return this.registry.metrics()
  }

  setRequests(responses: ResponseCounts): void {
    this.#requests ??= new Counter({
      name: `${this.#prefix}requests_total`,
      help: 'HTTP requests, by method and status',
      labelNames: ['method', 'status'],
      registers: [this.registry],
    })
    this.#requests.reset()
    for (const { method, status, count } of responses) this.#requests.inc({ method, status }, count)
  }

  /** Leaves the metric out if the value is unknown. */
  set(name: string, help: string, value: number | undefined): void {
    const gauge = this.#gauge(name, help, [])
    if (value === undefined) gauge.remove()
    else gauge.set(value)
  }

  /** A count since the start of the process. `name` is without the suffix `_total`. */
  total(name: string, help: string, value: number): void {
    const counter = this.labelledTotal(name, help)
    counter.reset()
    counter.inc(value)
  }

  labelledTotal(name: string, help: string, ...labelNames: string[]): Counter<string> {
    let counter = this.#counters.get(name)
    if (counter === undefined) {
      const suffix = name.endsWith('_total') ? '' : '_total'
      counter = new Counter({
        name: this.#prefix + name + suffix,
        help,
        labelNames,
        registers: [this.registry],
      })
      this.#counters.set(name, counter)
    }
    return counter
  }

  labelled(name: string, help: string, ...labelNames: string[]): Gauge<string> {
    return this.#gauge(name, help, labelNames)
  }

  histogram(name: string, help: string, buckets: number[]): Histogram {
    return new Histogram({ name: this.#prefix + name, help, buckets, registers: [this.registry] })
  }

  /** For observations that were counted elsewhere, which a Histogram cannot take. Returns the function that sets one series. */
  countedHistogram(
    suffix: string,
    help: string,
    label: string,
  ): (value: string, counted: Distribution) => void {
    const name = this.#prefix + suffix
    const series = new Map<string, object[]>()
    const get = () => ({ name, help, type: 'histogram', values: [...series.values()].flat() })
    this.registry.registerMetric({ name, get } as unknown as Metric)
    return (value, { bounds, counts, sum }) => {
      const labels = { [label]: value }
      let total = 0
      series.set(value, [
        ...counts.map((count, at) => ({
          metricName: `${name}_bucket`,
          labels: { ...labels, le: bounds[at] ?? '+Inf' },
          value: (total += count),
        })),
        { metricName: `${name}_sum`, labels, value: sum },
        { metricName: `${name}_count`, labels, value: total },
      ])
    }
  }

  #gauge(name: string, help: string, labelNames: string[]): Gauge<string> {
    let gauge = this.#gauges.get(name)
    if (gauge === undefined) {
      gauge = new Gauge({ name: this.#prefix + name, help, labelNames, registers: [this.registry] })
      this.#gauges.set(name, gauge)
    }
    return gauge
  }
}

/**
 * All daemons of a process share these. Prometheus's client cannot stop its histograms and observers, so a set for each daemon would keep its
 * memory and timers after the daemon has ended.
 */
function processMetrics(): Metric[] {
  if (processRegistry === undefined) {
    const register = new Registry()
    collectDefaultMetrics({ register, eventLoopMonitoringPrecision: neverMs })
    measureEventLoopLag(register)
    processRegistry = register
  }
  const registry = processRegistry
  return registry.getMetricsAsArray().flatMap(({ name }) => registry.getSingleMetric(name) ?? [])
}

/**
 * Event loop lag, under the metric names of Prometheus's client. Prometheus's client wakes the process a hundred times a second to find out. Here
 * only a busy process is measured, so that an idle one can sleep. Replaces the metrics that collectDefaultMetrics() has added.
 */
function measureEventLoopLag(registry: Registry): void {
  const delays = monitorEventLoopDelay()
  /** The busy periods since the last scrape, without the present one. */
  let earlier: Lag | undefined
  let before = performance.eventLoopUtilization()
  shareTick(checkEveryMs, () => {
    const { utilization } = performance.eventLoopUtilization(before)
    before = performance.eventLoopUtilization()
    if (utilization > busyRatio) delays.enable()
    else if (delays.disable()) {
      earlier = sumOfLag(earlier, delays)
      // Otherwise the first sample of the next period would span the whole pause.
      delays.reset()
    }
  })

  for (const [at, kind] of kinds.entries()) {
    const name = `nodejs_eventloop_lag_${kind}_seconds`
    registry.removeSingleMetric(name)
    const isLast = at === kinds.length - 1
    new Gauge({
      name,
      help: `Event loop delay since the last scrape, while the process was busy: ${kind}`,
      registers: [registry],
      collect() {
        this.set((sumOfLag(earlier, delays)?.[kind] ?? 0) / 1e9)
        if (!isLast) return
        earlier = undefined
        delays.reset()
      },
    })
  }
}

/** Histograms of the event loop cannot be added. So the deviation and the percentiles are those of the worst period. */
function sumOfLag(earlier: Lag | undefined, delays: ELDHistogram): Lag | undefined {
  if (delays.count === 0) return earlier
  const count = delays.count + (earlier?.count ?? 0)
  const worst = (kind: keyof Lag, ns: number) => Math.max(ns, earlier?.[kind] ?? 0)
  return {
    count,
    min: Math.min(delays.min, earlier?.min ?? Infinity),
    max: worst('max', delays.max),
    mean: (delays.mean * delays.count + (earlier ? earlier.mean * earlier.count : 0)) / count,
    stddev: worst('stddev', delays.stddev),
    p50: worst('p50', delays.percentile(50)),
    p90: worst('p90', delays.percentile(90)),
    p99: worst('p99', delays.percentile(99)),
  }
}
