import { readdirSync } from 'node:fs'
import { join } from 'node:path'

/** The names of the files of arriving uploads in a store. The store keeps other temporary files in the same folder. */
export function incomingFiles(storePath: string): string[] {
  return readdirSync(join(storePath, 'incoming')).filter((name) => name.endsWith('.part'))
}
