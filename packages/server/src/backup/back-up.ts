// One run of a backup: copy → index → keep the previous state as a generation → replace the manifest → remove what has expired →
// verify a share.
import { actAsOwnerOfBackup, type Progress } from '@backpack/command-line'
import { type BackupRecord, isInFuture } from '@backpack/cluster-model'
import { messageOf } from '@backpack/protocol'
import { countOf, formatBytes, formatCount, formatLocalTime, isDiskFull } from '@backpack/system'
import { readDeadline } from '@backpack/store/internal'
import { realpath } from 'node:fs/promises'
import { basename, dirname } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { refuseInDrill } from '../directory/drill-marker.js'
import { listFiles, refuse } from './problems.js'
import { readSource, type Source } from './backup-source.js'
import { checkSameServer, copySource } from './copy-source.js'
import { indexAndCompare, type LossContext, withoutReturned } from './find-losses.js'
import { type Generation, generationOf, readEarlierGenerations } from './generations.js'
import { defaultKeep, type Keep, keepsHistory, periodMsOf } from './keep-policy.js'
import { type BackupContents, readManifest, spareManifest, writeManifest } from './manifest.js'
import { saveMarks } from './mark-files.js'
import { findOldestDeletion } from './names/oldest-deletion.js'
import { NameIndex } from './names/name-index.js'
import type { Target } from './open-target.js'
import { Pruner } from './prune.js'
import { reviewFindings } from './review-findings.js'
import { isLargeSource, SplitRun } from './split-run.js'
import { type References, referencesOf } from './unused-files.js'
import { TargetSpace } from './target-space.js'
import type { Claim } from './claim-directory.js'
import { SegmentFiles } from './volumes/segment-files.js'
import { readClockHistory } from './store-facts.js'
import { type DamagedGeneration, type Verification, Verifier } from './verifier.js'
import { verifyBudgetOf } from './verify-budget.js'

const dayMs = 86_400_000

export interface BackupOptions {
  readonly directory: string
  readonly keep?: Keep | undefined
  readonly verify: boolean
  /** The bytes to verify after the commit. */
  readonly verifyBudget: number | 'auto'
  readonly force: boolean
  /** Treats the target as large from now on, whatever its size. */
  readonly large: boolean
  /** Gives up the objects that have vanished from the server. */
  readonly release?: boolean
  /** Default: whether the server has recorded a successful backup to the target. */
  readonly requireExisting?: boolean | undefined
  readonly waitMs: number
  readonly bytesPerSecond: number | undefined
  readonly progress: Pick<Progress, 'setTotal' | 'advance'>
  /** Gets the bytes that an interrupted run has copied. `progress` does not count them. */
  readonly onResume: (bytes: number) => void
  readonly onWait: () => void
  /** Gets sentences without a full stop. */
  readonly onNote: (note: string) => void
  /** Called when the new state is safe, before the verification. */
  readonly onCommit: (committed: Committed) => Promise<void>
}

export interface Committed {
  readonly contents: BackupContents
  readonly stores: readonly string[]
  /** Whether this run has written every file, so that none needs a verification yet. */
  readonly isAllNew: boolean
  /** Including the latest state. */
  readonly generations: number
  /** The generations with objects that have vanished from the server. */
  readonly held: readonly Generation[]
  readonly writtenBytes: number
  readonly freedBytes: number
  readonly problems: readonly string[]
}

export interface BackupResult extends Committed {
  readonly verification: Verification
  readonly verifiedBytes: number
  /** 'skipped': the run had no budget for a verification, or none was due. */
  readonly verificationOutcome: 'done' | 'failed' | 'skipped'
  /** Undefined if an error kept the run from finding out. */
  readonly damaged: readonly DamagedGeneration[] | undefined
}

interface Checked extends BackupResult {
  /** The problems that another run may repair. */
  readonly damage: readonly string[]
  readonly needsRepair: boolean
}

interface Run extends BackupOptions {
  readonly target: Target
  readonly source: Source
  readonly space: TargetSpace
  readonly claim: Claim
  readonly segments: SegmentFiles
  readonly pruner: Pruner
  readonly verifier: Verifier
  readonly split: SplitRun
  readonly previous: BackupContents | undefined
  /** The erasure period, if it limits the generations. */
  readonly eraseAfterMs: number | undefined
}

