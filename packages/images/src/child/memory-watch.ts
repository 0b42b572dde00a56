// Ends a child process that exceeds its memory limit. The watch has its own thread, because WebAssembly decoders block the main one.
import { once } from 'node:events'
import { Worker as Thread } from 'node:worker_threads'
import { originalsDescriptor } from '../pool/original-memory.js'

const checkEveryMs = 10

/**
 * Only the main thread can send messages, and Windows does not report signals. So the parent learns the reason from a byte in the pipe
 * that brings the originals. A blocked main thread would not notice the death of the parent either.
 */
const program = `
const { limitKiB, parent } = require('node:worker_threads').workerData
for (;;) {
  const limit = Atomics.load(limitKiB, 0)
  if (limit > 0 && process.memoryUsage.rss() > limit * 1024) {
    try {
      require('node:fs').writeSync(${originalsDescriptor}, '!')
    } finally {
      process.kill(process.pid, 'SIGKILL')
    }
  }
  if (process.ppid !== parent) process.kill(process.pid, 'SIGKILL')
  Atomics.wait(limitKiB, 0, limit, limit > 0 ? ${checkEveryMs} : Infinity)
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
