import { readdirSync } from 'node:fs'
import { join } from 'node:path'

/** The names of the files of arriving uploads in a store. The store keeps a marker in the same folder whenever its disk is slow. */
export function incomingFiles(storePath: string): string[] {
  return readdirSync(join(storePath, 'incoming')).filter((name) => name !== 'clients-waiting')
}
