// `@backpack/coordinator/server`: the whole product in one process.
import type { Work } from '@backpack/command-line'

export type { Backpack, BackpackOptions, S3Config, StoreSettings } from './server/backpack-options.js'
export { describeSetupCode } from './api/auth/setup-code.js'
export { allowListWarning } from './api/images/allow-list-warning.js'
export { openServer } from './server/open-server.js'
export { startBackpack } from './server/start-backpack.js'

const commands = {
  start: async () => (await import('./server/run-start.js')).runStart,
  backup: async () => (await import('./server/backup/run-backup.js')).runBackup,
  restore: async () => (await import('./server/backup/run-restore.js')).runRestore,
  takeover: async () => (await import('./server/takeover/run-takeover.js')).runTakeover,
  migrate: async () => (await import('./server/takeover/run-migrate.js')).runMigrate,
}

/** @internal The command `backpack` of @backpack/store describes these commands, and loads their code from here. */
export function loadCommand(name: 'start' | 'backup' | 'restore' | 'takeover' | 'migrate'): Promise<Work> {
  return commands[name]()
}
