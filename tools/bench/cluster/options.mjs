// The arguments that the benchmarks of the cluster, the gateway and the image server share.
import { wholeNumber } from '../run-bench.mjs'

/** @param {string} name of the script in package.json */
export const loadOptions = (name, ownUsage = '') => ({
  usage: `Usage: npm run ${name} -- [options]${ownUsage}
  --blobs N         blobs that are read, 20 KB each (20000)
  --runs N          rounds; a figure is the median over them (3)
  --seconds N       length of one run (3)
  --connections N   of the load generator (32)`,
  flags: { blobs: '20000', runs: '3', seconds: '3', connections: '32' },
  parse: (/** @type {import('../types.js').Flags} */ values) => ({
    blobs: wholeNumber(values, 'blobs', 1_000, 900_000),
    runs: wholeNumber(values, 'runs', 1, 40),
    seconds: wholeNumber(values, 'seconds', 1, 60),
    connections: wholeNumber(values, 'connections', 1, 512),
  }),
})
