// `retention`: shows the setting, or changes it and waits until the stores have it.
import {
  type BackupRecord,
  changeRetention,
  type ClusterWatch,
  describeShortening,
  nameOfStore,
  processActor,
  readBackupRecords,
  readRetention,
  type RetentionChange,
  setRetention,
} from '@backpack/cluster-model'
import {
  requireConsent,
  keepingArgument,
  durationArgument,
  parseArguments,
  printJson,
  printLine,
  showName,
} from '@backpack/command-line'
import {
  defaultRetention,
  describePeriod,
  effectiveRetention,
  messageOf,
  type Retention,
} from '@backpack/protocol'
import { countOf, formatBytes, pollUntil } from '@backpack/system'
import * as z from 'zod'
import { type ClusterArguments } from '../cluster-options.js'
import { editShape, printReport } from '../run-edit.js'
import { collectRetention, describeDeviation, renderRetention } from '../status/collect-retention.js'
import { figuresIn, queryStats } from '../../disks/query-stats.js'
import { type Server, withServer } from '../with-server.js'

const waitMsMax = 20_000
const pollMs = 200

const schema = z
  .object({
    default: z.boolean(),
    keepDeleted: keepingArgument.optional(),
    eraseAfter: durationArgument.optional(),
    ...editShape,
    yes: z.boolean().default(false),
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
  const showOrChange = async (server: Server) => {
    const { tree } = server
    const watch = await server.watch()
    if (change.keepDeletedMs === undefined && change.eraseAfterMs === undefined) {
      // The snapshot would show a setting that cannot be read as none.
      const setting = await readRetention(tree)
      const status = await queryRetention(watch, setting, signal)
      const thresholds = setting?.thresholds
      const emptied = Object.entries(thresholds ?? {}).map(
        ([namespace, { percent }]) =>
          `The trash of ${namespace} was last emptied with a threshold of ${percent} % garbage`,
      )
      if (args.json) printJson({ ...status, ...(thresholds && { thresholds }) })
      else
        for (const line of [...renderRetention(status, watch.snapshot), ...emptied]) printLine(showName(line))
      return
    }
    const { dryRun } = args
    const [present, backups] = [await readRetention(tree), await readBackupRecords(tree)]
    const losses = [
      await describeLoss(args, { present, change }, signal),
      describeShorterBackups(backups, present, change),
    ]
    const unasked = await requireConsent(
      losses.filter((loss) => loss !== undefined),
      args,
      signal,
    )
    const report = await setRetention(tree, change, { dryRun, signal, actor: processActor('command') })
    const warnings = dryRun ? [] : await awaitStores(server, await readRetention(tree), signal)
    printReport({ ...report, warnings: [...unasked, ...report.warnings, ...warnings] }, args)
  }
  await withServer(args, showOrChange, { signal })
}

/**
 * What the change discards, as a sentence without a full stop. Undefined unless it shortens the retention. A stopped server is
 * closed again, so that it can start while the user thinks about the answer.
 */
async function describeLoss(
  args: ClusterArguments,
  { present, change }: { readonly present: Retention | undefined; readonly change: RetentionChange },
  signal: AbortSignal,
): Promise<string | undefined> {
  const shortening = describeShortening(present, change)
  if (shortening === undefined) return undefined
  const { keepDeletedMs = 0 } = effectiveRetention(changeRetention(present, change, 0))
  const untilMs = keepDeletedMs === 0 ? undefined : Date.now() - keepDeletedMs
  let versions = 0
  let sizeBytes = 0
  try {
    await withServer(
      args,
      async (server) => {
        const core = await server.core()
        for (const name of core.snapshot().buckets.keys()) {
          for await (const entry of await core.bucket(name).listTrash({ untilMs, signal })) {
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

/** A sentence without a full stop, if the erasure period would end generations that a target keeps now. */
function describeShorterBackups(
  backups: readonly BackupRecord[],
  present: Retention | undefined,
  change: RetentionChange,
): string | undefined {
  // A generation has the trash of its time, and the bytes that are not overwritten yet.
  const lastsMs = (setting: Retention | undefined) => {
    const { eraseAfterMs = Infinity, keepDeletedMs = 0 } = effectiveRetention(setting)
    return Math.min(eraseAfterMs / 2, eraseAfterMs - keepDeletedMs)
  }
  const afterMs = lastsMs(changeRetention(present, change, 0))
  const targets = backups.flatMap(({ target, keepsMs, isKeepChosen, generations = 1 }) => {
    const keptMs = keepsMs ?? (generations > 1 ? Infinity : 0)
    return isKeepChosen !== true && afterMs < Math.min(keptMs, lastsMs(present)) ? target : []
  })
  if (targets.length === 0) return undefined
  return `This shortens the history of the backups in ${targets.join(', ')}: a generation may end after ${describePeriod(Math.floor(afterMs))}`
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

/** Returns warnings. A stopped server is opened, so that its stores have the setting even if one is used alone next. */
async function awaitStores(
  server: Server,
  retention: Retention | undefined,
  signal: AbortSignal,
): Promise<string[]> {
  const warnings: string[] = []
  const opened = await server.openIfStopped().catch((error: unknown) => {
    signal.throwIfAborted()
    warnings.push(`The change is saved, but the stores could not be opened (${messageOf(error)})`)
    return undefined
  })
  // The ports of local stores may just have changed.
  const watch = opened?.coordinator ?? (await server.watch())
  let lacking: string[] = []
  const areUpToDate = async () => {
    const status = await queryRetention(watch, retention, signal)
    lacking = status.stores.flatMap((store) =>
      store.state === 'unreachable'
        ? `${nameOfStore(watch.snapshot, 'Store', store.id)} is unreachable, and gets the setting when it returns`
        : (describeDeviation(status, store, watch.snapshot) ?? []),
    )
    return status.stores.every(({ state }) => state !== 'behind')
  }
  await pollUntil(areUpToDate, { everyMs: pollMs, withinMs: waitMsMax, signal })
  return [...warnings, ...lacking]
}
