// Reads a file that somebody else may be writing to. Half of the old and half of the new file must never be stored as one blob.
import {
  type BigIntStats,
  closeSync,
  fstatSync,
  openSync,
  type PathLike,
  readSync,
  type Stats,
} from 'node:fs'
import fs from 'node:fs/promises'
import { TransferError } from '../transfer-error.js'

const readBytes = 256 * 1024
const quickMsMax = 0.5
/** After a slow call, this many go through the pool. After this many fast ones a single one does, so that other work can run. */
const callsInRow = 64

/**
 * Going through the thread pool costs several times as much as a call that the operating system serves from memory. But only the pool
 * can wait for a slow disk or a server with many concurrent calls. So blocking calls are used as long as they prove to be fast.
 */
export class DiskThrottle {
  readonly #nowMs: () => number
  #pooledLeft = 0
  #quick = 0

  constructor(nowMs = () => performance.now()) {
    this.#nowMs = nowMs
  }

  /** Returns undefined without making the call if the caller is to use the pool. */
  ifQuick<Result>(blocking: () => Result): Result | undefined {
    if (this.#pooledLeft > 0) {
      this.#pooledLeft--
      return undefined
    }
    const startMs = this.#nowMs()
    try {
      return blocking()
    } finally {
      if (this.#nowMs() - startMs > quickMsMax) this.#pooledLeft = callsInRow
      else if (++this.#quick % callsInRow === 0) this.#pooledLeft = 1
    }
  }
}

const throttle = new DiskThrottle()

/**
 * Yields the `sizeBytes` that the file had when it was found. Before it ends, it throws LENGTH_MISMATCH if the file has another size
 * now, or was written to in the meantime. A server passes `found`: the path must then still lead to that file, and no call blocks.
 */
export async function* readSteadyFile(
  path: PathLike,
  { sizeBytes, flags, found }: { sizeBytes: number; flags?: number; found?: Stats | undefined },
): AsyncGenerator<Buffer, void, undefined> {
  const whole =
    sizeBytes <= readBytes && found === undefined
      ? throttle.ifQuick(() => readAtOnce(path, sizeBytes, flags))
      : undefined
  if (whole !== undefined) {
    if (sizeBytes > 0) yield whole
    return
  }
  const file = await fs.open(path, flags)
  try {
    const before = await file.stat({ bigint: true })
    if (Number(before.size) !== sizeBytes) throw changed()
    if (found !== undefined && !isSameFile(found, await file.stat())) throw changed()
    for (let leftBytes = sizeBytes; leftBytes > 0;) {
      const buffer = Buffer.allocUnsafe(Math.min(readBytes, leftBytes))
      // Yarn's Plug'n'Play replaces Node's file handles. Without a length, its file handles read nothing.
      const { bytesRead } = await file.read(buffer, 0, buffer.length, null)
      if (bytesRead === 0) throw changed()
      leftBytes -= bytesRead
      yield buffer.subarray(0, bytesRead)
    }
    if (!isSame(before, await file.stat({ bigint: true }))) throw changed()
  } finally {
    await file.close()
  }
}

/** Undefined unless one read gives all of the file, and it has not changed. The slow path then finds out why. */
function readAtOnce(path: PathLike, sizeBytes: number, flags: number | undefined): Buffer | undefined {
  const file = openSync(path, flags ?? 'r')
  try {
    const before = fstatSync(file, { bigint: true })
    const buffer = Buffer.allocUnsafe(sizeBytes)
    const isWhole = Number(before.size) === sizeBytes && readSync(file, buffer, 0, sizeBytes, 0) === sizeBytes
    return isWhole && isSame(before, fstatSync(file, { bigint: true })) ? buffer : undefined
  } finally {
    closeSync(file)
  }
}

function isSame(before: BigIntStats, after: BigIntStats): boolean {
  return after.size === before.size && after.mtimeNs === before.mtimeNs
}

function isSameFile(found: Stats, opened: Stats): boolean {
  return opened.dev === found.dev && opened.ino === found.ino && opened.mtimeMs === found.mtimeMs
}

function changed(): TransferError {
  return new TransferError(
    'LENGTH_MISMATCH',
    'The file changed while it was read, so it is not stored; try again when it is no longer being written',
  )
}
