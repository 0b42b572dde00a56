// Reads every needle once in the configured number of days, so that damage is found before a reader finds it. It reads a little at a
// time, in the order of the volumes, and resumes after a restart.
import { noteProgress, type PeriodicJob, sleep } from '@backpack/system'
import { measureVolume } from '../compact/measure-volume.js'
import type { StateFile } from '../../engine/disk/state-file.js'
import { StoreError } from '../../errors.js'
import type { MaintenanceContext } from '../maintenance-context.js'
import { DamagedNeedles } from '../../engine/volume/damaged-needles.js'
import { superblockBytes } from '../../engine/volume/superblock.js'
import type { Volume } from '../../engine/volume/volume.js'
import { addRead, newSlice, pauseMs, leftIn, newPass, passFile, type ScrubPass } from './scrub-pass.js'
import { type ScrubContext, scrubVolume } from './scrub-volume.js'
import { readerOf } from '../compact/find-to-move.js'

const dayMs = 86_400_000
/** A pause ends after this time at the latest, because there may be more to read than when it began. */
const pauseMsMax = 60_000
const saveEveryMs = 600_000
/** For each ms spent measuring a volume, the scrub pauses for this many. */
const restPerMs = 9

export interface ScrubStats {
  /** When this pass began, ms since 1970. */
  readonly startedAtMs: number
  /** The fraction of all volumes that it has covered, from 0 to 1. */
  readonly progress: number
  readonly readBytes: number
  /** What did not verify in this pass, even if it was replaced since. */
  readonly damagedNeedles: number
  /** When the pass before this one ended. Undefined if there was none. */
  readonly lastEndedAtMs: number | undefined
  /** How long a pass should take. */
  readonly periodMs: number
  /** The size of all volumes. */
  readonly totalBytes: number
}

export class Scrubber {
  readonly #context: MaintenanceContext
  readonly #scrubContext: ScrubContext
  readonly #passMs: number
  readonly #job: PeriodicJob
  readonly #file: StateFile<ScrubPass>
  #pass: ScrubPass
  #slice = newSlice(performance.now())
  #savedAtMs = Date.now()
  #isMeasured = false
  /** Whether the last run ended with an error. Then the next one waits, even if the pass is late. */
  #hasThrown = false
  /** The last pass that has skipped something. Only a complete pass ends that failure, and reading new uploads does not. */
  #incompletePass: ScrubPass | undefined

