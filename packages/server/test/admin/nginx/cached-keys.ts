import type { NginxProcess } from '@backpack/test-cluster/servers/nginx-process'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** The keys of what a cache holds on disk, sorted. Poll for them: nginx renames a file after it has sent the response. */
export function keysOf({ directory }: NginxProcess): string[] {
  const folder = join(directory, 'cache')
  if (!existsSync(folder)) return []
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((file) => file.isFile())
    .map((file) => /\nKEY: (.*)\n/.exec(readFileSync(join(file.parentPath, file.name), 'latin1'))?.[1] ?? '')
    .sort()
}
