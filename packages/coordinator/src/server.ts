// `@backpack/coordinator/server`: the whole product in one process.
export type { Backpack, BackpackOptions, S3Config, StoreSettings } from './server/backpack-options.js'
export { loadCommand } from './server/load-command.js'
export { openServer } from './server/open-server.js'
export { startBackpack } from './server/start-backpack.js'