export async function backUp(target: Target, options: BackupOptions): Promise<BackupResult> {
  refuseInDrill(options.directory, 'makes no backups')
  const first = await backUpOnce(target, options)
  if (!first.needsRepair) return { ...first, problems: [...first.problems, ...first.damage] }
  try {
    const second = await backUpOnce(target, { ...options, verifyBudget: 0 })
    return {
      ...second,
      verifiedBytes: first.verifiedBytes,
      verificationOutcome: second.verificationOutcome === 'failed' ? 'failed' : first.verificationOutcome,
      damaged: second.damaged ?? first.damaged,
      writtenBytes: first.writtenBytes + second.writtenBytes,
      freedBytes: first.freedBytes + second.freedBytes,
      problems: [...new Set([...first.problems, ...second.problems, ...second.damage])],
    }
  } catch (error) {
    const failure = `The damaged files could not be copied again: ${messageOf(error)}`
    return { ...first, problems: [...first.problems, ...first.damage, failure] }
  }
}

async function backUpOnce(target: Target, options: BackupOptions): Promise<Checked> {
  const { directory, force, release = false, bytesPerSecond, onNote } = options
  const source = await readSource(directory)
  target.check([directory, ...source.shards.flatMap(({ nodes }) => nodes.map(({ place }) => place))])
  checkSameServer(directory, source, (await readTarget({ source, target }, options))?.contents)
  if (!target.isOffSite) await actAsOwnerOfBackup({ source: directory, target: target.name })
  const claim = await target.claim(localStoresOf(source))
  try {
    // Another run may have finished before the lock was taken.
    const found = await readTarget({ source, target }, options)
    const previous = found?.contents
    const { keep, eraseAfterMs } = chooseKeep({ source, previous }, options)
    const space = new TargetSpace({
      target,
      claim,
      previous,
      force,
      run: () => run,
      inUse: () => writtenBy(run),
    })
    const { files } = space
    const wasLarge = previous?.split !== undefined && previous.split.isSmall !== true
    const isLarge = options.large || wasLarge || (await isLargeSource(source))
    const segments = new SegmentFiles(files, { signal: claim.signal, bytesPerSecond, isLarge })
    const split = new SplitRun({ segments, previous, verify: options.verify, isLarge })
    const clocks = localStoresOf(source).map(readClockHistory)
    const dueUntilMs = (periodMs: number) => Math.min(...clocks.map((clock) => clock.lowestWithin(periodMs)))
    const pruner = new Pruner(await readEarlierGenerations(files), {
      segments,
      keep,
      force,
      release,
      dueUntilMs,
      erasedUntilMs:
        eraseAfterMs && dueUntilMs(Math.max(0, eraseAfterMs - untilNextRunMs(previous, eraseAfterMs))),
      onNote,
    })
    const verifier = await Verifier.open(segments, recordOf({ source, target })?.damage?.files)
    if (!options.verify) verifier.recallDamage()
    const run: Run = {
      ...options,
      keep,
      eraseAfterMs,
      target,
      source,
      space,
      claim,
      segments,
      pruner,
      verifier,
      split,
      previous,
    }
    const hasDamagedManifest = found?.isSpare === true || pruner.earlier.some(({ contents }) => !contents)
    await split.prepare(hasDamagedManifest || verifier.state.damaged.length > 0)
    pruner.sweeps = split.surveys
    if (isInFuture(previous && Date.parse(previous.createdAt), Date.now()))
      onNote(
        `The previous backup is dated ${formatLocalTime(Date.parse(previous?.createdAt ?? ''))}, which is in the future. Check the clock: generations are chosen by their dates`,
      )
    for (const note of source.originNotes ?? []) onNote(note)
    if (target.isVersioned())
      onNote(
        'The bucket keeps the versions of deleted objects, so it keeps erased photos too, and grows without a limit. Unless it has one, add a lifecycle rule that expires noncurrent versions',
      )
    try {
      if (found === undefined) await writeManifest(files, { state: 'empty' })
      if (previous === undefined && target.isOffSite)
        onNote(
          'This backup is encrypted. Without its key, nothing can be restored: keep a copy of the key away from this machine',
        )
      const committed = await copyAndCommit(run)
      await options.onCommit(committed)
      const result = await verifyCommitted(run, committed)
      const replaced = found?.isSpare
        ? ['The manifest was damaged, and has been replaced. Check its disk']
        : []
      return { ...result, problems: [...result.problems, ...replaced] }
    } catch (error) {
      await segments.idle()
      if (!isDiskFull(error)) throw error
      return await freeSpaceAndRefuse(run)
    }
  } finally {
    await claim.release()
  }
}

