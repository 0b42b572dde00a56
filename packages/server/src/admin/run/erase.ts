// `backpack erase`.
import { processActor } from '@backpack/cluster-model'
import {
  CliError,
  parseArguments,
  printJson,
  printLine,
  printNote,
  Progress,
  showName,
  usageError,
} from '@backpack/command-line'
import type { Core } from '@backpack/coordinator/core'
import { codeOf, messageOf } from '@backpack/protocol'
import { countOf, formatBytes, formatLocalTime } from '@backpack/system'
import * as z from 'zod'
import { coreShape } from '../cluster-options.js'
import { commandText, folderText } from '../command-text.js'
import { findBucket, folderArgument } from '../history/find-bucket.js'
import { withServer } from '../with-server.js'

const schema = z.object({ target: folderArgument, yes: z.boolean(), json: z.boolean(), ...coreShape })

export async function runErase(given: unknown, signal: AbortSignal): Promise<void> {
  const args = parseArguments(schema, given)
  await withServer(args, async (server) => planOrErase(await server.core(), args, signal), { signal }).catch(
    (error: unknown) => {
      throw codeOf(error) === 'INVALID_OPTIONS' ? usageError(messageOf(error)) : error
    },
  )
}

async function planOrErase(core: Core, args: z.output<typeof schema>, signal: AbortSignal): Promise<void> {
  const { bucket: given, prefix: target } = args.target
  const { name, removed, namesakes } = await findBucket(core.tree, args.target)
  const bucket = removed === undefined ? core.bucket(name) : core.removedBucket(removed)
  const text = folderText(given, target)
  // A removed bucket may have been somebody else's, so the owner must name it.
  const others: string[] = []
  for (const other of namesakes) {
    const { objects, versions } = await core
      .removedBucket(other)
      .planErasure({ target, skipsErased: true, signal })
    if (objects + versions > 0) others.push(commandText(args, ['erase', folderText(other.namespace, target)]))
  }
  const left = `A removed bucket ${name} has such objects in its trash too, and a rewind can bring them back.`
  const advice = `To erase them, run:\n  ${others.join('\n  ')}`
  const command = commandText(args, ['erase', text, '--yes'])
  const describe = ({ objects, versions, sizeBytes }: Record<'objects' | 'versions' | 'sizeBytes', number>) =>
    `${showName(text)}: ${countOf(objects, 'object')} and ${countOf(versions, 'earlier version')}, ${formatBytes(sizeBytes)}.`
  if (!args.yes) {
    const plan = await bucket.planErasure({ target, signal })
    if (others.length > 0) printNote(`Warning: ${left} ${advice}`)
    if (args.json) return printJson({ dryRun: true, bucket: name, target, ...plan })
    for (const line of [
      `Plan to erase ${describe(plan)}`,
      'Nothing was changed. To erase them for good, run:',
      `  ${command}`,
    ])
      printLine(line)
    return
  }
  using progress = new Progress({ label: 'erasing', enabled: !args.json })
  const onWarning = (warning: string) => printNote(`Warning: ${warning}.`)
  const receipt = await bucket
    .erase({ target, signal, actor: processActor('command'), onWarning, onName: () => progress.advance() })
    .catch((error: unknown) => {
      progress.stop()
      if (!['INVALID_OPTIONS', 'BUCKET_UNKNOWN'].includes(codeOf(error) ?? ''))
        printNote(`The erasure is unfinished. To finish it, run:\n  ${command}`)
      throw error
    })
  progress.stop()
  const { erasedAtMs, undoUntilMs, goneFromDisksByMs, goneFromBackupsByMs } = receipt
  const undo = ['rewind', text, '--to', new Date(erasedAtMs - 1).toISOString(), '--include-erased']
  const lines = [
    `Erased ${describe(receipt)}`,
    `The bytes leave the disks by ${formatLocalTime(goneFromDisksByMs)}.`,
    goneFromBackupsByMs !== null &&
      `No restore brings them back after the next backup. The last generation with these bytes ends by ${formatLocalTime(goneFromBackupsByMs)}, if the backups run daily.`,
    removed === undefined &&
      core.bucket(name).model().origin !== undefined &&
      'The origin of the bucket keeps its files, so delete them there too.',
    undoUntilMs !== null &&
      removed === undefined &&
      `To undo a mistake until ${formatLocalTime(undoUntilMs)}, plan this rewind:\n  ${commandText(args, undo)}`,
  ]
  if (args.json) printJson({ dryRun: false, bucket: name, target, ...receipt })
  else for (const line of lines) if (line !== false) printLine(line)
  if (others.length > 0) throw new CliError(left, { advice })
}
