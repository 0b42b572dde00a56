// A child process that handles one image at a time. An image that breaks a decoder cannot affect the daemon.
import { ClusterError, codeOf, storedVariantBytesMax, messageOf } from '@backpack/protocol'
import { readSync } from 'node:fs'
import { sniff } from '../sniff.js'
import { startMemoryWatch } from './memory-watch.js'
import { OriginalMemory, originalsDescriptor } from './original-memory.js'
import type { Job, JobMessage, JobResult } from './worker.js'

const memoryWatch = startMemoryWatch()
const memory = new OriginalMemory()

process.on('message', ({ size, limits, originalBytes }: JobMessage) => {
  const job = { original: readOriginal(originalBytes), size, limits }
  void workWithinLimit(job).then((outcome) => process.send?.(outcome))
})
process.on('disconnect', end)
// Ctrl-C and systemd signal all processes, but the daemon still serves its requests.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => undefined)

/** exit() would wait for the decoder. */
function end(): void {
  process.kill(process.pid, 'SIGKILL')
}

/** Blocks, since there is nothing else to do. The daemon has all the bytes, so the pipe ends early only with the daemon. */
function readOriginal(sizeBytes: number): Buffer {
  const original = memory.take(sizeBytes)
  for (let at = 0; at < sizeBytes; ) {
    const count = readSync(originalsDescriptor, original, at, sizeBytes - at, null)
    if (count === 0) end()
    at += count
  }
  return original
}

async function workWithinLimit(job: Job): Promise<JobResult> {
  const { memoryBytesMax } = job.limits
  const setMemoryLimit = await memoryWatch
  setMemoryLimit(memoryBytesMax)
  const outcome = await work(job)
  setMemoryLimit(0)
  // The memory of WebAssembly never shrinks.
  return process.memoryUsage.rss() > memoryBytesMax / 2 ? { ...outcome, hasGrown: true } : outcome
}

async function work(job: Job): Promise<JobResult> {
  try {
    const { render } = await import('./render.js').catch((error: unknown) => {
      throw new ClusterError(
        'NOT_CONFIGURED',
        `Resizing requires sharp: npm install sharp (${firstLineOf(error)})`,
      )
    })
    const result = await render(job)
    if (!('data' in result) || result.data.length <= storedVariantBytesMax) return { result }
    return {
      code: 'IMAGE_TOO_LARGE',
      message: `This variant would have more than ${storedVariantBytesMax} bytes`,
    }
  } catch (error) {
    const code = codeOf(error)
    if (code !== undefined)
      return { code, message: messageOf(error), details: (error as ClusterError).details }
    const type = await sniff(job.original)
    const problem = type?.startsWith('image/')
      ? `This ${type} file is incomplete or damaged, or uses a feature that cannot be read`
      : 'This is not a JPEG, PNG, GIF, WebP, AVIF, HEIC, JPEG XL, TIFF, BMP, ICO, SVG or raw file'
    return { code: 'IMAGE_UNSUPPORTED', message: `${problem} (${firstLineOf(error)})` }
  }
}

function firstLineOf(error: unknown): string {
  return messageOf(error).split('\n', 1).join('').slice(0, 200)
}
