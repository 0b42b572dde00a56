// `backpack restore`. Until it has finished, the new directory has a `backup.json`, which makes `backpack start` refuse it.
import { syncDirectory } from '@backpack/system'
import { type ShardStore, writeModelForStores } from '@backpack/cluster-model'
import {
  exitCodes,
  formatBytes,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  printNote,
  Progress,
} from '@backpack/command-line'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'
import { dataFiles, importStore } from '../data-directory.js'
import { recordOrigin } from '../server-tree.js'
import { exitCodeOfProblems, refuse, withAdvice } from './backup-internals.js'
import { checkDestination, claimDirectory, entriesOf } from './claim-directory.js'
import { readManifest, totalsOf, writeManifest } from './manifest.js'

const schema = z.object({
  backup: pathArgument,
  directory: pathArgument,
  skipDamaged: z.boolean(),
  json: z.boolean(),
  quiet: z.boolean(),
})

export async function runRestore(given: unknown, signal: AbortSignal): Promise<number> {
  const options = parseArguments(schema, given)
  const report = await restore(options, signal).catch((error: unknown) => {
    throw withAdvice(error, 'The restore is unfinished. Run the same command again when that is corrected.')
  })
  const { directory, createdAt, sizeBytes, problems } = report
  for (const problem of problems) printNote(`${problem}.`)
  if (options.json) printJson(report)
  else {
    printLine(`Restored the backup of ${createdAt} to ${directory}: ${formatBytes(sizeBytes)}, verified.`)
    printLine(`Serve it with: backpack start ${directory}`)
  }
  return problems.length === 0 ? exitCodes.done : exitCodeOfProblems
}

async function restore(options: z.output<typeof schema>, signal: AbortSignal) {
  const { backup, directory, skipDamaged } = options
  const { backupInternals: internals } = await importStore()
  const { contents, isSpare } = await readBackup(backup)
  checkDestination(directory, [backup])
  await findUnfinished(directory)
  const { sizeBytes, damagedBytes } = totalsOf(contents)
  const problems = [
    ...(isSpare ? [`${join(backup, dataFiles.backup)} is damaged, so its spare copy was used`] : []),
    ...contents.gaps.map((gap) => `The backup was made with --force. ${gap}`),
    ...contents.damage.map((text) => `When the backup was made, ${text}`),
    ...(damagedBytes > 0
      ? [`${formatBytes(damagedBytes)} were already damaged when they were backed up`]
      : []),
  ]
  const onBrokenSegment = (path: string) => {
    if (!skipDamaged)
      refuse(
        `${path} is damaged or missing`,
        'If a backup has run meanwhile, try again. Otherwise `backpack backup --verify` repairs it from the server, and --skip-damaged restores all that is intact.',
      )
    problems.push(`${path} is damaged or missing; its intact photos were restored`)
  }
  const claim = await claimDirectory(directory, signal)
  const enabled = !options.json && !options.quiet
  const progress = new Progress({ label: 'restoring', unit: 'bytes', total: sizeBytes, enabled })
  try {
    const unfinished = await findUnfinished(directory)
    await writeManifest(directory, { state: 'restoring' })
    for (const name of unfinished) await rm(join(directory, name), { recursive: true })
    const segments = new internals.SegmentFiles(backup, claim.signal)
    const stores: ShardStore[] = []
    const backupMs = Date.parse(contents.createdAt)
    for (const [at, shard] of contents.shards.entries()) {
      const name = `store-${at + 1}`
      const storeUuid = await internals.restoreStore(join(directory, name), {
        ...{ segments, signal: claim.signal, onBrokenSegment },
        volumes: shard.stores.flatMap(({ volumes }) => volumes),
        history: contents.damage.length === 0 && shard.history ? { ...shard.history, backupMs } : undefined,
        onBytes: (bytes) => progress.advance(bytes / 2),
      })
      stores.push({ shardId: shard.id, directory: name, storeUuid })
    }
    claim.confirm()
    await writeModelForStores({ source: contents.model, target: join(directory, dataFiles.model), stores })
    await rm(join(directory, dataFiles.backup))
    await syncDirectory(directory)
    await recordOrigin(directory, { action: 'restore', details: { configurationAsOf: contents.createdAt } })
    return { directory, createdAt: contents.createdAt, sizeBytes, damagedBytes, problems }
  } finally {
    progress.stop()
    claim.release()
  }
}

async function readBackup(backup: string) {
  const manifest = await readManifest(backup)
  if (manifest === undefined)
    refuse(
      `${backup} is not a backup: it has no ${dataFiles.backup}`,
      'Check that its disk is mounted. The order is: backpack restore <backup> <directory>',
    )
  if (manifest.state === 'complete') return manifest
  if (manifest.state === 'empty')
    refuse(`The first backup to ${backup} has not finished`, 'Run `backpack backup` again: it resumes.')
  refuse(
    `${backup} is an unfinished restore, not a backup`,
    `Run it again: backpack restore <backup> ${backup}`,
  )
}

/** Returns what an interrupted restore has written. Refuses a directory with anything else. */
async function findUnfinished(directory: string): Promise<string[]> {
  const entries = entriesOf(directory)
  const isUnfinished =
    entries.includes(dataFiles.backup) && (await readManifest(directory))?.state === 'restoring'
  const isOwn = (name: string) => /^store-\d+$/.test(name) || name.startsWith(dataFiles.model)
  const foreign = entries.find((name) => !isUnfinished || !(isOwn(name) || name === dataFiles.backup))
  if (foreign !== undefined)
    refuse(
      `${directory} is not empty: it has ${foreign}`,
      'Restore to a new or empty directory. Nothing is ever overwritten.',
    )
  return entries.filter(isOwn)
}
