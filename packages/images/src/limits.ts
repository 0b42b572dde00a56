/** The resources that image processing may use. The caller chooses all of them. */
export interface Limits {
  /** The number of child processes. */
  readonly workers: number
  /** How many urgent jobs can wait for a worker. */
  readonly waitingMax: number
  /** How many of those can belong to one client, besides its uploads. */
  readonly clientWaitingMax: number
  /** How many of those can be uploads. */
  readonly uploadsWaitingMax: number
  /** How long an urgent job can wait for a worker. */
  readonly waitMs: number
  /** How long an upload can wait, and how long another job can wait while no job of its client runs. */
  readonly shortWaitMs: number
  /** How long a job can run, unless its decoder asks for a multiple of it. At most `timerMsMax`. */
  readonly workMs: number
  /** The resident memory of a child process. */
  readonly memoryBytesMax: number
  /** How long a child process stays without a job. At most `timerMsMax`. */
  readonly idleMs: number
  /** The size of a compressed SVG after decompression. The caller checks the size of the file itself. */
  readonly originalBytesMax: number
  readonly originalPixelsMax: number
  /** An animation with more frames loses some, and keeps its length. */
  readonly framesMax: number
  /** The pixels of a variant, and of each intermediate image. */
  readonly madePixelsMax: number
  /** How many more pixels than its original a variant can have, if its job has `limitsEnlargement`. */
  readonly addedPixelsMax: number
}

/** A longer timer would fire immediately. */
export const timerMsMax = 2 ** 31 - 1
