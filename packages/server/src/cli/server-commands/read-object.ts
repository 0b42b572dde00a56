// `backpack get` and `backpack info`, for an object of a server or for a blob of a single store.
import { type Command, fileOption } from '@backpack/command-line'
import { getCommand as storeGet, infoCommand as storeInfo } from '@backpack/store/internal'
import { loadOwnerWork } from './load-work.js'

export const getCommand: Command = {
  ...storeGet,
  describe: 'Download an object',
  positionals: { name: { type: 'string', describe: 'BUCKET/KEY, or the name of a blob in a single store' } },
  options: { ...fileOption, ...storeGet.options },
  examples: [
    ['$0 get photos/cat.jpg --output cat.jpg', 'Download from the server in ./data'],
    ...storeGet.examples,
  ],
  epilogue:
    'Without --file or --url, the command tries the single store at the default URL. If nothing listens there, it uses the server in BACKPACK_FILE or ./data.',
  load: () =>
    Promise.resolve(async (given, signal) => {
      const { file } = given as { file?: unknown }
      return (await (file === undefined ? storeGet.load() : loadOwnerWork('get')))(given, signal)
    }),
}

export const infoCommand: Command = {
  ...storeInfo,
  usage: 'info <directory> [name]',
  describe: 'Show an object, and verify it',
  positionals: {
    directory: {
      type: 'string',
      describe: 'BUCKET/KEY, or the data directory of a single store, which may be running',
    },
    name: { type: 'string', describe: 'Only for a single store: the name of the blob' },
  },
  options: { ...fileOption, ...storeInfo.options },
  examples: [['$0 info photos/cat.jpg', 'Show an object of the server in ./data'], ...storeInfo.examples],
  load: () =>
    Promise.resolve(async (given, signal) => {
      const { directory, name } = given as { directory: string; name?: string }
      if (name !== undefined) return (await storeInfo.load())(given, signal)
      return (await loadOwnerWork('info'))({ ...(given as object), name: directory }, signal)
    }),
}
