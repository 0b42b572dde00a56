// Decides which metadata in the list of an export still applies to a file. People copy and edit the files of an export before they
// import them.
import fs from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { exportPathOf } from '../export-format/export-path.js'
import type { ReadFacts } from '../export-format/photo-facts.js'
import type { ImportItem } from './source.js'

/** File systems store file times with a granularity of up to two seconds. */
const timeStepMs = 2_000

export interface FileNow {
  readonly sizeBytes: number
  readonly modifiedAtMs: number
  /** Reads the whole file. */
  checksum(): Promise<number>
}

export type FileMetadata = Pick<ImportItem, 'contentType' | 'headers' | 'expiresAtMs' | 'note'>

/**
 * An edited file is still the same photo, so all its metadata applies, except that it is unknown whether its bytes are still encoded.
 */
export async function metadataNow(facts: ReadFacts, file: FileNow): Promise<FileMetadata> {
  const { contentType, headers = {}, expiresAtMs } = facts
  const { 'content-encoding': encoding, ...others } = headers
  if (encoding === undefined || (await isUnchanged(facts, file))) return { contentType, headers, expiresAtMs }
  const note = `it was changed since the export, and is stored without its Content-Encoding: ${encoding}`
  return { contentType, headers: others, expiresAtMs, note }
}

async function isUnchanged(facts: ReadFacts, file: FileNow): Promise<boolean> {
  if (file.sizeBytes !== facts.sizeBytes) return false
  if (Math.abs(file.modifiedAtMs - facts.modifiedAtMs) <= timeStepMs) return true
  return (await file.checksum()) === facts.checksum
}

/** Whether the tree also has a file whose path is exactly this name. */
export async function isPathBelow(root: string, name: string): Promise<boolean> {
  if (exportPathOf(name).segments === undefined) return false
  const path = join(root, name)
  const stats = await fs.lstat(path).catch(() => undefined)
  // Some file systems also find a file whose name differs in case or Unicode form.
  return stats?.isFile() === true && (await fs.readdir(dirname(path))).includes(basename(path))
}
