import { describeRights, type NamedBucket, processActor, publicRightsOf } from '@backpack/cluster-model'
import {
  CliError,
  exitCodes,
  parseArguments,
  describeFuture,
  timeArgument,
  pathArgument,
  printJson,
  printLine,
  printNote,
  Progress,
  showName,
  usageError,
} from '@backpack/command-line'
import { codeOf, detailOf } from '@backpack/protocol'
import {
  auditedRewind,
  type Core,
  type LeftPrivate,
  type RewindOptions,
  type RewindReport,
} from '@backpack/coordinator/core'
import { formatBytes, formatLocalTime, lowerPriority } from '@backpack/system'
import * as z from 'zod'
import { type OpenSavedBucket, type WantedBucket, withSavedBucket } from '../../backup/names/saved-bucket.js'
import { targetShape, targetWords, withTarget } from '../../backup/open-target.js'
import { commandText, describeNamesakes, folderText } from '../command-text.js'
import { findBucket, folderArgument, type FoundBucket } from '../history/find-bucket.js'
import { describeLeftOut, findLeftOut, type LeftOutAdvice, type SearchedBackup } from '../history/left-out.js'
import { describeLeftPrivate } from '../history/left-private.js'
import { describeGranting, describeRecovery, planRecovery, recover } from '../history/recover-bucket.js'
import { renderPlan, renderResult } from '../history/render-rewind.js'
import { adviseGeneration } from '../measure-like-server.js'
import { type Server, withServer } from '../with-server.js'
import { coreShape } from '../cluster-options.js'

/** Some objects could not be returned to their earlier state. */
const incompleteExitCode = 3
/** From so many changes on, the command leaves the CPU to a server on the same machine. */
const manyChanges = 1_000

const schema = z.object({
  folder: folderArgument,
  to: timeArgument,
  yes: z.boolean(),
  deleteNewer: z.boolean(),
  restoreNewer: z.boolean().default(false),
  includeUncertain: z.boolean(),
  includeErased: z.boolean().default(false),
  verify: z.boolean().default(false),
  as: z.string().min(1, 'needs a name').optional(),
  fromBackup: pathArgument.optional(),
  ...targetShape,
  json: z.boolean(),
  ...coreShape,
})

/** `isNow`: --to is `now`, which for a backup means its latest state, whatever the clock has shown. */
type RewindArguments = z.output<typeof schema> & { readonly isNow: boolean }

export async function runRewind(given: unknown, signal: AbortSignal): Promise<number> {
  const args = { ...parseArguments(schema, given), isNow: (given as { to: string }).to.trim() === 'now' }
  const { fromBackup, to: toMs } = args
  if (fromBackup === undefined && (args.backupKeyFile ?? args.s3Endpoint ?? args.s3Region) !== undefined)
    throw usageError('backup-key-file, s3-endpoint, s3-region: only with --from-backup')
  if (fromBackup === undefined && args.verify) throw usageError('verify: only with --from-backup')
  if (args.deleteNewer && args.restoreNewer)
    throw usageError('Give --delete-newer or --restore-newer, not both.')
  if (args.includeErased && args.folder.prefix === '')
    throw usageError('include-erased: name the folder or the object, so that no other erasure is undone')
  const work = async (server: Server) => {
    const core = await server.core()
    // After a clock that was ahead, `trash list` shows times in the future.
    if (toMs > Math.max(Date.now(), (await core.versionTimes()).latestMs))
      throw usageError(`to: ${describeFuture(toMs, Date.now())}`)
    const found = await findBucket(core.tree, args.folder, args.isNow ? Infinity : toMs).catch(
      (error: unknown) => {
        if (fromBackup === undefined || !(error instanceof CliError)) throw error
        const add = commandText(args, ['bucket', 'add', args.folder.bucket])
        throw new CliError(error.message, { advice: `Create it first: ${add}` })
      },
    )
    if (fromBackup === undefined) return planAndRewind(core, args, { found, signal })
    const noted = new Set<string>()
    const noteOnce = (line: string) => {
      if (!noted.has(line)) printNote(line)
      noted.add(line)
    }
    const wanted: WantedBucket = {
      ...found,
      toMs: args.isNow ? Infinity : toMs,
      signal,
      onScan: () => noteOnce('The backup lacks a part of its catalogue, so its segments are read.'),
      onLostVolume: ({ id }) =>
        noteOnce(
          `Warning: The backup has lost the catalogue and the list of volume ${id}, so its objects are left out.`,
        ),
    }
    return withTarget(fromBackup, { ...args, signal, isReadOnly: true }, (target) => {
      const planAt = async (atMs: number) => {
        const toMs = (await core.versionTimes()).versionMsAt(atMs)
        return withSavedBucket(target, { ...wanted, toMs: atMs }, (saved) =>
          core.bucket(found.name).planRewind({ prefix: args.folder.prefix, toMs, signal }, saved),
        ).catch((error: unknown) => {
          // It only serves a hint, so a generation that lacks the bucket or is damaged must not fail the command.
          if (signal.aborted || !(error instanceof CliError || codeOf(error) !== undefined)) throw error
          return undefined
        })
      }
      return withSavedBucket(target, wanted, (saved) =>
        planAndRewind(core, args, { found, from: { ...saved, verifies: args.verify, planAt }, signal }),
      )
    })
  }
  try {
    return await withServer(args, work, { signal })
  } catch (error) {
    const isIncomplete = codeOf(error) === 'HISTORY_INCOMPLETE' && detailOf(error, 'isDuringMove') !== true
    throw isIncomplete && args.deleteNewer ? incompleteHistory(error, args) : error
  }
}

