// The files of the watermarks in a backup. A server does not start without them. They are stored like segments, so they are encrypted,
// verified and pruned in the same way.
import { showName } from '@backpack/command-line'
import { readMarkFile } from '@backpack/coordinator/internal'
import { messageOf } from '@backpack/protocol'
import { privateDirectoryMode, replacePrivateFile } from '@backpack/system'
import { mkdir } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { dataFiles } from '../directory/data-directory.js'
import { marksIn, parseStartOptions, type StartOptions, withMarkFiles } from '../options/start-options.js'
import type { BackupContents } from './manifest.js'
import type { SegmentFiles } from './volumes/segment-files.js'

interface SaveOptions {
  readonly segments: SegmentFiles
  readonly previous: BackupContents | undefined
  readonly verify: boolean
  readonly onNote: (note: string) => void
}

/** A file that cannot be read keeps its previous copy, and never stops the backup of the photos. The caller syncs the segments. */
export async function saveMarks(
  { startOptions }: BackupContents,
  { segments, previous, verify, onNote }: SaveOptions,
): Promise<{ marks: BackupContents['marks']; problems: string[] }> {
  const earlier = previous?.marks ?? []
  segments.assume(earlier)
  // A copy that is found damaged here is written again below.
  if (verify) for (const copy of earlier) await segments.read(copy)
  const marks: typeof earlier = []
  const problems: string[] = []
  const files = Object.values(marksIn(parseStartOptions(startOptions))).map(({ file }) => file)
  for (const file of new Set(files)) {
    const bytes = await readMarkFile(file).catch((error: unknown) => {
      const problem = showName(`The watermark ${file} cannot be read (${messageOf(error)})`)
      const advice = 'Make the file readable at that path: a server needs it to start'
      const copy = earlier.find((each) => each.file === file && segments.has(each))
      if (copy === undefined) problems.push(`${problem}, so the backup lacks it. ${advice}`)
      else {
        marks.push(copy)
        onNote(`${problem}, so the backup keeps its earlier copy. ${advice}`)
      }
    })
    if (bytes !== undefined) marks.push({ file, ...(await segments.addBytes(bytes)) })
  }
  return { marks: marks.length === 0 ? undefined : marks, problems }
}

/** Writes the files into the data directory, and returns the record with their new paths. A mark without an intact copy keeps its path. */
export async function restoreMarks(
  { marks = [] }: BackupContents,
  record: StartOptions | undefined,
  { segments, directory }: { readonly segments: SegmentFiles; readonly directory: string },
): Promise<{ record: StartOptions | undefined; problems: string[] }> {
  const paths = new Map<string, string>()
  const problems: string[] = []
  for (const { file, ...copy } of marks) {
    const chunks: Buffer[] = []
    if (!(await segments.read(copy, async (chunk) => void chunks.push(Buffer.from(chunk))))) {
      problems.push(
        `${segments.nameOf(copy.sha256)} is damaged or missing, so the watermark ${showName(file)} was not restored`,
      )
      continue
    }
    const path = resolve(directory, dataFiles.marks, copy.sha256 + (/\.\w{1,8}$/.exec(file)?.[0] ?? ''))
    await mkdir(dirname(path), { mode: privateDirectoryMode, recursive: true })
    await replacePrivateFile(path, Buffer.concat(chunks))
    paths.set(file, path)
  }
  return { record: record && withMarkFiles(record, (file) => paths.get(file) ?? file), problems }
}
