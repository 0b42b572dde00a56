// All limits and deadlines of the daemon.

export const httpLimits = {
  /** From the first byte of a connection, or of a request, to the end of its headers. */
  headersMs: 10_000,
  /** How long a kept-alive connection may wait for a request. */
  keepAliveMs: 72_000,
  /** How long a response may make no progress at all. */
  stalledMs: 60_000,
  /** How long an upload may send nothing: a phone loses its signal for minutes. */
  bodySilenceMs: 180_000,
  /** The slowest upload that is accepted, measured over each window. */
  bodyBytesPerSecondMin: 1024,
  bodyWindowMs: 300_000,
  /** The slowest reader that is accepted, measured over each window in which a response waits for it. */
  answerBytesPerSecondMin: 1024,
  answerWindowMs: 60_000,
  /** Request line and headers together. */
  headerBytesMax: 16 * 1024,
  headersCountMax: 100,
  connectionsMax: 16_384,
  /** How many requests of a connection may wait for responses to earlier ones. Nothing is read beyond them. */
  pipelinedMax: 16,
  /** How many requests of a client may start at once. The next ones wait for new connections and for the requests of others. */
  begunTogetherMax: 1,
  /** One client may use all connections. This fraction is available in addition, for clients that have few. */
  spareRatio: 0.25,
  /** How often the deadlines are checked. Each of them may be exceeded by this long. */
  checkEveryMs: 1_000,
  /** How long after the start a node of a cluster lets reads wait for a replicator's verdict. A coordinator waits longer. */
  firstVerdictMs: 3_000,
  /** How long SIGTERM waits for requests in progress. */
  drainMs: 30_000,
} as const

export type HttpLimits = { readonly [Limit in keyof typeof httpLimits]: number }
