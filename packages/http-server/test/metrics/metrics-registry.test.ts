import { expect, test } from 'vitest'
import { MetricsRegistry } from '../../src/metrics/metrics-registry.js'

test('daemons of one process share the collectors of the process, and keep their own metrics apart', async () => {
  const [first, second] = [new MetricsRegistry('first_'), new MetricsRegistry('second_')]
  first.set('ready', 'Whether requests are served', 1)
  for (const name of ['nodejs_gc_duration_seconds', 'nodejs_eventloop_lag_max_seconds']) {
    expect(first.registry.getSingleMetric(name)).toBeDefined()
    expect(second.registry.getSingleMetric(name)).toBe(first.registry.getSingleMetric(name))
  }
  expect(await first.render()).toMatch(/^first_ready 1$/m)
  const other = await second.render()
  expect(other).toMatch(/^process_resident_memory_bytes \d+$/m)
  expect(other).not.toContain('first_ready')
})
