// Searches a damaged part of a volume for the header of a blob that has not been replaced. Its data may still be useful.
import { readAt } from '../disk/whole-io.js'
import { compareRank } from '../volume/blob-version.js'
import { isAnyMagic, readAnyHeader } from '../volume/erased-needle.js'
import type { IndexRecord } from '../volume/index-format.js'
import { needleAlignBytes, needlePrefixBytesMax } from '../volume/needle-format.js'
import { nameOf, rankOf } from '../volume/needle-reader.js'
import type { VolumeFile } from '../volume/volume-file.js'
import { isSamePlace, type Place } from '../volume/needle-location.js'
import { type BlobFinder, chunksVerify } from './blob-finder.js'

const searchBytes = 1024 * 1024

/** Throws the errors of the disk and the key map. The caller keeps the file open. */
export async function holdsPresentBlob(
  volume: VolumeFile,
  finder: BlobFinder,
  { offsetBytes, lengthBytes }: IndexRecord,
): Promise<boolean> {
  const endBytes = offsetBytes + lengthBytes
  for (let start = offsetBytes; start < endBytes; start += searchBytes) {
    const bytes = await readAt(volume.file, start, Math.min(searchBytes, endBytes - start))
    for (let at = 0; at + needleAlignBytes <= bytes.length; at += needleAlignBytes)
      if (isAnyMagic(bytes, at) && (await isNewest(volume, finder, start + at))) return true
  }
  return false
}

async function isNewest(volume: VolumeFile, finder: BlobFinder, offsetBytes: number): Promise<boolean> {
  const bytes = await readAt(volume.file, offsetBytes, needlePrefixBytesMax)
  const header = readAnyHeader(bytes, 0, { seed: volume.seed, offsetBytes })
  if (typeof header === 'string') return false
  const needle = { header, bytes, dataVerified: false }
  const name = nameOf(needle)
  const present = await finder.present(name)
  if (present === undefined) return true
  const order = compareRank(present.rank, rankOf(needle))
  return (
    order < 0 ||
    (order === 0 && !(await isSoundElsewhere(finder, name, { volumeId: volume.id, offsetBytes })))
  )
}

/** A power cut during a compaction leaves partial copies whose originals still exist. */
async function isSoundElsewhere(finder: BlobFinder, name: Buffer, place: Place): Promise<boolean> {
  const found = await finder.find(name, { withData: true }).catch(() => undefined)
  if (found === undefined || isSamePlace(found.entry, place)) return false
  const { dataVerified, header } = found.needle
  return dataVerified || header.tombstone || (await chunksVerify(found))
}
