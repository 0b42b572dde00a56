// `npm run bench:gateway`: measures what access control and signatures cost. It compares reads and uploads through the gateway
// with those through the coordinator's listener of 2013. Both are in one process. ZooKeeper, Redis and the replicator are real
// and at work.
import { loadOptions } from '../cluster/options.mjs'
import { runBench, wholeNumber } from '../run-bench.mjs'
import { blobBytes, runStride } from '../store/blobs.mjs'
import { measureGets, measurePuts } from './rows.mjs'
import { startSystem } from './system.mjs'

const footnote = `ours: through the gateway or S3; theirs: PUT and GET /1:name on the plain listener of the same process, a shard without an ACL.
Medians over the runs; ratio: median of the ratios of each round (A B C A B C …), the first round is for warming.
CPU is user and system time of the coordinator's process by /proc, divided by requests; each blob has 20 KB. The stores leave it
to the system when to sync (--durability os): the disk is not what is measured.`

const ownUsage = `
  --uploads N       the most that one run stores (6000)`
const { usage, flags, parse } = loadOptions('bench:gateway', ownUsage)

await runBench({
  usage,
  footnote,
  flags: { ...flags, uploads: '6000' },
  parse: (values) => ({ ...parse(values), uploads: wholeNumber(values, 'uploads', 1_000, runStride - 1) }),
  // What is read lies on four stores, and twice in the bucket. Four kinds of uploads have two copies each.
  needs: ({ blobs, uploads, runs }) => ({
    memoryBytes: 1.5e9,
    diskBytes: 1e9 + (6 * blobs + 8 * (runs + 1) * uploads) * blobBytes,
  }),
  programs: () => ['wrk', 'redis', 'zookeeper'],
  startSystem,
  measure: async (context) => ({ lines: [...(await measureGets(context)), ...(await measurePuts(context))] }),
})
