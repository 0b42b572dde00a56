// Lists the needles of a batch in the index log of their volume.
import type { Publication } from '../key-map/key-map.js'
import { detailsChecksum, indexedKindOf } from '../volume/needle-format.js'
import type { Volume } from '../volume/volume.js'
import type { Draft } from './write-needles.js'

/** Returns what the key map must know of the needles. The first one begins at `startBytes`. */
export function noteInIndex(
  volume: Volume,
  batch: readonly { readonly draft: Draft; readonly lengthBytes: number }[],
  startBytes: number,
): Publication[] {
  let offsetBytes = startBytes
  return batch.map(({ draft, lengthBytes }) => {
    const { version, tombstone, dataLength, dataChecksum, details, endSeconds, replaces } = draft
    const name = draft.name as Buffer
    const contentTypeLength = draft.contentType.length
    volume.index.append({
      offsetBytes,
      lengthBytes,
      tombstone,
      version,
      damage: false,
      kind: indexedKindOf(draft),
      dataLength,
      dataChecksum,
      contentTypeLength,
      endSeconds,
      detailsChecksum: detailsChecksum(details, endSeconds),
      name,
    })
    if (tombstone && volume.tombstones !== undefined) volume.tombstones++
    const entry = { volumeId: volume.id, offsetBytes, lengthBytes, tombstone }
    offsetBytes += lengthBytes
    return { name, entry, version, replaces }
  })
}