async function readTarget(run: Pick<Run, 'source' | 'target'>, options: BackupOptions) {
  const { name, files, anyEntry } = run.target
  const { directory, requireExisting = await hasHadBackup(run) } = options
  const manifest = await readManifest(files)
  const foreign = manifest === undefined || manifest.state === 'restoring' ? await anyEntry() : undefined
  if (foreign !== undefined)
    refuse(
      `${name} is not a backup, and not empty: it has ${foreign}`,
      'Give a new or empty directory as the target.',
    )
  if (manifest === undefined && requireExisting)
    refuse(
      `${name} is empty, but should have an earlier backup`,
      `Check that its disk is mounted. To begin a new backup there, run once: backpack backup ${directory} ${name} --no-require-existing`,
    )
  return manifest
}

/** An erasure period limits the generations, unless the owner has chosen them. */
function chooseKeep(
  { source, previous }: { source: Source; previous: BackupContents | undefined },
  { keep: given, onNote }: BackupOptions,
): { keep: Keep | undefined; eraseAfterMs: number | undefined } {
  const periodsMs = [source.eraseAfterMs, ...localStoresOf(source).map(readDeadline)].filter(
    (ms) => ms !== undefined,
  )
  const erases = periodsMs.length > 0
  const keep = given ?? previous?.keep ?? (previous === undefined || erases ? defaultKeep : undefined)
  if (keep === undefined)
    onNote(
      'The target keeps only the latest state, so deletions reach it with the next run. To keep history, pass --keep 7d,4w once',
    )
  if (erases && given !== undefined && keepsHistory(given))
    onNote(
      `Erased photos now survive in the backup for ${periodMsOf(given) / dayMs} days longer, or more if it does not run every day`,
    )
  return { keep, eraseAfterMs: erases && keep?.isChosen !== true ? Math.min(...periodsMs) : undefined }
}

/** Only a run can end a generation, so the last one before the deadline must. The next run may take as long to come as this one did. */
function untilNextRunMs(previous: BackupContents | undefined, eraseAfterMs: number): number {
  const sincePreviousMs = previous === undefined ? 0 : Date.now() - Date.parse(previous.createdAt)
  return Math.max(sincePreviousMs, Math.min(dayMs, eraseAfterMs / 4))
}

/** Finds the oldest deletion of each generation that would stay, once. */
async function dateDeletions(run: Run & LossContext, createdAtMs: number): Promise<void> {
  const { pruner, index, onNote } = run
  for (const { contents } of pruner.keptBeside(createdAtMs)) {
    if (contents === undefined || contents.oldestDeletionMs !== undefined) continue
    const dated = generationOf({ ...contents, oldestDeletionMs: await findOldestDeletion(index, contents) })
    await writeGeneration(run, dated)
    pruner.replace(dated)
  }
  const kept = pruner.keptBeside(createdAtMs)
  for (const generation of pruner.earlier)
    if (pruner.mustBeErased(generation) && !kept.includes(generation))
      onNote(
        `The generation of ${formatLocalTime(generation.createdAtMs)} ends, because --erase-after applies to its photos`,
      )
}

function recordOf({ source, target }: Pick<Run, 'source' | 'target'>): BackupRecord | undefined {
  return source.records?.find((record) => record.target === target.id)
}

/** A symbolic link may give the same directory another name. The target itself may be missing, so its parent is resolved. */
async function hasHadBackup({ source, target }: Pick<Run, 'source' | 'target'>): Promise<boolean> {
  const parentOf = (path: string) => realpath(dirname(path)).catch(() => dirname(path))
  for (const { target: other, succeededAtMs } of source.records ?? []) {
    if (succeededAtMs === undefined || basename(other) !== basename(target.id)) continue
    if (other === target.id || (await parentOf(other)) === (await parentOf(target.id))) return true
  }
  return false
}

function localStoresOf({ shards }: Source): string[] {
  return shards.flatMap(({ nodes }) => nodes.flatMap(({ place, unavailable }) => (unavailable ? [] : place)))
}

/** With the previous state. */
function writtenBy({ previous, segments, split }: Run): References {
  return referencesOf([previous], { volumes: split.written, files: [...segments.added.values()] })
}

