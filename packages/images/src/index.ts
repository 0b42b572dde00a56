// Nothing here may import render/ or decode/: they load sharp, which belongs in the child processes.
export { declaredFrames } from './containers/declared-frames.js'
export type { Capture, Header, ImageFacts, Picture, SharedPhoto } from './job.js'
export { type Limits, timerMsMax } from './limits.js'
export { isOutdated, judgedBytes } from './outdated.js'
export { freeOriginal } from './pool/free-original.js'
export type { Priority, Waiter } from './pool/priority.js'
export type { Worker } from './pool/worker.js'
export { WorkerPool } from './pool/worker-pool.js'
export { sniff, sniffBytes, videoTypes } from './sniff.js'
export {
  boundedSides,
  crops,
  type Edits,
  enlarges,
  type Fit,
  type Focus,
  type Format,
  type Length,
  type Mark,
  markPositions,
  modernSideMax,
  pads,
  type Rect,
  sideMax,
  type Sides,
  type Variant,
  withinSide,
  withoutMark,
} from './variant.js'