async function planAndRewind(
  core: Core,
  args: RewindArguments,
  { found, from, signal }: { found: FoundBucket; from?: SearchedBackup; signal: AbortSignal },
): Promise<number> {
  const { to: toMs, yes, deleteNewer, restoreNewer, includeUncertain, json } = args
  const times = await core.versionTimes()
  const inClockTime = (report: RewindReport) => ({
    ...report,
    toMs,
    startedAtMs: times.clockMsOf(report.startedAtMs),
  })
  const { prefix } = args.folder
  checkBucket(found, args)
  const recovery = found.removed && (await planRecovery(core, found.removed, args.as))
  const name = recovery?.name ?? found.name
  const folder = folderText(name, prefix)
  const leftPrivate: LeftPrivate[] = []
  const options = {
    prefix,
    toMs: times.versionMsAt(toMs),
    deleteNewer,
    restoreNewer,
    includeUncertain,
    includeErased: args.includeErased,
    signal,
    onLeftPrivate: (object: LeftPrivate) => void leftPrivate.push(object),
  }
  const showLeftPrivate = async (print: (line: string) => void) => {
    for await (const line of describeLeftPrivate(args, leftPrivate, { bucket: name, dryRun: !yes }))
      print(line)
  }
  const say = (lines: readonly string[]) => {
    if (!json) for (const line of lines) printLine(line)
  }
  const about = { bucket: name, prefix, recovery: recovery ?? null, backupAtMs: from?.createdAtMs }
  const findLeft = async (report: RewindReport) =>
    from === undefined || recovery !== undefined ? undefined : findLeftOut(args, from, report)
  const showPlan = (planned: RewindReport, leftOut?: LeftOutAdvice) => {
    const plan = inClockTime(planned)
    say([...renderPlan(folder, plan), ...(from === undefined ? [] : describeBackup(from, found, toMs))])
    const stripsSlashes = (recovery?.removed ?? core.snapshot().buckets.get(name))?.stripsSlashes
    if (stripsSlashes !== undefined && plan.sample.some((each) => each.name.startsWith('/')))
      printNote(
        'Warning: The bucket strips leading slashes now, so keys that begin with one are left out as unavailable. To get them, restore the backup into a new directory, export them, and import them here.',
      )
    if (json && (!yes || !plan.hasSpace))
      printJson({ dryRun: true, ...about, ...reportJson(plan, leftPrivate), leftOut })
    if (!plan.hasSpace) throw noSpace(plan)
  }

  const setbackMs = args.isNow ? undefined : times.setbackBefore(toMs)
  if (setbackMs !== undefined)
    printNote(
      `Warning: The clock was set back to ${formatLocalTime(setbackMs)}, so some changes after the chosen time may count as earlier. If the plan lacks them, choose a time before that one.`,
    )
  for (const problem of from?.problems ?? []) printNote(`Warning: ${problem}.`)
  if (from !== undefined && recovery === undefined) checkAcls(args, core.bucket(name).model(), from)
  if (recovery !== undefined) say(describeRecovery(recovery, core.snapshot().buckets.has(found.name)))
  if (!yes || recovery !== undefined) {
    const bucket = recovery === undefined ? core.bucket(name) : core.removedBucket(recovery.removed)
    const plan = await bucket.planRewind(options, from)
    const leftOut = await findLeft(plan)
    showPlan(plan, leftOut)
    if (!yes) {
      if (!json) await showLeftPrivate(printLine)
      const hasWork = recovery !== undefined || changesOf(plan) > 0
      say(
        hasWork
          ? ['Nothing was changed. To rewind, run:', `  ${repeatText(args)}`]
          : ['There is nothing to change.'],
      )
      say(describeLeftOut(plan, from, leftOut))
      return exitCodes.done
    }
  }
  if (recovery !== undefined) await recover(core, recovery, signal)
  leftPrivate.length = 0
  try {
    const onPlan = recovery === undefined ? showPlan : undefined
    const result = inClockTime(await rewind(core, args, { name, options, from, onPlan }))
    const undoToMs = changesOf(result) === 0 ? null : result.startedAtMs
    const leftOut = await findLeft(result)
    if (json) printJson({ dryRun: false, ...about, ...reportJson(result, leftPrivate), leftOut, undoToMs })
    say(renderResult(folder, result))
    if (!json) await showLeftPrivate(printLine)
    if (undoToMs !== null) say(describeUndo(args, folder, result))
    say(describeLeftOut(result, from, leftOut))
    if (result.restored + result.reverted > 0)
      say(await adviseGeneration(core.tree, args, folder).catch(() => []))
    return result.unknown + result.unavailable > 0 ? incompleteExitCode : exitCodes.done
  } catch (error) {
    // A repetition would take these objects for withdrawn ones.
    await showLeftPrivate(printNote)
    throw error
  } finally {
    // A repeated command finds a bucket that exists, and so does not say this.
    if (recovery !== undefined) for (const line of describeGranting(args, recovery)) printNote(line)
  }
}

