// One run of a backup: copy → index → keep the previous state as a generation → replace the manifest → remove what has expired.
import { countOf, formatCount, formatLocalTime, type Progress } from '@backpack/command-line'
import { isDiskFull, Sequence } from '@backpack/system'
import { type BackupFiles, type Claim, refuse, type SegmentFiles } from './backup-internals.js'
import { readSource, type Source } from './backup-source.js'
import { checkSameServer, copySource } from './copy-source.js'
import { type Generation, generationOf, readEarlierGenerations } from './generations.js'
import { defaultKeep, isLargeLoss, type Keep, keepsHistory, periodMsOf } from './keep-policy.js'
import {
  type BackupContents,
  hashesOf,
  readManifest,
  segmentsOf,
  spareManifest,
  writeManifest,
} from './manifest.js'
import { countObjects } from './names/count-objects.js'
import { NameIndex } from './names/name-index.js'
import type { Target } from './open-target.js'
import { Pruner } from './prune.js'

export interface BackupOptions {
  readonly directory: string
  readonly keep?: Keep | undefined
  readonly verify: boolean
  readonly force: boolean
  readonly requireExisting: boolean
  readonly waitMs: number
  readonly bytesPerSecond: number | undefined
  readonly progress: Progress
  readonly onWait: () => void
  /** Gets sentences without a full stop. */
  readonly onNote: (note: string) => void
}

export interface BackupResult {
  readonly contents: BackupContents
  readonly stores: readonly string[]
  readonly isFirst: boolean
  /** Including the latest state. */
  readonly generations: number
  readonly writtenBytes: number
  readonly freedBytes: number
  readonly problems: readonly string[]
}

interface Run extends BackupOptions {
  readonly target: Target
  readonly claim: Claim
  readonly segments: SegmentFiles
  readonly pruner: Pruner
  readonly previous: BackupContents | undefined
}

