// Describes the commands of 2013, with their arguments and output. Their work is in run-2013/.
import { type CommandOf2013 } from '@backpack/command-line'

const redis = ['[redis host]', '[redis port]'] as const

export const commandsOf2013 = {
  add: {
    arguments: ['<path>', ...redis],
    about: 'Adds an empty volume to a store; the store is created if missing.',
    firstSteps: [{ say: 'To try it:', lines: ['backpack-add ./photos'] }],
    load: async () => (await import('./run-2013/directory.js')).add,
  },
  upload: {
    arguments: ['<host>', '<port>', '</path/to/file>', '<upload path>'],
    about: 'Uploads a file to a running store.',
    firstSteps: [
      { say: 'To try it:', lines: ['backpack serve ./photos'] },
      { say: 'And in another terminal:', lines: ['backpack-upload 127.0.0.1 10001 /etc/hosts my/hosts'] },
    ],
    load: async () => (await import('./run-2013/upload.js')).upload,
  },
  list: {
    arguments: ['<path>', ...redis],
    about: 'Prints for each volume its id, its size in bytes, and 1 when it is read-only or 0.',
    firstSteps: [{ say: 'To try it:', lines: ['backpack-add ./photos', 'backpack-list ./photos'] }],
    load: async () => (await import('./run-2013/directory.js')).list,
  },
  'dump-log': {
    arguments: ['<data file>'],
    about: 'Prints name, offset and length of every needle of a volume (.volume) or index log\n(.index).',
    firstSteps: [
      {
        say: 'To try it:',
        lines: ['backpack-add ./photos', 'backpack-dump-log ./photos/volumes/00000001.volume'],
      },
    ],
    load: async () => (await import('./run-2013/directory.js')).dumpLog,
  },
  'get-file-info': {
    arguments: ['<path>', '<name>', ...redis],
    about: 'Prints where a blob is: volume, offset, length.',
    firstSteps: [
      {
        say: 'To try it:',
        lines: [
          'mkdir tree && echo hello > tree/hello.txt',
          'backpack import tree ./photos --store',
          'backpack-get-file-info ./photos hello.txt',
        ],
      },
    ],
    load: async () => (await import('./run-2013/directory.js')).getFileInfo,
  },
  'restore-from-log': {
    arguments: ['<path>', '<data file id>', ...redis],
    about:
      'Restores to Redis the names that a volume holds and Redis has lost, newest\nfirst. Existing keys are not overwritten.',
    firstSteps: [
      { say: 'To try it:', lines: ['backpack-add ./photos', 'backpack-restore-from-log ./photos 1'] },
    ],
    load: async () => (await import('./run-2013/directory.js')).restoreFromLog,
  },
} as const satisfies Record<string, CommandOf2013>
