// A process with the metrics of a daemon, idle or busy. It prints how often it was woken, or its metrics.
import { setTimeout as delay } from 'node:timers/promises'
import { MetricsRegistry } from '../../src/metrics/metrics-registry.js'

const metrics = new MetricsRegistry('test_')

async function wakesAtRest(): Promise<number> {
  await delay(500)
  const before = process.resourceUsage().voluntaryContextSwitches
  await delay(1_000)
  return process.resourceUsage().voluntaryContextSwitches - before
}

/** Measuring begins when the process has noticed that it is busy, so this stalls until a stall shows. */
async function metricsOfBusy(): Promise<string> {
  let text = ''
  for (let scrape = 0; scrape < 100; scrape++) {
    for (let round = 0; round < 4; round++) {
      for (const stalledMs = performance.now() + 60; performance.now() < stalledMs;);
      await delay(20)
    }
    text = await metrics.render()
    if (Number(/^nodejs_eventloop_lag_max_seconds (.*)$/m.exec(text)?.[1]) >= 0.05) break
  }
  return text
}

/** The longest lag in seconds, over two busy periods with a rest of 4 s between them. */
async function lagAroundRest(): Promise<string> {
  for (const restMs of [4_000, 0]) {
    for (const endMs = performance.now() + 1_500; performance.now() < endMs; await delay(10))
      for (const stalledMs = performance.now() + 5; performance.now() < stalledMs;);
    await delay(restMs)
  }
  return `${/^nodejs_eventloop_lag_max_seconds (.*)$/m.exec(await metrics.render())?.[1]}`
}

const works = { busy: metricsOfBusy, 'at rest': wakesAtRest, bursts: lagAroundRest }
console.log(await works[process.argv[2] as keyof typeof works]())