async function copyAndCommit(run: Run): Promise<Committed> {
  const { space, claim, segments, pruner, split, previous, keep, progress } = run
  const { files } = segments
  const index = new NameIndex(segments)
  await split.saveCheckpoint()
  run.onResume(split.resumedBytes)
  let doneBytes = 0
  const { stores, problems, ...copied } = await copySource({
    ...run,
    signal: claim.signal,
    onPass({ toRead, toAdd }) {
      progress.setTotal(doneBytes + toRead)
      space.plannedBytes = segments.addedBytes + toAdd
    },
    onUncertain: () => (pruner.keepsAll = true),
    onBytes(bytes) {
      doneBytes += bytes
      progress.advance(bytes)
    },
  })
  // The total was an estimate. With bytes left, the steps after the copy would look like a stall.
  progress.setTotal(doneBytes)
  space.plannedBytes = 0
  const { marks, problems: ofMarks } = await saveMarks(copied.contents, run)
  const context = { ...run, index }
  const indexed = await indexAndCompare(context, { ...copied.contents, keep, split: split.facts })
  const unsettled = await reviewFindings(context, copied.findings, indexed)
  const createdAtMs = Date.parse(indexed.contents.createdAt)
  const reviewed = await reviewHeld(context, indexed.contents)
  const retired = indexed.retired && releasedIfWanted(run, generationOf(indexed.retired))
  await segments.sync()
  if (retired !== undefined && pruner.retire(retired, createdAtMs)) await writeGeneration(run, retired)
  if (run.eraseAfterMs !== undefined) await dateDeletions(context, createdAtMs)
  for (const generation of reviewed) pruner.replace(generation)
  const kept = pruner.keptBeside(createdAtMs)
  const contents = { ...indexed.contents, marks, earlierCount: kept.length }
  await writeManifest(files, { state: 'complete', contents })
  // An object that has returned is safe only now.
  for (const generation of reviewed) if (kept.includes(generation)) await writeGeneration(run, generation)
  await pruner.removeAllBut(kept, contents, writtenBy(run))
  await writeManifest(files, { state: 'complete', contents }, spareManifest)
  await split.removeCheckpoint()
  const repaired = [...segments.repaired].map((sha256) => segments.nameOf(sha256))
  if (repaired.length > 0) run.onNote(`Repaired ${listFiles(repaired)}`)
  if (keepsHistory(keep))
    for (const generation of pruner.protected) run.onNote(describeProtected(generation, keep))
  return {
    contents,
    stores,
    isAllNew: previous === undefined && split.resumedBytes === 0,
    generations: pruner.earlier.length + 1,
    held: pruner.held,
    writtenBytes: segments.writtenBytes,
    freedBytes: pruner.freedBytes,
    problems: [...problems, ...unsettled, ...ofMarks],
  }
}

/** Returns the held generations whose manifests must change. */
async function reviewHeld(run: Run & LossContext, latest: BackupContents): Promise<Generation[]> {
  const changed: Generation[] = []
  for (const { contents } of run.pruner.held) {
    // After a kill, the previous state may have a manifest already. It is compared anew.
    if (contents === undefined || contents.createdAt === run.previous?.createdAt) continue
    const generation = releasedIfWanted(run, await withoutReturned(run, contents, latest))
    if (!isDeepStrictEqual(generation.contents?.vanished, contents.vanished)) changed.push(generation)
  }
  return changed
}

function releasedIfWanted({ release, onNote }: Run, generation: Generation): Generation {
  const { contents, createdAtMs } = generation
  if (!release || contents?.vanished === undefined) return generation
  const { objects, sizeBytes } = contents.vanished
  onNote(
    `Released ${countOf(objects, 'vanished object')} (${formatBytes(sizeBytes)}). They are lost for good when the generation of ${formatLocalTime(createdAtMs)} is removed`,
  )
  return generationOf({ ...contents, vanished: undefined })
}

async function writeGeneration({ segments }: Run, { contents, path }: Generation): Promise<void> {
  if (contents !== undefined) await writeManifest(segments.files, { state: 'complete', contents }, path)
}

function describeProtected({ createdAtMs, lossAtMs = 0, contents }: Generation, keep: Keep): string {
  const lost = `${formatCount(contents?.loss?.objects ?? 0)} of ${countOf(contents?.objects ?? 0, 'object')}`
  const until = formatLocalTime(lossAtMs + periodMsOf(keep)).slice(0, 10)
  return `${lost} were deleted or overwritten after the backup of ${formatLocalTime(createdAtMs)}, so that generation is kept until ${until}. \`backpack rewind --from-backup\` brings back those that were not erased`
}

