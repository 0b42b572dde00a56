// Finds and damages photos in the files of disks and backups.
import { existsSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** The content of a version. It is found in the files, whatever their indexes say. */
export function contentOf(id: number): string {
  return `<version ${id}>`
}

/** The versions whose content is in these directories, whether they are mounted or not. */
export function versionsIn(directories: readonly string[]): Set<number> {
  const found = filesOf(directories).flatMap(([, bytes]) => [
    ...bytes.toString('latin1').matchAll(/<version (\d+)>/g),
  ])
  return new Set(found.map(([, id]) => Number(id)))
}

export function holdsText(directories: readonly string[], text: string): boolean {
  return filesOf(directories).some(([, bytes]) => bytes.includes(text))
}

/** Flips a bit of this text wherever the directory has it. Returns the paths of those files. */
export function flipBitOf(directory: string, text: string): string[] {
  const files = filesBelow(directory).filter(([, bytes]) => bytes.includes(text))
  for (const [path, bytes] of files) {
    while (bytes.includes(text)) bytes[bytes.indexOf(text)]! ^= 1
    writeFileSync(path, bytes)
  }
  return files.map(([path]) => path)
}

/** Zeroes each needle that has this text, from its beginning to the end of the text. */
export function zeroHeaderOf(disk: string, text: string): void {
  for (const [path, bytes] of volumesWith(disk, text)) {
    while (bytes.includes(text)) bytes.fill(0, needleOffsetOf(bytes, text), bytes.indexOf(text) + text.length)
    writeFileSync(path, bytes)
  }
}

/** Shortens each volume to the size that it had before this text was written. */
export function cutVolumesAt(disk: string, text: string): void {
  for (const [path, bytes] of volumesWith(disk, text)) truncateSync(path, needleOffsetOf(bytes, text))
}

function needleOffsetOf(volume: Buffer, text: string): number {
  return volume.lastIndexOf('NEDL', volume.indexOf(text))
}

function volumesWith(disk: string, text: string): [string, Buffer][] {
  return filesBelow(disk).filter(([path, bytes]) => path.endsWith('.volume') && bytes.includes(text))
}

function filesOf(directories: readonly string[]): [string, Buffer][] {
  return directories.flatMap((each) => [...filesBelow(each), ...filesBelow(`${each}.unmounted`)])
}

/** Begins again if compaction removes a file meanwhile, because its content is then in another. */
function filesBelow(directory: string): [string, Buffer][] {
  while (existsSync(directory)) {
    try {
      const entries = readdirSync(directory, { recursive: true, withFileTypes: true })
      // The ballast is large, and has no photos.
      const paths = entries.flatMap((entry) =>
        entry.isFile() && !entry.name.includes('ballast') ? join(entry.parentPath, entry.name) : [],
      )
      return paths.map((path) => [path, readFileSync(path)])
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    }
  }
  return []
}
