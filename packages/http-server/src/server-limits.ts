/** The limits and deadlines of an HTTP server. Each daemon has its own values. */
export interface ServerLimits {
  /** From the first byte of a request to the end of its headers. */
  readonly headersMs: number
  /** How long a connection may stay open without a request. */
  readonly keepAliveMs: number
  /** How long a connection may stay open when no data moves. */
  readonly stalledMs: number
  /** How long a body may stall: a phone can lose its signal for minutes. */
  readonly bodySilenceMs: number
  /** The slowest accepted body, measured over each window. */
  readonly bodyBytesPerSecondMin: number
  readonly bodyWindowMs: number
  /** The slowest accepted reader, measured over each window in which a response waits for it. */
  readonly answerBytesPerSecondMin: number
  readonly answerWindowMs: number
  /** Both minimum rates apply only while there are more connections, or more bodies, than this. Default: 0. */
  readonly slowClientsMax?: number
  /** Request line and headers together. */
  readonly headerBytesMax: number
  readonly headersCountMax: number
  /** A listener lowers it to what the file descriptors of the process allow. */
  readonly connectionsMax: number
  /** How many requests of a connection may wait for responses to earlier ones. Nothing that follows them is read. */
  readonly pipelinedMax: number
  /** How many requests of a client may begin together. The next ones wait for new connections and for the requests of others. */
  readonly begunTogetherMax: number
  /** Spare capacity above a limit that all clients share, for those that hold little, as a fraction of the limit. */
  readonly spareRatio: number
  /** How often these deadlines are checked. Each may be exceeded by this much. */
  readonly checkEveryMs: number
  /** How long drain() waits for requests in flight. */
  readonly drainMs: number
}

/** Where a server logs. A pino logger fits. */
export interface ServerLog {
  error(fields: object, message: string): void
  warn(fields: object, message: string): void
}
