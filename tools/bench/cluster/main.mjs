// `npm run bench:cluster`: compares PUT and GET through the coordinator with those straight to a store, through a bare proxy and
// through another checkout. It also fills an empty store again, and watches a cluster at rest. All daemons are real.
import { rowOptions, runBench, wholeNumber } from '../run-bench.mjs'
import { withScope } from '../scope.mjs'
import { measureBuckets } from './buckets.mjs'
import { loadOptions } from './options.mjs'
import { measureRefill } from './refill.mjs'
import { measureRest } from './rest.mjs'
import { measureGets, measureLarge, measurePuts } from './rows.mjs'

const footnote = `ours: through the coordinator; medians over the runs; ratio: median of the ratios of each round (A B C A B C …).
CPU is user and system time by /proc, divided by photos. That of a cluster is of all its daemons, also ZooKeeper and Redis.`

const rows = {
  put: measurePuts,
  get: measureGets,
  large: measureLarge,
  refill: measureRefill,
  rest: measureRest,
  buckets: measureBuckets,
}
const only = Object.keys(rows).join(',')
const ownUsage = `
  --only ROWS       some rows only (all: ${only})
  --earlier DIR     compare with the cluster of this checkout, which must be built
  --refill N        photos that a lost node gets again; each takes 41 KB of disk (50000)`
const { usage, flags, parse } = loadOptions('bench:cluster', ownUsage)

await runBench({
  usage,
  footnote,
  flags: { ...flags, only, earlier: undefined, refill: '50000' },
  parse: (values) => ({
    ...rowOptions(values, rows),
    refill: wholeNumber(values, 'refill', 10_000, 1_000_000),
    ...parse(values),
  }),
  programs: () => ['wrk', 'redis', 'zookeeper'],
  async measure(context) {
    const lines = []
    for (const key of context.only) {
      context.say(`\n• ${key}`)
      lines.push(...(await withScope((scope) => rows[key](context, scope))))
    }
    return { lines }
  },
})
