// Sends the data of a blob as fast as the client reads. While the client does not, a small piece is buffered here, or more if there is
// memory. The rest is read from the disk again when the client resumes.
import type { ServerResponse } from 'node:http'
import { crc32 } from '@backpack/protocol'
import type { BlobHandle } from '../engine/blob/blob-handle.js'
import type { DownloadMemory } from '../engine/blob/download-memory.js'
import type { ByteRange } from '../engine/volume/needle-reader.js'

/** This much may be buffered for each client. */
const pieceBytes = 64 * 1024

export interface RangeOrder {
  readonly blob: BlobHandle
  readonly range: ByteRange
  readonly memory: DownloadMemory
}

/** The verified beginning of a range. */
export interface RangePart {
  readonly bytes: Buffer
  /** The borrowed buffer that holds the bytes. It must be returned when the kernel has them. */
  readonly lent?: Buffer
}

/** Reads into a borrowed buffer if one is available. Throws the errors of readPart(). */
export async function readRangePart({ blob, range, memory }: RangeOrder): Promise<RangePart> {
  const lent = blob.data === undefined ? memory.tryLend(blob.partBytes(range.start)) : undefined
  if (lent === undefined) return { bytes: await blob.readPart(range) }
  let bytes: Buffer | undefined
  try {
    bytes = await blob.readInto(range, lent)
    if (bytes.length > pieceBytes) return { bytes, lent }
    // A short range must not pin the buffer of a whole chunk.
    bytes = Buffer.from(bytes)
  } finally {
    if (bytes === undefined || bytes.length <= pieceBytes) memory.takeBack(lent)
  }
  return { bytes }
}

/** Whether this is the whole response, and may be buffered here for its client. */
export function mayWait(
  response: ServerResponse,
  { bytes: { length }, lent }: RangePart,
  { range, memory }: RangeOrder,
): boolean {
  if (lent !== undefined || length <= range.end - range.start) return false
  if (length <= pieceBytes) return true
  if (!memory.tryHold(length)) return false
  response.once('close', () => memory.release(length))
  return true
}

/**
 * Ends the response with the range, of which `first` is the beginning. The head must have been written. Throws the errors of
 * readPart(). It is not async, because nothing may refer to `first` while the client is waited for.
 */
export function sendRange(response: ServerResponse, order: RangeOrder, first: RangePart): Promise<void> {
  return sendRest(response, order, sendChunk(response, order, first))
}

interface Sent {
  readonly bytes: number
  /** Resolves when the kernel has taken them, or the client is gone. */
  readonly taken: Promise<void>
  /** What was verified, but not sent. */
  readonly dropped: readonly DroppedPiece[]
}

/** It is reread by itself: verifying it with its chunk would take several times as long. */
interface DroppedPiece {
  readonly bytes: number
  readonly checksum: number
}

async function sendRest(response: ServerResponse, order: RangeOrder, first: Sent): Promise<void> {
  const { blob, range, memory } = order
  let { start } = range
  for (let sent = first; ;) {
    start += sent.bytes
    await sent.taken
    for (const { bytes, checksum } of sent.dropped) {
      if (response.destroyed) return
      await sendAgain(response, blob, { start, end: start + bytes - 1 }, checksum)
      start += bytes
    }
    if (start > range.end || response.destroyed) break
    sent = await sendNext(response, { blob, range: { start, end: range.end }, memory })
  }
  response.end()
}

async function sendNext(response: ServerResponse, order: RangeOrder): Promise<Sent> {
  return sendChunk(response, order, await readRangePart(order))
}

async function sendAgain(
  response: ServerResponse,
  blob: BlobHandle,
  range: ByteRange,
  checksum: number,
): Promise<void> {
  await write(response, await blob.readAgain(range, checksum))
}

function sendChunk(
  response: ServerResponse,
  { blob, memory }: RangeOrder,
  { bytes: chunk, lent }: RangePart,
): Sent {
  const bytes = chunk.length
  if (lent !== undefined) {
    const taken = write(response, chunk).then(() => memory.takeBack(lent))
    return { bytes, taken, dropped: [] }
  }
  if (memory.tryHold(bytes)) {
    const taken = write(response, chunk).then(() => memory.release(bytes))
    return { bytes, taken, dropped: [] }
  }
  blob.dropData()
  return sendPieces(response, chunk)
}

/** Sends what the kernel takes of the chunk, and at most one piece more. */
function sendPieces(response: ServerResponse, chunk: Buffer): Sent {
  let bytes = 0
  let taken = Promise.resolve()
  do {
    // A view would pin the whole chunk.
    const piece = Buffer.from(chunk.subarray(bytes, bytes + pieceBytes))
    bytes += piece.length
    taken = write(response, piece)
    // node:http collects what is written in one tick. Only the kernel can tell whether it takes more.
    response.socket?.uncork()
  } while (bytes < chunk.length && response.writableLength === 0)
  const dropped: DroppedPiece[] = []
  for (let at = bytes; at < chunk.length; at += pieceBytes) {
    const piece = chunk.subarray(at, at + pieceBytes)
    dropped.push({ bytes: piece.length, checksum: crc32(piece) })
  }
  return { bytes, taken, dropped }
}

function write(response: ServerResponse, bytes: Buffer): Promise<void> {
  if (response.closed) return Promise.resolve()
  return new Promise((resolve) => {
    const done = () => {
      response.off('close', done)
      resolve()
    }
    // node:http does not call back for what it is given after the client has gone.
    response.on('close', done)
    response.write(bytes, done)
  })
}
