// The files beside that of a tree: those of locks and writers, and temporary ones.
import { ifMissing, privateFileMode } from '@backpack/system'
import fs from 'node:fs'
import { basename, dirname } from 'node:path'
import { promisify } from 'node:util'

/**
 * Matches the name of a lock, or of the owner of an ephemeral node. It begins with the pid, and ends with the random part of the name of
 * that process's writer file. The characters between only make it unique. It has no anchors.
 */
export const identityPattern = /\d{1,10}-\w+-[0-9a-f]{12}-[0-9a-f]{12}/

export function pidOf(identity: string): number {
  return Number.parseInt(identity, 10)
}

/** All names in the directory of `path`. */
export function namesBeside(path: string): Promise<string[]> {
  return fs.promises.readdir(dirname(path))
}

/** The identities in the file names `<path>.<kind>-<identity>`. */
export function identitiesIn(
  names: readonly string[],
  path: string,
  kind: 'lock' | 'tmp' | 'owner',
): string[] {
  const prefix = `${basename(path)}.${kind}-`
  return names
    .filter((name) => name.startsWith(prefix))
    .map((name) => name.slice(prefix.length))
    .filter((identity) => identityPattern.exec(identity)?.[0] === identity)
}

const open = promisify(fs.open)

/** Closing a file that has a name and no content does not wait for the disk. */
export async function createEmpty(path: string): Promise<void> {
  fs.closeSync(await open(path, 'wx', privateFileMode))
}

/** The file may be missing. */
export async function removeFile(path: string): Promise<void> {
  await fs.promises.unlink(path).catch(ifMissing)
}
