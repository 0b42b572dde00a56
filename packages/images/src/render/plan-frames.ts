// Chooses the frames of an animation, and their delays, so that the variant lasts as long as the original. Pure.
import type { Format } from '../variant.js'

export interface ShownFrame {
  /** In the original. */
  readonly index: number
  readonly delayMs: number
}

/** Browsers show a frame of at most 10 ms for 100 ms. */
const shownMsOf = (delayMs = 0) => (delayMs <= 10 ? 100 : delayMs)
/** The most that sharp takes. */
const delayMsMax = 65_535

/** Returns at most `countMax` frames. Neighbours are merged, and the one that the original shows longest stands for them. */
export function planFrames(
  delaysMs: readonly (number | undefined)[],
  countMax: number,
  format: Format,
): ShownFrame[] {
  // A GIF counts in steps of 10 ms. Rounding the ends of frames, and not their delays, keeps the errors from adding up.
  const stepMs = format === 'gif' ? 10 : 1
  const frames: ShownFrame[] = []
  let [index, startMs, timeMs] = [0, 0, 0]
  for (const [at, delayMs] of delaysMs.entries()) {
    if (shownMsOf(delayMs) > shownMsOf(delaysMs[index])) index = at
    timeMs += shownMsOf(delayMs)
    const endMs = Math.round(timeMs / stepMs) * stepMs
    if ((at + 1) * countMax < (frames.length + 1) * delaysMs.length || endMs - startMs <= 10) continue
    frames.push({ index, delayMs: Math.min(endMs - startMs, delayMsMax) })
    index = at + 1
    startMs = endMs
  }
  return frames
}
