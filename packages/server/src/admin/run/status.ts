import {
  exitCodes,
  parseArguments,
  printJson,
  printLine,
  printLines,
  redisAccessArguments,
  usageError,
} from '@backpack/command-line'
import { describeCopies, layoutOf } from '@backpack/coordinator/internal'
import { sleep } from '@backpack/system'
import { dirname } from 'node:path'
import * as z from 'zod'
import { clusterShape } from '../cluster-options.js'
import type { ServerView } from '../disks/survey-disks.js'
import { collectStatus } from '../status/collect-status.js'
import { type OwnerView, renderStatus } from '../status/render-status.js'
import { renderCheck } from '../status/render-verdict.js'
import { withServer } from '../with-server.js'

const redrawMs = 2_000
/** Overwrites the old screen and clears the rest. Clearing it first would flicker. */
const home = '\u001b[H'
const clearLine = '\u001b[K'
const clearBelow = '\u001b[J'

const schema = z.object({
  watch: z.boolean(),
  check: z.boolean().default(false),
  verbose: z.boolean().default(false),
  json: z.boolean(),
  ...clusterShape,
  ...redisAccessArguments,
})

export async function runStatus(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { watch: again, check, verbose, json, ...args } = parseArguments(schema, given)
  if (again && check) throw usageError('Give --watch or --check, not both.')
  if (verbose && check) throw usageError('Give --verbose or --check, not both.')
  return withServer(args, async (server) => {
    const { address } = server
    const watch = await server.watch()
    await server.refuseOtherProtocol()
    let hasProblems = false
    const show = async () => {
      const status = await collectStatus(server, signal)
      const { snapshot } = watch
      const directory = 'file' in address && snapshot.setup !== 'daemons' ? dirname(address.file) : undefined
      const isRunning = (await server.stoppedDirectory()) === undefined
      const owner =
        directory !== undefined && args.program === 'backpack' && (check ? isRunning : !json)
          ? await describeDisks({ tree: server.tree, snapshot, directory, isRunning, signal }, verbose)
          : undefined
      const seen = { disks: owner?.disks ?? [], stoppedDirectory: isRunning ? undefined : directory }
      const problems = check ? renderCheck(status, snapshot, seen) : []
      hasProblems = problems.length > 0
      if (json) return printJson({ ...status, ...(!isRunning && { isStopped: true }) })
      if (check) return printLines(problems, signal)
      const lines = renderStatus(status, { verbose, owner, model: snapshot })
      if (again && process.stdout.isTTY) redraw(lines)
      else for (const line of lines) printLine(line)
    }
    await (again ? repeat(show, signal) : show())
    return hasProblems ? exitCodes.failed : exitCodes.done
  })
}

/** Repeats until `signal` is aborted, which is the normal end. */
async function repeat(work: () => Promise<void>, signal: AbortSignal): Promise<void> {
  try {
    while (!signal.aborted) {
      await work()
      await sleep(redrawMs, { signal })
    }
  } catch (error) {
    if (!signal.aborted) throw error
  }
}

async function describeDisks(server: ServerView, verbose: boolean): Promise<OwnerView> {
  // Imported only here, because it loads the HTTP server of the stores.
  const { renderDisks, summariseDisks, surveyDisks, unavailableIn } = await import('../disks/survey-disks.js')
  const { snapshot, directory, isRunning } = server
  const disks = await surveyDisks(server, [], redrawMs)
  return {
    directory,
    isRunning,
    disks,
    diskLines: verbose ? renderDisks(disks) : summariseDisks(disks),
    copies: describeCopies(layoutOf(snapshot, directory), unavailableIn(disks)),
  }
}

function redraw(all: readonly string[]): void {
  const lines = all.slice(0, process.stdout.rows - 1)
  process.stdout.write(`${home}${lines.map((line) => `${line}${clearLine}\n`).join('')}${clearBelow}`)
}
