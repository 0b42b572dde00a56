// Decides between two needles of one name when a key map is filled.
import { compareRank, type NeedleRank } from '../volume/blob-version.js'
import type { Place } from '../volume/needle-location.js'
import type { LocationSource } from './key-map.js'

export interface PlacedNeedle extends NeedleRank, Place {}

/**
 * Whether the name belongs to `needle` and not to `other`. Two needles are equal if a replica sent its copy again because the first
 * one was damaged. Then the intact one wins. If both appear intact, the later location does.
 */
export function replacesNeedle(
  source: Pick<LocationSource, 'isDamaged'>,
  needle: PlacedNeedle,
  other: PlacedNeedle,
): boolean {
  const order = compareRank(needle, other)
  if (order !== 0) return order > 0
  const damaged = source.isDamaged(needle)
  if (damaged !== source.isDamaged(other)) return !damaged
  if (needle.volumeId !== other.volumeId) return needle.volumeId > other.volumeId
  return needle.offsetBytes > other.offsetBytes
}
