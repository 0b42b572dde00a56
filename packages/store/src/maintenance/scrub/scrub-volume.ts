// Reads the needles of one volume that are still needed, and notes which of them are damaged.
import type { DaemonLog } from '@backpack/system'
import type { BlobFinder } from '../../engine/blob/blob-finder.js'
import { currentNeedles, type CurrentNeedlesContext } from '../../replication/digest/current-needles.js'
import { superblockBytes } from '../../engine/volume/superblock.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { ScrubPass } from './scrub-pass.js'
import { hasSuperblock, type ListedNeedle, needleUnder, needleVerifies } from './verify-needle.js'
import { isSamePlace } from '../../engine/volume/needle-location.js'

export interface ScrubContext extends CurrentNeedlesContext {
  readonly finder: BlobFinder
  readonly log: DaemonLog
  /** Called after each read. It may be slow. */
  readonly onRead: (bytes: number) => Promise<void>
}

/**
 * Begins at the position of the pass, and advances it. Throws STORE_CLOSED if the volume was removed meanwhile, and the errors of the
 * key map, of `onRead` and of the index log.
 */
export async function scrubVolume(context: ScrubContext, volume: Volume, pass: ScrubPass): Promise<void> {
  const endBytes = volume.file.committedBytes
  const fromBytes = pass.offsetBytes
  if (fromBytes === superblockBytes && !(await hasSuperblock(volume))) {
    context.log.warn(
      { volumeId: volume.id },
      'the first bytes of a volume are damaged: it needs its index log to open',
    )
  }
  for await (const { cursor, places } of currentNeedles(
    context,
    volume,
    (one) => one.offsetBytes >= fromBytes,
  )) {
    for (const place of places) {
      cursor.at = place
      const needle = needleUnder(cursor)
      const { offsetBytes, lengthBytes } = needle.entry
      if (await needleVerifies(volume, needle, context.onRead)) context.finder.noteSound(needle.entry)
      else if (await isCurrent(context, needle)) {
        context.finder.noteDamage(needle.entry)
        context.log.warn({ volumeId: volume.id, offsetBytes }, 'the scrub found a damaged blob')
        pass.damagedNeedles++
      }
      pass.offsetBytes = offsetBytes + lengthBytes
    }
  }
  pass.offsetBytes = endBytes
}

/** The needle may have been replaced or moved since it was listed, and its bytes overwritten. */
async function isCurrent({ keyMap }: ScrubContext, { name, entry }: ListedNeedle): Promise<boolean> {
  return isSamePlace(entry, await keyMap.find(name))
}
