// Refuses what cannot be imported, with the command that does what was probably meant.
import { CliError, printNote } from '@backpack/command-line'
import { shellWord } from '@backpack/system'
import { basename, join, resolve, dirname, isAbsolute, relative, sep } from 'node:path'
import fs from 'node:fs/promises'

/** For a file that is not from an export. */
export function notAFolder(file: string): CliError {
  return new CliError(`${file}: it is not a directory, and not a file of \`export --format ndjson\`.`, {
    advice: `To a running store, this uploads a single file: backpack upload ${shellWord(file)}`,
  })
}

/** Returns the real path of the source. Node shows each byte of an argument that is not UTF-8 as a replacement character. */
export async function findSource(from: string): Promise<string> {
  return fs.realpath(from).catch((cause: unknown) => {
    if (!from.includes('\ufffd')) throw cause
    throw new CliError(`${from}: its name is not UTF-8, so it cannot be found.`, {
      advice: 'Import the folder above it with --name-encoding, or rename it.',
      cause,
    })
  })
}

/** Throws CliError if the source is itself a store. `to` is the data directory, if there is one. */
export async function refuseStore(from: string, to: string | undefined): Promise<void> {
  if (!(await isStore(from))) return
  const advice = [`To get its photos as files: backpack export ${shellWord(from)} <new folder>`]
  if (to !== undefined) {
    advice.unshift(`To import into it: backpack import ${shellWord(to)} ${shellWord(from)}`)
  }
  throw new CliError(`${from} is a store, not a folder of photos.`, { advice: advice.join('\n') })
}

/** For two folders of photos, of which the second one was taken for the data directory. */
export function adviceForTwoFolders(folders: readonly [string, string]): string {
  const commands = folders.map((folder) => {
    const prefix = shellWord(`${basename(resolve(folder))}/`)
    return `backpack import ${shellWord(folder)} ./photos-store --store --prefix ${prefix}`
  })
  return ['The data directory comes last. To import both folders into a new store:', ...commands].join('\n')
}

/** There is no way back once all names begin with `photos` instead of `photos/`. */
export function notePrefix(prefix = ''): void {
  if (/[\p{L}\p{N}]$/u.test(prefix)) {
    printNote(`Note: names begin with ${prefix} and no slash. For a folder, add: --prefix ${prefix}/`)
  }
}

export async function isStore(folder: string): Promise<boolean> {
  const found = await Promise.all(
    ['store.json', 'volumes'].map((name) => fs.stat(join(folder, name)).catch(() => undefined)),
  )
  return found[0]?.isFile() === true && found[1]?.isDirectory() === true
}

/** Links are resolved. `path` need not exist yet. `folder` must be a real path. A folder counts as inside itself. */
export async function isInside(path: string, folder: string): Promise<boolean> {
  const below = relative(folder, await realPathOf(resolve(path)))
  // On Windows there is no relative path to another drive.
  return below !== '..' && !below.startsWith(`..${sep}`) && !isAbsolute(below)
}

/** If the path does not exist, this resolves the nearest folder above it that does. */
export async function realPathOf(path: string): Promise<string> {
  try {
    return await fs.realpath(path)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || dirname(path) === path) throw error
    return join(await realPathOf(dirname(path)), basename(path))
  }
}
