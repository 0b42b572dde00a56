// `backpack restore`. Until it has finished, the new directory has a `backup.json`, which makes `backpack start` refuse it.
import { anySignal, countOf, formatBytes, formatLocalTime, shellWord, syncDirectory } from '@backpack/system'
import {
  describePublicBucket,
  isInFuture,
  type ShardStore,
  writeModelForStores,
} from '@backpack/cluster-model'
import {
  actAsOwner,
  describeFuture,
  exitCodes,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  printNote,
  Progress,
  showName,
  untilTimeArgument,
  usageError,
} from '@backpack/command-line'
import { checkLocalPath } from '@backpack/transfer'
import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import * as z from 'zod'
import { dataFiles } from '../directory/data-directory.js'
import { checkDisks } from '../disks/check-places.js'
import { recordOrigin } from '../directory/server-tree.js'
import { exitCodeOfProblems, refuse, withAdvice } from './problems.js'
import { checkDestination, type Claim, claimDirectory } from './claim-directory.js'
import { type Generation, isCertain, readGenerations } from './generations.js'
import { listGenerations } from './list-generations.js'
import {
  type BackupContents,
  bucketsOf,
  lostVersionsOf,
  readManifest,
  type RestoreChoice,
  totalsOf,
  writeManifest,
} from './manifest.js'
import { restoreMarks } from './mark-files.js'
import { type Target, targetShape, withTarget } from './open-target.js'
import { planRestore } from './plan-restore.js'
import { modelWithErasures, readErasures, restoreErasures } from './restore-erasures.js'
import { oneAtATime, readingInTurns, restoreInParallel } from './restore-in-parallel.js'
import { describeLosses, type RestoredLosses, restoreLosses } from './restore-losses.js'
import { findUnfinished, placeStores, removeAllButVolumes } from './restore-places.js'
import { makeDrill, optionsOfDrill } from './drill.js'
import { directoryFiles } from './volumes/directory-files.js'
import { SegmentFiles } from './volumes/segment-files.js'
import { restoreStore } from './volumes/restore-store.js'
import {
  adviseStart,
  inheritOptions,
  printStartAdvice,
  writeImageSettings,
} from '../options/inherit-options.js'
import { hasPresets, type StartOptions } from '../options/start-options.js'
import { noteLostEvents } from '../takeover/note-lost-events.js'
import { publicBucketsOf } from '../takeover/public-buckets.js'

const schema = z.object({
  backup: pathArgument,
  directory: pathArgument.optional(),
  disk: z.preprocess((given) => [given ?? []].flat(), z.array(pathArgument)),
  list: z.boolean(),
  at: untilTimeArgument.optional(),
  ...targetShape,
  skipDamaged: z.boolean(),
  drill: z.boolean().default(false),
  json: z.boolean(),
  quiet: z.boolean(),
})

export async function runRestore(given: unknown, signal: AbortSignal): Promise<number> {
  const options = parseArguments(schema, given)
  const { backup, directory, list } = options
  if (list ? (directory ?? options.at ?? options.disk[0]) !== undefined : directory === undefined)
    throw usageError('Give either a directory to restore to, or --list.')
  if (list && options.drill) throw usageError('drill: not with --list, which restores nothing')
  const reading = { ...options, signal, isReadOnly: true }
  if (directory === undefined)
    return withTarget(backup, reading, (target) => listGenerations(target, options.json, signal))
  for (const path of [directory, ...options.disk]) checkLocalPath(path)
  const { at: atText } = parseArguments(z.object({ at: z.string().optional() }), given)
  const report = await withTarget(backup, reading, (target) =>
    restore(target, { ...options, directory, atText }, signal),
  ).catch((error: unknown) => {
    throw withAdvice(
      error,
      'The restore is unfinished. Run the same command again when that is corrected: it resumes.',
    )
  })
  const { createdAt, sizeBytes, resumedBytes, problems, startCommand, startNotes } = report
  for (const problem of problems) printNote(`${problem}.`)
  for (const name of report.tornNames)
    printNote(`Warning: the source had an incomplete last write of ${showName(name)}, which is rolled back.`)
  if (options.json) printJson(report)
  else {
    printLine(
      `Restored the backup of ${formatLocalTime(Date.parse(createdAt))} to ${directory}: ${formatBytes(sizeBytes)}, verified.`,
    )
    if (resumedBytes > 0)
      printLine(`An interrupted restore had written ${formatBytes(resumedBytes)} of that.`)
    for (const { bucket, rights } of report.public)
      printLine(showName(`${describePublicBucket(bucket, rights)}.`))
    printStartAdvice({ startCommand, startNotes })
  }
  return problems.length === 0 ? exitCodes.done : exitCodeOfProblems
}

