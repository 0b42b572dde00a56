import type { ServerLimits } from '../src/server-limits.js'

/** A test that is about one of these deadlines sets its own. */
const neverMs = 3_600_000

export const serverLimits: ServerLimits = {
  headersMs: neverMs,
  keepAliveMs: neverMs,
  stalledMs: neverMs,
  bodySilenceMs: neverMs,
  bodyBytesPerSecondMin: 1024,
  bodyWindowMs: neverMs,
  answerBytesPerSecondMin: 1024,
  answerWindowMs: neverMs,
  headerBytesMax: 16 * 1024,
  headersCountMax: 100,
  connectionsMax: 100,
  pipelinedMax: 16,
  begunTogetherMax: 4,
  spareRatio: 0.25,
  checkEveryMs: 10,
  drainMs: 1_000,
}
