// A daemon loads much of its code at first use, so an upgrade under it breaks whatever it has not used yet.
import { readdir } from 'node:fs/promises'
import type { Jobs, PeriodicJob } from './periodic-job.js'

const everyMs = 10_000

/**
 * The job fails with the code RESTART_NEEDED when the built modules have changed. Their names contain hashes of their content. The caller
 * closes the job. Undefined if the package was bundled into another program.
 */
export function watchInstallation(jobs: Jobs, daemonName: string): PeriodicJob | undefined {
  const moduleUrl = import.meta.url
  if (!/^file:.*\/dist\/chunks\/[^/]+$/.test(moduleUrl)) return undefined
  let original: string | undefined
  const job: PeriodicJob = jobs.start({
    name: 'installation-check',
    failure: `${daemonName} was upgraded or removed while it ran, so some requests and jobs may fail`,
    everyMs,
    async run() {
      // Node remembers a failed import, so it does not help if the files return.
      if (job.status.failing) return 'skipped'
      const modules = await listModules(new URL('.', moduleUrl))
      if (modules === undefined) return 'skipped'
      original ??= modules
      if (modules !== original || modules === '') job.noteFailure({ code: 'RESTART_NEEDED' })
      return undefined
    },
  })
  void job.runNow()
  return job
}

/** Undefined after an error that says nothing about the files, such as a shortage of descriptors. */
function listModules(folder: URL): Promise<string | undefined> {
  return readdir(folder).then(
    (names) =>
      names
        .filter((name) => name.endsWith('.js'))
        .sort()
        .join(),
    (error: unknown) => ((error as NodeJS.ErrnoException).code === 'ENOENT' ? '' : undefined),
  )
}
