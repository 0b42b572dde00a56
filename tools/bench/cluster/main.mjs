// `npm run bench:cluster`: compares PUT and GET through the coordinator with those straight to a store, through a bare proxy and
// through another checkout. It also fills an empty store again, and watches a cluster at rest. All daemons are real.
import { rowOptions, runBench, wholeNumber } from '../run-bench.mjs'
import { withScope } from '../scope.mjs'
import { blobBytes, runStride } from '../store/blobs.mjs'
import { measureBuckets } from './buckets.mjs'
import { loadOptions } from './options.mjs'
import { measureRefill } from './refill.mjs'
import { measureRest } from './rest.mjs'
import { measureRewind } from './rewind.mjs'
import { measureShards, shardedPhotos } from './shards.mjs'
import { large, measureGets, measureLarge, measurePuts } from './rows.mjs'

const footnote = `ours: through the coordinator; medians over the runs; ratio: median of the ratios of each round (A B C A B C …).
CPU is user and system time by /proc, divided by photos. That of a cluster is of all its daemons, also ZooKeeper and Redis.`

const rows = {
  put: measurePuts,
  get: measureGets,
  large: measureLarge,
  refill: measureRefill,
  rest: measureRest,
  buckets: measureBuckets,
  rewind: measureRewind,
  shards: measureShards,
}
const only = 'put,get,large,refill,buckets'
const ownUsage = `
  --only ROWS       some rows only (${only}); rest, an idle cluster, rewind and shards each take some minutes more
  --earlier DIR     compare with the cluster of this checkout, which must be built
  --uploads N       the most that one run stores (15000)
  --refill N        photos that a lost node gets again; each takes 41 KB of disk (50000)
  --rewound N       photos that backpack rewind brings back; each takes 42 KB of disk (100000)`
const { usage, flags, parse } = loadOptions('bench:cluster', ownUsage)

await runBench({
  usage,
  footnote,
  flags: { ...flags, only, earlier: undefined, uploads: '15000', refill: '50000', rewound: '100000' },
  parse: (values) => ({
    ...rowOptions(values, rows),
    uploads: wholeNumber(values, 'uploads', 1_000, runStride - 1),
    refill: wholeNumber(values, 'refill', 10_000, 1_000_000),
    rewound: wholeNumber(values, 'rewound', 1_000, 1_000_000),
    ...parse(values),
  }),
  programs: () => ['wrk', 'redis', 'zookeeper'],
  needs({ only, earlier, runs, blobs, uploads, refill, rewound }) {
    const clusters = earlier === undefined ? 1 : 2
    /** Of the clusters and the lone store, which the proxy fills too. */
    const copies = 2 * clusters + 1
    /** @type {Record<string, number>} */
    const bytes = {
      put: (copies + 1) * (runs + 1) * uploads * blobBytes,
      get: copies * blobs * blobBytes,
      large: copies * (runs + 1) * large.count * large.photoBytes,
      refill: 2 * refill * blobBytes,
      shards: 4.2 * (runs + 1) * shardedPhotos * blobBytes,
      rewind: 2.1 * rewound * blobBytes,
    }
    return { memoryBytes: clusters * 1.5e9, diskBytes: 1e9 + Math.max(...only.map((key) => bytes[key] ?? 0)) }
  },
  async measure(context) {
    const lines = []
    for (const key of context.only) {
      context.say(`\n• ${key}`)
      lines.push(...(await withScope((scope) => rows[key](context, scope))))
    }
    return { lines }
  },
})
