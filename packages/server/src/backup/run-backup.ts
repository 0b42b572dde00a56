// `backpack backup`: its arguments, what it prints, and the record that it leaves in the server's configuration.
import type { BackupRecord } from '@backpack/cluster-model'
import {
  durationArgument,
  exitCodes,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  printNote,
  Progress,
  rateArgument,
  showName,
  usageError,
} from '@backpack/command-line'
import { messageOf } from '@backpack/protocol'
import { countOf, formatBytes, formatLocalTime, shellWord } from '@backpack/system'
import * as z from 'zod'
import { backUp, type BackupResult } from './back-up.js'
import { exitCodeOfProblems, TargetInUse, withAdvice } from './problems.js'
import { forgetTarget } from './forget-target.js'
import type { Generation } from './generations.js'
import { keepArgument } from './keep-policy.js'
import { type BackupContents, bucketsOf, totalsOf } from './manifest.js'
import { keyVariable, type Target, targetShape, targetWords, withTarget } from './open-target.js'
import {
  countVanished,
  fieldsOfCommit,
  fieldsOfProblems,
  fieldsOfVerification,
  recordFailure,
  recordRun,
} from './record-run.js'
import { RecordedProgress } from './recorded-progress.js'
import { serveProbes } from './target-probes.js'
import { verifyBudgetArgument } from './verify-budget.js'

const schema = z.object({
  directory: pathArgument,
  target: pathArgument,
  keep: keepArgument.optional(),
  verify: z.boolean(),
  verifyBudget: verifyBudgetArgument.optional(),
  wait: durationArgument,
  force: z.boolean(),
  release: z.boolean().default(false),
  split: z.boolean().default(false),
  forget: z.boolean().default(false),
  requireExisting: z.boolean().optional(),
  rate: rateArgument.optional(),
  lateAfter: durationArgument.optional(),
  ...targetShape,
  json: z.boolean(),
  quiet: z.boolean(),
})

type Arguments = z.output<typeof schema>

export async function runBackup(given: unknown, signal: AbortSignal): Promise<number> {
  const args = parseArguments(schema, given)
  const { directory, target, json } = args
  if (args.forget) return forget(args)
  if (args.verify && args.verifyBudget !== undefined)
    throw usageError('verify-budget: not with --verify, which reads everything')
  // A server that has started this process ends it by closing the channel, also if the server is killed.
  if (process.connected)
    process.once('disconnect', () => process.kill(process.pid, 'SIGTERM')).channel?.unref()
  const notes: string[] = []
  const onNote = (note: string) => {
    if (notes.includes(note)) return
    notes.push(note)
    printNote(`${note}.`)
  }
  let id: string | undefined
  const { contents, held, ...result } = await withTarget(target, { ...args, signal }, (opened) => {
    id = opened.id
    return backUpAndRecord(opened, args, onNote)
  }).catch(async (error: unknown) => {
    // A missing key is a typing mistake at a terminal. Under cron, it fails every night, and nobody sees the message.
    const isMistyped = id === undefined && process.stderr.isTTY
    if (!signal.aborted && !isMistyped && !(error instanceof TargetInUse))
      await recordFailure(directory, id ?? target).catch((cause: unknown) =>
        onNote(`The server could not record that this backup has failed: ${messageOf(cause)}`),
      )
    throw withAdvice(
      error,
      'The target still has its last complete backup, if it had one. The next run resumes.',
    )
  })
  const { stores, generations, writtenBytes, freedBytes, verifiedBytes } = result
  const verified = fieldsOfVerification(result)
  const { sizeBytes, damagedBytes } = totalsOf(contents)
  const problems = [...result.problems, ...held.map((generation) => describeHeld(generation, contents, args))]
  for (const problem of problems) printNote(`${problem}.`)
  if (damagedBytes > 0)
    printNote(
      `The backup has ${formatBytes(damagedBytes)} that are damaged in the source. \`backpack check <store>\` names the photos.`,
    )
  if (json) {
    const { createdAt, objects, isUncertain } = contents
    printJson({
      target,
      createdAt,
      isUncertain,
      stores,
      sizeBytes,
      damagedBytes,
      writtenBytes,
      freedBytes,
      verifiedBytes,
      ...verified,
      problems,
      objects,
      damagedGenerations: result.damaged?.map(({ generation }) =>
        new Date(generation.createdAtMs).toISOString(),
      ),
      vanishedObjects: countVanished(held),
      generations,
      notes,
    })
  } else {
    const figures = `${formatBytes(sizeBytes)} in total, ${formatBytes(writtenBytes)} written and verified, ${formatBytes(freedBytes)} freed`
    printLine(
      `Backed up ${directory} to ${target}: ${figures}. It has ${countOf(generations, 'generation')}.`,
    )
    const { share = 1, sinceMs = verified.verifiedAtMs ?? 0 } = verified.verifying ?? {}
    const { isSampled = false } = result.verification.pass ?? result.verification
    if (verifiedBytes > 0 && result.verificationOutcome === 'done' && result.damaged?.length === 0)
      printLine(
        `${Math.floor(100 * share)} % of it has been verified since ${formatLocalTime(sinceMs)}${isSampled ? ', by the checksums of the service and a downloaded sample' : ''}.`,
      )
  }
  return problems.length === 0 ? exitCodes.done : exitCodeOfProblems
}

