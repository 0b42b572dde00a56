// Reports a server that keeps crashing, that is near a limit, or whose installed files have changed.
import type { Closer } from '@backpack/cluster-model'
import { CrashCount, type Jobs, runningFileIn, watchInstallation, watchLimits } from '@backpack/system'
import { alertAtOnce } from './alert-at-once.js'
import type { ServerOptions } from './server-options.js'

const daemonName = 'Backpack'

/**
 * Call it with the lock of the directory, and before the stores open, because a crash may happen there. Call the result when the start
 * has succeeded. Never rejects.
 */
export async function watchProcess(
  options: ServerOptions,
  jobs: Jobs,
  closers: Closer[],
): Promise<() => void> {
  const { directory, log, isCommand = false, isTemporary = false } = options
  if (isCommand || isTemporary) return () => undefined
  const installation = watchInstallation(jobs, daemonName)
  closers.push(async () => installation?.close(), watchLimits(jobs, daemonName))
  const crashes = await CrashCount.open(runningFileIn(directory), { daemonName, jobs, log })
  let hasStarted = false
  closers.push(() => (hasStarted ? crashes.close() : crashes.abandon()))
  if (crashes.isReminderDue) await alertAtOnce(`${crashes.description}. Find the cause in its log.`, options)
  return () => void (hasStarted = true)
}
