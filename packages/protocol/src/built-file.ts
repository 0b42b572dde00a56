import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

/**
 * Finds the code of a thread or child process, which is in `dist` of its package. The module that asks may be anywhere in there, or beside it when tests
 * run the source. Returns undefined if somebody bundled the package into his own program.
 */
export function findBuiltFile(fileName: string, moduleUrl: string): string | undefined {
  let folder = dirname(fileURLToPath(moduleUrl))
  for (let parent = dirname(folder); parent !== folder; folder = parent, parent = dirname(folder)) {
    const found = [join(folder, fileName), join(folder, 'dist', fileName)].find((file) => existsSync(file))
    if (found !== undefined) return found
  }
  return undefined
}
