// A small file records the store's erasure deadline, so that other processes that read the directory can tell when a blob will be
// erased.
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as z from 'zod'
import type { DiskFiles } from '../../engine/disk/disk-files.js'
import { replaceFile } from '../../engine/disk/replace-file.js'

const fileSchema = z.object({ eraseAfterMs: z.number() })

/** Undefined if the store does not erase. `path` is the data directory. */
export function readPromise(path: string): number | undefined {
  try {
    return fileSchema.parse(JSON.parse(readFileSync(fileIn(path), 'utf8'))).eraseAfterMs
  } catch {
    return undefined
  }
}

/** Without `eraseAfterMs` the file is removed. */
export async function notePromise(
  path: string,
  { files, eraseAfterMs }: { files: DiskFiles; eraseAfterMs?: number | undefined },
): Promise<void> {
  if (readPromise(path) === eraseAfterMs) return
  if (eraseAfterMs !== undefined) {
    const text = `${JSON.stringify({ eraseAfterMs })}\n`
    await replaceFile(files, { directory: path, path: fileIn(path), text })
  } else if (existsSync(fileIn(path))) await files.remove(fileIn(path))
}

function fileIn(path: string): string {
  return join(path, 'erase.json')
}
