// Makes a request to store photos from the response to a request to read them. Both have the same form, so the data stays where it
// is, and only the names are added to the heads.
import {
  type Allocator,
  type EncodedBatch,
  finishHeads,
  headBytes,
  startBytes,
  visitHeads,
} from './blob-batch.js'

export interface PassedOn {
  /** The heads of the photos. */
  readonly heads: EncodedBatch
  /** The data of the photos: a part of the response. */
  readonly data: Buffer
  /** The index that each photo had in the request to read it. */
  readonly places: readonly number[]
  /** The indexes of everything that the response is about. */
  readonly responded: readonly number[]
  /** The indexes of the photos that are too large for a batch. */
  readonly tooLarge: readonly number[]
}

/** `names`: what was requested. Returns what is wrong if this is not a response to that request. The data is not verified. */
export function passOnBatch(
  response: Buffer,
  names: readonly string[],
  buffers: Allocator,
): PassedOn | string {
  const places: number[] = []
  const responded: number[] = []
  const tooLarge: number[] = []
  const seen = new Uint8Array(names.length)
  const memory = buffers.take(roomFor(response, names))
  let at = startBytes
  let firstAt = -1
  let endAt = -1
  const wrong = visitHeads(response, (headAt, dataAt, dataEnd) => {
    const place = response.readUInt16LE(headAt + 28)
    const name = names[place]
    if (name === undefined || seen[place] === 1) return 'does not belong to any requested blob'
    seen[place] = 1
    responded.push(place)
    const status = response.readUInt16LE(headAt + 26)
    if (status === 413) tooLarge.push(place)
    if (status !== 200) return undefined
    places.push(place)
    at = writeNamed(memory, at, { response, headAt, name })
    if (dataEnd === dataAt) return undefined
    if (firstAt < 0) firstAt = endAt = dataAt
    // The error text for a missing photo may lie between two photos.
    if (endAt !== dataAt) response.copyWithin(endAt, dataAt, dataEnd)
    endAt += dataEnd - dataAt
    return undefined
  })
  if (typeof wrong === 'string') {
    buffers.giveBack(memory)
    return wrong
  }
  const data = firstAt < 0 ? response.subarray(0, 0) : response.subarray(firstAt, endAt)
  return { heads: finishHeads(memory, places.length, at), data, places, responded, tooLarge }
}

/** Reads the response to a request to store photos: the status of each one by its index. Returns what is wrong if it is invalid. */
export function statusesIn(response: Buffer): readonly number[] | string {
  const statuses: number[] = []
  const wrong = visitHeads(response, (at) => {
    statuses[response.readUInt16LE(at + 28)] = response.readUInt16LE(at + 26)
    return undefined
  })
  return typeof wrong === 'string' ? wrong : statuses
}

/** Every name comes at most once. */
function roomFor(response: Buffer, names: readonly string[]): number {
  // A damaged response may claim any length.
  const headsBytes = response.length < startBytes ? 0 : Math.min(response.readUInt32LE(8), response.length)
  let bytes = startBytes + headsBytes
  // No character has more than three bytes for each unit of a string.
  for (const name of names) bytes += name.length * 3
  return bytes
}

function writeNamed(
  memory: Buffer,
  at: number,
  { response, headAt, name }: { response: Buffer; headAt: number; name: string },
): number {
  const nameLength = memory.write(name, at + headBytes, 'utf8')
  // Version, data length, checksum and expiry stay as they are.
  for (let field = 0; field < 20; field += 4)
    memory.writeUInt32LE(response.readUInt32LE(headAt + field), at + field)
  memory.writeUInt16LE(nameLength, at + 20)
  const metadataLength = response.readUInt16LE(headAt + 22)
  const typeLength = response.readUInt8(headAt + 24)
  memory.writeUInt16LE(metadataLength, at + 22)
  memory.writeUInt8(typeLength, at + 24)
  memory.fill(0, at + 25, at + headBytes)
  const textsAt = headAt + headBytes + response.readUInt16LE(headAt + 20) + response.readUInt8(headAt + 25)
  const to = at + headBytes + nameLength
  const length = typeLength + metadataLength
  for (let each = 0; each < length; each++) memory[to + each] = response[textsAt + each] as number
  return to + length
}
