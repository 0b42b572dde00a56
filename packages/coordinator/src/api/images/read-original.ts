import type { Worker } from '@backpack/images'
import { forwardBody } from '@backpack/store-client'
import { noteGarbage } from '@backpack/system'
import type { Readable } from 'node:stream'

/** A store reads an original of this size into a new buffer, and a larger one into reused chunks. */
const wholeBytesMax = 1024 ** 2

/** Reads an original of at most `sizeBytes` into the worker's memory, where the next one overwrites it. Throws the errors of the stream. */
export async function readOriginal(worker: Worker, body: Readable, sizeBytes: number): Promise<Buffer> {
  const original = worker.memoryFor(sizeBytes)
  let at = 0
  await forwardBody(body, (bytes) => {
    at += bytes.copy(original, at)
    return true
  })
  // Some megabytes of such buffers can start a full collection, sooner than noteGarbage() would act. So they count twice.
  if (at <= wholeBytesMax) noteGarbage(2 * at)
  return original.subarray(0, at)
}
