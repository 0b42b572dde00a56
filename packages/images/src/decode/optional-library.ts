// Finds the files of optional dependencies.
import { ClusterError } from '@backpack/protocol'
import { createRequire } from 'node:module'
import { dirname } from 'node:path'

export function isInstalled(library: string): boolean {
  return findFolder(library) !== undefined
}

/** Throws IMAGE_UNSUPPORTED if it is not installed. */
export function folderOf({ library, format }: { library: string; format: string }): string {
  const folder = findFolder(library)
  if (folder !== undefined) return folder
  throw new ClusterError(
    'IMAGE_UNSUPPORTED',
    `This is ${format}, which requires an optional dependency of the server: npm install ${library}`,
    { quotesNothing: true },
  )
}

function findFolder(library: string): string | undefined {
  try {
    return dirname(createRequire(import.meta.url).resolve(`${library}/package.json`))
  } catch {
    return undefined
  }
}
