export { actAsOwner, actAsOwnerOfBackup } from './act-as-owner.js'
export {
  capacityArgument,
  durationArgument,
  keepingArgument,
  listenPortArgument,
  logLevelArgument,
  parseArguments,
  pathArgument,
  portArgument,
  rateArgument,
  sizeArgument,
  urlArgument,
  wholeNumberArgument,
} from './arguments.js'
export { CliError, exitCodes, usageError } from './cli-error.js'
export type {
  Command,
  CommandGroup,
  ProgramOfArguments,
  ProgramOfCommands,
  SharedCommand,
  SharedGroup,
  Step,
  Work,
} from './command.js'
export { commandsIn, nameOf } from './command.js'
export {
  imageArguments,
  imageOptionsOf,
  s3DomainArgument,
  storeArguments,
  storeSettingsOf,
  trustedProxyArgument,
  uploadArguments,
  uploadLimitsOf,
} from './daemon-arguments.js'
export { type ConsentArguments, requireConsent } from './require-consent.js'
export { exitCodeOf, type Finding, hasFailed, printFindings } from './findings.js'
export { formatTable, printJson, printLine, printLines, printNote, showName, toJson } from './output.js'
export { Progress } from './progress.js'
export {
  readClusterSecret,
  readRedisAccess,
  readSecretFile,
  readSecretOf,
  redisAccessArguments,
  type RedisAccessArguments,
} from './read-credentials.js'
export { reportError, runCommand } from './run-command.js'
export {
  clusterError,
  type DaemonLifecycle,
  listenError,
  runDaemon,
  untilCluster,
} from './run-daemon.js'
export { type CommandOf2013, runCommandOf2013, runProgram } from './run-program.js'
export {
  alertOptions,
  alertVariables,
  backupKeyOption,
  clusterSecretOption,
  clusterSecretVariable,
  compactOptions,
  askingEditOptions,
  editOptions,
  fileOption,
  imageOptions,
  jsonOption,
  logLevelOption,
  maintenanceDefaults,
  quietOption,
  redisAccessOptions,
  encryptedDisksOption,
  s3DomainOption,
  s3Options,
  storeOptions,
  requestLogOption,
  trustedProxyOption,
  uploadOptions,
  connectionsOption,
  workersOption,
} from './shared-options.js'
export { describeFuture, pastTimeArgument, timeArgument, untilTimeArgument } from './time-argument.js'
export { workerBytes, workerCountOf, workersArgument } from './workers-argument.js'
export {
  alertArguments,
  type AlertUrls,
  notifyOptionsOf,
  readAlertUrls,
  readAuthorization,
} from './alert-arguments.js'
