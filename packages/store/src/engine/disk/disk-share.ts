// Background work uses a disk in turns, and pays for each turn with the time that it took. docs/design/disk-time.md has the design.
import type { DiskFile } from './disk-files.js'

export interface DiskShare {
  /**
   * Waits for a turn, and runs `work`: one large read, or a few small ones. Other background work waits meanwhile, so `work` must not
   * wait for the network or for another turn. Rejects with the reason of the signal if that aborts before the turn.
   */
  run<Result>(work: () => Promise<Result>, signal?: AbortSignal): Promise<Result>
}

/** The fractions of a disk's time that clients cannot take away. The fraction of `refill` includes what `maintenance` uses. */
export const reservedRatios = { refill: 0.5, maintenance: 0.1, outside: 0.05 }

/** How much a turn should read. On a spinning disk that takes 66 and 38 ms, of which the seek wastes 10 ms. */
export const turnBytes = { refill: 8 * 1024 * 1024, maintenance: 4 * 1024 * 1024 }

/** A longer turn hangs, or the process was paused. It is charged only this much, and no longer holds up other turns. */
export const turnMsMax = 1_000
/** The clients' part of a turn is an estimate, so a turn pays for at least this fraction of its duration. */
const chargedRatioMin = 0.25
/** Work that has used idle time runs ahead of its reservation by up to this. So a burst of clients gets the whole disk. */
const aheadMsMax = 1_000
/** A turn that began late by up to this does not lose that time. */
const behindMsMax = 250

/** The times are those of performance.now(). */
export interface EndedTurn {
  readonly startedAtMs: number
  readonly endedAtMs: number
  /** How long the disk has served clients meanwhile. */
  readonly clientsMs: number
}

/** Pure. Returns when work with this fraction of the disk is entitled to its next turn. */
export function dueAfter(
  dueAtMs: number,
  { startedAtMs, endedAtMs, clientsMs }: EndedTurn,
  ratio: number,
): number {
  const tookMs = endedAtMs - startedAtMs
  const periodMs = Math.min(turnMsMax, Math.max(tookMs - clientsMs, chargedRatioMin * tookMs)) / ratio
  const latestMs = Math.max(dueAtMs, endedAtMs + aheadMsMax, startedAtMs + periodMs)
  return Math.min(Math.max(dueAtMs, startedAtMs - behindMsMax) + periodMs, latestMs)
}

/** The same file, of which each read takes a turn. */
export function inTurns(file: DiskFile, share: DiskShare | undefined): DiskFile {
  if (share === undefined) return file
  return withRead(file, (buffer, position) => share.run(() => file.read(buffer, position)))
}

export function withRead(file: DiskFile, read: DiskFile['read']): DiskFile {
  return {
    read,
    readSync: (buffer, position) => file.readSync(buffer, position),
    write: (buffers, position) => file.write(buffers, position),
    truncate: (sizeBytes) => file.truncate(sizeBytes),
    dataSync: () => file.dataSync(),
    size: () => file.size(),
    close: () => file.close(),
  }
}