async function restore(
  target: Target,
  options: z.output<typeof schema> & { directory: string; atText: string | undefined },
  signal: AbortSignal,
) {
  const { backup, directory, skipDamaged, drill } = options
  const { generations, problems: ofManifests } = await readGenerations(target)
  const { at: atMs = Infinity } = options
  // A minute that has begun is not in the future.
  if (
    atMs !== Infinity &&
    isInFuture(atMs, Math.max(Date.now(), ...generations.map(({ createdAtMs }) => createdAtMs)))
  )
    throw usageError(`at: ${describeFuture(atMs, Date.now())}`)
  const marker = await readManifest(directoryFiles(directory))
  const { contents, choice, note } = planRestore(generations, { at: options.atText, atMs, marker })
  const { createdAt, isSingleStore } = contents
  const { records: erasures, mayLackSome } = await readErasures(
    target.files,
    { generations, restored: contents },
    signal,
  )
  const disks = options.disk.map((disk) => resolve(disk))
  if (isSingleStore && disks.length > 0) throw usageError('disk: the backup is that of a single store')
  checkDisks(disks, [directory])
  const destinations = [directory, ...disks]
  for (const path of destinations) {
    checkDestination(path, [backup])
    await findUnfinished(path)
  }
  const { sizeBytes, damagedBytes } = totalsOf(contents)
  const earlier = generations.slice(generations.findIndex((each) => each.contents === contents) + 1)
  const problems = [
    ...ofManifests,
    ...(mayLackSome
      ? [
          'A later generation is damaged, so the restore may bring back objects that were erased. Repeat the latest erasures',
        ]
      : []),
    ...describeHeld(earlier),
    ...describeMoves(contents),
    ...contents.gaps.map(
      (gap) => `The backup ${contents.isUncertain ? 'is uncertain' : 'was made with --force'}. ${gap}`,
    ),
    ...(contents.isUncertain ? describeLastCertain(earlier) : []),
    ...contents.damage.map((text) => `When the backup was made, ${text}`),
    ...(damagedBytes > 0
      ? [`${formatBytes(damagedBytes)} were already damaged when they were backed up`]
      : []),
  ]
  let restoredBytes = sizeBytes
  const onBrokenSegment = (path: string, skippedBytes?: number) => {
    if (!skipDamaged)
      refuse(
        `${path} is damaged or missing`,
        'If a backup has run meanwhile, try again. Otherwise `backpack backup --verify` repairs it from the server, and --skip-damaged restores all that is intact.',
      )
    restoredBytes -= skippedBytes ?? 0
    const outcome =
      skippedBytes === undefined
        ? 'its intact photos were restored'
        : `none of its ${formatBytes(skippedBytes)} was restored. Keep the backup, which may still have them`
    problems.push(`${path} is damaged or missing; ${outcome}`)
  }
  actAsOwner(directory, target.isOffSite ? disks : [backup, ...disks])
  if (note !== undefined) printNote(note)
  const claims: Claim[] = []
  const enabled = !options.json && !options.quiet
  const progress = new Progress({ label: 'restoring', unit: 'bytes', total: sizeBytes, enabled })
  try {
    for (const path of destinations) {
      claims.push(await claimDirectory(path, signal))
      await findUnfinished(path)
      if (!existsSync(join(path, dataFiles.backup)))
        await writeManifest(directoryFiles(path), {
          state: 'restoring',
          ...(path === directory && { choice }),
        })
    }
    const { finished, onFinished } = await openCheckpoint(directory, claims, choice)
    const claimed = anySignal(claims.map((claim) => claim.signal))
    const names = await placeStores(contents, disks)
    const storePaths = names.map((name) => resolve(directory, name))
    for (const path of destinations) await removeAllButVolumes(path, storePaths)
    let resumedBytes = 0
    const files = disks.length > 1 && !target.isOffSite ? readingInTurns(target.files) : target.files
    const stores: ShardStore[] = []
    const losses: RestoredLosses[] = []
    const backupMs = Date.parse(createdAt)
    await restoreInParallel(storePaths, claimed, async (at, stopped) => {
      const shard = contents.shards[at] as BackupContents['shards'][number]
      const name = names[at] as string
      const path = resolve(directory, name)
      const segments = new SegmentFiles(files, { signal: stopped })
      const {
        uuid: storeUuid,
        lost,
        broken,
      } = await restoreStore(path, {
        segments,
        signal: stopped,
        onBrokenSegment,
        finished,
        onFinished,
        onResumed: (bytes) => (resumedBytes += bytes),
        volumes: shard.stores.flatMap(({ volumes }) => volumes),
        history: contents.damage.length === 0 && shard.history ? { ...shard.history, backupMs } : undefined,
        onBytes: (bytes) => progress.advance(bytes / 2),
      })
      await restoreErasures(path, erasures)
      const damage = { lost: [...lost, ...lostVersionsOf(shard)], broken }
      losses.push(await restoreLosses(path, damage, { segments, contents }))
      stores[at] = { shardId: shard.id, directory: name, storeUuid }
    })
    const { record: original, problems: ofMarks } = await restoreMarks(
      contents,
      inheritOptions(contents.startOptions, { directory, isRestored: true }),
      { segments: new SegmentFiles(files, { signal: claimed }), directory },
    )
    for (const claim of claims) claim.confirm()
    const inherited = drill && original ? optionsOfDrill(original) : original
    await writeImageSettings(directory, inherited)
    if (!isSingleStore)
      await writeModelForStores({
        source: modelWithErasures(contents, erasures),
        target: join(directory, dataFiles.model),
        stores,
        startOptions: inherited && JSON.stringify(inherited),
      })
    // This precedes the removal of the marker, so that no kill leaves a drill that can start with its event targets.
    const drillNotes = drill && !isSingleStore ? await makeDrill(directory) : []
    if (!drill) {
      await rm(join(directory, dataFiles.drill), { force: true })
      await noteLostEvents(directory, contents.model)
    }
    // The data directory comes last. A disk in use must not look unfinished, or another restore would erase it.
    for (const path of destinations.toReversed()) {
      await rm(join(path, dataFiles.backup))
      await syncDirectory(path)
    }
    if (!isSingleStore)
      await recordOrigin(directory, { action: 'restore', details: { configurationAsOf: createdAt } })
    const advice = isSingleStore
      ? { startCommand: `backpack serve ${shellWord(directory)}`, startNotes: [] }
      : adviseStart(directory, inherited)
    const { problems: ofLosses, ...named } = describeLosses(losses, contents)
    return {
      directory,
      createdAt,
      sizeBytes: restoredBytes,
      resumedBytes,
      isDrill: drill,
      damagedBytes,
      ...named,
      problems: [...problems, ...ofLosses, ...ofMarks],
      isSingleStore,
      public: publicBucketsOf(contents.model),
      startCommand: advice.startCommand,
      startNotes: [
        ...drillNotes,
        ...advice.startNotes,
        ...(drill ? [] : adviseGeneration(directory, inherited)),
      ],
    }
  } finally {
    progress.stop()
    for (const claim of claims) await claim.release()
  }
}

