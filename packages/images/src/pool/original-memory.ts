// An original travels to its child process through a pipe, from reused memory into reused memory. A message would be copied into new
// memory four times.

export const originalsDescriptor = 4

/** Memory for a larger original is not kept. */
export const keptBytesMax = 16 * 1024 ** 2

export class OriginalMemory {
  #kept: Buffer | undefined

  /** The buffer has old bytes, and the next call returns the same memory. */
  take(bytes: number): Buffer {
    if (bytes > keptBytesMax) return Buffer.allocUnsafeSlow(bytes)
    // Pages that are never written take no memory.
    this.#kept ??= Buffer.allocUnsafeSlow(keptBytesMax)
    return this.#kept.subarray(0, bytes)
  }
}