export async function backUp(target: Target, options: BackupOptions): Promise<BackupResult> {
  const { directory, force, bytesPerSecond, onNote } = options
  const source = await readSource(directory)
  target.check([directory, ...source.shards.flatMap(({ nodes }) => nodes.map(({ place }) => place))])
  checkSameServer(directory, source, (await readTarget(target, options))?.contents)
  const claim = await target.claim()
  try {
    // Another run may have finished before the lock was taken.
    const found = await readTarget(target, options)
    const previous = found?.contents
    const keep = chooseKeep(target, { source, previous }, options)
    const files = guarded(target.files, claim, () => pruner.makeRoom(previous))
    const segments = new target.internals.SegmentFiles(files, { signal: claim.signal, bytesPerSecond })
    const pruner: Pruner = new Pruner(await readEarlierGenerations(files), { segments, keep, force, onNote })
    const run = { ...options, keep, target, claim, segments, pruner, previous }
    try {
      if (found === undefined) await writeManifest(files, { state: 'empty' })
      if (previous === undefined && target.isOffSite)
        onNote(
          'This backup is encrypted. Without its key, nothing can be restored: keep a copy of the key away from this machine',
        )
      const result = await copyAndCommit(run)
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

async function readTarget({ name, files, anyEntry }: Target, { directory, requireExisting }: BackupOptions) {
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
      `Check that its disk is mounted. To begin a new backup there, run once: backpack backup ${directory} ${name}`,
    )
  return manifest
}

/** Earlier releases kept only the latest state, and erasure relies on that. So only a new target of a server that does not erase has the default. */
function chooseKeep(
  { internals }: Target,
  { source, previous }: { source: Source; previous: BackupContents | undefined },
  { keep: given, onNote }: BackupOptions,
): Keep | undefined {
  const erases =
    source.model['/retention']?.includes('"eraseAfterMs"') === true ||
    source.shards.some(({ nodes }) =>
      nodes.some(
        ({ place, unavailable }) => !unavailable && internals.readErasureDeadline(place) !== undefined,
      ),
    )
  const wanted = given ?? (previous === undefined ? defaultKeep : previous.keep)
  const keep = erases && wanted?.isChosen !== true ? undefined : wanted
  if (keep === undefined)
    onNote(
      `The target keeps only the latest state${erases ? ', because the source has --erase-after' : ''}, so deletions reach it with the next run. To keep history, pass --keep 7d,4w once`,
    )
  if (erases && given !== undefined && keepsHistory(given))
    onNote(
      `Erased photos now survive in the backup for ${periodMsOf(given) / 86_400_000} days longer, or more if it does not run every day`,
    )
  return keep
}

/** Confirms the lock before each change, and repeats a write for as long as `makeRoom` frees some space. */
function guarded(files: BackupFiles, claim: Claim, makeRoom: () => Promise<boolean>): BackupFiles {
  const attempts = new Sequence()
  let freedCount = 0
  return {
    ...files,
    async write(path, content) {
      while (true) {
        claim.confirm()
        const freedBefore = freedCount
        try {
          return await files.write(path, content)
        } catch (error) {
          // Concurrent writes fail together, and must not each cost a generation.
          const hasRoom = async () => freedCount > freedBefore || ((await makeRoom()) && ++freedCount > 0)
          if (!isDiskFull(error) || !(await attempts.run(hasRoom))) throw error
        }
      }
    },
    remove(path) {
      claim.confirm()
      return files.remove(path)
    },
  }
}

async function copyAndCommit(run: Run): Promise<BackupResult> {
  const { target, claim, segments, pruner, previous, keep, progress } = run
  const { files } = segments
  const index = new NameIndex(segments, target.internals)
  await segments.list()
  let doneBytes = 0
  const { stores, problems, ...copied } = await copySource({
    ...{ ...run, internals: target.internals, signal: claim.signal },
    onPass: (bytes) => progress.setTotal(doneBytes + bytes),
    onBytes(bytes) {
      doneBytes += bytes
      progress.advance(bytes)
    },
    onNeedles: (sha256, needles) => index.add(sha256, needles),
  })
  const missing = segmentsOf(copied.contents).find((segment) => !segments.has(segment))
  if (missing !== undefined)
    refuse(
      `${segments.nameOf(missing.sha256)} is missing, and cannot be copied again`,
      'The manifest is unchanged. Back up to a new target, and keep this one for `backpack restore --skip-damaged`.',
    )
  const { contents, retired } = await addIndexes(run, index, { ...copied.contents, keep })
  await segments.sync()
  if (retired !== undefined && pruner.retire(generationOf(retired), Date.parse(contents.createdAt)))
    await writeManifest(files, { state: 'complete', contents: retired }, generationOf(retired).path)
  await writeManifest(files, { state: 'complete', contents })
  await pruner.removeExpired(contents)
  await writeManifest(files, { state: 'complete', contents }, spareManifest)
  if (keepsHistory(keep))
    for (const generation of pruner.protected) run.onNote(describeProtected(generation, keep))
  return {
    ...{ contents, stores, isFirst: previous === undefined, generations: pruner.earlier.length + 1 },
    ...{ writtenBytes: segments.writtenBytes, freedBytes: pruner.freedBytes },
    problems: [...problems, ...(await checkGenerations(run, contents))],
  }
}

/** `retired` is the previous state as a generation. Undefined if the target keeps none. */
async function addIndexes(
  { segments, previous, keep, verify, force }: Run,
  index: NameIndex,
  copied: BackupContents,
): Promise<{ contents: BackupContents; retired: BackupContents | undefined }> {
  const known = previous?.indexes ?? []
  for (const file of known)
    if (!segments.has(file) || (verify && !(await segments.read(file)))) segments.noteDamage(file.sha256)
  const kept = keepsHistory(keep) ? previous : undefined
  const hashes = (state: BackupContents | undefined) => String(segmentsOf(state).map(({ sha256 }) => sha256))
  if (previous?.indexes && known.every((file) => segments.has(file)) && hashes(previous) === hashes(copied))
    return { contents: { ...copied, indexes: known, objects: previous.objects }, retired: kept }
  return index.repairing(async () => {
    const earlier = kept && { ...kept, indexes: await index.cover(kept, known) }
    const later = {
      ...copied,
      indexes: await index.cover(copied, earlier?.indexes ?? known, { merges: true }),
    }
    const { before, after, lost } = await countObjects(index, earlier, later)
    const loss = isLargeLoss(lost, before) && !force ? { objects: lost, atMs: Date.now() } : undefined
    return {
      contents: { ...later, objects: after },
      retired: earlier && { ...earlier, objects: before, loss },
    }
  })
}

function describeProtected({ createdAtMs, lossAtMs = 0, contents }: Generation, keep: Keep): string {
  const lost = `${formatCount(contents?.loss?.objects ?? 0)} of ${countOf(contents?.objects ?? 0, 'object')}`
  const until = formatLocalTime(lossAtMs + periodMsOf(keep)).slice(0, 10)
  return `${lost} were deleted or overwritten after the backup of ${formatLocalTime(createdAtMs)}, so that generation is kept until ${until}. \`backpack rewind --from-backup\` brings them back`
}

/** The copy has checked only what the source still has. */
async function checkGenerations(
  { segments, pruner, verify }: Run,
  latest: BackupContents,
): Promise<string[]> {
  const problems: string[] = []
  for (const { path, createdAtMs, contents } of [
    ...(verify ? [generationOf(latest)] : []),
    ...pruner.earlier,
  ]) {
    const generation = `The generation of ${formatLocalTime(createdAtMs)}`
    if (contents === undefined)
      problems.push(
        `${generation} is damaged. No space is freed until you remove ${segments.files.nameOf(path)}, or pass --force`,
      )
    let brokenCount = 0
    for (const file of verify ? segmentsOf(contents) : [])
      if (!segments.has(file) || !(segments.verified.has(file.sha256) || (await segments.read(file))))
        brokenCount++
    if (brokenCount > 0)
      problems.push(
        `${generation} has ${countOf(brokenCount, 'damaged or missing file')}. \`restore --skip-damaged\` restores the rest`,
      )
  }
  return problems
}

async function freeSpaceAndRefuse({ target, pruner }: Run): Promise<never> {
  await pruner.removeUnused(hashesOf((await readManifest(target.files))?.contents))
  const held =
    pruner.protected.length > 0
      ? ' It also keeps the state before a large loss, unless you pass --force.'
      : ''
  refuse(
    `${target.isOffSite ? 'The bucket' : 'The disk'} of ${target.name} is full`,
    `It still has its last complete backup, if it had one.${held} Free some space: that state is freed only after the new one is written.`,
  )
}
