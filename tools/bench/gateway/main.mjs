// `npm run bench:gateway`: measures what access control and signatures cost. It compares reads and uploads through the gateway
// with those through the coordinator's listener of 2013. Both are in one process. ZooKeeper, Redis and the replicator are real
// and at work.
import { loadOptions } from '../cluster/options.mjs'
import { runBench } from '../run-bench.mjs'
import { measureGets, measurePuts } from './rows.mjs'
import { startSystem } from './system.mjs'

const footnote = `ours: through the gateway or S3; theirs: PUT and GET /1:name on the plain listener of the same process, a shard without an ACL.
Medians over the runs; ratio: median of the ratios of each round (A B C A B C …), the first round is for warming.
CPU is user and system time of the coordinator's process by /proc, divided by requests; each blob has 20 KB. The stores leave it
to the system when to sync (--durability os): the disk is not what is measured.`

await runBench({
  ...loadOptions('bench:gateway'),
  footnote,
  programs: () => ['wrk', 'redis', 'zookeeper'],
  startSystem,
  measure: async (context) => ({ lines: [...(await measureGets(context)), ...(await measurePuts(context))] }),
})
