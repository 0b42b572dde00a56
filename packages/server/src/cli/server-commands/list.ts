// `backpack list`, for a bucket of a server or for a single store.
import { type Command, fileOption } from '@backpack/command-line'
import { listCommand as storeList } from '@backpack/store/internal'
import { loadOwnerWork } from './load-work.js'
import { type Given, meansStore } from './server-or-store.js'

export const listCommand: Command = {
  ...storeList,
  describe: 'List the objects of a bucket',
  positionals: {
    directory: {
      type: 'string',
      describe: 'BUCKET, BUCKET/PREFIX, or the data directory of a single store, which may be running',
    },
  },
  options: { ...fileOption, ...storeList.options },
  examples: [
    ['$0 list photos', 'List a bucket of the server in ./data, running or not'],
    ['$0 list photos/2026/ --delimiter / --long', 'List one folder of it, with sizes and times'],
    ...storeList.examples,
  ],
  epilogue: `If a single store has the same name as a bucket, add --file to list the bucket.\n\n${storeList.epilogue}`,
  load: async () => async (given, signal) => {
    const work = await (meansStore(given as Given) ? storeList.load() : loadOwnerWork('list'))
    return work(given, signal)
  },
}
