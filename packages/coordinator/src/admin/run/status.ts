import type { ClusterSnapshot } from '@backpack/cluster-model'
import { exitCodes, parseArguments, printJson, printLine, redisAccessArguments } from '@backpack/command-line'
import { resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import * as z from 'zod'
import { clusterShape, describeAddress, withWatch } from '../cluster-options.js'
import { LazyQueue } from '../queue-access.js'
import { collectStatus } from '../status/collect-status.js'
import { renderStatus, renderStopped } from '../status/render-status.js'
import { stoppedDirectoryOf } from '../stopped-server.js'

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
    const show = async () => {
      const cluster = describeAddress(address)
      const status = await collectStatus({ cluster, tree, watch, openQueue: () => queue.open(), signal })
      const directory = stoppedDirectoryOf(address, watch.snapshot)
      if (json) return printJson({ ...status, ...(directory !== undefined && { isStopped: true }) })
      const redraws = again && process.stdout.isTTY
      const lines =
        directory !== undefined && args.program === 'backpack'
          ? renderStopped(status, { directory, absences: await findAbsences(directory, watch.snapshot) })
          : renderStatus(status, { problemsFirst: redraws })
      if (redraws) redraw(lines)
      else for (const line of lines) printLine(line)
    }
    try {
      await (again ? repeat(show, signal) : show())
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

async function findAbsences(directory: string, snapshot: ClusterSnapshot): Promise<Map<string, string>> {
  const { localStoresIn, whyAbsent } = await import('../../server/local-stores.js')
  const absences = new Map<string, string>()
  for (const store of localStoresIn({ snapshot })) {
    const absence = await whyAbsent(resolve(directory, store.directory), store)
    if (absence !== undefined) absences.set(store.id, absence)
  }
  return absences
}

function redraw(all: readonly string[]): void {
  const lines = all.slice(0, process.stdout.rows - 1)
  process.stdout.write(`${home}${lines.map((line) => `${line}${clearLine}\n`).join('')}${clearBelow}`)
}