interface Rewind {
  readonly name: string
  readonly options: RewindOptions
  readonly from: OpenSavedBucket | undefined
  readonly onPlan: ((plan: RewindReport) => void) | undefined
}

async function rewind(core: Core, args: RewindArguments, { name, options, from, onPlan }: Rewind) {
  let progress: Progress | undefined
  let shown = 0
  try {
    return await auditedRewind(
      core.tree,
      core.bucket(name),
      { actor: processActor('command'), onWarning: (warning) => printNote(`Warning: ${warning}.`) },
      {
        ...options,
        onPlan: (plan) => {
          onPlan?.(plan)
          if (changesOf(plan) >= manyChanges) lowerPriority()
          progress = new Progress({ label: 'rewinding', total: changesOf(plan), enabled: !args.json })
        },
        onProgress: ({ done, total }) => {
          progress?.setTotal(total)
          progress?.advance(done - shown)
          shown = done
        },
      },
      from,
    )
  } catch (error) {
    progress?.stop()
    if (progress !== undefined)
      printNote(`The rewind is unfinished. To continue it, run:\n  ${repeatText(args)}`)
    throw error
  } finally {
    progress?.stop()
  }
}

function checkBucket({ name, createdAtMs, removed, namesakes }: FoundBucket, args: RewindArguments): void {
  const { to: toMs, as } = args
  const [created, wanted] = [createdAtMs, toMs].map((timeMs) => formatLocalTime(timeMs))
  if ((toMs < createdAtMs && !args.isNow) || (removed !== undefined && toMs >= removed.removedAtMs)) {
    for (const line of describeNamesakes(args, namesakes)) printNote(line)
    if (removed !== undefined) {
      throw new CliError(
        `Bucket ${name} did not exist at ${wanted}: it was created at ${created}, and removed at ${formatLocalTime(removed.removedAtMs)}.`,
        {
          advice: `To see when its objects were deleted: ${commandText(args, ['trash', 'list', removed.namespace])}`,
        },
      )
    }
    printNote(`Warning: Bucket ${name} was created at ${created}, after the chosen time.`)
  }
  if (removed === undefined && as !== undefined && as !== name)
    throw new CliError(`Bucket ${name} exists, and --as only names a removed bucket.`)
}

