// `retention`: shows the setting, or changes it and waits until the stores have it.
import { type ClusterWatch, processActor, readRetention, setRetention } from '@backpack/cluster-model'
import { durationArgument, parseArguments, printJson, printLine, showName } from '@backpack/command-line'
import { defaultRetention, messageOf, type Retention } from '@backpack/protocol'
import { setTimeout as sleep } from 'node:timers/promises'
import * as z from 'zod'
import { type ClusterArguments, storeNamer, withWatch } from '../cluster-options.js'
import { editShape, printReport } from '../run-edit.js'
import { collectRetention, describeDeviation, renderRetention } from '../status/collect-retention.js'
import { figuresIn, queryStats } from '../status/query-stats.js'
import { openIfStopped } from '../stopped-server.js'

const waitMsMax = 20_000
const pollMs = 200

const schema = z
  .object({
    default: z.boolean(),
    keepDeleted: durationArgument.optional(),
    eraseAfter: durationArgument.optional(),
    ...editShape,
  })
  .refine(
    (given) => !given.default || given.keepDeleted === undefined,
    'Give --default or --keep-deleted, not both',
  )
  .refine(({ keepDeleted = 0, eraseAfter = 0 }) => eraseAfter === 0 || keepDeleted < eraseAfter, {
    path: ['eraseAfter'],
    message: 'must be longer than --keep-deleted: erased objects cannot be restored',
  })

export async function runRetention(given: unknown, signal: AbortSignal): Promise<void> {
  const { default: isDefault, keepDeleted, eraseAfter, ...args } = parseArguments(schema, given)
  const change = { keepDeletedMs: keepDeleted, eraseAfterMs: eraseAfter, ...(isDefault && defaultRetention) }
  await withWatch(args, async (watch, tree) => {
    if (change.keepDeletedMs === undefined && change.eraseAfterMs === undefined) {
      // The snapshot would show a setting that cannot be read as none.
      const status = await queryRetention(watch, await readRetention(tree), signal)
      if (args.json) printJson(status)
      else for (const line of renderRetention(status)) printLine(showName(line))
      return
    }
    const { dryRun } = args
    const report = await setRetention(tree, change, { dryRun, signal, actor: processActor('command') })
    const warnings = dryRun ? [] : await awaitStores(args, watch, await readRetention(tree), signal)
    printReport(
      { ...report, warnings: [...report.warnings, ...warnings.map(storeNamer(args, watch.snapshot))] },
      args,
    )
  })
}

async function queryRetention(
  { snapshot }: Pick<ClusterWatch, 'snapshot'>,
  retention: Retention | undefined,
  signal: AbortSignal,
) {
  const stats = await queryStats(snapshot.servers.values(), signal)
  signal.throwIfAborted()
  return collectRetention({ ...snapshot, retention }, figuresIn(stats))
}

/** Returns warnings. A stopped server is opened, because 1.2.0 refuses its stores until they have received a cleared setting. */
async function awaitStores(
  args: ClusterArguments,
  watch: ClusterWatch,
  retention: Retention | undefined,
  signal: AbortSignal,
): Promise<string[]> {
  const warnings: string[] = []
  const server = await openIfStopped(args, { signal }).catch((error: unknown) => {
    signal.throwIfAborted()
    warnings.push(
      `The change is saved, but the stores could not be opened: ${messageOf(error).replace(/\.$/, '')}`,
    )
    return undefined
  })
  try {
    const deadlineMs = performance.now() + waitMsMax
    for (;;) {
      // The ports of local stores may just have changed.
      const status = await queryRetention(server?.coordinator ?? watch, retention, signal)
      if (performance.now() > deadlineMs || status.stores.every(({ state }) => state !== 'behind')) {
        const lacking = status.stores.flatMap((store) =>
          store.state === 'unreachable'
            ? `Server ${store.id} is unreachable, and gets the setting when it returns`
            : (describeDeviation(status, store) ?? []),
        )
        return [...warnings, ...lacking]
      }
      await sleep(pollMs, undefined, { signal })
    }
  } finally {
    await server?.close()
  }
}
