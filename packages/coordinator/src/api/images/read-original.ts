import type { Worker } from '@backpack/images'
import { forwardBody } from '@backpack/store-client'
import type { Readable } from 'node:stream'

/** Reads an original of at most `sizeBytes` into the worker's memory, where the next one overwrites it. Throws the errors of the stream. */
export async function readOriginal(worker: Worker, body: Readable, sizeBytes: number): Promise<Buffer> {
  const original = worker.memoryFor(sizeBytes)
  let at = 0
  await forwardBody(body, (bytes) => {
    at += bytes.copy(original, at)
    return true
  })
  return original.subarray(0, at)
}
