// Reads the directories of a TIFF file, and tells the raw formats that are built on TIFF from a plain one. Pure, and never throws.

/** The values of each integer tag, up to `valuesMax`, by tag number. Text is a list of bytes. */
export type TiffDirectory = ReadonlyMap<number, readonly number[]>

export const tiffTags = {
  subfileType: 254,
  width: 256,
  height: 257,
  bitsPerSample: 258,
  compression: 259,
  photometric: 262,
  make: 271,
  stripOffsets: 273,
  orientation: 274,
  samplesPerPixel: 277,
  stripByteCounts: 279,
  planarConfiguration: 284,
  tileOffsets: 324,
  tileByteCounts: 325,
  subDirectories: 330,
  extraSamples: 338,
  iccProfile: 34_675,
  dngVersion: 50_706,
} as const

const directoriesMax = 32
const entriesMax = 512
const valuesMax = 16
/** By field type: BYTE, ASCII, SHORT, LONG and IFD. */
const valueBytes: Readonly<Record<number, number>> = { 1: 1, 2: 1, 3: 2, 4: 4, 13: 4 }
/** A colour filter array, and linear raw. */
const sensorPhotometrics = [32_803, 34_892]
/** The compressions of Sony, Samsung, Nikon and Pentax. */
const sensorCompressions = [32_767, 32_770, 32_772, 34_713, 65_535]

/** The first directory comes first, followed by the rest of the chain and the subdirectories. Omits what lies outside `tiff`. */
export function directoriesOf(tiff: Buffer): TiffDirectory[] {
  if (!/^(?:II|MM)$/.test(tiff.toString('latin1', 0, 2))) return []
  const numberAt = (at: number, bytes: number) => {
    if (at + bytes > tiff.length) return 0
    return tiff[0] === 0x49 ? tiff.readUIntLE(at, bytes) : tiff.readUIntBE(at, bytes)
  }
  const directories: TiffDirectory[] = []
  // The iteration includes offsets that are added meanwhile, and each only once.
  const offsets = new Set([numberAt(4, 4)])
  for (const offset of offsets) {
    if (directories.length >= directoriesMax) break
    if (offset < 8 || offset >= tiff.length) continue
    const entries = Math.min(numberAt(offset, 2), entriesMax)
    const directory = new Map<number, number[]>()
    for (let at = offset + 2; at < offset + 2 + 12 * entries; at += 12) {
      const bytes = valueBytes[numberAt(at + 2, 2)]
      const count = numberAt(at + 4, 4)
      if (bytes === undefined) continue
      const start = bytes * count <= 4 ? at + 8 : numberAt(at + 8, 4)
      const length = Math.min(count, valuesMax)
      directory.set(
        numberAt(at, 2),
        Array.from({ length }, (_, index) => numberAt(start + index * bytes, bytes)),
      )
    }
    directories.push(directory)
    offsets.add(numberAt(offset + 2 + 12 * entries, 4))
    for (const child of directory.get(tiffTags.subDirectories) ?? []) offsets.add(child)
  }
  return directories
}

/** The first value of a tag, or 0. */
export function tagOf(directory: TiffDirectory | undefined, name: keyof typeof tiffTags): number {
  return directory?.get(tiffTags[name])?.[0] ?? 0
}

export function holdsSensorData(directory: TiffDirectory): boolean {
  return (
    sensorPhotometrics.includes(tagOf(directory, 'photometric')) ||
    sensorCompressions.includes(tagOf(directory, 'compression'))
  )
}

/** The media type of a file with the signature of TIFF. One that was exported from a raw file may still have the camera's tags. */
export function tiffTypeOf(tiff: Buffer): string {
  if (tiff.toString('latin1', 8, 11) === 'CR\x02') return 'image/x-canon-cr2'
  const directories = directoriesOf(tiff)
  const [first] = directories
  const isRaw = directories.some(holdsSensorData)
  const beginsWithPreview = tagOf(first, 'subfileType') === 1
  if (first?.has(tiffTags.dngVersion) && (isRaw || beginsWithPreview)) return 'image/x-adobe-dng'
  if (!isRaw) return 'image/tiff'
  const make = String.fromCharCode(...(first?.get(tiffTags.make) ?? []))
  if (/^nikon/i.test(make)) return 'image/x-nikon-nef'
  return /^sony/i.test(make) ? 'image/x-sony-arw' : 'image/x-dcraw'
}