  constructor(context: MaintenanceContext, passDays: number) {
    const { keyMap, finder, options } = context
    this.#context = context
    this.#file = passFile(options)
    // A pass whose time is over reads as fast as its share of the disk allows.
    const overdue = { ...newPass(), startedAtMs: Date.now() - passDays * dayMs }
    const pass = context.volumes.damaged.isIncomplete ? overdue : (this.#file.read() ?? newPass())
    // A time in the future comes from a wrong clock, and would stretch the pass.
    this.#pass = { ...pass, startedAtMs: Math.min(pass.startedAtMs, Date.now()) }
    this.#passMs = passDays * dayMs
    this.#scrubContext = {
      keyMap,
      finder,
      log: options.log,
      reader: readerOf(context.volumes),
      share: context.disk.time.maintenance,
      // Needles known to be damaged are read too, because they may be readable again.
      damaged: new DamagedNeedles(),
      throwIfStopped: () => this.#job.signal.throwIfAborted(),
      onRead: (bytes) => this.#noteRead(bytes),
    }
    this.#job = context.jobs.start({
      name: 'scrub',
      failure: 'the scrub skips the rest of a volume',
      retriesSeldom: true,
      waitMs: () => (this.#hasThrown ? pauseMsMax : Math.min(this.#left.ms, pauseMsMax)),
      run: () => this.#run(),
    })
    void this.#job.runNow()
  }

  get stats(): ScrubStats {
    const { startedAtMs, readBytes, damagedNeedles, lastEndedAtMs } = this.#pass
    const totalBytes = this.#context.volumes.all().reduce((sum, { usedBytes }) => sum + usedBytes, 0)
    const progress = totalBytes === 0 ? 1 : 1 - this.#left.bytes / totalBytes
    return {
      startedAtMs,
      progress,
      readBytes,
      damagedNeedles,
      lastEndedAtMs,
      periodMs: this.#passMs,
      totalBytes,
    }
  }

  /** When it resolves, nothing is read or written any more. */
  async close(): Promise<void> {
    await this.#job.close(new StoreError('STORE_CLOSED', 'The store is closed'))
    await this.#save()
  }

  /** Reads until nothing is left of a pass whose time is not over. */
  async #run(): Promise<'skipped' | void> {
    this.#hasThrown = true
    const { damaged } = this.#context.volumes
    if (damaged.isIncomplete) await this.#save().then(() => damaged.startAnew())
    if (!this.#isMeasured) await this.#measureAll()
    this.#isMeasured = true
    for (let steps = 0; ; steps++) {
      const volume = this.#context.volumes.all().find((one) => leftIn(one, this.#pass) > 0)
      if (volume !== undefined) await this.#scrub(volume)
      else if (this.#left.ms === 0) await this.#beginAnew()
      else {
        await this.#saveIfDue()
        this.#hasThrown = false
        return steps === 0 || this.#incompletePass !== undefined ? 'skipped' : undefined
      }
    }
  }

  /** The pass reaches the last volumes after days. Statistics should know their garbage earlier. */
  async #measureAll(): Promise<void> {
    for (const volume of this.#context.volumes.all()) {
      if (volume.garbageBytes !== undefined) continue
      const startMs = performance.now()
      await this.#tried(volume, () => measureVolume(this.#scrubContext, volume))
      await this.#pause((performance.now() - startMs) * restPerMs)
    }
  }

  async #scrub(volume: Volume): Promise<void> {
    const pass = this.#pass
    const endBytes = volume.file.committedBytes
    if (pass.volumeId !== volume.id) {
      // Blobs that have expired since the volume was measured are garbage now.
      await this.#tried(volume, () => measureVolume(this.#scrubContext, volume))
      Object.assign(pass, { volumeId: volume.id, offsetBytes: superblockBytes })
    }
    const isDone = await this.#tried(volume, () => scrubVolume(this.#scrubContext, volume, pass))
    if (isDone) pass.offsetBytes = Math.max(pass.offsetBytes, endBytes)
  }

  /**
   * Returns false after a while if Redis is unreachable: then the work must be retried. Any other error is logged, because nobody
   * knows what a volume has if its index log cannot be read.
   */
  async #tried(volume: Volume, work: () => Promise<unknown>): Promise<boolean> {
    const { volumes } = this.#context
    const about = { volumeId: volume.id }
    noteProgress(this.#job.signal)
    try {
      await work()
      return true
    } catch (err) {
      this.#job.signal.throwIfAborted()
      if (err instanceof StoreError && err.code === 'KEY_MAP_AWAY') {
        await this.#pause(pauseMsMax)
        return false
      }
      const isRemoved = volumes.get(volume.id) !== volume
      if (isRemoved) return true
      this.#incompletePass = this.#pass
      this.#job.noteFailure(err, about)
      return true
    }
  }

  async #beginAnew(): Promise<void> {
    const { readBytes, damagedNeedles } = this.#pass
    this.#context.options.log.info({ readBytes, damagedNeedles }, 'the scrub has read every blob')
    if (this.#incompletePass !== this.#pass) {
      this.#incompletePass = undefined
      this.#job.noteSuccess()
    }
    this.#pass = newPass(Date.now())
    await this.#save()
  }

  /** What remains of this pass. */
  get #left(): { bytes: number; ms: number } {
    const bytes = this.#context.volumes.all().reduce((sum, volume) => sum + leftIn(volume, this.#pass), 0)
    const endMs = this.#pass.startedAtMs + this.#passMs
    return { bytes, ms: Math.min(this.#passMs, Math.max(0, endMs - Date.now())) }
  }

  async #noteRead(bytes: number): Promise<void> {
    this.#job.signal.throwIfAborted()
    this.#pass.readBytes += bytes
    noteProgress(this.#job.signal)
    if (!addRead(this.#slice, bytes)) return
    let waitMs = pauseMs(this.#slice, performance.now(), this.#left)
    while (waitMs > 0) {
      await this.#pause(waitMs)
      waitMs = pauseMs(this.#slice, performance.now(), this.#left)
    }
    this.#slice = newSlice(performance.now())
  }

  /** Throws STORE_CLOSED. */
  async #pause(waitMs: number): Promise<void> {
    await this.#saveIfDue()
    const { signal } = this.#job
    // A small store rests for days between two reads.
    noteProgress(signal)
    await sleep(Math.min(waitMs, pauseMsMax), { signal, ref: false })
  }

  async #saveIfDue(): Promise<void> {
    if (Date.now() - this.#savedAtMs > saveEveryMs) await this.#save()
  }

  async #save(): Promise<void> {
    await this.#file.tryWrite(
      this.#pass,
      'the progress of the scrub could not be saved, and will be lost on restart',
    )
    this.#savedAtMs = Date.now()
  }
}
