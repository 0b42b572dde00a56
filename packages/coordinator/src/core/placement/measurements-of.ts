// Collects the current measurements from the components that track them.
import type { CoreContext } from '../core-context.js'
import type { Measurements, NodeMeasurement } from '../nodes/measurements.js'

export type MeasuringContext = Pick<
  CoreContext,
  'writes' | 'nodeStats' | 'health' | 'inFlight' | 'freeSpaceLimits' | 'random'
>

export function measurementsOf(context: MeasuringContext): Measurements {
  const { writes, nodeStats, health, inFlight, freeSpaceLimits, random } = context
  const nowMs = performance.now()
  // One upload looks at a node several times, and must see the same values each time.
  const seen = new Map<string, NodeMeasurement>()
  const measure = (id: string): NodeMeasurement => ({
    up: health.downSinceMs(id) === undefined,
    figures: nodeStats.of(id),
    write: writes.of(id, nowMs),
  })
  return {
    freeSpaceLimits: freeSpaceLimits(),
    inFlightBytes: inFlight.bytesByShard,
    inFlightUploads: inFlight.uploadsByShard,
    usualUsPerByte: writes.usualUsPerByte(nowMs),
    node: (id) => {
      const before = seen.get(id)
      if (before !== undefined) return before
      const now = measure(id)
      seen.set(id, now)
      return now
    },
    random,
  }
}