function adviseGeneration(directory: string, record: StartOptions | undefined): string[] {
  if (record === undefined || !hasPresets(record)) return []
  const command = `backpack generate BUCKET --file ${shellWord(directory)}`
  return [`A backup has no thumbnails. After the start, generate the presets of each bucket with: ${command}`]
}

/** The origin may have been wiped since the backup, so photos may be missing. */
function describeMoves(contents: BackupContents): string[] {
  return bucketsOf(contents).flatMap(({ name, origin }) =>
    origin === undefined || origin.copiedAtMs !== undefined
      ? []
      : `This backup was made during a move, so it lacks the photos of bucket ${name} that were only in ${origin.source}. The server will still copy them from there, and they are missing if that is gone`,
  )
}

function describeLastCertain(earlier: readonly Generation[]): string[] {
  const certain = earlier.find(isCertain)
  if (certain === undefined) return []
  return [
    `To restore the last certain generation instead, which lacks all later uploads, use another directory and --at ${formatLocalTime(certain.createdAtMs)}`,
  ]
}

/** Objects that had vanished from the server by the time of this state are only in earlier generations. */
function describeHeld(earlier: readonly Generation[]): string[] {
  return earlier.flatMap(({ createdAtMs, contents }) =>
    contents?.vanished === undefined
      ? []
      : `This state lacks ${countOf(contents.vanished.objects, 'object')} of the generation of ${formatLocalTime(createdAtMs)} that nobody has deleted. Add them with \`backpack rewind BUCKET --to now --from-backup\``,
  )
}

/** Records the choice. Returns the volumes that interrupted restores have finished, and a function that adds one to them durably. */
async function openCheckpoint(directory: string, claims: readonly Claim[], choice: RestoreChoice) {
  const files = directoryFiles(directory)
  const manifest = await readManifest(files)
  const saved = manifest?.state === 'restoring' ? manifest : undefined
  const finished = new Set(saved?.finished)
  const save = () => {
    // After a long pause, another restore may have finished here, and its directory must not look unfinished again.
    for (const claim of claims) claim.confirm()
    return writeManifest(files, { state: 'restoring', finished: [...finished], choice })
  }
  if (saved?.choice?.createdAt !== choice.createdAt || saved.choice.at !== choice.at) await save()
  const inTurn = oneAtATime()
  const onFinished = (fingerprint: string) =>
    inTurn(() => {
      finished.add(fingerprint)
      return save()
    })
  return { finished, onFinished }
}
