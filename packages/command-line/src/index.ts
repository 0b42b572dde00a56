export {
  listenPortArgument,
  logLevelArgument,
  parseArguments,
  pathArgument,
  portArgument,
  capacityArgument,
  sizeArgument,
  urlArgument,
  wholeNumberArgument,
} from './arguments.js'
export { clusterError } from './cluster-error.js'
export { CliError, exitCodes, usageError } from './cli-error.js'
export type {
  Command,
  CommandGroup,
  Example,
  ProgramOfArguments,
  ProgramOfCommands,
  Step,
  Work,
} from './command.js'
export { type CommandOf2013, runCommandOf2013, type WorkOf2013 } from './command-2013.js'
export { markDashes, unmarkDashes } from './dash-arguments.js'
export {
  countOf,
  formatBytes,
  formatCount,
  formatTable,
  formatTime,
  printJson,
  printLine,
  printLines,
  printNote,
  showName,
  toJson,
} from './output.js'
export { exitCodeOf, type Finding, hasFailed, printFindings } from './findings.js'
export { durationArgument } from './duration-argument.js'
export { type RequestedAddress, listenError } from './listen-error.js'
export { Progress, type ProgressOptions } from './progress.js'
export { reportError, runCommand } from './run-command.js'
export { type DaemonLife, runDaemon } from './run-daemon.js'
export { untilCluster } from './until-cluster.js'
export { runProgram } from './run-program.js'
export { readClusterSecret, readSecretFile, readSecretOf } from './read-credentials.js'
export { readRedisAccess, redisAccessArguments, type RedisAccessArguments } from './read-redis-access.js'
export {
  clusterSecretOption,
  imageOptions,
  jsonOption,
  logLevelOption,
  maintenanceDefaults,
  quietOption,
  redisAccessOptions,
  storeOptions,
  uploadOptions,
} from './shared-options.js'
export { storeArguments, type StoreSettings, storeSettingsOf } from './daemon-arguments.js'
export { uploadArguments, uploadLimitsOf } from './upload-arguments.js'
export { imageArguments, imageOptionsOf } from './image-arguments.js'
