// A process with the metrics of a daemon, at rest or busy. It prints how often it was woken, or its metrics.
import { setTimeout as delay } from 'node:timers/promises'
import { MetricsRegistry } from '../../src/metrics-registry.js'

const metrics = new MetricsRegistry('test_')

async function wakesAtRest(): Promise<number> {
  await delay(500)
  const before = process.resourceUsage().voluntaryContextSwitches
  await delay(1_000)
  return process.resourceUsage().voluntaryContextSwitches - before
}

async function metricsOfBusy(): Promise<string> {
  for (let round = 0; round < 60; round++) {
    for (const stalledMs = performance.now() + 50; performance.now() < stalledMs; );
    await delay(1)
  }
  return metrics.render()
}

console.log(process.argv[2] === 'busy' ? await metricsOfBusy() : await wakesAtRest())
