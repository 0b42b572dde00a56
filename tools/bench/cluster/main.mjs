// `npm run bench:cluster`: compares PUT and GET through the coordinator with those straight to a store, through a bare proxy and
// through an earlier release. It also fills an empty store again, and watches a cluster at rest. All daemons are real.
import { resolve } from 'node:path'
import { chosenRows, wholeNumber } from '../store/options.mjs'
import { measureBuckets } from './buckets.mjs'
import { measureRefill } from './refill.mjs'
import { measureRest } from './rest.mjs'
import { measureGets, measureLarge, measurePuts } from './rows.mjs'
import { runBench } from './run-bench.mjs'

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
const rowKeys = Object.keys(rows)

/** @type {import('./options.mjs').OwnOptions} */
const own = {
  usage: `
  --only ROWS       some rows only (all: ${rowKeys.join(',')})
  --earlier DIR     compare with the cluster of this checkout, which must be built
  --refill N        photos that a lost node gets again; each takes 41 KB of disk (50000)`,
  options: {
    only: { type: 'string', default: rowKeys.join(',') },
    earlier: { type: 'string' },
    refill: { type: 'string', default: '50000' },
  },
  parse: (values) => ({
    only: chosenRows(values.only, rowKeys),
    ...(values.earlier === undefined ? {} : { earlier: resolve(values.earlier) }),
    refill: wholeNumber(values, 'refill', { min: 10_000, max: 1_000_000 }),
  }),
}

async function measure(context) {
  const lines = []
  for (const key of context.only) {
    context.say(`\n• ${key}`)
    lines.push(...(await rows[key](context)))
  }
  return lines
}

await runBench({ name: 'bench:cluster', footnote, own, measure })
