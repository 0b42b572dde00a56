export { anySignal } from './any-signal.js'
export { appendLines } from './append-lines.js'
export { escapeControls, jsonLine } from './escape-controls.js'
export { childDirectory, findBuiltFile, forkWorker, manualPage, versionOf } from './package-files.js'
export {
  CrashCount,
  type CrashCountOptions,
  crashLoop,
  runningFileIn,
  runningFilePrefix,
  type RunningMarker,
} from './crash-count.js'
export { watchInstallation } from './watch-installation.js'
export { watchLimits } from './watch-limits.js'
export { decodeText, TextError } from './decode-text.js'
export { Ballast } from './ballast.js'
export { countDescriptors, descriptorLimit, descriptorsToWarnAt, findShortage } from './descriptors.js'
export {
  type DiskIdentity,
  diskIdentitySchema,
  type DiskLocation,
  locateDisks,
  sharingOf,
} from './disk-identity.js'
export { isDiskFull, spaceOf, SpaceGuard } from './disk-space.js'
export { restoreFastStrings } from './fast-strings.js'
export {
  countOf,
  describeAge,
  describeRest,
  describeWork,
  formatBytes,
  formatCount,
  formatLocalTime,
  formatTime,
  localOffset,
  shellWord,
  type ZoneOffset,
} from './format.js'
export { HangGuard, untilDiskResponds } from './hang-guard.js'
export { followDisk, type IdentifiedDisk, identifyDisk } from './identify-disk.js'
export { lazily } from './lazily.js'
export { type DaemonLog, isExpected, logFailure, silentLog } from './log.js'
export { makeDirectory } from './make-directory.js'
export { nearestName } from './nearest-name.js'
export { Jobs, type JobStatus, type PeriodicJob, type ReportedJob } from './periodic-job.js'
export { jobStatusSchema } from './job-status-schema.js'
export {
  closedMode,
  closeToOthers,
  privateDirectoryMode,
  privateFileMode,
  replacePrivateFile,
  syncDirectory,
} from './private-files.js'
export { lowerPriority } from './process-priority.js'
export { countAsProgress, noteProgress, ProgressDeadline } from './progress-deadline.js'
export { ProgressMeter } from './progress-meter.js'
export { limitOverridesSchema } from './limit-overrides.js'
export { parseJson, parseOptions, problemsOf } from './parse-input.js'
export {
  bootId,
  findLeftDrafts,
  findProcessFiles,
  isFlocked,
  livingOwnerOf,
  pidNamespace,
  startTicks,
  ProcessFile,
  ProcessLock,
} from './process-file.js'
export { exists, ifMissing, readRegularFile, reasonOfUnread } from './read-regular-file.js'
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
  noWritesWhy,
  redisLogin,
  unsupportedModeOf,
  evictionPolicyOf,
} from './redis-access.js'
export { retentionSchema } from './retention-schema.js'
export { retryIfInUse } from './retry-if-in-use.js'
export { Sequence } from './sequence.js'
export { alignTick, shareTick } from './share-tick.js'
export { ElapsedTime, SteadyClock, SuspendedTime, systemOriginMs, uptimeMs } from './steady-clock.js'
export { collectGarbage, noteGarbage } from './collect-garbage.js'
export { ThreadSlices } from './thread-slices.js'
export { Throttle } from './throttle.js'
export { ReusedBuffers, tryBorrow } from './reused-buffers.js'
export { parseDuration, parseSize, withUnit } from './units.js'
export {
  memoryGroups,
  spareMemoryBytes,
  spareUnderLimitBytes,
  usableCores,
  usableMemoryBytes,
  userCpuMs,
} from './usable-machine.js'
export {
  Backoff,
  type BackoffLimits,
  backoffMs,
  pollUntil,
  sleep,
  sleepUnlessAborted,
  within,
} from './waiting.js'
export {
  type AlertFormat,
  alertFormats,
  authorizationRule,
  isAuthorization,
  isWebhookUrl,
  webhookUrlRule,
} from './webhook-settings.js'
