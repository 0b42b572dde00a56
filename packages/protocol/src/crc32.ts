// The CRC-32 of photos. On x86, that of Node does not use the processor's instructions for it, and takes nearly three times as long as
// that of the optional package.
import { createRequire } from 'node:module'
import { crc32 as ofNode } from 'node:zlib'

type Checksum = (bytes: Uint8Array, before: number) => number

/** For fewer bytes, calling the package costs more than it saves. */
const quickBytesMin = 2_048
/** Loading the package takes as long as it saves on many megabytes. So short commands do without. */
let bytesUntilLoad = 8 * 1024 * 1024
let quick: Checksum | undefined

/** Like that of node:zlib. `before` is the checksum of what came before these bytes. */
export function crc32(bytes: Uint8Array, before = 0): number {
  if (bytes.length < quickBytesMin) return ofNode(bytes, before)
  if (quick === undefined) {
    bytesUntilLoad -= bytes.length
    if (bytesUntilLoad > 0) return ofNode(bytes, before)
    quick = load()
  }
  return quick(bytes, before)
}

function load(): Checksum {
  try {
    return (createRequire(import.meta.url)('@node-rs/crc32') as { crc32: Checksum }).crc32
  } catch {
    // It was left out, or has no binary for this platform.
    return ofNode
  }
}
