// Shortens the limits of a server, including the time for which the target of a backup may hang.
import { subscribe } from 'node:diagnostics_channel'
import '../faults/owner/server-preload.mjs'

subscribe('backpack:job', (message) => {
  const job = /** @type {import('@backpack/system').PeriodicJob} */ (message)
  if (job.status.name === 'backup') job.stalledMsMax = 6_000
})
