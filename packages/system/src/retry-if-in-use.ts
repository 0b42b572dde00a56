import { setTimeout as sleep } from 'node:timers/promises'

const inUseCodes = new Set(['EPERM', 'EBUSY', 'EACCES'])
/** About 2.5 s in all. */
const pausesMs = [5, 10, 20, 40, 80, 160, 320, 640, 1280]

/**
 * Windows refuses to rename a file over one that any process has open, such as a reader or a virus scanner. This repeats `rename` there
 * for a few seconds, and then throws its error. Elsewhere it calls it once.
 */
export async function retryIfInUse(rename: () => Promise<void> | void): Promise<void> {
  for (const pauseMs of process.platform === 'win32' ? pausesMs : []) {
    try {
      return await rename()
    } catch (error) {
      if (!inUseCodes.has((error as NodeJS.ErrnoException).code ?? '')) throw error
    }
    await sleep(pauseMs)
  }
  await rename()
}
