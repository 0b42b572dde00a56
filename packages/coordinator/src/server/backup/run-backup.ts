// `backpack backup`. New segment files are written first, then the manifest is replaced, and only then are old files removed.
import {
  durationArgument,
  exitCodes,
  formatBytes,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  printNote,
  Progress,
} from '@backpack/command-line'
import * as z from 'zod'
import { exitCodeOfProblems, isDiskFull, refuse, type SegmentFiles, withAdvice } from './backup-internals.js'
import { readSource } from './backup-source.js'
import { checkDestination, type ClaimedDirectory, claimDirectory, entriesOf } from './claim-directory.js'
import { checkSameServer, copySource } from './copy-source.js'
import {
  hashesOf,
  readManifest,
  segmentsOf,
  totalsOf,
  writeManifest,
  writeSpareManifest,
} from './manifest.js'
import { importStore } from '../data-directory.js'

const schema = z.object({
  directory: pathArgument,
  target: pathArgument,
  verify: z.boolean(),
  wait: durationArgument,
  force: z.boolean(),
  json: z.boolean(),
  quiet: z.boolean(),
})

type Arguments = z.output<typeof schema>

export async function runBackup(given: unknown, signal: AbortSignal): Promise<number> {
  const options = parseArguments(schema, given)
  const report = await backUp(options, signal).catch((error: unknown) => {
    throw withAdvice(
      error,
      'The target still has its last complete backup, if it had one. The next run resumes.',
    )
  })
  const { target, sizeBytes, writtenBytes, freedBytes, damagedBytes, problems } = report
  for (const problem of problems) printNote(`${problem}.`)
  if (damagedBytes > 0)
    printNote(
      `The backup has ${formatBytes(damagedBytes)} that are damaged in the source. \`backpack check <store>\` names the photos.`,
    )
  if (options.json) printJson(report)
  else {
    const figures = `${formatBytes(sizeBytes)} in total, ${formatBytes(writtenBytes)} written and verified, ${formatBytes(freedBytes)} freed`
    printLine(`Backed up ${options.directory} to ${target}: ${figures}.`)
  }
  return problems.length === 0 ? exitCodes.done : exitCodeOfProblems
}

async function backUp(options: Arguments, signal: AbortSignal) {
  const { directory, target } = options
  const { backupInternals: internals } = await importStore()
  const source = await readSource(directory)
  checkDestination(target, [
    directory,
    ...source.shards.flatMap(({ nodes }) => nodes.map(({ place }) => place)),
  ])
  checkSameServer(directory, source, (await readTarget(target))?.contents)
  const claim = await claimDirectory(target, signal)
  const segments = new internals.SegmentFiles(target, claim.signal)
  const progress = new Progress({
    label: 'copying',
    unit: 'bytes',
    enabled: !options.json && !options.quiet,
  })
  try {
    // Another run may have finished before the lock was taken.
    const found = await readTarget(target)
    const previous = found?.contents
    if (found === undefined) await writeManifest(target, { state: 'empty' })
    segments.findLeftovers(hashesOf(previous))
    let doneBytes = 0
    let shouldReportWait = !options.json && !options.quiet
    const { contents, stores, problems } = await copySource({
      ...{ ...options, internals, segments, previous, waitMs: options.wait, signal: claim.signal },
      onWait() {
        if (shouldReportWait) printNote('Waiting for a local copy to catch up with the others.')
        shouldReportWait = false
      },
      onPass: (bytes) => progress.setTotal(doneBytes + bytes),
      onBytes(bytes) {
        doneBytes += bytes
        progress.advance(bytes)
      },
    })
    await segments.sync()
    const missing = segmentsOf(contents).find((segment) => !segments.has(segment))
    if (missing !== undefined)
      refuse(
        `${segments.pathOf(missing.sha256)} is missing, and cannot be copied again`,
        'The manifest is unchanged. Back up to a new target, and keep this one for `backpack restore --skip-damaged`.',
      )
    claim.confirm()
    await writeManifest(target, { state: 'complete', contents })
    const freedBytes = await segments.removeAllBut(hashesOf(contents))
    await writeSpareManifest(target, { state: 'complete', contents })
    return {
      ...{ target, createdAt: contents.createdAt, stores, ...totalsOf(contents) },
      ...{ writtenBytes: segments.writtenBytes, freedBytes },
      problems: [
        ...problems,
        ...(found?.isSpare ? ['The manifest was damaged, and has been replaced. Check its disk'] : []),
      ],
    }
  } catch (error) {
    if (!isDiskFull(error)) throw error
    return await freeSpaceAndRefuse(target, { segments, claim })
  } finally {
    progress.stop()
    claim.release()
  }
}

async function readTarget(target: string) {
  const manifest = await readManifest(target)
  const [foreign] = manifest === undefined || manifest.state === 'restoring' ? entriesOf(target) : []
  if (foreign !== undefined)
    refuse(
      `${target} is not a backup, and not empty: it has ${foreign}`,
      'Give a new or empty directory as the target.',
    )
  return manifest
}

async function freeSpaceAndRefuse(
  target: string,
  { segments, claim }: { segments: SegmentFiles; claim: ClaimedDirectory },
): Promise<never> {
  claim.confirm()
  await segments.removeAllBut(hashesOf((await readManifest(target))?.contents))
  refuse(
    `The disk of ${target} is full`,
    'It still has its last complete backup, if it had one. Free some space: old data is freed only after the new data is written.',
  )
}