async function forget(args: Arguments): Promise<number> {
  const { keep, verify, verifyBudget, release, requireExisting, rate, lateAfter } = args
  if (
    verify ||
    release ||
    args.split ||
    requireExisting ||
    (keep ?? verifyBudget ?? rate ?? lateAfter) !== undefined
  )
    throw usageError('forget: it makes no backup, so leave out the options for one')
  const target = await forgetTarget(args)
  if (args.json) printJson({ target, isForgotten: true })
  else printLine(`The server no longer expects backups to ${target}. The files there are unchanged.`)
  return exitCodes.done
}

function describeHeld(
  { createdAtMs, contents }: Generation,
  latest: BackupContents,
  args: Arguments,
): string {
  const { objects = 0, sizeBytes = 0, buckets = [] } = contents?.vanished ?? {}
  const { directory, target } = args
  const time = formatLocalTime(createdAtMs)
  // The key of another target would make these commands refuse a directory, which is not encrypted.
  const hasOtherKey = process.env[keyVariable] !== undefined && !target.startsWith('s3://')
  const program = hasOtherKey ? ['env', '-u', keyVariable, 'backpack'] : ['backpack']
  const command = (words: readonly string[]) =>
    `  ${showName([...program, ...words, ...targetWords(args)].map(shellWord).join(' '))}`
  const rewind = (bucket: string) =>
    command(['rewind', bucket, '--to', 'now', '--from-backup', target, '--file', directory, '--yes'])
  const isMoving =
    contents !== undefined &&
    bucketsOf(contents).some(({ name, origin }) => origin !== undefined && buckets.includes(name))
  const which = `that nobody has deleted${isMoving ? ', or whose deletion during a move it has lost' : ''}`
  // A rewind is refused while a disk is unmerged.
  const when = latest.isUncertain ? ' once every missing disk is back or replaced' : ''
  return [
    `The source lacks ${countOf(objects, 'object')} (${formatBytes(sizeBytes)}) ${which}. The generation of ${time} has them, and stays until they are back. To restore them${when}:`,
    ...(buckets.length > 0
      ? buckets.map(rewind)
      : [command(['restore', target, 'NEW-DIRECTORY', '--at', time])]),
    ...(latest.markedObjects === undefined || buckets.length === 0
      ? []
      : [
          `If an object is unavailable, the backup has only an earlier version. To take that version, rewind the object to ${time}.`,
        ]),
    'To give them up instead, back up once with --release',
  ].join('\n')
}

async function backUpAndRecord(
  target: Target,
  args: Arguments,
  onNote: (note: string) => void,
): Promise<BackupResult> {
  using _probes = serveProbes(target)
  const isShown = !args.json && !args.quiet
  using progress = new Progress({ label: 'copying', unit: 'bytes', enabled: isShown })
  let reportsWait = isShown
  const { directory, lateAfter } = args
  const record = async (fields: Omit<BackupRecord, 'target'>) => {
    await recordRun(directory, { target: target.id, ...fields }).catch((error: unknown) =>
      onNote(`The server could not record this backup, and may report it as late: ${messageOf(error)}`),
    )
  }
  await using recorded = new RecordedProgress((figures) => record({ progress: figures }))
  const result = await backUp(target, {
    ...args,
    verifyBudget: args.verifyBudget ?? 0,
    waitMs: args.wait,
    bytesPerSecond: args.rate || undefined,
    large: args.split,
    progress: {
      setTotal(bytes) {
        progress.setTotal(bytes)
        recorded.setTotal(bytes)
      },
      advance(bytes = 1) {
        progress.advance(bytes)
        recorded.advance(bytes)
      },
    },
    onResume(bytes) {
      recorded.resumedBytes = bytes
      if (bytes > 0) onNote(`Resuming an interrupted run, which has copied ${formatBytes(bytes)}`)
    },
    onNote,
    async onCommit(committed) {
      await recorded.stop()
      await record({
        ...fieldsOfCommit(committed),
        ...(lateAfter !== undefined && { lateAfterMs: lateAfter }),
      })
    },
    onWait() {
      if (reportsWait) printNote('Waiting for a local copy to catch up with the others.')
      reportsWait = false
    },
  })
  await record({ ...fieldsOfVerification(result), ...fieldsOfProblems(result) })
  return result
}
