// Runs all checks that decide whether a store can run in a directory. It needs no lock, and changes nothing there.
import { resolveOptions, type StoreOptions } from '../../engine/options.js'
import { judgeClock } from './check-clock.js'
import { checkInodes } from './check-inodes.js'
import { checkMemory } from './machine-checks.js'
import { checkOpenFiles } from './check-open-files.js'
import { checkOwnership } from './check-ownership.js'
import { checkSpace } from './disk-checks.js'
import { checkSync } from './check-sync.js'
import type { Finding } from './finding.js'
import { lookAtPlace } from './survey-directory.js'
import { surveyPhotos } from './survey-photos.js'

/** Takes the options with which the store is opened. Throws INVALID_OPTIONS. */
export async function examine(
  given: Pick<StoreOptions, 'path' | 'keyMap' | 'reserveBytes'>,
): Promise<Finding[]> {
  const options = resolveOptions(given)
  const { path, keyMap, volumeBytesMax, reserveBytes } = options
  const place = await lookAtPlace(path)
  const { photos, newestAtMs } = await surveyPhotos(place)
  const isInRedis = keyMap.kind === 'redis'
  const findings = [
    await runCheck('permissions', () => checkOwnership(place)),
    await runCheck('sync', () => checkSync(place)),
    await runCheck('space', () => checkSpace(place, { reserveBytes, volumeBytesMax })),
    await runCheck('inodes', () => checkInodes(place, volumeBytesMax)),
    await runCheck('open files', () => checkOpenFiles(place, volumeBytesMax)),
    await runCheck('memory', () => checkMemory(place, { photos, buffers: options, isInRedis })),
    judgeClock({ nowMs: Date.now(), newestAtMs }),
  ]
  if (!isInRedis) return findings
  // The Redis client is loaded only if it is used.
  const { checkRedis } = await import('./check-redis.js')
  return [...findings, ...(await checkRedis(keyMap.redis))]
}

/** A check that cannot be completed must not suppress the other findings. */
async function runCheck(check: string, run: () => Promise<Finding>): Promise<Finding> {
  try {
    return await run()
  } catch (error) {
    return { check, state: 'warn', says: `This could not be found out: ${(error as Error).message}` }
  }
}
