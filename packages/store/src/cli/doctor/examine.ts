// Asks everything that decides whether a store can live in a directory. It needs no lock, and changes nothing there.
import { resolveOptions, type StoreOptions } from '../../engine/options.js'
import { judgeClock } from './check-clock.js'
import { checkInodes } from './check-inodes.js'
import { checkMemory } from './check-memory.js'
import { checkOpenFiles } from './check-open-files.js'
import { checkOwnership } from './check-ownership.js'
import { checkSpace } from './check-space.js'
import { checkSync } from './check-sync.js'
import type { Finding } from './finding.js'
import { lookAtPlace } from './look-at-place.js'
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
    await responseOf('permissions', () => checkOwnership(place)),
    await responseOf('sync', () => checkSync(place)),
    await responseOf('space', () => checkSpace(place, { reserveBytes, volumeBytesMax })),
    await responseOf('inodes', () => checkInodes(place, volumeBytesMax)),
    await responseOf('open files', () => checkOpenFiles(place, volumeBytesMax)),
    await responseOf('memory', () => checkMemory(place, { photos, buffers: options, isInRedis })),
    judgeClock({ nowMs: Date.now(), newestAtMs }),
  ]
  if (!isInRedis) return findings
  // The Redis client is loaded only if it is used.
  const { checkRedis } = await import('./check-redis.js')
  return [...findings, ...(await checkRedis(keyMap.redis))]
}

/** What cannot be found out is no reason to keep the other answers back. */
async function responseOf(check: string, ask: () => Promise<Finding>): Promise<Finding> {
  try {
    return await ask()
  } catch (error) {
    return { check, state: 'warn', says: `This could not be found out: ${(error as Error).message}` }
  }
}
