// Receives the bodies of all uploads of a store. They share its memory and the space on its disk.
import type { SpaceGuard } from '@backpack/system'
import type { DiskFiles } from '../../disk/disk-files.js'
import { join } from 'node:path'
import type { PutOptions } from '../put-rules.js'
import type { TakeTail } from './arriving-body.js'
import { type MemoryBudget, uploadMemory } from './memory-budget.js'
import { type BodySource, type ReceivedBody, receiveBody } from './receive-body.js'

export type { BodySource } from './receive-body.js'

export interface BodyReceiverOptions {
  readonly files: DiskFiles
  /** The directory of the store. */
  readonly path: string
  readonly blobBytesMax: number
  readonly heldBytesMax: number
  readonly memoryBytesMax: number
  readonly waitMsMax: number
}

export class BodyReceiver {
  readonly budget: MemoryBudget
  readonly #options: BodyReceiverOptions
  readonly #space: SpaceGuard
  #bodies = 0

  constructor(options: BodyReceiverOptions, space: SpaceGuard) {
    this.budget = uploadMemory(options)
    this.#options = options
    this.#space = space
  }

  /** Throws DISK_FULL at once if the announced size does not fit, and the errors of receiveBody(). */
  async receive(
    source: BodySource,
    { sizeBytes, signal, client }: PutOptions,
    takeTail: TakeTail,
    isUrgent = false,
  ): Promise<ReceivedBody> {
    const space = this.#space
    await space.refresh()
    space.check(sizeBytes ?? 0, isUrgent)
    const { files, path, blobBytesMax, heldBytesMax } = this.#options
    return receiveBody(source, {
      files,
      directory: incomingDirectory(path),
      budget: this.budget,
      blobBytesMax,
      heldBytesMax,
      takeTail,
      id: ++this.#bodies,
      sizeBytes,
      signal,
      client,
      space,
      isUrgent,
    })
  }
}

export function incomingDirectory(path: string): string {
  return join(path, 'incoming')
}
