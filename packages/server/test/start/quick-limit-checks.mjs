// A preload that checks open files and memory five times a second.
import { subscribe } from 'node:diagnostics_channel'

subscribe('backpack:job', (message) => {
  const job = /** @type {import('@backpack/system').PeriodicJob} */ (message)
  if (['open-files-check', 'memory-check'].includes(job.status.name))
    setInterval(() => void job.runNow(), 200).unref()
})
