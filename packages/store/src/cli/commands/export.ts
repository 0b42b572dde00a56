import { type Command, quietOption } from '@backpack/command-line'
import { listName, ownFolder } from '@backpack/transfer'

export const exportCommand: Command = {
  usage: 'export <directory> <target>',
  describe: 'Write all blobs to files, or as JSON',
  positionals: {
    directory: { type: 'string', describe: 'The data directory; its daemon may run' },
    target: {
      type: 'string',
      describe: 'A directory, or with --format ndjson a new file; - is standard output',
    },
  },
  options: {
    format: {
      choices: ['directory', 'ndjson'],
      default: 'directory',
      describe: 'directory: a file per blob, its name is the path; ndjson: a line of JSON per blob',
    },
    after: { type: 'string', describe: 'Go on where an earlier export ended: the cursor it printed' },
    keep: { type: 'boolean', default: false, describe: 'Leave files alone that are there already' },
    replace: {
      type: 'boolean',
      default: false,
      describe: 'Replace every file that is there, also newer ones',
    },
    ...quietOption,
  },
  examples: [
    ['$0 export ./data ./photos', 'Write every blob as a file below ./photos'],
    ['$0 export ./data all.ndjson --format ndjson', 'Write names, facts and data into one file'],
    ['$0 export ./data - --format ndjson | gzip > new.gz', 'A pipe: set -o pipefail'],
    ['$0 export ./data ./photos --after 1:4096', 'Go on with an interrupted export'],
  ],
  epilogue: [
    `A name that cannot be a path, such as ../a or a beside a/b, or that the disk refuses or takes for another one, is written below ${ownFolder}/ in the target. So is a blob for which there is another file that no export has written, or that is newer.`,
    '',
    `${ownFolder}/${listName} says which these are, and keeps what files cannot hold: headers, ends, and content types that the name does not say. Keep it with the files: \`backpack import\` gives all of it back.`,
    '',
    'A line of JSON has name, sizeBytes, contentType, version, checksum (CRC-32, hex), modifiedAt, if the blob has them headers and expiresAt, and dataBase64.',
  ].join('\n'),
  load: async () => (await import('../run/export.js')).runExportCommand,
}
