import type { Work } from '@backpack/command-line'

const commands = {
  start: async () => (await import('./run-start.js')).runStart,
  backup: async () => (await import('./backup/run-backup.js')).runBackup,
  restore: async () => (await import('./backup/run-restore.js')).runRestore,
  takeover: async () => (await import('./takeover/run-takeover.js')).runTakeover,
  migrate: async () => (await import('./takeover/run-migrate.js')).runMigrate,
}

/** @internal The command `backpack` of @backpack/store describes these commands, and loads their code from here. */
export function loadCommand(name: 'start' | 'backup' | 'restore' | 'takeover' | 'migrate'): Promise<Work> {
  return commands[name]()
}
