// `backpack restore`. Until it has finished, the new directory has a `backup.json`, which makes `backpack start` refuse it.
import { anySignal, identifyDisk, spaceOf, syncDirectory } from '@backpack/system'
import { isInFuture, type ShardStore, writeModelForStores } from '@backpack/cluster-model'
import {
  actAsOwner,
  countOf,
  describeFuture,
  exitCodes,
  formatBytes,
  formatLocalTime,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  printNote,
  Progress,
  shellWord,
  untilTimeArgument,
  usageError,
} from '@backpack/command-line'
import { checkLocalPath } from '@backpack/transfer'
import { rm } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import * as z from 'zod'
import { dataFiles, entriesOf } from '../directory/data-directory.js'
import { checkDisks } from '../disks/check-places.js'
import { recordOrigin } from '../directory/server-tree.js'
import { exitCodeOfProblems, refuse, withAdvice } from './problems.js'
import { checkDestination, type Claim, claimDirectory } from './claim-directory.js'
import { type Generation, pickGeneration, readGenerations } from './generations.js'
import { listGenerations } from './list-generations.js'
import { type BackupContents, readManifest, totalsOf, writeManifest } from './manifest.js'
import { type Target, targetShape, withTarget } from './open-target.js'
import type { BackupFiles } from './volumes/backup-files.js'
import { directoryFiles } from './volumes/directory-files.js'
import { SegmentFiles } from './volumes/segment-files.js'
import { restoreStore } from './volumes/restore-store.js'
import {
  adviseStart,
  inheritOptions,
  printStartAdvice,
  writeImageSettings,
} from '../options/inherit-options.js'
import { noteLostEvents } from '../takeover/note-lost-events.js'

const schema = z.object({
  backup: pathArgument,
  directory: pathArgument.optional(),
  disk: z.preprocess((given) => [given ?? []].flat(), z.array(pathArgument)),
  list: z.boolean(),
  at: untilTimeArgument.optional(),
  ...targetShape,
  skipDamaged: z.boolean(),
  json: z.boolean(),
  quiet: z.boolean(),
})

export async function runRestore(given: unknown, signal: AbortSignal): Promise<number> {
  const options = parseArguments(schema, given)
  const { backup, directory, list } = options
  if (list ? (directory ?? options.at ?? options.disk[0]) !== undefined : directory === undefined)
    throw usageError('Give either a directory to restore to, or --list.')
  const reading = { ...options, signal, isReadOnly: true }
  if (directory === undefined)
    return withTarget(backup, reading, (target) => listGenerations(target, options.json, signal))
  for (const path of [directory, ...options.disk]) checkLocalPath(path)
  const report = await withTarget(backup, reading, (target) =>
    restore(target, { ...options, directory }, signal),
  ).catch((error: unknown) => {
    throw withAdvice(error, 'The restore is unfinished. Run the same command again when that is corrected.')
  })
  const { createdAt, sizeBytes, problems, startCommand, startNotes } = report
  for (const problem of problems) printNote(`${problem}.`)
  if (options.json) printJson(report)
  else {
    printLine(
      `Restored the backup of ${formatLocalTime(Date.parse(createdAt))} to ${directory}: ${formatBytes(sizeBytes)}, verified.`,
    )
    printStartAdvice({ startCommand, startNotes })
  }
  return problems.length === 0 ? exitCodes.done : exitCodeOfProblems
}

