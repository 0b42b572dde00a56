// Writes the objects of a listing as bytes. A string of this many pieces takes twice as long to build, flatten and encode.
import { entryOffsets, numberInEntry } from '@backpack/protocol'
import { type LinePage, listedPhotoOfLine, md5Digits, msInEntry, writeMd5 } from '../../core/index.js'
import { xmlText, xmlTime } from './xml.js'

export interface ListingLayout {
  /** The XML before and after the objects. */
  readonly before: string
  readonly after: string
  /** The name of an object's element, which ends with the XML in `more`. */
  readonly elementName: string
  readonly more: string
  readonly encodeKey: ((key: string) => string) | undefined
}

const dayMs = 86_400_000
const fromClockBytes = '00:00:00.000Z</LastModified><ETag>&quot;'.length
const beforeSize = Buffer.from('&quot;</ETag><Size>')
/** More than an ETag, a size and the text around them. */
const fieldsBytesMax = 256
/** For a key of ordinary length, with the same. */
const usualBytes = 192
/** `&#xffff;` */
const bytesPerCharacterMax = 8
/** 1 for the characters that are written as one byte. */
const isPlain = Uint8Array.from({ length: 128 }, (_, code) => {
  const character = String.fromCharCode(code)
  return Number(xmlText(character) === character)
})

export function listingXml({ prefix, lines }: LinePage, layout: ListingLayout): Buffer {
  const { before, after, elementName, more, encodeKey } = layout
  const start = Buffer.from(`<${elementName}><Key>${xmlText(encodeKey?.(prefix) ?? prefix)}`)
  const end = Buffer.from(`</Size><StorageClass>STANDARD</StorageClass>${more}</${elementName}>`)
  const fixedBytes = start.length + end.length
  const afterBytes = Buffer.byteLength(after)
  const times = new TimeField()
  let bytes = Buffer.allocUnsafe(
    Buffer.byteLength(before) + lines.length * (fixedBytes + usualBytes) + afterBytes,
  )
  let at = bytes.write(before)
  for (const line of lines) {
    const { name, entry } = line
    const key = encodeKey === undefined ? name : encodeKey(name)
    const neededBytes = at + fixedBytes + bytesPerCharacterMax * key.length + fieldsBytesMax + afterBytes
    if (neededBytes > bytes.length) bytes = Buffer.concat([bytes.subarray(0, at)], 2 * neededBytes)
    at = writeText(bytes, writeBytes(bytes, at, start), key)
    let sizeBytes: number
    const time = times.of(inWholeSeconds(msInEntry(entry)))
    if (writeMd5(line, bytes, at + time.length)) {
      at = writeBytes(bytes, at, time) + md5Digits
      sizeBytes = numberInEntry(entry, entryOffsets.size)
    } else {
      const photo = listedPhotoOfLine(prefix, line)
      // An imported date keeps its milliseconds, because rclone compares them with those of the source.
      at = writeBytes(
        bytes,
        at,
        times.of(photo.attributes?.modifiedAtMs ?? inWholeSeconds(photo.modifiedAtMs)),
      )
      // As in s3EtagOf().
      at = writeText(bytes, at, photo.attributes?.etag ?? photo.etag.slice(1, -1))
      sizeBytes = photo.sizeBytes
    }
    at = writeText(bytes, writeBytes(bytes, at, beforeSize), String(sizeBytes))
    at = writeBytes(bytes, at, end)
  }
  return bytes.subarray(0, at + bytes.write(after, at))
}

/** Like Last-Modified: clients compare the two. */
function inWholeSeconds(timeMs: number): number {
  return Math.floor(timeMs / 1000) * 1000
}

function writeBytes(bytes: Buffer, at: number, piece: Buffer): number {
  bytes.set(piece, at)
  return at + piece.length
}

function writeText(bytes: Buffer, at: number, text: string): number {
  const { length } = text
  for (let index = 0; index < length; index++) {
    const code = text.charCodeAt(index)
    if (code > 127 || isPlain[code] === 0) return at + bytes.write(xmlText(text), at)
    bytes[at + index] = code
  }
  return at + length
}

/** The XML between a key and its ETag. The objects of a listing tend to share days, so only the time of day is written anew. */
class TimeField {
  #day = Number.NaN
  #bytes = Buffer.alloc(0)

  /** Valid until the next call. */
  of(timeMs: number): Buffer {
    const day = Math.floor(timeMs / dayMs)
    if (day !== this.#day) {
      this.#bytes = Buffer.from(`</Key><LastModified>${xmlTime(day * dayMs)}</LastModified><ETag>&quot;`)
      this.#day = day
    }
    const bytes = this.#bytes
    // Years after 9999 have more digits.
    const at = bytes.length - fromClockBytes
    const ms = (timeMs - day * dayMs) | 0
    writeDigits(bytes, at, (ms / 3_600_000) | 0)
    writeDigits(bytes, at + 3, ((ms / 60_000) | 0) % 60)
    writeDigits(bytes, at + 6, ((ms / 1000) | 0) % 60)
    writeDigits(bytes, at + 9, ((ms % 1000) / 10) | 0)
    bytes[at + 11] = 0x30 + (ms % 10)
    return bytes
  }
}

function writeDigits(bytes: Buffer, at: number, belowHundred: number): void {
  bytes[at] = 0x30 + ((belowHundred / 10) | 0)
  bytes[at + 1] = 0x30 + (belowHundred % 10)
}
