// `npm run bench:events`: how soon events arrive, and what a target or an origin costs a bucket and its neighbors.
import { rowOptions, runBench, wholeNumber } from '../run-bench.mjs'
import { withScope } from '../scope.mjs'
import { blobBytes } from '../store/blobs.mjs'
import { rows, uploadsMax } from './rows.mjs'
import { stuckEvents } from './servers.mjs'

const flags = { only: 'target,down,neighbor', rival: 'none', earlier: undefined, runs: '3', seconds: '2' }

const usage = `Usage: npm run bench:events -- [options]
  --only ROWS       of ${Object.keys(rows).join(', ')} (${flags.only})
  --rival minio     also measure MinIO in the row target; it comes from PATH, or else from conda-forge
  --earlier DIR     compare the row origin with this checkout, which must be built
  --runs N          rounds; a figure is the median over them (${flags.runs})
  --seconds N       length of one run; uploads also end after ${uploadsMax} (${flags.seconds})`

const footnote = `Medians over the runs; ratio: median of the ratios of each round (A B A B …). Requests are presigned, on 32 connections.
CPU is user and system time of the server by /proc, until all events have arrived, divided by requests.
A delay is the time from the response to an upload until its event arrives. The hanging receiver has ${stuckEvents} events waiting.`

await runBench({
  usage,
  footnote,
  flags,
  parse(values) {
    const rival = String(values['rival'])
    if (rival !== 'none' && rival !== 'minio') throw new TypeError(`--rival: minio or none, not ${rival}`)
    return {
      ...rowOptions(values, rows),
      rival,
      runs: wholeNumber(values, 'runs', 1, 40),
      seconds: wholeNumber(values, 'seconds', 1, 60),
    }
  },
  programs: ({ rival }) => (rival === 'minio' ? ['wrk', 'minio'] : ['wrk']),
  // The row target has the most uploads: eight runs in a round, with MinIO.
  needs: ({ runs }) => ({ memoryBytes: 1.5e9, diskBytes: 8 * (runs + 1) * uploadsMax * blobBytes }),
  async measure(context) {
    /** @type {import('../types.js').Line[]} */
    const lines = []
    for (const key of context.only) {
      context.say(`• ${key}`)
      lines.push(...(await withScope((scope) => rows[key](context, scope))))
    }
    return { lines }
  },
})
