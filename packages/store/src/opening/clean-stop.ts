// What a store that stops cleanly leaves for its next start, so that its periodic work keeps its schedule. Without the file, that work is
// done at once. See "A clean stop" in docs/design/formats/store-directory.md.
import { createHash } from 'node:crypto'
import * as z from 'zod'
import { StateFile, type StateFileContext } from '../engine/disk/state-file.js'
import type { VolumeSet } from '../engine/volume/volume-set.js'
import { statVolumeFiles, type VolumeFiles } from '../replication/epochs/volume-files.js'

/** When automatic compaction measures all volumes again. */
export interface FullScanSchedule {
  readonly waitMs: number
  /** The settings of the last full scan. With other settings, the next one is due at once. */
  readonly settings: string
}

export interface CleanStop {
  readonly format: 1
  readonly stoppedAtMs: number
  readonly fingerprint: string
  readonly fullScan?: FullScanSchedule | undefined
  readonly volumes: readonly { id: number; garbageBytes: number; retainedBytes: number; tombstones: number }[]
}

const amount = z.number().min(0)
const fileSchema = z.object({
  format: z.literal(1),
  stoppedAtMs: amount,
  fingerprint: z.string(),
  fullScan: z.object({ waitMs: amount, settings: z.string() }).optional(),
  volumes: z.array(
    z.object({ id: z.int(), garbageBytes: amount, retainedBytes: amount, tombstones: amount }),
  ),
}) satisfies z.ZodType<CleanStop>

/** Every release empties `incoming/` when it opens a store for writing. So the file never outlives another run. */
function fileOf(context: StateFileContext): StateFile<CleanStop> {
  return new StateFile(context, 'incoming/clean-stop.json', fileSchema)
}

/** Call it before prepareFolders(). Only resume() can tell whether the result still holds. */
export function readCleanStop(context: StateFileContext): CleanStop | undefined {
  return fileOf(context).read()
}

/** Gives the volumes their figures, and returns the schedule from now on. Undefined if the files have changed or the clock went back. */
export function resume(
  { stoppedAtMs, fingerprint, fullScan, volumes: measured }: CleanStop,
  { volumes, volumeFiles }: { volumes: VolumeSet; volumeFiles: VolumeFiles },
): Pick<CleanStop, 'fullScan'> | undefined {
  const stoppedMs = Date.now() - stoppedAtMs
  if (stoppedMs < 0 || fingerprint !== fingerprintOf(volumes, volumeFiles)) return undefined
  for (const { id, ...figures } of measured) Object.assign(volumes.get(id) ?? {}, figures)
  return { fullScan: fullScan && { ...fullScan, waitMs: Math.max(0, fullScan.waitMs - stoppedMs) } }
}

/** Call it after the last write to a volume. Never rejects. */
export async function writeCleanStop(
  context: StateFileContext,
  { volumes, fullScan }: { volumes: VolumeSet; fullScan: FullScanSchedule | undefined },
): Promise<void> {
  const measured = volumes
    .all()
    .flatMap(({ id, garbageBytes, retainedBytes, tombstones = 0 }) =>
      garbageBytes === undefined ? [] : { id, garbageBytes, retainedBytes, tombstones },
    )
  try {
    const fingerprint = fingerprintOf(volumes, await statVolumeFiles(volumes.directory))
    await fileOf(context).write({
      format: 1,
      stoppedAtMs: Date.now(),
      fingerprint,
      fullScan,
      volumes: measured,
    })
  } catch (err) {
    context.log.info(
      { err },
      'the clean stop was not recorded, so the next start does its periodic work at once',
    )
  }
}

/** It differs after a volume was copied, changed, added or removed, and after recovery has lost records. */
function fingerprintOf(volumes: VolumeSet, volumeFiles: VolumeFiles): string {
  const files = [...volumeFiles].sort(([one], [other]) => (one < other ? -1 : 1))
  const contents = volumes
    .all()
    .sort((one, other) => one.id - other.id)
    .map(({ id, usedBytes, index }) => [id, usedBytes, index.recordCount, index.sizeBytes])
  return createHash('sha256')
    .update(JSON.stringify([files, contents]))
    .digest('hex')
}
