// Describes `backpack` as its users see it. The work of its commands is in run/.
import type { ProgramOfCommands } from '@backpack/command-line'
import {
  backupCommand,
  startCommand,
  restoreCommand,
  takeoverCommand,
  migrateCommand,
} from './server-commands/recovery.js'
import {
  checkCommand,
  dumpIndexCommand,
  getCommand,
  listCommand,
  infoCommand,
  volumesCommand,
  doctorCommand,
  erasedCommand,
} from '../../../store/src/cli/commands/inspection.js'
import { compactCommand, rebuildCommand, undeleteCommand, holdCommand } from '../../../store/src/cli/commands/maintenance.js'
import { diskCommands, growCommand } from './server-commands/disks.js'
import { exportCommand } from '../../../store/src/cli/commands/export.js'
import { importCommand } from '../../../store/src/cli/commands/import.js'
import { serveCommand } from '../../../store/src/cli/commands/serve.js'
import { sharedCommands } from './server-commands/shared.js'
import { uploadCommand } from '../../../store/src/cli/commands/upload.js'

const recoveryCommands = [backupCommand, restoreCommand, takeoverCommand, migrateCommand]

/** These work only on a whole server, with code from @backpack/coordinator. */
export const serverCommands = [
  startCommand,
  ...sharedCommands,
  growCommand,
  diskCommands,
  ...recoveryCommands,
]

export const backpack: ProgramOfCommands = {
  name: 'backpack',
  about: 'Stores photos and other small files, and serves them over HTTP.',
  firstSteps: [
    { say: 'To try it:', lines: ['backpack start'] },
    {
      say: 'And in another terminal:',
      lines: [
        'curl -T cat.jpg http://127.0.0.1:12002/photos/cat.jpg',
        "curl -o small.jpg 'http://127.0.0.1:12002/photos/cat.jpg?w=400'",
      ],
    },
  ],
  commands: [
    startCommand,
    ...sharedCommands,
    compactCommand,
    doctorCommand,
    undeleteCommand,
    growCommand,
    diskCommands,
    ...recoveryCommands,
    serveCommand,
    uploadCommand,
    getCommand,
    listCommand,
    infoCommand,
    volumesCommand,
    dumpIndexCommand,
    checkCommand,
    rebuildCommand,
    erasedCommand,
    holdCommand,
    importCommand,
    exportCommand,
  ],
  tools: { heading: 'Tools for a single store', first: serveCommand },
  examples: [
    ['$0 start ./data', 'Serve S3 and resized images on http://127.0.0.1:12002'],
    ['$0 key create app --bucket photos', 'Create a key on the server in ./data'],
    ['$0 status --file /var/lib/backpack', 'Show the state of the server in another directory'],
    ['$0 serve ./store', 'Serve a single store on http://127.0.0.1:10001/'],
  ],
  epilogue: [
    'As in 2013: backpack <path> <listen host> <listen port> [redis host] [redis port]',
    '',
    'Exit codes: 0 success; 1 failure, explained on standard error; 2 invalid command line;',
    '70 internal error or fatal store error; 130 and 143 interrupted; 141 the reader',
    'of standard output closed the pipe.',
  ].join('\n'),
}
