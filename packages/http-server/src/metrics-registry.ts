// Prometheus metrics of a daemon. The counts are kept elsewhere and copied here at each scrape.
import { collectDefaultMetrics, Counter, Gauge, type Metric, Registry } from 'prom-client'
import type { ResponseCounts } from './response-counts.js'
import { measureEventLoopLag, neverMs } from './event-loop-lag.js'

let processRegistry: Registry | undefined

export class MetricsRegistry {
  readonly registry = new Registry()
  readonly #prefix: string
  readonly #gauges = new Map<string, Gauge<string>>()
  readonly #counters = new Map<string, Counter>()
  #requests: Counter | undefined

  /** The prefix comes before every name. Of the registries of one response, only one may have the metrics of the process. */
  constructor(prefix: string, { withProcess = true } = {}) {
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
      help: 'Requests answered, by method and status',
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

  /** A count since the start of the process. */
  total(name: string, help: string, value: number): void {
    const counter = this.labelledTotal(name, help)
    counter.reset()
    counter.inc(value)
  }

  labelledTotal(name: string, help: string, ...labelNames: string[]): Counter {
    let counter = this.#counters.get(name)
    if (counter === undefined) {
      counter = new Counter({ name: this.#prefix + name, help, labelNames, registers: [this.registry] })
      this.#counters.set(name, counter)
    }
    return counter
  }

  labelled(name: string, help: string, ...labelNames: string[]): Gauge<string> {
    return this.#gauge(name, help, labelNames)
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
 * All daemons of a process share these. prom-client cannot stop its histograms and observers, so a set for each daemon would keep its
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
