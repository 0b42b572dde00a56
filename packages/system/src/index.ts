export { findBuiltFile, forkWorker, versionOf } from './package-files.js'
export { decodeText, TextError } from './decode-text.js'
export { type DiskSpace, spaceOf, type GuardedDisk, SpaceGuard } from './disk-space.js'
export { importPackage } from './import-package.js'
export { type DaemonLog, isExpected, logFailure, silentLog } from './log.js'
export { makeDirectory } from './make-directory.js'
export { type JobOptions, Jobs, type JobStatus, type PeriodicJob } from './periodic-job.js'
export {
  closedMode,
  closeToOthers,
  privateDirectoryMode,
  privateFileMode,
  replacePrivateFile,
} from './private-files.js'
export { problemsOf } from './problems-of.js'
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
  ProcessLock,
  type ProcessLockOptions,
} from './process-file.js'
export { readRegularFile, reasonOfUnread } from './read-regular-file.js'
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
export {
  explainRedisError,
  type NoWrites,
  type RedisAccess,
  type RedisFailure,
  redisLogin,
  evictionPolicyOf,
} from './redis-access.js'
export { alignTick, shareTick } from './share-tick.js'
export { Throttle } from './throttle.js'
export { ReusedBuffers } from './reused-buffers.js'
