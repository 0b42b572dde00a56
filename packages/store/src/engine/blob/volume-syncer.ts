// Syncs volumes, and decides what happens to one after a failed write or sync.
import { isShortage } from '@backpack/protocol'
import { type DaemonLog, isDiskFull } from '@backpack/system'
import { StoreError } from '../../errors.js'
import type { Volume } from '../volume/volume.js'
import type { VolumeSet } from '../volume/volume-set.js'

export interface VolumeSyncerContext {
  readonly volumes: VolumeSet
  readonly log: DaemonLog
  readonly onFatal: (error: Error) => void
}

export class VolumeSyncer {
  readonly #context: VolumeSyncerContext

  constructor(context: VolumeSyncerContext) {
    this.#context = context
  }

  /** Everything before `endBytes` was written. Throws SYNC_FAILED, and the volume is sealed then. */
  async sync(volume: Volume, endBytes: number): Promise<void> {
    try {
      await volume.file.file.dataSync()
    } catch (cause) {
      await this.#seal(volume, cause)
      throw new StoreError('SYNC_FAILED', `Volume ${volume.id} could not be synced and is sealed`, { cause })
    }
    volume.file.syncedBytes = Math.max(volume.file.syncedBytes, endBytes)
  }

  /**
   * Rolls back what was written from `startBytes` on. If disk space or memory ran out, or a body is not complete, that part is
   * truncated and the volume stays in use. Any other error seals the volume. Before that, one sync is tried to keep what was
   * acknowledged without a sync.
   */
  async rollBack(volume: Volume, startBytes: number, cause: unknown): Promise<void> {
    if (isDiskFull(cause) || isShortage(cause) || cause instanceof StoreError) {
      try {
        await volume.file.file.truncate(startBytes)
        await volume.file.file.dataSync()
        return
      } catch (error) {
        this.#context.log.error(
          { err: error, volumeId: volume.id },
          'an incomplete needle could not be truncated',
        )
      }
    }
    if (volume.file.syncedBytes < startBytes) await this.sync(volume, startBytes).catch(() => undefined)
    if (!volume.file.sealed) await this.#seal(volume, cause)
  }

  async #seal(volume: Volume, cause: unknown): Promise<void> {
    const { log, onFatal, volumes } = this.#context
    log.error({ err: cause, volumeId: volume.id, sealedAtBytes: volume.file.syncedBytes }, 'volume sealed')
    try {
      await volume.seal(volumes.files, cause)
    } catch (error) {
      onFatal(error as Error)
      throw error
    }
  }
}
