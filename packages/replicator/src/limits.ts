// All limits and deadlines of a replicator that are not options of their own. docs/reference/limits.md lists the main ones.

const secondMs = 1_000

export const replicatorLimits = {
  /** A blob up to this size is copied through memory in one piece. A larger one is streamed. */
  memoryBodyBytesMax: 4 * 1024 * 1024,
  /** How long a copy waits for the versions of the nodes that are neither its target nor its source. Later responses are ignored. */
  compareMs: secondMs,
  /** The wait before polling the queue again when nothing was due, unless it announces a new task. It doubles each time. */
  pollMsMin: 10,
  pollMsMax: 1_000,
  /** The same wait after a while without tasks: Redis announces a new one. */
  pollMsAtRest: 5_000,
  /** The same wait while no server of the queue is reachable. */
  queueAwayMsMin: 100,
  queueAwayMsMax: 2 * secondMs,
  /** A node that reports being ready still counts as unreachable after this many consecutive failures. */
  hiccupsMax: 3,
  /** How long an unreachable node is paused. The time doubles each time that it is still unreachable. */
  pauseMsMin: secondMs,
  pauseMsMax: 60 * secondMs,
  /** How often an unreachable node is probed, and how long it may take to respond. */
  probeEveryMs: 2 * secondMs,
  probeMs: 2 * secondMs,
  /** A task whose blob is on no node is parked at this failure. */
  attemptsWithoutSource: 5,
  /** Any other task is parked at this failure, unless it only waits for unreachable nodes. */
  attemptsMax: 20,
  /** A younger task is not closed just because the model lacks its target: the model may be stale. */
  modelLagMs: 60 * secondMs,
  /** How long a model that was read for such a task is cached for others. */
  freshModelMs: 5 * secondMs,
  /** How often a target that accepts its copies is marked as reachable. */
  answeringEveryMs: 60 * secondMs,
  /** How long close() waits for tasks in flight. */
  closeMs: 10 * secondMs,
} as const

export type ReplicatorLimits = { readonly [Limit in keyof typeof replicatorLimits]: number }
