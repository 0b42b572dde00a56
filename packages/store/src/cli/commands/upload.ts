import { clusterSecretOption, type Command, jsonOption, quietOption } from '@backpack/command-line'
import { defaultUrl, metadataOptions } from '@backpack/transfer'

export const uploadCommand: Command = {
  usage: 'upload <files..>',
  describe: 'Upload files to a running store',
  positionals: {
    files: {
      type: 'string',
      array: true,
      describe: 'Files; each is stored under its own name. - reads standard input',
    },
  },
  options: {
    url: { type: 'string', default: defaultUrl, describe: 'Where the store is' },
    name: { type: 'string', describe: 'Store the file, only one, under this name' },
    'content-type': { type: 'string', describe: "Default: by the file's extension" },
    'allow-empty': {
      type: 'boolean',
      default: false,
      describe: 'Store empty files, too. Without it they are refused, for most are cut off by accident',
    },
    ...metadataOptions,
    ...clusterSecretOption,
    ...jsonOption,
    ...quietOption,
  },
  examples: [
    ['$0 upload cat.jpg', 'Store cat.jpg as http://127.0.0.1:10001/cat.jpg'],
    ['$0 upload cat.jpg --name pets/1.jpg', 'Store it under another name'],
    ['$0 upload *.jpg --url http://10.0.0.5:10001', 'Store many, elsewhere'],
    ['$0 upload ticket.pdf --expire-after 30d', 'Store a file that is gone after 30 days'],
    ['echo hello | $0 upload - --name hello.txt', 'Store what another program prints'],
  ],
  load: async () => (await import('../run/upload.js')).runUpload,
}
