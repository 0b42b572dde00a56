// Ends a child process that exceeds its memory limit.
//
// Decoders allocate outside the JavaScript heap, so V8's heap limit does not apply, and the resident size must be polled. A timer cannot
// do that: a WebAssembly decoder blocks the main thread until it has finished. So the watch has its own thread. With a limit of 1 GiB
// and a file that would need 4 GiB, the process ends at the first check after it passes 1 GiB, in the middle of the decoder's call.
import { once } from 'node:events'
import { Worker as Thread } from 'node:worker_threads'
import { originalsDescriptor } from '../pool/original-memory.js'

const checkMsMin = 10
const checkMsMax = 100
/** No process fills memory faster. So the checks are rare while the limit is far. */
const growthBytesPerMs = 4 * 1024 ** 2

/**
 * The parent must tell this death from a crash, because a crash is worth retrying and an oversized image is not. Only the main thread
 * can send messages, and Windows does not report signals. So the watch writes one byte to the pipe that brings the originals, on which
 * the child otherwise never writes, and then kills the process.
 *
 * It also ends the process if the parent has died, which a blocked main thread would not notice. Between jobs the limit is 0, and the
 * thread sleeps until the limit changes.
 */
const program = `
const { limitKiB, parent } = require('node:worker_threads').workerData
for (;;) {
  const limit = Atomics.load(limitKiB, 0)
  const spareBytes = limit > 0 ? limit * 1024 - process.memoryUsage.rss() : 0
  if (spareBytes < 0) {
    try {
      require('node:fs').writeSync(${originalsDescriptor}, '!')
    } finally {
      process.kill(process.pid, 'SIGKILL')
    }
  }
  if (process.ppid !== parent) process.kill(process.pid, 'SIGKILL')
  const waitMs = Math.min(Math.max(spareBytes / ${growthBytesPerMs}, ${checkMsMin}), ${checkMsMax})
  Atomics.wait(limitKiB, 0, limit, limit > 0 ? waitMs : Infinity)
}`

/** Returns the function that sets the limit in bytes. 0 pauses the watch. */
export async function startMemoryWatch(): Promise<(bytesMax: number) => void> {
  const limitKiB = new Int32Array(new SharedArrayBuffer(4))
  const thread = new Thread(program, { eval: true, workerData: { limitKiB, parent: process.ppid } })
  await once(thread, 'online')
  return (bytesMax) => {
    Atomics.store(limitKiB, 0, Math.min(Math.ceil(bytesMax / 1024), 2 ** 31 - 1))
    Atomics.notify(limitKiB, 0)
  }
}