function describeDamage({ target, pruner, segments }: Run, { generation, files }: DamagedGeneration): string {
  const subject = `The generation of ${formatLocalTime(generation.createdAtMs)}`
  const manifest = target.files.nameOf(generation.path)
  if (generation.contents === undefined)
    return `${subject} is damaged. No space is freed until you remove ${manifest}, or pass --force`
  const marks = generation.contents.marks?.map(({ sha256 }) => segments.nameOf(sha256)) ?? []
  const effect = files.every((file) => marks.includes(file))
    ? 'This affects only its watermarks, and no photo'
    : '`restore --skip-damaged` restores the rest'
  const damage = `${subject} has ${countOf(files.length, 'damaged or missing file')}: ${listFiles(files)}. ${effect}`
  // A held generation has the only copy of some objects.
  const mayGo = pruner.earlier.includes(generation) && !pruner.held.includes(generation)
  return mayGo ? `${damage}. To give up that generation, remove ${manifest}, and back up again` : damage
}

/** The new state is safe by now. So an error, such as a limit on downloads, is reported, but does not fail the run. */
async function verifyCommitted(run: Run, committed: Committed): Promise<Checked> {
  const { target, claim, pruner, verifier, verify } = run
  const generations = [generationOf(committed.contents), ...pruner.earlier]
  const states = generations.flatMap(({ contents }) => contents ?? [])
  const createdAtMs = Date.parse(committed.contents.createdAt)
  const budget = verifyBudgetOf(run.verifyBudget, target.isOffSite)
  const problems = [...committed.problems]
  const attempt = (work: () => Promise<unknown>, failure: string) =>
    work().then(
      () => true,
      (error: unknown) => {
        claim.signal.throwIfAborted()
        problems.push(`The backup is complete, but ${failure}: ${messageOf(error)}`)
        return false
      },
    )
  const hasFailed = recordOf(run)?.verificationFailedAtMs !== undefined
  const isDue = verify || verifier.isDue(hasFailed ? { ...budget, everyMs: 0 } : budget)
  const isVerified = await attempt(async () => {
    if (verify) await verifier.verifyAll(states, createdAtMs)
    else if (committed.isAllNew && budget.bytes > 0) verifier.noteComplete(createdAtMs)
    else if (isDue) await verifier.verifyShare(states, budget)
  }, 'its verification has stopped')
  let damaged: DamagedGeneration[] | undefined
  const isReviewed = await attempt(
    async () => (damaged = await verifier.reviewDamage(generations)),
    'its damage is unknown',
  )
  const isSaved = await attempt(async () => {
    claim.confirm()
    // This file is not worth a generation, so it does not make room on a full target.
    await verifier.save(target.files)
  }, 'the next run will verify the same files')
  const outcome = isDue ? 'done' : 'skipped'
  return {
    ...committed,
    problems,
    damaged,
    damage: damaged?.map((each) => describeDamage(run, each)) ?? [],
    verificationOutcome: isVerified && isReviewed && isSaved ? outcome : 'failed',
    needsRepair: isSaved && verifier.hasNewDamage && !verify,
    verification: verifier.state,
    verifiedBytes: verifier.spentBytes,
  }
}

async function freeSpaceAndRefuse({ target, pruner, space, split }: Run): Promise<never> {
  const latest = (await readManifest(target.files))?.contents
  pruner.sweeps = true
  // A first run of many days resumes when there is room.
  if (split.facts.isSmall || latest !== undefined) await pruner.removeUnused(referencesOf([latest]))
  // A large target needs the checkpoint to ask for a survey.
  if (split.facts.isSmall) await split.removeCheckpoint()
  const held = [
    space.obstacle,
    pruner.protected.length > 0 && 'It also keeps the state before a large loss, unless you pass --force.',
    pruner.held.length > 0 &&
      'It also keeps objects that have vanished from the server, unless you pass --release.',
  ]
    .map((sentence) => (sentence ? ` ${sentence}` : ''))
    .join('')
  refuse(
    `${target.isOffSite ? 'The bucket' : 'The disk'} of ${target.name} is full`,
    `It still has its last complete backup, if it had one.${held} Free some space: that state is freed only after the new one is written.`,
  )
}
