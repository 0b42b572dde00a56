// A child process that handles one image at a time. An image that breaks a decoder cannot affect the daemon.
import { ClusterError, codeOf, storedVariantBytesMax, messageOf } from '@backpack/protocol'
import type { Job, JobResult } from './worker.js'

const checkEveryMs = 10

const send = (outcome: JobResult) => process.send?.(outcome)

process.on('message', (job: Job) => void work(job).then(send))
// exit() would wait for the decoder.
process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'))
// Ctrl-C and systemd signal all processes, but the daemon still serves its requests.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => undefined)

async function work(job: Job): Promise<JobResult> {
  const { memoryBytesMax } = job.limits
  // sharp works in other threads, so this one is free to monitor memory.
  const watch = setInterval(() => {
    if (process.memoryUsage.rss() <= memoryBytesMax) return
    send({
      code: 'IMAGE_TOO_LARGE',
      message: `The image needs more than ${memoryBytesMax} bytes of memory`,
      isSpent: true,
    })
  }, checkEveryMs)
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
    if (code !== undefined) return { code, message: messageOf(error) }
    const message = `This is not a complete JPEG, PNG, GIF, WebP, AVIF, TIFF or SVG (${firstLineOf(error)})`
    return { code: 'IMAGE_UNSUPPORTED', message }
  } finally {
    clearInterval(watch)
  }
}

function firstLineOf(error: unknown): string {
  return messageOf(error).split('\n', 1).join('').slice(0, 200)
}
