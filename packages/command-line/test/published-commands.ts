import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

export const workspace = fileURLToPath(new URL('../../..', import.meta.url))

/** The commands that the packages in these folders provide. */
export function commandsOf(...folders: readonly string[]): string[] {
  return folders.flatMap((folder) => {
    const manifest = readFileSync(join(workspace, 'packages', folder, 'package.json'), 'utf8')
    return Object.keys((JSON.parse(manifest) as { bin: object }).bin)
  })
}
