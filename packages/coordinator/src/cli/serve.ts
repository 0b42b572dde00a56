// Runs `backpack-coordinator` with its arguments and options.
import { parseArguments, readAlertUrls, readClusterSecret, readRedisAccess } from '@backpack/command-line'
import { serveSchema } from './serve-arguments.js'

/** Runs the daemon until `signal` is aborted, and returns its exit code. */
export async function runServe(given: unknown, signal: AbortSignal): Promise<number> {
  const checked = parseArguments(serveSchema, given)
  const clusterSecret = await readClusterSecret(checked.clusterSecretFile)
  const redis = await readRedisAccess(checked)
  const urls = await readAlertUrls(checked)
  const { serveCoordinator } = await import('./serve-coordinator.js')
  return serveCoordinator({ ...checked, clusterSecret, redis, urls }, signal)
}
