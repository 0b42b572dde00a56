// `backpack backup`: its arguments, what it prints, and the record that it leaves in the server's configuration.
import { changeBackupRecords, withBackupRecord } from '@backpack/cluster-model'
import {
  countOf,
  durationArgument,
  exitCodes,
  formatBytes,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  printNote,
  Progress,
  rateArgument,
  shellWord,
  showName,
  formatLocalTime,
} from '@backpack/command-line'
import { messageOf } from '@backpack/protocol'
import { join } from 'node:path'
import * as z from 'zod'
import { dataFiles } from '../directory/data-directory.js'
import { openServerTree } from '../directory/server-tree.js'
import { backUp, type BackupResult } from './back-up.js'
import { exitCodeOfProblems, withAdvice } from './problems.js'
import type { Generation } from './generations.js'
import { keepArgument } from './keep-policy.js'
import { totalsOf } from './manifest.js'
import { type Target, targetShape, targetWords, withTarget } from './open-target.js'

const schema = z.object({
  directory: pathArgument,
  target: pathArgument,
  keep: keepArgument.optional(),
  verify: z.boolean(),
  wait: durationArgument,
  force: z.boolean(),
  release: z.boolean().default(false),
  requireExisting: z.boolean(),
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
  // A server that has started this process ends it by closing the channel, also if the server is killed.
  if (process.connected)
    process.once('disconnect', () => process.kill(process.pid, 'SIGTERM')).channel?.unref()
  const notes: string[] = []
  const onNote = (note: string) => {
    notes.push(note)
    printNote(`${note}.`)
  }
  const { contents, held, ...result } = await withTarget(target, { ...args, signal }, (opened) =>
    backUpAndRecord(opened, args, onNote),
  ).catch((error: unknown) => {
    throw withAdvice(
      error,
      'The target still has its last complete backup, if it had one. The next run resumes.',
    )
  })
  const { stores, generations, writtenBytes, freedBytes } = result
  const { sizeBytes, damagedBytes } = totalsOf(contents)
  const problems = [...result.problems, ...held.map((generation) => describeHeld(generation, args))]
  for (const problem of problems) printNote(`${problem}.`)
  if (damagedBytes > 0)
    printNote(
      `The backup has ${formatBytes(damagedBytes)} that are damaged in the source. \`backpack check <store>\` names the photos.`,
    )
  if (json) {
    const { createdAt, objects } = contents
    printJson({
      target,
      createdAt,
      stores,
      sizeBytes,
      damagedBytes,
      writtenBytes,
      freedBytes,
      problems,
      objects,
      vanishedObjects: countVanished(held),
      generations,
      notes,
    })
  } else {
    const figures = `${formatBytes(sizeBytes)} in total, ${formatBytes(writtenBytes)} written and verified, ${formatBytes(freedBytes)} freed`
    printLine(
      `Backed up ${directory} to ${target}: ${figures}. It has ${countOf(generations, 'generation')}.`,
    )
  }
  return problems.length === 0 ? exitCodes.done : exitCodeOfProblems
}

function countVanished(held: readonly Generation[]): number {
  return held.reduce((sum, { contents }) => sum + (contents?.vanished?.objects ?? 0), 0)
}

function describeHeld({ createdAtMs, contents }: Generation, args: Arguments): string {
  const { objects = 0, sizeBytes = 0, buckets = [] } = contents?.vanished ?? {}
  const { directory, target } = args
  const time = formatLocalTime(createdAtMs)
  const command = (words: readonly string[]) =>
    `  ${showName(['backpack', ...words, ...targetWords(args)].map(shellWord).join(' '))}`
  const rewind = (bucket: string) =>
    command(['rewind', bucket, '--to', 'now', '--from-backup', target, '--file', directory, '--yes'])
  return [
    `The source lacks ${countOf(objects, 'object')} (${formatBytes(sizeBytes)}) that nobody has deleted. The generation of ${time} has them, and stays until they are back. To restore them:`,
    ...(buckets.length > 0
      ? buckets.map(rewind)
      : [command(['restore', target, 'NEW-DIRECTORY', '--at', time])]),
    'To give them up instead, back up once with --release',
  ].join('\n')
}

async function backUpAndRecord(
  target: Target,
  args: Arguments,
  onNote: (note: string) => void,
): Promise<BackupResult> {
  const isShown = !args.json && !args.quiet
  using progress = new Progress({ label: 'copying', unit: 'bytes', enabled: isShown })
  let reportsWait = isShown
  const result = await backUp(target, {
    ...args,
    waitMs: args.wait,
    bytesPerSecond: args.rate || undefined,
    progress,
    onNote,
    onWait() {
      if (reportsWait) printNote('Waiting for a local copy to catch up with the others.')
      reportsWait = false
    },
  })
  if (result.contents.isSingleStore !== true)
    await record(target, args, result).catch((error: unknown) =>
      onNote(`The server could not record this backup, and may report it as late: ${messageOf(error)}`),
    )
  return result
}

async function record({ id }: Target, { directory, verify, lateAfter }: Arguments, result: BackupResult) {
  const { contents, generations, held, isFirst } = result
  const succeededAtMs = Date.parse(contents.createdAt)
  await using tree = await openServerTree(join(directory, dataFiles.model))
  await changeBackupRecords(tree, (records) =>
    withBackupRecord(records, {
      target: id,
      succeededAtMs,
      generations,
      lacksKeep: contents.keep === undefined,
      vanishedObjects: countVanished(held) || undefined,
      ...((verify || isFirst) && { verifiedAtMs: succeededAtMs }),
      ...(lateAfter !== undefined && { lateAfterMs: lateAfter }),
    }),
  )
}
