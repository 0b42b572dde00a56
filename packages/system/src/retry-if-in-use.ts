import { Backoff } from './waiting.js'

const inUseCodes = new Set(['EPERM', 'EBUSY', 'EACCES'])
const retries = { firstMs: 5, mostMs: 1_000, withinMs: 2_500 }

/**
 * Windows refuses to rename a file over one that any process has open, such as a reader or a virus scanner. This repeats `rename` there
 * for a few seconds, and then throws its error. Elsewhere it calls it once.
 */
export async function retryIfInUse(rename: () => Promise<void> | void): Promise<void> {
  const backoff = new Backoff(retries)
  for (;;) {
    try {
      return await rename()
    } catch (error) {
      const isInUse =
        process.platform === 'win32' && inUseCodes.has((error as NodeJS.ErrnoException).code ?? '')
      if (!isInUse || !(await backoff.pause())) throw error
    }
  }
}
