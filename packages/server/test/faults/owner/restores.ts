// Restores of a whole server: interrupted ones, and drills.
import { readdirSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import type { Application } from './application.js'
import { versionsIn } from './disk-contents.js'
import type { Site } from './site.js'
import { Violation } from './violation.js'

/**
 * Returns the new data directory. For two choices of three, a first run stops at a segment that is missing for a while. The run that
 * continues it must restore the same versions as an uninterrupted one.
 */
export async function restoreServer(
  site: Site,
  target: string,
  choice: number,
  ...options: string[]
): Promise<string> {
  const restoreInto = async (directory: string) => {
    const { code } = await site.run('restore', target, directory, '--skip-damaged', ...options)
    if (code !== 0 && code !== 3) throw new Violation('Recovery: the backup cannot be restored')
    return [...versionsIn([directory])].sort((one, other) => one - other).join()
  }
  const whole = site.newDirectory('data')
  const expected = await restoreInto(whole)
  const segments = readdirSync(target, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /^segments\/.*\w{64}$/.test(path),
  )
  if (choice % 3 === 0 || segments.length === 0) return whole
  const [directory, segment] = [site.newDirectory('data'), join(target, segments[choice % segments.length]!)]
  site.note(`# ${segment} is missing during the next command`)
  renameSync(segment, `${target}.segment`)
  const { code } = await site.run('restore', target, directory, ...options)
  renameSync(`${target}.segment`, segment)
  // The run succeeds if only an earlier generation needs the segment.
  if (code !== 1) return whole
  const found = await restoreInto(directory)
  if (found !== expected)
    throw new Violation(`Recovery: a continued restore has the versions ${found} instead of ${expected}`)
  return directory
}

/** Uses the server of a drill, which must not reach the application. */
export async function tryDrill(site: Site, application: Application, directory: string): Promise<void> {
  await site.stop()
  if (!(await site.start({ directory })))
    throw new Violation('Recovery: the server of a drill does not start')
  const { attempts } = application
  await site.send('PUT', 'drill', 'a trial')
  // Unlike an event, this is sent before the command ends.
  await site.run('bucket', 'notify', 'photos', '--test', '--file', directory)
  await site.stop()
  if (application.attempts > attempts) throw new Violation('Events: a drill has reached the application')
}
