export { findBuiltFile, forkWorker } from './built-file.js'
export { decodeText, TextError } from './decode-text.js'
export { type DaemonLog, isExpected, logFailure, silentLog } from './log.js'
export { closedMode, closeToOthers, privateDirectoryMode, privateFileMode } from './private-files.js'
export {
  bootId,
  findProcessFiles,
  isFlocked,
  livingOwnerOf,
  pidNamespace,
  startTicks,
  ProcessFile,
  type FoundProcessFile,
  type ProcessFilePlace,
} from './process-file.js'
export { ProcessLock, type ProcessLockOptions } from './process-lock.js'
export { importPackage } from './import-package.js'
export { replacePrivateFile } from './replace-private-file.js'
export { makeDirectory } from './make-directory.js'
export { problemsOf } from './problems-of.js'
export {
  parseSecret,
  readSecret,
  secretBytesMax,
  secretBytesMin,
  SecretError,
  secretFileBytesMax,
  secretLinesOf,
  type SecretSource,
  whyNoSecret,
} from './read-secret.js'
export { type DiskSpace, spaceOf } from './disk-space.js'
export {
  explainRedisError,
  type NoWrites,
  type RedisAccess,
  type RedisFailure,
  redisLogin,
} from './redis-access.js'
export { evictionPolicyOf } from './redis-eviction.js'
export { readRegularFile, reasonOfUnread } from './read-regular-file.js'
export { type GuardedDisk, SpaceGuard } from './space-guard.js'
export { versionOf } from './version-of.js'
export { alignTick, shareTick } from './share-tick.js'
export { type JobOptions, Jobs, type JobStatus, type PeriodicJob } from './periodic-job.js'
export { Throttle } from './throttle.js'
