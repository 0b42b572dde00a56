import { clusterSecretOption, type Command, jsonOption, quietOption } from '@backpack/command-line'
import { defaultUrl, metadataOptions } from '@backpack/transfer'

export const uploadCommand: Command = {
  usage: 'upload <files..>',
  describe: 'Upload files to a running store',
  positionals: {
    files: {
      type: 'string',
      array: true,
      describe: 'The files to upload, each stored under its file name; - reads standard input',
    },
  },
  options: {
    url: { type: 'string', default: defaultUrl, describe: 'The URL of the store' },
    name: { type: 'string', describe: 'Store the file under this name; requires a single file' },
    'content-type': {
      type: 'string',
      describe: 'The content type to store; default: derived from the file extension',
    },
    'allow-empty': {
      type: 'boolean',
      default: false,
      describe: 'Accept empty files, which are otherwise rejected as probably truncated',
    },
    ...metadataOptions,
    ...clusterSecretOption,
    ...jsonOption,
    ...quietOption,
  },
  optionGroups: {
    'What to store': ['name', 'content-type', 'header', 'expire-after', 'allow-empty'],
    'Where to store it': ['url', 'cluster-secret-file'],
  },
  examples: [
    ['$0 upload cat.jpg', 'Store cat.jpg as http://127.0.0.1:10001/cat.jpg'],
    ['$0 upload cat.jpg --name pets/1.jpg', 'Store it under another name'],
    ['$0 upload *.jpg --url http://10.0.0.5:10001', 'Upload several files to another store'],
    ['$0 upload ticket.pdf --expire-after 30d', 'Store a file that expires after 30 days'],
    ['echo hello | $0 upload - --name hello.txt', 'Store what another program prints'],
  ],
  load: async () => (await import('../run/upload.js')).runUpload,
}
