import { exitCodes, parseArguments, printJson, printLine, redisAccessArguments } from '@backpack/command-line'
import { setTimeout as sleep } from 'node:timers/promises'
import * as z from 'zod'
import { clusterShape, describeAddress, withWatch } from '../cluster-options.js'
import { LazyQueue } from '../queue-access.js'
import { type ClusterStatus, collectStatus } from '../status/collect-status.js'
import { renderStatus } from '../status/render-status.js'

const redrawMs = 2_000
/** Overwrites the old screen and clears the rest. Clearing it first would flicker. */
const home = '\u001b[H'
const clearLine = '\u001b[K'
const clearBelow = '\u001b[J'

const schema = z.object({
  watch: z.boolean(),
  json: z.boolean(),
  ...clusterShape,
  ...redisAccessArguments,
})

export async function runStatus(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { watch: again, json, ...args } = parseArguments(schema, given)
  return withWatch(args, async (watch, tree, address) => {
    const queue = new LazyQueue(watch, args)
    const collect = () => {
      const cluster = describeAddress(address)
      return collectStatus({ cluster, tree, watch, openQueue: () => queue.open(), signal })
    }
    try {
      const show = json ? printJson : again && process.stdout.isTTY ? redraw : print
      if (!again) {
        show(await collect())
        return exitCodes.done
      }
      await repeat(async () => show(await collect()), signal)
      return exitCodes.done
    } finally {
      await queue.close()
    }
  })
}

/** Repeats until `signal` is aborted, which is the normal end. */
async function repeat(work: () => Promise<void>, signal: AbortSignal): Promise<void> {
  try {
    while (!signal.aborted) {
      await work()
      await sleep(redrawMs, undefined, { signal })
    }
  } catch (error) {
    if (!signal.aborted) throw error
  }
}

function print(status: ClusterStatus): void {
  for (const line of renderStatus(status)) printLine(line)
}

function redraw(status: ClusterStatus): void {
  const lines = renderStatus(status, { problemsFirst: true }).slice(0, process.stdout.rows - 1)
  process.stdout.write(`${home}${lines.map((line) => `${line}${clearLine}\n`).join('')}${clearBelow}`)
}
