// `@backpack/coordinator/server`: the whole product in one process.
import type { Work } from '@backpack/command-line'

export type { Backpack, BackpackOptions, S3Config, StoreSettings } from './backpack-options.js'
export { describeSetupCode } from '../../coordinator/src/api/auth/setup-code.js'
export { allowListWarning } from '../../coordinator/src/api/images/allow-list-warning.js'
export { openServer } from './start/open-server.js'
export { startBackpack } from './start/start-backpack.js'

const commands = {
  start: async () => (await import('./start/run-start.js')).runStart,
  backup: async () => (await import('./backup/run-backup.js')).runBackup,
  restore: async () => (await import('./backup/run-restore.js')).runRestore,
  takeover: async () => (await import('./takeover/run-takeover.js')).runTakeover,
  migrate: async () => (await import('./takeover/run-migrate.js')).runMigrate,
}

/** @internal The command `backpack` of @backpack/store describes these commands, and loads their code from here. */
export function loadCommand(name: 'start' | 'backup' | 'restore' | 'takeover' | 'migrate'): Promise<Work> {
  return commands[name]()
}
