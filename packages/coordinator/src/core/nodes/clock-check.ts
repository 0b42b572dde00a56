// Compares the clock of this coordinator with those of the stores. It determines the versions of uploads. While it is ahead, a photo
// that another coordinator stores later gets an older version, and both need a second try to overwrite what it wrote.
import type { DaemonLog } from '@backpack/system'
import type { NodeFigures } from './measurements.js'

/**
 * How far our clock is ahead of another one that was read at `clockMs`, some time between `fromMs` and `toMs` of ours. Below 0 if
 * it is behind. A slow response never looks like a difference. Pure.
 */
export function aheadOf(clockMs: number, { fromMs, toMs }: { fromMs: number; toMs: number }): number {
  return Math.max(0, fromMs - clockMs) + Math.min(0, toMs - clockMs)
}

export class ClockCheck {
  readonly #log: DaemonLog
  readonly #differenceMsMax: number
  /** The nodes whose difference was logged. */
  readonly #logged = new Set<string>()

  constructor({ log, differenceMsMax }: { log: DaemonLog; differenceMsMax: number }) {
    this.#log = log
    this.#differenceMsMax = differenceMsMax
  }

  /** Logs once for each node that its clock differs, and once that it does not any more. */
  note(responded: ReadonlyMap<string, NodeFigures>): void {
    for (const [server, { clockAheadMs = 0 }] of responded) {
      const differs = Math.abs(clockAheadMs) > this.#differenceMsMax
      if (differs === this.#logged.has(server)) continue
      if (differs) {
        this.#logged.add(server)
        const where = clockAheadMs > 0 ? 'ahead of' : 'behind'
        const message = `this clock is ${where} that of a store: synchronise both with NTP`
        this.#log.warn({ server, clockAheadMs }, message)
      } else {
        this.#logged.delete(server)
        this.#log.info({ server }, 'this clock and that of a store agree again')
      }
    }
  }
}
