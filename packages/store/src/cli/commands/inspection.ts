// The commands that read a store and change nothing.
import { clusterSecretOption, type Command, quietOption, jsonOption } from '@backpack/command-line'

export const getCommand: Command = {
  usage: 'get <name>',
  describe: 'Download a blob from a running store',
  positionals: { name: { type: 'string', describe: 'The name of the blob' } },
  options: {
    url: {
      type: 'string',
      describe: 'Download from the single store at this URL, such as http://127.0.0.1:10001/',
    },
    output: { type: 'string', default: '-', describe: 'Write to this file; - is standard output' },
    range: {
      type: 'string',
      describe: 'Download only this byte range: first-last (both included), first- or -count',
    },
    ...clusterSecretOption,
    ...quietOption,
  },
  examples: [
    ['$0 get photos/big.tif --range 0-1023 --output head', 'Get the first 1,024 bytes'],
    ['$0 get hello.txt --url http://127.0.0.1:10001/', 'Print a text file from a single store'],
  ],
  load: async () => (await import('../run/get.js')).runGet,
}

/** @backpack/server adds the form for buckets, and describes the argument of both. */
export const listCommand: Omit<Command, 'describe'> = {
  usage: 'list [directory]',
  options: {
    long: {
      type: 'boolean',
      default: false,
      describe: 'Also print size and time, and with --json any object ACL',
    },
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
  optionGroups: {
    'What to list': ['prefix', 'delimiter', 'after', 'long'],
    'Only for a single store': ['url', 'headers', 'cluster-secret-file'],
  },
  examples: [
    ['$0 list ./store', 'Print every name in a single store, in the order of storing'],
    ['$0 list ./store --long', 'With size and time'],
    ['$0 list ./store --json', 'One JSON object per line'],
    ['$0 list ./store --json --headers', 'Include all metadata of each blob'],
    ['$0 list ./store --json --after 1:4096', 'Only blobs stored after that entry'],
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
    ['$0 info ./store pets/1.jpg', 'Print as text'],
    ['$0 info ./store pets/1.jpg --json', 'Print as JSON'],
  ],
  load: async () => (await import('../run/info.js')).runInfo,
}

export const volumesCommand: Command = {
  usage: 'volumes <directory>',
  describe: 'Show the volumes: sizes, state, damage',
  positionals: { directory: { type: 'string', describe: 'The data directory; the store may be running' } },
  options: jsonOption,
  examples: [
    ['$0 volumes ./store', 'A table'],
    ['$0 volumes ./store --json', 'One JSON array'],
  ],
  load: async () => (await import('../run/volumes.js')).runVolumes,
}

export const dumpIndexCommand: Command = {
  usage: 'dump-index <file>',
  describe: 'Print every needle: name, offset, length',
  positionals: {
    file: { type: 'string', describe: 'An .index or .volume file; the store may be running' },
  },
  options: jsonOption,
  examples: [
    ['$0 dump-index ./store/volumes/00000001.index', 'Print the records of the index log'],
    ['$0 dump-index ./store/volumes/00000001.volume', 'Also print needles that are not indexed yet'],
    ['$0 dump-index ./store/volumes/00000001.index --json', 'With versions and checksums'],
  ],
  load: async () => (await import('../run/dump-index.js')).runDumpIndex,
}

export const checkCommand: Command = {
  usage: 'check <directory>',
  describe: 'Verify every blob; changes nothing',
  positionals: { directory: { type: 'string', describe: 'The data directory; the store may be running' } },
  options: { ...jsonOption, ...quietOption },
  examples: [
    ['$0 check ./store', 'Verify all volumes and their index logs'],
    ['$0 check ./store --json', 'Print JSON, with offsets and names'],
  ],
  epilogue:
    'Exit code 0: no damage. 1: there is damage, an index log does not match its volume, or a multipart object lacks parts that belong in this store.\nAn interrupted write at the end of a volume or log is not damage: the next start truncates it.',
  load: async () => (await import('../run/check.js')).runCheck,
}
