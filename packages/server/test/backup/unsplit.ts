// Turns the latest state of a backup into the form whose manifest lists the segments itself.
import { hash } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type BackupContents, indexesOf, readManifest, volumesOf } from '../../src/backup/manifest.js'
import { directoryFiles } from '../../src/backup/volumes/directory-files.js'
import { SegmentFiles } from '../../src/backup/volumes/segment-files.js'
import { segmentsIn } from '../../src/backup/volumes/segment-list.js'

export async function readUnsplit(target: string): Promise<BackupContents> {
  const files = directoryFiles(target)
  const contents = (await readManifest(files))!.contents!
  const indexes = indexesOf(contents)
  const segments = new SegmentFiles(files, { signal: new AbortController().signal })
  for (const volume of volumesOf(contents))
    Object.assign(volume, { segments: await segmentsIn(segments, volume), list: undefined })
  return { ...contents, indexes, split: undefined }
}

export function writeFormat1(target: string, contents: object): void {
  const sha256 = hash('sha256', JSON.stringify(contents))
  writeFileSync(
    join(target, 'backup.json'),
    JSON.stringify({ format: 1, state: 'complete', sha256, contents }),
  )
}
