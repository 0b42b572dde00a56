// The CRC-32 of what is to be sent. A signature needs it before the first byte is sent.
import { createReadStream } from 'node:fs'
import { crc32 } from './crc32.js'
import { formatChecksum } from './format-checksum.js'

/** CRC-32 of a file, eight hex digits. */
export function checksumOfFile(path: string): Promise<string> {
  return checksumOfBytes(createReadStream(path) as AsyncIterable<Buffer>)
}

/** CRC-32 of all the bytes, eight hex digits. */
export async function checksumOfBytes(bytes: AsyncIterable<Buffer> | Buffer): Promise<string> {
  let checksum = 0
  for await (const chunk of Buffer.isBuffer(bytes) ? [bytes] : bytes) checksum = crc32(chunk, checksum)
  return formatChecksum(checksum)
}