function describeBackup(from: OpenSavedBucket, { name, namespace }: FoundBucket, toMs: number): string[] {
  const gap = ' Changes between it and the chosen time may be missing from it.'
  return [
    `The source is the backup of ${formatLocalTime(from.createdAtMs)}.${from.createdAtMs === toMs ? '' : gap}`,
    ...(from.namespace === namespace
      ? []
      : [
          `Its bucket ${name} is not this one. The objects get the keys and the public access of the present bucket.`,
        ]),
  ]
}

/** An ACL counts only under the setting that stored it. Throws instead of a rewind that could publish private objects. */
function checkAcls(args: RewindArguments, bucket: NamedBucket, { aclSettings = [] }: OpenSavedBucket): void {
  if (aclSettings.every(({ objectAcls }) => objectAcls?.id === bucket.objectAcls?.id)) return
  const problem = `The backup has object ACLs that do not apply in bucket ${bucket.name}.`
  const rights = publicRightsOf(bucket).filter(({ kind }) => ['write', 'read', 'variants'].includes(kind))
  if (rights.length === 0) return printNote(`Warning: ${problem} Its public objects can return as private.`)
  const risk = showName(
    `${problem} Its private objects can return as public, because anybody may ${describeRights(rights)}.`,
  )
  const advice = `The rewind is refused until the bucket has ACLs or is private. To turn them on and keep its present objects public, run:\n  ${commandText(args, ['bucket', 'object-acls', bucket.name, '--keep-public'])}`
  if (args.yes) throw new CliError(`${risk} Nothing was changed.`, { advice })
  printNote(`Warning: ${risk} ${advice}`)
}

function changesOf({ restored, reverted, deleted }: RewindReport): number {
  return restored + reverted + deleted
}

function reportJson(report: RewindReport, leftPrivate: readonly LeftPrivate[]) {
  return {
    ...report,
    completeSinceMs: report.completeSinceMs ?? null,
    ...(leftPrivate.length > 0 && { leftPrivate }),
  }
}

/** It has the absolute time, because a duration such as `2h` would mean a later time by then. */
function repeatText(args: RewindArguments): string {
  const { folder, to, deleteNewer, restoreNewer, includeUncertain, verify, as, fromBackup } = args
  const time = args.isNow && fromBackup !== undefined ? 'now' : formatLocalTime(to)
  return commandText(args, [
    'rewind',
    folderText(folder.bucket, folder.prefix),
    '--to',
    time,
    ...(deleteNewer ? ['--delete-newer'] : []),
    ...(restoreNewer ? ['--restore-newer'] : []),
    ...(includeUncertain ? ['--include-uncertain'] : []),
    ...(args.includeErased ? ['--include-erased'] : []),
    ...(verify ? ['--verify'] : []),
    ...(as === undefined ? [] : ['--as', as]),
    ...(fromBackup === undefined ? [] : ['--from-backup', fromBackup, ...targetWords(args)]),
    '--yes',
  ])
}

/** Restored objects did not exist when the rewind began, so only --delete-newer removes them again. */
function describeUndo(
  args: RewindArguments,
  folder: string,
  { startedAtMs, restored }: RewindReport,
): string[] {
  const words = [
    'rewind',
    folder,
    '--to',
    formatLocalTime(startedAtMs),
    ...(restored > 0 ? ['--delete-newer'] : []),
  ]
  return ['To undo it, along with any later changes, plan this rewind:', `  ${commandText(args, words)}`]
}

function noSpace({ neededBytes, availableBytes }: RewindReport): CliError {
  return new CliError(
    `The rewind needs ${formatBytes(neededBytes)}, which does not fit into the ${formatBytes(availableBytes)} available. Nothing was changed.`,
    {
      advice:
        'Add space, or rewind one folder at a time. Do not empty the trash of this bucket: the rewind reads from it.',
    },
  )
}

function incompleteHistory(cause: unknown, { fromBackup }: RewindArguments): CliError {
  if (fromBackup !== undefined)
    return new CliError(
      '--delete-newer could delete objects that existed at that time, but are missing from the backup.',
      {
        advice:
          'Leave the option out, or give the exact time of a complete generation, as `backpack restore --list` shows it.',
        cause,
      },
    )
  const sinceMs = detailOf(cause, 'completeSinceMs')
  const state = Number.isFinite(sinceMs)
    ? `complete only since ${formatLocalTime(Number(sinceMs))}`
    : 'incomplete'
  return new CliError(
    `--delete-newer could delete objects that existed at that time, because the history is ${state}.`,
    {
      advice: 'Leave the option out, or choose a later time.',
      cause,
    },
  )
}
