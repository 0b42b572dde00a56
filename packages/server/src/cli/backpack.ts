// Describes `backpack` as its users see it. The commands for a single store come from that package.
import type { ProgramOfCommands } from '@backpack/command-line'
import {
  checkCommand,
  dumpIndexCommand,
  holdCommand,
  rebuildCommand,
  serveCommand,
  uploadCommand,
  volumesCommand,
} from '@backpack/store/internal'
import { backupCommand, migrateCommand, restoreCommand, takeoverCommand } from './server-commands/recovery.js'
import { startCommand } from './server-commands/start.js'
import {
  compactCommand,
  doctorCommand,
  erasedCommand,
  undeleteCommand,
} from './server-commands/maintenance.js'
import { diskCommands, growCommand, machineCommands } from './server-commands/disks.js'
import { everydayCommands, occasionalCommands } from './server-commands/shared.js'
import { exportCommand, importCommand } from './server-commands/transfer.js'
import { listCommand } from './server-commands/list.js'
import { getCommand, infoCommand } from './server-commands/read-object.js'
import { onlyForStore } from './server-commands/server-or-store.js'

/** These work on a single store. Some also have a form for a server. */
const storeCommands = [
  listCommand,
  importCommand,
  exportCommand,
  undeleteCommand,
  compactCommand,
  erasedCommand,
  onlyForStore(serveCommand),
  uploadCommand,
  getCommand,
  infoCommand,
  onlyForStore(volumesCommand),
  dumpIndexCommand,
  ...[checkCommand, rebuildCommand, holdCommand].map(onlyForStore),
]

const recoveryCommands = [backupCommand, restoreCommand, takeoverCommand, migrateCommand]

/** These work only on a whole server. */
export const serverCommands = [
  startCommand,
  ...everydayCommands,
  growCommand,
  diskCommands,
  machineCommands,
  ...recoveryCommands,
  ...occasionalCommands,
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
  commands: [...serverCommands, doctorCommand, ...storeCommands],
  sections: [
    { heading: 'Run a server', names: ['start', 'status', 'doctor', 'disk'] },
    { heading: 'Manage photos and access', names: ['bucket', 'key', 'list', 'import', 'export'] },
    { heading: 'Back up and undo', names: ['backup', 'restore', 'undelete', 'rewind'] },
    {
      heading: 'Manage space and the trash',
      names: ['du', 'grow', 'trash', 'retention', 'compact', 'erase', 'erased', 'shard'],
      isRare: true,
    },
    {
      heading: 'Watch and repair',
      names: ['alarm', 'audit', 'repair', 'lost', 'queue', 'why'],
      isRare: true,
    },
    { heading: 'Read one photo', names: ['get', 'info'], isRare: true },
    { heading: 'Publish photos', names: ['acl', 'sign', 'generate'], isRare: true },
    { heading: 'Use several machines', names: ['takeover', 'migrate', 'machine'], isRare: true },
    {
      heading: 'Tools for a single store',
      names: ['serve', 'upload', 'volumes', 'check', 'hold', 'rebuild', 'dump-index'],
      isRare: true,
    },
  ],
  examples: [
    ['$0 start ./data', 'Serve S3 and variants on http://127.0.0.1:12002'],
    ['$0 key create app --bucket photos', 'Create a key on the server in ./data'],
    ['$0 status --file /var/lib/backpack', 'Show the state of the server in another directory'],
    ['$0 serve ./store', 'Serve a single store on http://127.0.0.1:10001/'],
  ],
  epilogue: [
    'A command works on a single store if you give --url, or the directory of a store. Otherwise it works on the server in --file, BACKPACK_FILE or ./data.',
    '',
    'As in 2013:',
    '  backpack <path> <listen host> <listen port> [redis host] [redis port]',
    '',
    'The other programs of 2013 for a store are backpack-add, backpack-upload, backpack-list, backpack-get-file-info, backpack-dump-log and backpack-restore-from-log.',
    '',
    'Exit codes: 0 success; 1 failure, explained on standard error; 2 invalid command line; 70 internal error or fatal store error; 130 and 143 interrupted; 141 the reader of standard output closed the pipe.',
  ].join('\n'),
}
