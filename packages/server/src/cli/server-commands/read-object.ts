// `backpack get` and `backpack info`, for an object of a server or for a blob of a single store.
import { type Command, fileOption } from '@backpack/command-line'
import { getCommand as storeGet, infoCommand as storeInfo } from '@backpack/store/internal'
import { loadOwnerWork } from './load-work.js'
import { objectOrDirectory, serverOrStore } from './server-or-store.js'

export const getCommand: Command = {
  ...storeGet,
  describe: 'Download an object',
  positionals: {
    name: { type: 'string', describe: 'BUCKET/KEY, or with --url the name of a blob in a single store' },
  },
  options: { ...fileOption, ...storeGet.options },
  examples: [
    ['$0 get photos/cat.jpg --output cat.jpg', 'Download from the server in ./data'],
    ...storeGet.examples,
  ],
  load: async () => serverOrStore({ server: () => loadOwnerWork('get'), store: storeGet.load }),
}

export const infoCommand: Command = {
  ...storeInfo,
  usage: 'info <directory> [name]',
  describe: 'Show an object, and verify it',
  positionals: {
    directory: {
      type: 'string',
      describe: 'BUCKET/KEY, or the data directory of a server or a single store, which may be running',
    },
    name: { type: 'string', describe: 'After a directory: BUCKET/KEY, or the name of a blob' },
  },
  options: { ...fileOption, ...storeInfo.options },
  examples: [['$0 info photos/cat.jpg', 'Show an object of the server in ./data'], ...storeInfo.examples],
  load: async () => objectOrDirectory({ server: () => loadOwnerWork('info'), store: storeInfo.load }),
}
