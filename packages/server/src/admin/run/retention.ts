// `retention`: shows the setting, or changes it and waits until the stores have it.
import {
  changeRetention,
  type ClusterWatch,
  describeShortening,
  type RetentionChange,
  processActor,
  readRetention,
  setRetention,
} from '@backpack/cluster-model'
import {
  CliError,
  confirm,
  countOf,
  formatBytes,
  keepingArgument,
  durationArgument,
  parseArguments,
  printJson,
  printLine,
  showName,
} from '@backpack/command-line'
import { defaultRetention, effectiveRetention, messageOf, type Retention } from '@backpack/protocol'
import { sleep } from '@backpack/system'
import * as z from 'zod'
import { type ClusterArguments, storeNamer, withWatch } from '../cluster-options.js'
import { editShape, printReport } from '../run-edit.js'
import { collectRetention, describeDeviation, renderRetention } from '../status/collect-retention.js'
import { figuresIn, queryStats } from '../status/query-stats.js'
import { openIfStopped } from '../stopped-server.js'
import { withCore } from '../with-core.js'

const waitMsMax = 20_000
const pollMs = 200

const schema = z
  .object({
    default: z.boolean(),
    keepDeleted: keepingArgument.optional(),
    eraseAfter: durationArgument.optional(),
    yes: z.boolean().default(false),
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
    const loss = await describeLoss(args, { present: await readRetention(tree), change }, signal)
    const asks = loss !== undefined && !dryRun && !args.yes && !args.json
    const answer = asks ? await confirm(`${loss}. Continue?`, signal) : undefined
    if (answer === false) throw new CliError('Nothing was changed.')
    const unasked = loss === undefined || answer === true ? [] : [loss]
    const report = await setRetention(tree, change, { dryRun, signal, actor: processActor('command') })
    const warnings = dryRun ? [] : await awaitStores(args, watch, await readRetention(tree), signal)
    printReport(
      {
        ...report,
        warnings: [...unasked, ...report.warnings, ...warnings.map(storeNamer(args, watch.snapshot))],
      },
      args,
    )
  })
}

/** What the change discards, as a sentence without a full stop. Undefined unless it shortens the retention. */
async function describeLoss(
  args: ClusterArguments,
  { present, change }: { readonly present: Retention | undefined; readonly change: RetentionChange },
  signal: AbortSignal,
): Promise<string | undefined> {
  const shortening = describeShortening(present, change)
  if (shortening === undefined) return undefined
  const { keepDeletedMs = 0 } = effectiveRetention(changeRetention(present, change, 0))
  const untilMs = keepDeletedMs === 0 ? Infinity : Date.now() - keepDeletedMs
  let [versions, sizeBytes] = [0, 0]
  try {
    await withCore(
      args,
      async (core) => {
        for (const name of core.snapshot().buckets.keys()) {
          for await (const entry of await core.bucket(name).listTrash({ signal })) {
            if (entry.replacedAtMs > untilMs) continue
            versions++
            sizeBytes += entry.sizeBytes
          }
        }
      },
      { signal },
    )
  } catch {
    // A full disk or a store that is down must not prevent the change.
    signal.throwIfAborted()
    return `${shortening}. The trash could not be counted`
  }
  return `${shortening}: at present ${countOf(versions, 'version')}, ${formatBytes(sizeBytes)}`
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
      await sleep(pollMs, { signal })
    }
  } finally {
    await server?.close()
  }
}