async function restore(
  target: Target,
  options: z.output<typeof schema> & { directory: string },
  signal: AbortSignal,
) {
  const { backup, directory, skipDamaged } = options
  const { generations, problems: ofManifests } = await readGenerations(target)
  const { at: atMs = Infinity } = options
  // A minute that has begun is not in the future.
  if (
    atMs !== Infinity &&
    isInFuture(atMs, Math.max(Date.now(), ...generations.map(({ createdAtMs }) => createdAtMs)))
  )
    throw usageError(`at: ${describeFuture(atMs, Date.now())}`)
  const contents = pickGeneration(generations, atMs)
  const { createdAt, isSingleStore } = contents
  const disks = options.disk.map((disk) => resolve(disk))
  if (isSingleStore && disks.length > 0) throw usageError('disk: the backup is that of a single store')
  checkDisks(disks, [directory])
  const destinations = [directory, ...disks].map((path) => ({ path, files: directoryFiles(path) }))
  for (const { path, files } of destinations) {
    checkDestination(path, [backup])
    await findUnfinished(path, files)
  }
  const { sizeBytes, damagedBytes } = totalsOf(contents)
  const problems = [
    ...ofManifests,
    ...describeHeld(generations, contents),
    ...contents.gaps.map(
      (gap) => `The backup ${contents.isUncertain ? 'is uncertain' : 'was made with --force'}. ${gap}`,
    ),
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
  const claims: Claim[] = []
  const enabled = !options.json && !options.quiet
  const progress = new Progress({ label: 'restoring', unit: 'bytes', total: sizeBytes, enabled })
  try {
    for (const { path, files } of destinations) {
      claims.push(await claimDirectory(path, signal))
      const unfinished = await findUnfinished(path, files)
      await writeManifest(files, { state: 'restoring' })
      for (const name of unfinished) await rm(join(path, name), { recursive: true })
    }
    const claimed = anySignal(claims.map((claim) => claim.signal))
    const diskOfShard = await spreadShards(contents, disks)
    const segments = new SegmentFiles(target.files, { signal: claimed })
    const stores: ShardStore[] = []
    const backupMs = Date.parse(createdAt)
    for (const [at, shard] of contents.shards.entries()) {
      const name = isSingleStore ? '.' : join(diskOfShard.get(shard.id) ?? '', `store-${at + 1}`)
      const storeUuid = await restoreStore(resolve(directory, name), {
        segments,
        signal: claimed,
        onBrokenSegment,
        volumes: shard.stores.flatMap(({ volumes }) => volumes),
        history: contents.damage.length === 0 && shard.history ? { ...shard.history, backupMs } : undefined,
        onBytes: (bytes) => progress.advance(bytes / 2),
      })
      stores.push({ shardId: shard.id, directory: name, storeUuid })
    }
    for (const claim of claims) claim.confirm()
    const inherited = inheritOptions(contents.startOptions, { directory, isRestored: true })
    await writeImageSettings(directory, inherited)
    if (!isSingleStore)
      await writeModelForStores({
        source: contents.model,
        target: join(directory, dataFiles.model),
        stores,
        startOptions: inherited && JSON.stringify(inherited),
      })
    // The data directory comes last. A disk in use must not look unfinished, or another restore would erase it.
    for (const { path } of destinations.toReversed()) {
      await rm(join(path, dataFiles.backup))
      await syncDirectory(path)
    }
    if (!isSingleStore) {
      await noteLostEvents(directory)
      await recordOrigin(directory, { action: 'restore', details: { configurationAsOf: createdAt } })
    }
    const advice = isSingleStore
      ? { startCommand: `backpack serve ${shellWord(directory)}`, startNotes: [] }
      : adviseStart(directory, inherited)
    return {
      directory,
      createdAt,
      sizeBytes: restoredBytes,
      damagedBytes,
      problems,
      isSingleStore,
      ...advice,
    }
  } finally {
    progress.stop()
    for (const claim of claims) await claim.release()
  }
}

/** Objects that had vanished from the server by the time of this state are only in earlier generations. */
function describeHeld(generations: readonly Generation[], picked: BackupContents): string[] {
  const earlier = generations.slice(generations.findIndex(({ contents }) => contents === picked) + 1)
  return earlier.flatMap(({ createdAtMs, contents }) =>
    contents?.vanished === undefined
      ? []
      : `This state lacks ${countOf(contents.vanished.objects, 'object')} of the generation of ${formatLocalTime(createdAtMs)} that nobody has deleted. Add them with \`backpack rewind BUCKET --to now --from-backup\``,
  )
}

/** The disk of each shard: the largest shard first, each on the disk with the most room left. Empty without disks. */
async function spreadShards(
  { shards }: BackupContents,
  disks: readonly string[],
): Promise<Map<string, string>> {
  if (disks.length === 0) return new Map()
  const pools = new Map<string, number>()
  const rooms: { path: string; pool: string; ownBytes: number; takenBytes: number }[] = []
  for (const path of disks) {
    const pool = (await identifyDisk(path))?.pool ?? path
    const { freeBytes } = await spaceOf(path)
    pools.set(pool, Math.max(freeBytes, pools.get(pool) ?? 0))
    rooms.push({ path, pool, ownBytes: freeBytes, takenBytes: 0 })
  }
  // A directory has less room than its pool if it has a quota.
  const roomOf = ({ pool, ownBytes, takenBytes }: (typeof rooms)[number]) =>
    Math.min(pools.get(pool) ?? 0, ownBytes - takenBytes)
  const sizes = shards.map((shard) => ({ id: shard.id, ...totalsOf({ shards: [shard] }) }))
  const chosen = new Map<string, string>()
  for (const { id, sizeBytes } of sizes.sort((one, other) => other.sizeBytes - one.sizeBytes)) {
    // Within a pool, the measurements differ by the writes of other programs, so they do not decide.
    const [disk] = rooms
      .filter((room) => roomOf(room) >= sizeBytes)
      .sort(
        (one, other) =>
          (pools.get(other.pool) ?? 0) - (pools.get(one.pool) ?? 0) || one.takenBytes - other.takenBytes,
      )
    if (disk === undefined)
      refuse(
        `No disk has room for the ${formatBytes(sizeBytes)} of shard ${id}`,
        'A shard cannot be divided. Give a further or larger --disk.',
      )
    disk.takenBytes += sizeBytes
    pools.set(disk.pool, (pools.get(disk.pool) ?? 0) - sizeBytes)
    chosen.set(id, disk.path)
  }
  return chosen
}

/** Returns what an interrupted restore has written. Refuses a directory with anything else. */
async function findUnfinished(directory: string, files: BackupFiles): Promise<string[]> {
  const entries = entriesOf(directory)
  const isUnfinished =
    entries.includes(dataFiles.backup) && (await readManifest(files))?.state === 'restoring'
  // A single store that has run since has further files.
  const isOwn = (name: string) =>
    /^(?:store-\d+|volumes|(?:store|history|images)\.json(?:\.tmp)?)$/.test(name) ||
    name.startsWith(dataFiles.model)
  const foreign = entries.find((name) => !isUnfinished || !(isOwn(name) || name === dataFiles.backup))
  if (foreign !== undefined)
    refuse(
      `${directory} is not empty: it has ${foreign}`,
      'Restore to a new or empty directory. Nothing is ever overwritten.',
    )
  return entries.filter(isOwn)
}
