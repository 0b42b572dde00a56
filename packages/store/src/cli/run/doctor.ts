import {
  exitCodeOf,
  type Finding,
  hasFailed,
  parseArguments,
  pathArgument,
  printFindings,
  printJson,
  sizeArgument,
} from '@backpack/command-line'
import { keyMapArguments, keyMapOf } from '../key-map-arguments.js'
import { resolveOptions, type StoreOptions } from '../../engine/options.js'
import { examineProcess, judgeClock, measureStore, type StoreSize } from '../doctor/machine-checks.js'
import { checkInodes, checkSpace, checkSync } from '../doctor/disk-checks.js'
import { checkOwnership } from '../doctor/check-ownership.js'
import { surveyDirectory, surveyPhotos } from '../doctor/survey-directory.js'
import * as z from 'zod'

/** The additional share of upload memory for clients that use little of it. */
const spareRatio = 0.25

const schema = z.object({
  directory: pathArgument,
  json: z.boolean(),
  reserveBytes: sizeArgument.optional(),
  ...keyMapArguments,
})

export async function runDoctor(given: unknown): Promise<number> {
  const { directory, json, reserveBytes, ...redis } = parseArguments(schema, given)
  const findings = await examineStore({ path: directory, keyMap: await keyMapOf(redis), reserveBytes })
  if (json) printJson({ directory, ok: !hasFailed(findings), findings })
  else printFindings(findings)
  return exitCodeOf(findings)
}

/**
 * Runs all checks that decide whether a store can run in a directory. It needs no lock, and changes nothing there. Takes the
 * options with which the store is opened. Throws INVALID_OPTIONS.
 *
 * For a store that shares its process, pass `sizes`. The store is added to them, and the caller then runs examineProcess().
 */
export async function examineStore(
  given: Pick<StoreOptions, 'path' | 'keyMap' | 'reserveBytes' | 'volumeBytesMax'>,
  sizes?: StoreSize[],
): Promise<Finding[]> {
  const options = resolveOptions(given)
  const { path, keyMap, volumeBytesMax, reserveBytes } = options
  const place = await surveyDirectory(path)
  const { photos, newestAtMs } = await surveyPhotos(place)
  const isInRedis = keyMap.kind === 'redis'
  const loadBytes = () => options.memoryBytesMax * (1 + spareRatio) + options.downloadMemoryBytesMax
  const examineLimits = async () => {
    const size = await measureStore(place, { photos, volumeBytesMax })
    sizes?.push(size)
    return sizes === undefined ? examineProcess([size], { loadBytes, isInRedis }) : []
  }
  const findings = [
    await runCheck('permissions', () => checkOwnership(place)),
    await runCheck('sync', () => checkSync(place)),
    await runCheck('space', () => checkSpace(place, { reserveBytes, volumeBytesMax })),
    await runCheck('inodes', () => checkInodes(place, volumeBytesMax)),
    await runCheck('open files', examineLimits),
    judgeClock({ nowMs: Date.now(), newestAtMs }),
  ].flat()
  if (!isInRedis) return findings
  // The Redis client is loaded only if it is used.
  const { checkRedis } = await import('../doctor/check-redis.js')
  return [...findings, ...(await checkRedis(keyMap.redis))]
}

/** A check that cannot be completed must not suppress the other findings. */
async function runCheck(
  check: string,
  run: () => Promise<Finding | Finding[]>,
): Promise<Finding | Finding[]> {
  try {
    return await run()
  } catch (error) {
    return { check, state: 'warn', says: `The check could not run: ${(error as Error).message}` }
  }
}
