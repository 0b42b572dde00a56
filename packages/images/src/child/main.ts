// A child process that handles one image at a time. An image that breaks a decoder cannot affect the daemon.
import { ClusterError, codeOf, isShortage, storedVariantBytesMax, messageOf } from '@backpack/protocol'
import { readSync, writeFileSync } from 'node:fs'
import { sniff } from '../sniff.js'
import { KeptPixels } from './kept-pixels.js'
import { startMemoryWatch } from './memory-watch.js'
import { OriginalMemory, originalsDescriptor } from '../pool/original-memory.js'
import type { Job } from '../job.js'
import type { JobMessage, JobResult, TimeExtension } from '../pool/messages.js'

try {
  // If Linux must kill a process for lack of memory, it then chooses this one, and not the daemon.
  writeFileSync('/proc/self/oom_score_adj', '1000', { flag: 'r+' })
} catch {
  // Other systems have no such file.
}

const memoryWatch = startMemoryWatch()
const memory = new OriginalMemory()
const keptPixels = new KeptPixels((report) => process.send?.(report))

process.on('message', ({ originalBytes, ...rest }: JobMessage) => {
  const job = { ...rest, original: readOriginal(originalBytes) }
  void workWithinLimit(job).then((outcome) => process.send?.(outcome))
})
process.on('disconnect', end)
// The daemon may have ended while this module was loading.
if (!process.connected) end()
// Ctrl-C and systemd signal all processes, but the daemon still serves its requests.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => undefined)

/** exit() would wait for the decoder. */
function end(): void {
  process.kill(process.pid, 'SIGKILL')
}

/** Blocks, since there is nothing else to do. The daemon has all the bytes, so the pipe ends early only with the daemon. */
function readOriginal(sizeBytes: number): Buffer {
  const original = memory.take(sizeBytes)
  for (let at = 0; at < sizeBytes;) {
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
  // The memory of WebAssembly never shrinks, and a failed import is never repeated.
  const isSpent =
    ('code' in outcome && (outcome.code === 'NOT_CONFIGURED' || outcome.code === 'OUT_OF_RESOURCES')) ||
    process.memoryUsage.rss() > memoryBytesMax / 2
  return isSpent ? { ...outcome, isSpent } : outcome
}

async function work(job: Job): Promise<JobResult> {
  try {
    const { render } = await import('../render/render.js').catch((error: unknown) => {
      if (lacksResources(error)) throw error
      throw new ClusterError(
        'NOT_CONFIGURED',
        `Resizing requires sharp: npm install sharp (${firstLineOf(error)})`,
      )
    })
    const extendTime = (timeFactor: number) => process.send?.({ timeFactor } satisfies TimeExtension)
    const result = await render(job, extendTime, keptPixels.keeperFor(job))
    if (!('data' in result) || result.data.length <= storedVariantBytesMax) return { result }
    return {
      code: 'IMAGE_TOO_LARGE',
      message: `This variant would have more than ${storedVariantBytesMax} bytes`,
    }
  } catch (error) {
    if (lacksResources(error))
      return {
        code: 'OUT_OF_RESOURCES',
        message: 'An image worker is out of memory or file descriptors: try again',
      }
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

/** libvips, the dynamic loader and WebAssembly give no code. */
function lacksResources(error: unknown): boolean {
  return (
    isShortage(error) ||
    (codeOf(error) === undefined &&
      /out of memory|insufficient memory|cannot allocate|failed to map segment|too many open files/i.test(
        messageOf(error),
      ))
  )
}

function firstLineOf(error: unknown): string {
  return messageOf(error).split('\n', 1).join('').slice(0, 200)
}
