// A drill is a restored server that runs beside its original. It must reach nothing that the original uses.
import { replacePrivateFile } from '@backpack/system'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { dataFiles, refuseStart } from './data-directory.js'

export function isDrill(directory: string): boolean {
  return existsSync(join(directory, dataFiles.drill))
}

export function markDrill(directory: string): Promise<void> {
  return replacePrivateFile(join(directory, dataFiles.drill), '')
}

/** Throws START_REFUSED in a drill. `limit` continues a sentence, such as "sends no events". */
export function refuseInDrill(directory: string | undefined, limit: string): void {
  if (directory === undefined || !isDrill(directory)) return
  refuseStart(
    `${directory} is a drill, so it ${limit}`,
    `If the original server is gone for good, stop this one and delete ${join(directory, dataFiles.drill)}.`,
  )
}
