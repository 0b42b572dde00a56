import { type Command, quietOption } from '@backpack/command-line'
import { listName, ownFolder } from '@backpack/transfer'

/** @backpack/server adds the form for buckets, and describes the arguments of both. */
export const exportCommand: Omit<Command, 'describe'> = {
  usage: 'export <directory> <target>',
  options: {
    format: {
      choices: ['directory', 'ndjson'],
      default: 'directory',
      describe: 'directory: one file per blob, with its name as the path; ndjson: one line of JSON per blob',
    },
    after: { type: 'string', describe: 'Resume an earlier export from the cursor that it printed' },
    keep: { type: 'boolean', default: false, describe: 'Never overwrite existing files' },
    replace: {
      type: 'boolean',
      default: false,
      describe: 'Always overwrite existing files, even newer ones',
    },
    ...quietOption,
  },
  examples: [
    ['$0 export ./store ./photos', 'Write every blob of a single store as a file below ./photos'],
    ['$0 export ./store all.ndjson --format ndjson', 'Write names, metadata and data into one file'],
    ['$0 export ./store - --format ndjson | gzip > new.gz', 'Export to a pipe (use set -o pipefail)'],
    ['$0 export ./store ./photos --after 1:4096', 'Resume an interrupted export'],
  ],
  epilogue: [
    `A blob is written below ${ownFolder}/ in the target if its name is not a valid path (such as ../a, or a beside a/b), if the file system rejects the name or confuses it with another, or if the existing file is newer or was not written by an export.`,
    '',
    `${ownFolder}/${listName} lists these blobs and holds the metadata that files cannot: headers, expiry times, and content types that differ from the extension. Keep it with the files, so that \`backpack import\` can restore everything.`,
    '',
    'Each line of JSON contains name, sizeBytes, contentType, version, checksum (CRC-32, hex), modifiedAt, dataBase64 and, if the blob has them, headers and expiresAt.',
  ].join('\n'),
  load: async () => (await import('../run/export.js')).runExportCommand,
}
