// Repeats short reads and writes, because the kernel may do less than requested without an error.
import type { DiskFile } from './disk-files.js'
import { readFairly } from './long-reads.js'

/** The most buffers that one write call gets. A larger batch takes several calls. */
const buffersPerWriteMax = 512
/** Verifying and sending more than this takes long enough to delay other requests. */
export const quickBytesMax = 64 * 1024

/**
 * Fills `buffer` from `position`. Returns the number of bytes read, which is smaller only at the end of the file. Only one large read
 * resolves in each event loop iteration.
 */
export function readFully(file: DiskFile, buffer: Buffer, position: number): Promise<number> {
  if (buffer.length <= quickBytesMax) return fill(file, buffer, position)
  return readFairly(() => fill(file, buffer, position))
}

/** Like readFully(), into a new buffer. Returns the bytes that were read. */
export async function readAt(
  file: DiskFile,
  position: number,
  lengthBytes: number,
  read = readFully,
): Promise<Buffer> {
  const buffer = Buffer.allocUnsafe(lengthBytes)
  return buffer.subarray(0, await read(file, buffer, position))
}

async function fill(file: DiskFile, buffer: Buffer, position: number): Promise<number> {
  let done = 0
  while (done < buffer.length) {
    const read = await file.read(done === 0 ? buffer : buffer.subarray(done), position + done)
    if (read === 0) break
    done += read
  }
  return done
}

const copyBytes = 1024 * 1024

/** Rewrites the existing bytes, so that the next sync covers them. */
export async function writeAgain(
  file: DiskFile,
  { fromBytes, endBytes }: { fromBytes: number; endBytes: number },
): Promise<void> {
  const buffer = Buffer.allocUnsafe(Math.max(0, Math.min(copyBytes, endBytes - fromBytes)))
  for (let at = fromBytes; at < endBytes; at += buffer.length) {
    const read = await readFully(file, buffer.subarray(0, endBytes - at), at)
    await writeFully(file, [buffer.subarray(0, read)], at)
    if (read < buffer.length) return
  }
}

const zeroBytes = Buffer.alloc(64 * 1024)

/** Returns buffers for writeFully() that contain `lengthBytes` zeros in total. */
export function zeros(lengthBytes: number): Buffer[] {
  const buffers: Buffer[] = []
  for (let left = lengthBytes; left > 0; left -= zeroBytes.length) buffers.push(zeroBytes.subarray(0, left))
  return buffers
}

export function isZeros(bytes: Buffer): boolean {
  for (let at = 0; at < bytes.length; at += zeroBytes.length) {
    const part = bytes.subarray(at, at + zeroBytes.length)
    if (!part.equals(zeroBytes.subarray(0, part.length))) return false
  }
  return true
}

/** Writes all buffers one after another from `position`. After an error, any part of them may have been written. */
export async function writeFully(
  file: DiskFile,
  buffers: readonly Buffer[],
  position: number,
): Promise<void> {
  let pending = buffers
  let at = position
  while (pending.length > 0) {
    const part = pending.length > buffersPerWriteMax ? pending.slice(0, buffersPerWriteMax) : pending
    const written = await file.write(part, at)
    if (written === 0 && part.some((buffer) => buffer.length > 0)) {
      throw Object.assign(new Error('A write wrote nothing: no space left on device'), { code: 'ENOSPC' })
    }
    at += written
    pending = dropWritten(pending, written)
  }
}

function dropWritten(buffers: readonly Buffer[], writtenBytes: number): readonly Buffer[] {
  let left = writtenBytes
  let index = 0
  for (; index < buffers.length; index++) {
    const length = buffers[index]?.length ?? 0
    if (left < length) break
    left -= length
  }
  if (index === buffers.length) return []
  const rest = buffers.slice(index)
  if (left > 0 && rest[0] !== undefined) rest[0] = rest[0].subarray(left)
  return rest
}
