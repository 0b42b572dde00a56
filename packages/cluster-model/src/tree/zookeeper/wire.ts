// The bytes of ZooKeeper's client protocol, as far as a tree needs it. No I/O. The records are those of zookeeper.jute in
// ZooKeeper's source: integers are big-endian, and strings, buffers and lists begin with their length, which is -1 for null.
import type { ZooKeeperStat } from './client.js'

/** A node has less than 1 MiB, but a list of children has no limit. The first bytes of another protocol exceed this. */
const frameBytesMax = 64 * 1024 * 1024

export const opcodes = {
  create: 1,
  delete: 2,
  exists: 3,
  getData: 4,
  setData: 5,
  setAcl: 7,
  sync: 9,
  ping: 11,
  getChildren2: 12,
  auth: 100,
  closeSession: -11,
} as const

/** A number is written as 32 bits, a bigint as 64. */
export type Field = number | bigint | boolean | string | Buffer

/** The fields in their order, preceded by their total length. */
export function encodeFrame(fields: readonly Field[]): Buffer {
  const buffers = fields.flatMap(encodeField)
  return Buffer.concat([encodeInt(buffers.reduce((sum, buffer) => sum + buffer.length, 0)), ...buffers])
}

function encodeField(field: Field): Buffer[] {
  if (typeof field === 'number') return [encodeInt(field)]
  if (typeof field === 'boolean') return [Buffer.of(field ? 1 : 0)]
  if (typeof field === 'bigint') {
    const bytes = Buffer.alloc(8)
    bytes.writeBigUInt64BE(field)
    return [bytes]
  }
  const bytes = typeof field === 'string' ? Buffer.from(field) : field
  return [encodeInt(bytes.length), bytes]
}

function encodeInt(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}

/** Yields each complete frame of a stream. Throws RangeError for a length that no frame has. */
export async function* readFrames(chunks: AsyncIterable<Buffer>): AsyncGenerator<FrameReader> {
  let buffers: Buffer[] = []
  let receivedBytes = 0
  let neededBytes = 4
  for await (const chunk of chunks) {
    buffers.push(chunk)
    receivedBytes += chunk.length
    if (receivedBytes < neededBytes) continue
    let rest = Buffer.concat(buffers)
    while (true) {
      neededBytes = rest.length < 4 ? 4 : 4 + rest.readUInt32BE(0)
      if (neededBytes > frameBytesMax) throw new RangeError('The frame is too long')
      if (rest.length < neededBytes) break
      yield new FrameReader(rest.subarray(4, neededBytes))
      rest = rest.subarray(neededBytes)
    }
    buffers = [rest]
    receivedBytes = rest.length
  }
}

/** Reads the fields of a frame in their order. Each method throws RangeError at the end of the frame. */
export class FrameReader {
  readonly #bytes: Buffer
  #offset = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  int(): number {
    return this.#take(4).readInt32BE()
  }

  /** Unsigned, because session ids use all 64 bits. */
  long(): bigint {
    return this.#take(8).readBigUInt64BE()
  }

  buffer(): Buffer {
    return this.#take(Math.max(0, this.int()))
  }

  string(): string {
    return this.buffer().toString()
  }

  strings(): string[] {
    const strings: string[] = []
    for (let left = this.int(); left > 0; left--) strings.push(this.string())
    return strings
  }

  stat(): ZooKeeperStat {
    const bytes = this.#take(68)
    return {
      czxid: Number(bytes.readBigInt64BE(0)),
      version: bytes.readInt32BE(32),
      cversion: bytes.readInt32BE(36),
      ephemeralOwner: bytes.readBigUInt64BE(44).toString(16),
    }
  }

  #take(length: number): Buffer {
    if (this.#offset + length > this.#bytes.length) throw new RangeError('The frame is too short')
    this.#offset += length
    return this.#bytes.subarray(this.#offset - length, this.#offset)
  }
}
