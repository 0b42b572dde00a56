// The commands that read a store and change nothing.
import {
  clusterSecretOption,
  type Command,
  fileOption,
  quietOption,
  jsonOption,
} from '@backpack/command-line'
import { defaultUrl } from '@backpack/transfer'
import { keyMapOptions } from './serve.js'
import { loadSharedWork, serverOrStore } from '../../../../server/src/cli/server-commands/shared.js'

export const getCommand: Command = {
  usage: 'get <name>',
  describe: 'Download a blob from a running store',
  positionals: { name: { type: 'string', describe: 'The name of the blob' } },
  options: {
    url: { type: 'string', default: defaultUrl, describe: 'The URL of the store' },
    output: { type: 'string', default: '-', describe: 'Write to this file; - is standard output' },
    range: {
      type: 'string',
      describe: 'Download only this byte range: first-last (both included), first- or -count',
    },
    ...clusterSecretOption,
    ...quietOption,
  },
  examples: [
    ['$0 get pets/1.jpg --output cat.jpg', 'Download a photo to a file'],
    ['$0 get hello.txt', 'Print a text file'],
    ['$0 get big.tif --range 0-1023 --output head', 'Get the first 1,024 bytes'],
  ],
  load: async () => (await import('../run/get.js')).runGet,
}

export const listCommand: Command = {
  usage: 'list [directory]',
  describe: 'List all names, as stored or sorted',
  positionals: { directory: { type: 'string', describe: 'The data directory; the store may be running' } },
  options: {
    long: { type: 'boolean', default: false, describe: 'Also print size and time' },
    headers: {
      type: 'boolean',
      default: false,
      describe:
        'With --json: also print content types and headers, which is slower because it reads the volumes',
    },
    after: {
      type: 'string',
      describe:
        'Resume after this entry: a name in a sorted listing, otherwise a cursor from the JSON output',
    },
    prefix: { type: 'string', describe: 'List only names that begin with this prefix, sorted by name' },
    delimiter: {
      type: 'string',
      describe:
        'Group names that contain this delimiter (such as /) after the prefix into one line, like a folder; sorts by name',
    },
    url: { type: 'string', describe: 'List the running store at this URL, sorted by name' },
    ...clusterSecretOption,
    ...jsonOption,
    ...quietOption,
  },
  examples: [
    ['$0 list ./data', 'Print every name'],
    ['$0 list ./data --long', 'With size and time'],
    ['$0 list ./data --json', 'One JSON object per line'],
    ['$0 list ./data --json --headers', 'Include all metadata of each blob'],
    ['$0 list ./data --json --after 1:4096', 'Only blobs stored after that entry'],
    ['$0 list --url http://127.0.0.1:10001/ --prefix 2026/ --delimiter /', 'List a folder'],
  ],
  epilogue: '--prefix and --delimiter cannot read the directory of a running store: give its --url instead.',
  load: async () => (await import('../run/list.js')).runList,
}

export const infoCommand: Command = {
  usage: 'info <directory> <name>',
  describe: 'Show where a blob is, and verify it',
  positionals: {
    directory: { type: 'string', describe: 'The data directory; the store may be running' },
    name: { type: 'string', describe: "The blob's name" },
  },
  options: jsonOption,
  examples: [
    ['$0 info ./data pets/1.jpg', 'Print as text'],
    ['$0 info ./data pets/1.jpg --json', 'Print as JSON'],
  ],
  load: async () => (await import('../run/info.js')).runInfo,
}

export const volumesCommand: Command = {
  usage: 'volumes <directory>',
  describe: 'Show the volumes: sizes, state, damage',
  positionals: { directory: { type: 'string', describe: 'The data directory; the store may be running' } },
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
    file: { type: 'string', describe: 'An .index or .volume file; the store may be running' },
  },
  options: jsonOption,
  examples: [
    ['$0 dump-index ./data/volumes/00000001.index', 'Print the records of the index log'],
    ['$0 dump-index ./data/volumes/00000001.volume', 'Also print needles that are not indexed yet'],
    ['$0 dump-index ./data/volumes/00000001.index --json', 'With versions and checksums'],
  ],
  load: async () => (await import('../run/dump-index.js')).runDumpIndex,
}

export const checkCommand: Command = {
  usage: 'check <directory>',
  describe: 'Verify every blob; changes nothing',
  positionals: { directory: { type: 'string', describe: 'The data directory; the store may be running' } },
  options: { ...jsonOption, ...quietOption },
  examples: [
    ['$0 check ./data', 'Verify all volumes and their index logs'],
    ['$0 check ./data --json', 'Print JSON, with offsets and names'],
  ],
  epilogue:
    'Exit code 0: no damage. 1: there is damage, an index log does not match its volume, or a multipart object lacks parts that belong in this store.\nAn incomplete write at the end of a volume or log is not damage: the next start truncates it.',
  load: async () => (await import('../run/check.js')).runCheck,
}

export const doctorCommand: Command = {
  usage: 'doctor [directory]',
  describe: 'Check for risks and suggest fixes',
  positionals: {
    directory: {
      type: 'string',
      describe: 'The data directory of a server, or of a single store, which need not exist yet',
    },
  },
  options: {
    ...fileOption,
    ...keyMapOptions,
    'reserve-bytes': {
      type: 'string',
      describe:
        'The free space to reserve, as given to `backpack serve` (10gb, 1.5tb); default: 3.5gb plus 2 % of the disk',
    },
    ...jsonOption,
  },
  examples: [
    ['$0 doctor', 'Check the disks, copies and access rules of the server in ./data, running or not'],
    ['$0 doctor ./store', 'Check the disk, memory, limits, permissions and clock for a single store'],
    ['$0 doctor ./store --redis 127.0.0.1:6379', 'Also check the Redis that holds the key map'],
  ],
  epilogue:
    'Exit code 0: all checks passed, possibly with warnings. 1: a check failed.\nTo measure sync latency, the command writes a small temporary file beside the data.',
  load: () =>
    serverOrStore({
      server: async () => (await import('../run/doctor.js')).withStoreChecks(await loadSharedWork('doctor')),
      store: async () => (await import('../run/doctor.js')).runDoctor,
      defaultsToServer: true,
    }),
}

export const erasedCommand: Command = {
  usage: 'erased <directory> <name>',
  describe: 'Prove that the bytes of a deleted blob are gone from the disk',
  isRare: true,
  positionals: {
    directory: {
      type: 'string',
      describe: 'The data directory of a server or a store, which may be running',
    },
    name: { type: 'string', describe: 'BUCKET/KEY, the name of a blob, or its URL' },
  },
  options: { ...jsonOption },
  examples: [
    ['$0 erased ./data photos/cat.jpg', 'Look for old bytes on every disk of a server'],
    ['$0 erased ./store cat.jpg', 'Look in a single store'],
    ['$0 erased ./store cat.jpg --json', 'Print JSON, with every location'],
  ],
  epilogue: [
    'The command reads every location on the disk that has held a blob of this name, or one of its parts. `--erase-after` overwrites these locations within the given time. The name itself remains until compaction removes the volume.',
    '',
    'Exit code 0: no data remains, or only the current blob. 1: old data remains, a disk or a damaged part of a volume may contain some, or the name begins with no known bucket.',
  ].join('\n'),
  load: () =>
    serverOrStore({
      server: async () => (await import('../run/erased.js')).withDiskSearch(await loadSharedWork('erased')),
      store: async () => (await import('../run/erased.js')).runErased,
      defaultsToServer: false,
      prefersServer: true,
    }),
}
