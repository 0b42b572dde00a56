// `@backpack/coordinator/server`: the whole product in one process.
export type { Backpack, BackpackOptions, S3Config, StoreSettings } from './backpack-options.js'
export type {
  AcceptDeclaration,
  BucketDeclaration,
  VariantsDeclaration,
  WebhookDeclaration,
} from './declaration/bucket-declaration.js'
/** @internal */
export { openServer } from './start/open-server.js'
export { startBackpack } from './start/start-backpack.js'
