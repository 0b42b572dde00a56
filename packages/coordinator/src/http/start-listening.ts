// Serves the 2013 API and everything below /-/ on one port.
import { RequestRules } from '@backpack/http-server'
import { buildApp } from './build-app.js'
import { FastLane } from './fast-lane.js'
import { CoordinatorMetrics } from './metrics.js'
import { type Listening, type ListenOptions, openPort } from './open-port.js'
import type { CoordinatorParts } from '../parts.js'

/** Resolves when the port is open. Rejects with the error of listen(2), such as EADDRINUSE. */
export async function startListening(
  parts: CoordinatorParts,
  { host, port, fastLane = true }: ListenOptions,
): Promise<Listening> {
  let isDraining = false
  const rules = new RequestRules(parts.limits, { s3Endpoint: () => [...parts.s3Endpoints][0] })
  const appParts = { ...parts, metrics: new CoordinatorMetrics(parts), draining: () => isDraining }
  const app = buildApp(appParts, rules)
  await app.ready()
  const { server } = app
  const lane = fastLane ? new FastLane({ ...appParts, server, rules }) : undefined
  const onDrain = () => (isDraining = true)
  return openPort(parts, { host, port, server, rules, lane, onDrain, close: () => app.close() })
}
