// The commands that read a store and change nothing.
import { clusterSecretOption, type Command, quietOption, jsonOption } from '@backpack/command-line'
import { defaultUrl } from '@backpack/transfer'
import { keyMapOptions } from './serve.js'

export const getCommand: Command = {
  usage: 'get <name>',
  describe: 'Get a blob from a running store',
  positionals: { name: { type: 'string', describe: 'The name it was stored under' } },
  options: {
    url: { type: 'string', default: defaultUrl, describe: 'Where the store is' },
    output: { type: 'string', default: '-', describe: 'Write to this file; - is standard output' },
    range: { type: 'string', describe: 'Only these bytes: first-last (both included), first- or -count' },
    ...clusterSecretOption,
    ...quietOption,
  },
  examples: [
    ['$0 get pets/1.jpg --output cat.jpg', 'Get a photo into a file'],
    ['$0 get hello.txt', 'Print a text'],
    ['$0 get big.tif --range 0-1023 --output head', 'Get the first 1,024 bytes'],
  ],
  load: async () => (await import('../run/get.js')).runGet,
}

export const listCommand: Command = {
  usage: 'list [directory]',
  describe: 'List all names, as stored or sorted',
  positionals: { directory: { type: 'string', describe: 'The data directory; its daemon may run' } },
  options: {
    long: { type: 'boolean', default: false, describe: 'Also print size and time' },
    headers: {
      type: 'boolean',
      default: false,
      describe: 'With --json: also content types and headers. It takes longer, because the volumes are read',
    },
    after: {
      type: 'string',
      describe: 'Go on behind this entry: the cursor that --json printed, or with the next three a name',
    },
    prefix: { type: 'string', describe: 'By name, and only names that begin with this' },
    delimiter: {
      type: 'string',
      describe: 'By name, and what has this behind the prefix as one line, like a folder: /',
    },
    url: { type: 'string', describe: 'By name, from a store that runs' },
    ...clusterSecretOption,
    ...jsonOption,
    ...quietOption,
  },
  examples: [
    ['$0 list ./data', 'Print every name'],
    ['$0 list ./data --long', 'With size and time'],
    ['$0 list ./data --json', 'One JSON object per line'],
    ['$0 list ./data --json --headers', 'With everything that is known of each blob'],
    ['$0 list ./data --json --after 1:4096', 'Only what is stored behind that entry'],
    ['$0 list --url http://127.0.0.1:10001/ --prefix 2026/ --delimiter /', 'What is in a folder'],
  ],
  epilogue:
    'With --prefix or --delimiter, no daemon may use the directory: give the --url of the store instead.',
  load: async () => (await import('../run/list.js')).runList,
}

export const infoCommand: Command = {
  usage: 'info <directory> <name>',
  describe: 'Say where a blob is, and verify its data',
  positionals: {
    directory: { type: 'string', describe: 'The data directory; its daemon may run' },
    name: { type: 'string', describe: "The blob's name" },
  },
  options: jsonOption,
  examples: [
    ['$0 info ./data pets/1.jpg', 'For people'],
    ['$0 info ./data pets/1.jpg --json', 'For machines'],
  ],
  load: async () => (await import('../run/info.js')).runInfo,
}

export const volumesCommand: Command = {
  usage: 'volumes <directory>',
  describe: 'Show the volumes: sizes, state, damage',
  positionals: { directory: { type: 'string', describe: 'The data directory; its daemon may run' } },
  options: jsonOption,
  examples: [
    ['$0 volumes ./data', 'A table'],
    ['$0 volumes ./data --json', 'One JSON array'],
  ],
  load: async () => (await import('../run/volumes.js')).runVolumes,
}

export const dumpIndexCommand: Command = {
  usage: 'dump-index <file>',
  describe: 'Print every needle: name, offset, length',
  isRare: true,
  positionals: {
    file: { type: 'string', describe: 'An .index or .volume file; its daemon may run' },
  },
  options: jsonOption,
  examples: [
    ['$0 dump-index ./data/volumes/00000001.index', 'What the index log says'],
    ['$0 dump-index ./data/volumes/00000001.volume', 'And what it does not cover yet'],
    ['$0 dump-index ./data/volumes/00000001.index --json', 'With versions and checksums'],
  ],
  load: async () => (await import('../run/dump-index.js')).runDumpIndex,
}

export const checkCommand: Command = {
  usage: 'check <directory>',
  describe: 'Verify every blob; changes nothing',
  positionals: { directory: { type: 'string', describe: 'The data directory; its daemon may run' } },
  options: { ...jsonOption, ...quietOption },
  examples: [
    ['$0 check ./data', 'Verify all volumes and their index logs'],
    ['$0 check ./data --json', 'The same for a machine, with offsets and names'],
  ],
  epilogue:
    'Exit code 0: everything is sound. 1: there is damage, or an index log does not fit its volume.\nWhat a crash leaves at the end of a volume or a log is no damage: the next start cuts it off.',
  load: async () => (await import('../run/check.js')).runCheck,
}

export const doctorCommand: Command = {
  usage: 'doctor <directory>',
  describe: 'Say whether this machine suits the store',
  positionals: {
    directory: { type: 'string', describe: 'The data directory; it may be missing, and its daemon may run' },
  },
  options: {
    ...keyMapOptions,
    'reserve-bytes': { type: 'string', describe: 'The same as for serve' },
    ...jsonOption,
  },
  examples: [
    ['$0 doctor ./data', 'Disk, memory, limits, permissions and clock'],
    ['$0 doctor ./data --redis 127.0.0.1:6379', 'Also the Redis with its key map'],
  ],
  epilogue:
    'Exit code 0: nothing failed; there may be warnings. 1: something did.\nTo measure a sync, it writes a small file beside the data, and removes it.',
  load: async () => (await import('../run/doctor.js')).runDoctor,
}

export const erasedCommand: Command = {
  usage: 'erased <directory> <name>',
  describe: 'Prove that the bytes of a deleted blob are gone from the disk',
  isRare: true,
  positionals: {
    directory: { type: 'string', describe: 'The data directory; its daemon may run' },
    name: { type: 'string', describe: 'The name of the blob, also as in its URL' },
  },
  options: { ...jsonOption },
  examples: [
    ['$0 erased ./data cat.jpg', 'Look for old bytes of cat.jpg'],
    ['$0 erased ./data cat.jpg --json', 'The same for a machine, with every place'],
  ],
  epilogue: [
    'It reads every place of the disk where a blob of this name stood. A store that `backpack serve --erase-after` serves overwrites them in time. The name itself stays until compaction removes the volume.',
    '',
    'Exit code 0: nothing is there, or only the present blob. 1: old bytes are left, or damaged parts of volumes may have some.',
  ].join('\n'),
  load: async () => (await import('../run/erased.js')).runErased,
}
