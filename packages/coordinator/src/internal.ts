// What the private package @backpack/server uses. None of it is published under this name. It also uses core/index.ts.
export { contradictionOf } from './api/auth/public-reading.js'
export { describeSetupCode } from './api/auth/setup-code.js'
export { configError, parseConfigText, readConfigText } from './api/common/config-text.js'
export { type ConfigProblem, schemaProblems } from './api/common/schema-problems.js'
export { allowListWarning } from './api/images/allow-list-warning.js'
export { readImageSettings } from './api/images/config.js'
export { imageMemoryBytes } from './api/images/default-limits.js'
export { checkImages, inspectWithOwnWorkers, measureWithOwnWorkers } from './api/images/inspect-on-demand.js'
export { readMarkFile } from './api/images/marks.js'
export { listOf, photoAt, undelete } from './api/plain/serve-undelete.js'
export { type LinkRequest, signLink } from './client/sign-link.js'
export { Coordinator } from './coordinator.js'
export type { Forecast } from './disks/forecast.js'
export { forecastFor, growthFile, readGrowth } from './disks/growth.js'
export {
  copiesIn,
  describeCopies,
  findWeakenings,
  findWeaknesses,
  hostOf,
  type Layout,
  layoutOf,
  type Place,
  placeOf,
  takeoverHostsIn,
  type Weakening,
  withShard,
} from './disks/layout.js'
export { acceptSchema, acceptSettings } from './settings/accepted-images.js'
export { corsSchema, corsSettings } from './settings/cors-origins.js'
export {
  accessWord,
  adminWord,
  describeAdmins,
  describeUsers,
  exposureOf,
  keysOf,
  unsignedUsersOf,
  userRows,
} from './settings/describe-access.js'
export { describeKeys, type Grant, type KeyLimits } from './settings/describe-keys.js'
export { examineSecret } from './settings/examine-secret.js'
export { prefixesArgument, prefixOfFolder } from './settings/public-prefixes.js'
export {
  marksNamedIn,
  variantsSchema,
  variantsSettings,
  variantsWarnings,
} from './settings/public-variants.js'
export { refuseUnknownMark } from './settings/unknown-mark.js'
export { variantArgument } from './settings/variant-argument.js'
export type { WorkerSettings } from './workers/messages.js'
export { serveWithWorkers } from './workers/serve-with-workers.js'
export { type ListedSizes, sumFolders } from '@backpack/console/folder-usage'
export { verdictOf } from '@backpack/console/verdict'
